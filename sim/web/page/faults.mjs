// The controls that inject, end and remove faults, and the list of the work's faults.
// The simulator names each node's target, which is therefore the same for every type of fault.
import {nodeKey, showNodes} from "./dashboard.mjs";
import {at, on, rebuild, setText} from "./dom.mjs";
import {problemText} from "./simulator.mjs";

/// `examples`: for each type of fault, its JSON.
export function addFaultControls(player, examples) {
  let apart = [];  // the keys of the nodes on one side of a network partition that is being chosen
  const nodeOf = (key) => player.view.clusters.flatMap((cluster) =>
    cluster.nodes.filter((node) => nodeKey(cluster, node) === key))[0];
  /// Undefined for "no end", which omits the key from the fault's JSON.
  const duration = () => at("long").value.replaceAll(" ", "").replace(/^[\d.]+$/, "$&s") || undefined;

  async function edit(request, message = at("fault-error")) {
    for (const one of [at("fault-error"), at("other-error")]) one.textContent = "";
    try {
      await player.edit(request);
    } catch (error) {
      const [problem] = error.problems ?? [];
      message.textContent = problem ? problemText({...problem, pointer: problem.pointer.replace(/^\/faults\/\d+/, "")})
          : error.message;
    }
  }
  const inject = (fault, message) => edit({do: "inject", fault}, message);

  function click(key) {
    const {target: node, state, held_by: holder} = nodeOf(key);
    const type = document.querySelector("[name=deed]:checked").value;
    if (type === "apart") return choose(apart.includes(key) ? apart.filter((one) => one !== key) : [...apart, key]);
    if (state === "down") return holder === null ? inject({start: {node}}) : edit({do: "end", number: holder});
    const special = {crash: {node, restart_after: duration()}, partition: {isolate: node, for: duration()}};
    return inject({[type]: special[type] ?? {node, for: duration() ?? `${Math.ceil(player.view.duration_ns / 1e9)}s`}});
  }

  function choose(keys) {
    apart = keys;
    show();
  }

  function split() {
    const groups = [[...new Set(apart.map((key) => nodeOf(key).target))], ["*"]];
    choose([]);
    inject({partition: {groups, for: duration()}});
  }

  function row({number, text, outcome, tone, can_end: canEnd}) {
    const button = (label, what) => {
      const made = buttonOf(label, (event) => { if (event.detail < 2) edit({do: what, number}); });
      made.ariaLabel = `${label}: ${text}`;
      made.dataset.does = what;
      return made;
    };
    return element("li", {data: {tone}}, element("span", {}, text, " ", element("small", {}, outcome || "still to come")),
        canEnd ? button("End", "end") : null, button("Remove", "remove"));
  }

  function show() {
    const {view} = player;
    if (!view) return;
    apart = view.over ? [] : apart.filter(nodeOf);
    showNodes(view, apart);
    setText(at("cluster-hint"), view.over ? "The run has ended. Rewind to inject a fault"
        : "Click a node to inject the fault");
    at("inject").disabled = view.over;
    rebuild(at("apart"), apart, () => apart.length === 0 ? ["To split the network, drag nodes here, or select Partition."]
        : [...apart.map((key) => buttonOf(`${nodeOf(key).name} ×`, () => choose(apart.filter((one) => one !== key)))),
           Object.assign(buttonOf("Partition from the rest", split), {className: "primary"})]);
    rebuild(at("fault-list"), view.faults, () => view.faults.map(row));
  }

  player.addEventListener("change", show);
  on("nodes", "click", ({target, detail}) => {
    const key = target.closest(".node")?.dataset.key;
    if (key && detail < 2) click(key);  // the second click of a double click would undo the first
  });
  on("nodes", "dragstart", (event) => event.dataTransfer.setData("text/plain", event.target.dataset?.key ?? ""));
  on("apart", "dragover", (event) => event.preventDefault());
  on("apart", "drop", (event) => {
    event.preventDefault();
    choose([...new Set([...apart, event.dataTransfer.getData("text/plain")])]);
  });
  on("long", "input", () => at("fault-error").textContent = "");

  at("kind").replaceChildren(...Object.entries(examples).map(([type, value]) => element("option", {value}, type)));
  at("fault").value = at("kind").value;
  on("kind", "change", () => at("fault").value = at("kind").value);
  on("other", "submit", (event) => {
    event.preventDefault();
    try {
      inject(JSON.parse(at("fault").value), at("other-error"));
    } catch (error) {
      at("other-error").textContent = `The fault is not valid JSON: ${error.message}`;
    }
  });
}
