// Shows the status tiles and the nodes of a view. Their values, words and tones all come from the simulator.
// sim/web/tiles.hpp and sim/web/nodes.hpp define them.
import {at, rebuild, setText} from "./dom.mjs";

const MANY_NODES = 12;  // more are shown in a compact form

/// One section for each cluster. It has a heading only if there are several.
function sections(clusters, content) {
  return clusters.map((cluster) => element("div", {className: "mode", data: {mode: cluster.mode}},
      clusters.length > 1 ? element("h3", {}, cluster.title) : null, content(cluster)));
}

export function showTiles(clusters) {
  const place = at("cluster-status");
  rebuild(place, clusters.map(({mode}) => mode), () => sections(clusters, ({tiles}) =>
    element("dl", {className: "stats"}, ...tiles.map(({key}) => element("div", {className: "stat", data: {tile: key}},
        element("dt"), element("dd"), element("dd", {className: "hint"}))))));
  const boxes = place.querySelectorAll(".stat");
  clusters.flatMap(({tiles}) => tiles).forEach(({title, text, hint, tone}, index) => {
    const box = boxes[index], parts = [title, text, hint];
    parts.forEach((part, i) => setText(box.children[i], part));
    box.dataset.tone = tone;
    box.title = parts.filter(Boolean).join(" · ");
  });
}

/// The same for as long as the node exists, whatever its role.
export const nodeKey = ({mode}, {name}) => `${mode}/${name}`;

function nodeButton(cluster, node) {
  return element("button", {type: "button", className: "node", draggable: true,
                            data: {node: node.name, key: nodeKey(cluster, node)}},
      element("b", {}, node.name.replace(" server ", " ")),
      element("span", {}, element("i", {className: "state-icon"}), element("span")), element("small"));
}

/// `selected`: the keys of the nodes that are chosen for a network partition.
export function showNodes({clusters, over}, selected) {
  const place = at("nodes");
  rebuild(place, clusters.map(({mode, nodes}) => [mode, nodes.map(({name, group}) => [name, group])]), () =>
    sections(clusters, (cluster) => element("div", {className: "groups"},
        ...[...Map.groupBy(cluster.nodes, ({group}) => group)].map(([title, nodes]) =>
          element("div", {className: "group", role: "group", "aria-label": title, style: `--nodes: ${nodes.length}`},
              element("span", {className: "group-name", title}, title),
              ...nodes.map((node) => nodeButton(cluster, node)))))));
  const buttons = new Map([...place.querySelectorAll(".node")].map((button) => [button.dataset.key, button]));
  place.toggleAttribute("data-many", buttons.size > MANY_NODES);
  for (const cluster of clusters) {
    for (const node of cluster.nodes) {
      const key = nodeKey(cluster, node), button = buttons.get(key);
      const all = [...node.notes, node.epoch !== null && `epoch ${node.epoch}`,
                   node.state === "down" && !over && "click to start"].filter(Boolean);
      button.dataset.state = node.state;
      button.toggleAttribute("data-active", node.active);
      button.toggleAttribute("data-selected", selected.includes(key));
      button.disabled = over;
      setText(button.children[1].lastChild, node.label);
      setText(button.lastChild, all.join(", "));
      button.title = `${node.name}: ${[node.label, ...all].join(", ")}`;
    }
  }
}
