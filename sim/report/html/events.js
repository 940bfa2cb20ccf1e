"use strict";
// Every event of a run, over the lanes of page.html: a band that is darker where more happened, and, once few enough are
// in sight, each message as an arrow. Whoever chooses one sees what led to it and what it led to. sim/report/html/events.hpp
// says how events are written; they are read into typed arrays, and become text only when somebody looks at them.

const MOST_ARROWS = 1200;  // in sight at once; more are a band
const DIGITS = new Uint8Array(128);
[..."ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"].forEach((digit, i) => {
  DIGITS[digit.charCodeAt(0)] = i;
});

class Events {
  constructor({count, nodes, texts, events}) {
    this.count = count;
    this.nodes = nodes;
    this.forms = texts.map(([node, kind, sender, text]) => ({node, kind, sender, text: text.split("\u0001")}));
    this.at = new Float64Array(count);
    this.cause = new Int32Array(count);  // -1: none
    this.form = new Uint32Array(count);
    this.first = new Uint32Array(count);  // its numbers begin there
    this.numbers = new Float64Array(8 * count);
    let place = 0, size = 0, at = 0;
    const digits = new TextEncoder().encode(events);
    const next = () => {
      let digit = DIGITS[digits[place++]];
      if (digit < 32) return digit & 1 ? -(digit >> 1) : digit >> 1;  // as most are
      let value = 0, factor = 1;
      for (; digit & 32; digit = DIGITS[digits[place++]]) {
        value += (digit & 31) * factor;
        factor *= 32;
      }
      value += digit * factor;
      return value % 2 ? -(value - 1) / 2 : value / 2;
    };
    const last = this.forms.map(({text}) => new Float64Array(text.length - 1));
    for (let i = 0; i < count; ++i) {
      this.at[i] = at += next();
      const back = next(), form = next(), before = last[form];
      this.cause[i] = back ? i - back : -1;
      this.form[i] = form;
      this.first[i] = size;
      if (size + before.length > this.numbers.length) {
        const more = new Float64Array(2 * size + before.length);
        more.set(this.numbers);
        this.numbers = more;
      }
      for (let k = 0; k < before.length; ++k) this.numbers[size++] = before[k] += next();
    }
    this.keep(() => true);
  }

  /// The first that is not before this time.
  from(ns, list = null) {
    let low = 0, high = list ? list.length : this.count;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.at[list ? list[middle] : middle] < ns) low = middle + 1; else high = middle;
    }
    return low;
  }
  /// Shows those whose form is wanted, and no others.
  keep(wanted) {
    this.shown = Uint8Array.from(this.forms, (form) => wanted(form) ? 1 : 0);
    const sizes = new Uint32Array(this.nodes.length + 1), places = Int32Array.from(this.forms, ({node}) => node + 1);
    for (let i = 0; i < this.count; ++i) sizes[places[this.form[i]]] += this.shown[this.form[i]];
    const lists = [...sizes].map((size) => new Uint32Array(size));
    sizes.fill(0);
    for (let i = 0; i < this.count; ++i) {
      const form = this.form[i], node = places[form];
      if (this.shown[form]) lists[node][sizes[node]++] = i;
    }
    this.ofNode = lists.slice(1);
  }
  effects(i) {
    if (!this.before) {  // of those with the same cause, the one before; and of each event its last effect
      this.before = new Int32Array(this.count).fill(-1);
      this.effect = new Int32Array(this.count).fill(-1);
      for (let k = 0; k < this.count; ++k) {
        if (this.cause[k] < 0) continue;
        this.before[k] = this.effect[this.cause[k]];
        this.effect[this.cause[k]] = k;
      }
    }
    const found = [];
    for (let k = this.effect[i]; k >= 0; k = this.before[k]) found.unshift(k);
    return found;
  }
  text(i) {
    const {text} = this.forms[this.form[i]], first = this.first[i];
    return text.reduce((all, part, k) => all + this.numbers[first + k - 1] + part);
  }
  /// "controller 1 to broker 3: Fetch e2 ...", and what was done about it.
  words(i) {
    const {node, kind, sender} = this.forms[this.form[i]], [what, did] = this.text(i).split("\n");
    const who = kind === "message" ? `${this.nodes[sender] ?? "?"} to ${this.nodes[node]}` : this.nodes[node] ?? kind;
    return {what: `${who}: ${kind === "message" || node < 0 ? "" : `${kind} `}${what}`, did: did ?? ""};
  }
  /// The next that is shown and says this, in this direction; -1: there is none.
  find(words, from, step = 1) {
    const wanted = words.toLowerCase(), parts = wanted.split(/\d+/);
    // A form without the letters that are wanted is none, whatever its numbers are.
    const may = this.forms.map(({text}, form) => this.shown[form] && parts.every((part) =>
        text.some((piece) => piece.toLowerCase().includes(part))));
    for (let i = from + step; i >= 0 && i < this.count; i += step) {
      if (may[this.form[i]] && this.text(i).toLowerCase().includes(wanted)) return i;
    }
    return -1;
  }
}

