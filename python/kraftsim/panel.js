// The buttons of panel.py, and its viewer: the page of `Run.show` in a frame, which is told anew whenever something
// happened.
export default {
  render({model, el}) {
    const make = (tag, values = {}, ...children) => {
      const made = Object.assign(document.createElement(tag), values);
      made.append(...children);
      return made;
    };
    const ask = (what) => {
      // A value reaches Python only if it is another one than before.
      model.set("asked", {...what, number: (model.get("asked").number ?? 0) + 1});
      model.save_changes();
    };
    const button = (text, act) => {
      const made = make("button", {type: "button", textContent: text});
      made.addEventListener("click", act);
      return made;
    };
    const row = "display: flex; flex-wrap: wrap; gap: .4rem; align-items: center; margin: .3rem 0";
    const now = make("output"), nodes = make("div", {style: row});
    const said = make("p", {role: "status", style: "min-height: 1.4em"});
    const until = make("input", {type: "number", min: 0, step: 0.1, style: "width: 6em", ariaLabel: "seconds"});
    const deed = make("select", {ariaLabel: "Clicking a node"},
        ...Object.entries(model.get("deeds")).map(([value, text]) => make("option", {value}, text)));
    const long = make("select", {ariaLabel: "Fault duration"},
        ...["1s", "3s", "10s", "30s"].map((value) => make("option", {}, value)));
    long.value = "10s";
    const go = (seconds) => ask({do: "go", to_s: seconds});
    const further = (seconds) => () => go(model.get("told").time_ns / 1e9 + seconds);
    const frame = make("iframe", {title: "Run report", srcdoc: model.get("page"),
                                  style: `width: 100%; height: ${model.get("height")}px; border: 0`});
    el.classList.add("kraftsim-panel");
    el.append(
        // Some notebooks take every look from buttons.
        make("style", {textContent: `.kraftsim-panel :is(button, select, input) { font: inherit; color: inherit;
            background: transparent; border: 1px solid; border-radius: 4px; padding: .1rem .6rem; cursor: pointer }
            .kraftsim-panel button:disabled { opacity: .5 }
            .kraftsim-panel option { background: Canvas; color: CanvasText }`}),
        make("div", {style: row}, button("Next event", () => ask({do: "step"})), button("0.1 s", further(0.1)),
            button("1 s", further(1)), button("10 s", further(10)), "until", until, "s",
            button("Run to this time", () => go(Number(until.value))), now),
        make("div", {style: row}, "Clicking a node", deed, "for", long), nodes, said, frame);

    const tell = () => {
      const told = model.get("told");
      now.textContent = `${(told.time_ns / 1e9).toFixed(3)} s${told.finished ? ", finished" : ""}`;
      said.textContent = told.said;
      nodes.replaceChildren(...Object.entries(told.nodes).map(([name, [process, role, epoch]]) => {
        const state = process !== "up" ? process : (name === told.active ? "active controller, " : "") +
            [role?.toLowerCase(), epoch !== null && `epoch ${epoch}`].filter(Boolean).join(", ");
        const node = button("", () => ask({do: deed.value, node: name, for: long.value}));
        node.append(make("b", {}, name), make("br"), state || "running");
        node.disabled = told.finished;
        return node;
      }));
      frame.contentWindow?.tell?.(structuredClone(told.timeline));
    };
    frame.addEventListener("load", tell);
    model.on("change:told", tell);
    tell();
    return () => model.off("change:told", tell);
  },
};
