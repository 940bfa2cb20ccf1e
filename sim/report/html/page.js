"use strict";
// Adds the interactive charts and the buttons to a report, which is complete without them. It computes no result.
// The playground and the notebook panel call `enhance` or `tell` with what has happened so far.

const KEYS_HINT = "Drag to pan; Ctrl + wheel zooms. With the focus on the timeline, the arrow keys pan, + and − zoom, " +
    "the comma and the full stop move the cursor, and N and P select the next and the previous event.";

const spanOf = (item) => [Number(item.dataset.from), Number(item.dataset.to)];

/// Makes each item with a period select that period in the timeline.
function link(items, picture) {
  const textOf = (item) => item.querySelector("div").firstChild?.textContent ?? "";
  for (const item of items) {
    const label = item.querySelector(":scope > b");
    label?.replaceWith(element("button", {type: "button", title: "Show in the timeline"}, label.textContent));
    item.addEventListener("click", (event) => {
      event.stopPropagation();
      const [from, to] = picture.marked = spanOf(item), margin = Math.max(0.3 * (to - from), to > from ? 0 : 2e8);
      const cause = item.parentElement.children[item.dataset.cause];
      for (const other of document.querySelectorAll(".marked")) other.classList.remove("marked", "now");
      item.classList.add("marked", "now");
      cause?.classList.add("marked");
      picture.view.show([from - margin, to + margin]);
      picture.said.textContent = textOf(item) + (cause ? `. Cause: ${textOf(cause)}` : "");
      picture.canvas.scrollIntoView({block: "nearest"});
    });
  }
}

/// `others`: the items of other sections that belong to this run. `shared`: a view that several timelines have.
function addTimeline(place, run, others, shared) {
  const items = [...place.querySelectorAll("[data-from]")], view = shared ?? new View(run.origin);
  const picture = new Picture(run, view);
  place.querySelector(".items")?.setAttribute("tabindex", "0");
  place.prepend(element("div", {className: "picture"}, shared ? null : view.element, picture.element, picture.said,
      picture.layer?.element ?? null, keyOf(picture.looks), element("p", {className: "key"}, KEYS_HINT)));
  link([...items, ...others], picture);
  const outages = run.tables.unavailable.flatMap((row) => [row.from_ns, row.to_ns ?? run.ended_ns]);
  view.fit(run.duration_ns ?? run.ended_ns, [...outages, ...items.map((item) => spanOf(item)[0])]);
  if (view.from === undefined) view.show(view.incident);
  new ResizeObserver(() => view.drawSoon()).observe(place);
}

function addCopyButton(command) {
  const button = buttonOf("Copy", async () => {
    try {
      await navigator.clipboard.writeText(command.textContent);
      button.textContent = "Copied";
    } catch {
      getSelection().selectAllChildren(command);
      button.textContent = "Selected";
    }
    setTimeout(() => button.textContent = "Copy", 2000);
  });
  button.className = "copy";
  button.setAttribute("aria-live", "polite");
  command.after(button);
}

/// `charts`: Result::chart_data. A chart in a collapsed section is made when that is opened.
/// `options`: {view: for all timelines, pick(side, seed): replaces what the choice of a run does}.
function enhance(root, charts, {view, pick} = {}) {
  root.querySelectorAll(".command").forEach(addCopyButton);
  const others = new Map();
  let last = null;
  for (const one of root.querySelectorAll(".run, [data-from]")) {
    if (one.matches(".run")) others.set(last = one, []);
    else if (!one.closest(".run")) others.get(last)?.push(one);
  }
  for (const place of root.querySelectorAll("[data-chart]")) {
    const data = charts[place.dataset.chart], collapsed = place.closest("details:not([open])");
    const add = () => place.matches(".run") ? addTimeline(place, data, others.get(place), view) : new Spread(place, data, pick);
    if (collapsed) collapsed.addEventListener("toggle", add, {once: true}); else add();
  }
}

/// Replaces the content of the report: {html, charts}.
function tell({html, charts}) {
  const report = document.getElementById("report");
  report.innerHTML = html;
  enhance(report, charts);
}

readInk();
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", readInk);
enhance(document, JSON.parse(document.getElementById("charts").textContent));