class EventLayer {
  constructor(events, picture) {
    this.events = events;
    this.picture = picture;
    this.view = picture.view;
    this.chosen = -1;
    // What a disk has done, and when it was asked for it.
    this.waits = [...events.at.keys()].filter((i) => events.forms[events.form[i]].kind === "disk" && events.cause[i] >= 0);
    this.chain = element("div", {className: "chain"});
    const choice = (label, options) => {
      const select = element("select", {ariaLabel: label}, element("option", {value: ""}, label),
          ...options.map((one) => element("option", {}, one)));
      select.addEventListener("change", () => this.filter());
      return select;
    };
    this.node = choice("All nodes", events.nodes);
    this.kind = choice("All event types", [...new Set(events.forms.map(({kind}) => kind))].sort());
    this.words = element("input", {type: "search", placeholder: "Fetch, Vote, lost …",
                                   ariaLabel: "Search events"});
    this.words.addEventListener("keydown", (event) => {
      if (event.key === "Enter") this.find(event.shiftKey ? -1 : 1);
    });
    this.element = element("div", {className: "events"}, element("div", {className: "finder"},
        element("span", {className: "faint"}, `${events.count.toLocaleString("en")} events` +
            (this.waits.length ? "; bars below a lane show disk waits" : "")), this.node, this.kind,
        this.words, buttonOf("Previous", () => this.find(-1)), buttonOf("Next", () => this.find(1))), this.chain);
  }
  filter() {
    const node = this.events.nodes.indexOf(this.node.value), kind = this.kind.value;
    this.events.keep((form) => (node < 0 || form.node === node || form.sender === node) &&
        (!kind || form.kind === kind));
    this.picture.draw();
  }
  find(step) {
    const start = this.chosen >= 0 ? this.chosen : this.events.from(Math.max(0, this.view.from)) - (step > 0 ? 1 : 0);
    const found = this.events.find(this.words.value, start, step);
    if (found >= 0) return this.choose(found, true);
    this.picture.said.textContent = step > 0 ? "No later event matches." : "No earlier event matches.";
  }

  rows() {
    const rows = new Map(this.picture.lanes.map(({name}, row) => [name, row]));
    return this.events.nodes.map((name) => rows.get(name) ?? -1);
  }
  draw(pen) {
    const {events, picture} = this, rows = this.rows(), {width} = picture;
    const from = events.from(this.view.from), to = events.from(this.view.to);
    this.inSight = to - from <= MOST_ARROWS ? [from, to] : null;
    if (this.inSight) {
      pen.globalAlpha = to - from < 200 ? 0.9 : 0.5;
      for (let i = from; i < to; ++i) if (events.shown[events.form[i]]) this.arrow(pen, i, rows);
      pen.globalAlpha = 1;
    } else {
      // Below each lane, how many fell into each two pixels: the logarithm, since a few must be seen beside thousands.
      const step = 2 * this.view.length / width;
      pen.fillStyle = ink["--ink"];
      events.ofNode.forEach((list, node) => {
        if (rows[node] < 0) return;
        let before = events.from(this.view.from, list);
        for (let x = 0; x < width; x += 2) {
          const after = events.from(this.view.from + (x / 2 + 1) * step, list);
          if (after > before) {
            pen.globalAlpha = Math.min(1, 0.25 + 0.1 * Math.log2(after - before));
            pen.fillRect(x, (rows[node] + 1) * LANE - 2, 2, 3);
          }
          before = after;
        }
      });
      pen.globalAlpha = 1;
      for (const i of this.waits) {
        const [[x0], [x1]] = this.ends(i, rows);
        const isSeen = events.shown[events.form[i]] && x1 - x0 >= 3 && x1 > 0 && x0 < width;
        if (isSeen) this.arrow(pen, i, rows);
      }
    }
    if (this.chosen < 0) return;
    pen.lineWidth = 2.5;
    for (const i of this.led(this.chosen)) this.arrow(pen, i, rows, true);
    pen.lineWidth = 1;
  }
  /// Where it comes from and where it arrives, in pixels.
  ends(i, rows) {
    const {events, picture} = this, {node, sender, kind} = events.forms[events.form[i]], {cause} = events;
    const y = (row) => (row + 0.5) * LANE;
    const to = [picture.x(events.at[i]), y(rows[node] ?? 0)];
    if (kind === "disk" && cause[i] >= 0) return [[picture.x(events.at[cause[i]]), to[1]], to];
    return sender < 0 || cause[i] < 0 ? [to, to] : [[picture.x(events.at[cause[i]]), y(rows[sender] ?? 0)], to];
  }
  arrow(pen, i, rows, strong = false) {
    const [[x0, y0], [x1, y1]] = this.ends(i, rows);
    pen.strokeStyle = pen.fillStyle = ink[strong ? "--candidate" : "--ink"];
    const size = strong ? 4 : 2.5;
    if (x0 < x1 && y0 === y1) return pen.fillRect(x0, y1 + 8, Math.max(1, x1 - x0), size);
    if (y0 === y1) return pen.fillRect(x1 - size / 2, y1 - size / 2 + 6, size, size);
    const lost = /\[(lost|no answer)\]$/.test(this.events.forms[this.events.form[i]].text.at(-1));
    pen.setLineDash(lost ? [3, 3] : []);
    pen.beginPath();
    pen.moveTo(x0, y0);
    pen.lineTo(x1, y1);
    pen.stroke();
    pen.setLineDash([]);
    const long = Math.hypot(x1 - x0, y1 - y0), [dx, dy] = [(x1 - x0) / long * 6, (y1 - y0) / long * 6];
    pen.beginPath();
    if (lost) {  // a cross where an arrow has its head
      pen.moveTo(x1 - 4, y1 - 4); pen.lineTo(x1 + 4, y1 + 4);
      pen.moveTo(x1 + 4, y1 - 4); pen.lineTo(x1 - 4, y1 + 4);
      pen.stroke();
    } else {
      pen.moveTo(x1, y1);
      pen.lineTo(x1 - dx - dy / 2, y1 - dy + dx / 2);
      pen.lineTo(x1 - dx + dy / 2, y1 - dy - dx / 2);
      pen.fill();
    }
  }

  /// The event at this place, -1 if none is near: an arrow that is drawn, or the nearest of that lane.
  under(x, y) {
    const {events, picture} = this, rows = this.rows();
    let best = -1, least = 8;
    const [from, to] = this.inSight ?? [0, 0];
    for (let i = from; i < to; ++i) {
      if (!events.shown[events.form[i]]) continue;
      const [[x0, y0], [x1, y1]] = this.ends(i, rows);
      const square = (x1 - x0) ** 2 + (y1 - y0) ** 2;
      const part = square ? Math.min(1, Math.max(0, ((x - x0) * (x1 - x0) + (y - y0) * (y1 - y0)) / square)) : 0;
      const away = Math.hypot(x - x0 - part * (x1 - x0), y - y0 - part * (y1 - y0));
      if (away < least) [best, least] = [i, away];
    }
    if (best >= 0 || this.inSight) return best;
    const list = events.ofNode[rows.indexOf(Math.floor(y / LANE))];
    if (!list?.length) return -1;
    const at = this.view.from + x / picture.width * this.view.length, next = events.from(at, list);
    return [list[next - 1], list[next]].filter((i) => i !== undefined && Math.abs(picture.x(events.at[i]) - x) < 4)
        .sort((a, b) => Math.abs(events.at[a] - at) - Math.abs(events.at[b] - at))[0] ?? -1;
  }

  /// What led to it, from the beginning, and itself.
  led(i) {
    const chain = [];
    for (let k = i; k >= 0 && chain.length < 12; k = this.events.cause[k]) chain.unshift(k);
    return chain;
  }
  choose(i, move = false) {
    const {events} = this;
    this.chosen = i;
    if (i < 0) this.chain.replaceChildren();
    else {
      const item = (k) => {
        const {what, did} = events.words(k);
        const button = element("button", {type: "button"}, element("time", {}, this.view.clock(events.at[k], 1e5)),
            element("span", {}, what, ...did ? [element("br"), element("span", {className: "faint"}, did)] : []));
        button.addEventListener("click", () => this.choose(k, true));
        if (k === i) button.setAttribute("aria-current", "true");
        return element("li", {}, button);
      };
      const led = this.led(i), effects = events.effects(i), more = effects.length - 20;
      this.chain.replaceChildren(
          element("p", {}, events.cause[led[0]] >= 0 ? `Causal chain (last ${led.length} events)` : "Causal chain"),
          element("ol", {className: "story"}, ...led.map(item)),
          element("p", {}, effects.length ? "Effects" : "This event has no effects."),
          element("ol", {className: "story"}, ...effects.slice(0, 20).map(item)),
          ...more > 0 ? [element("p", {className: "faint"}, `and ${more.toLocaleString("en")} more`)] : []);
      const current = this.chain.querySelector("[aria-current]");
      this.chain.scrollTop += current.getBoundingClientRect().bottom - this.chain.getBoundingClientRect().bottom + 50;
    }
    const at = events.at[i], length = this.view.length;
    const isInSight = at > this.view.from + 0.02 * length && at < this.view.to - 0.02 * length;
    if (move && i >= 0 && !isInSight) this.view.show([at - length / 2, at + length / 2]);
    else this.picture.draw();
  }
}
