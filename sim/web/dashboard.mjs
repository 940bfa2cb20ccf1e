// Renders the status tiles and the nodes. Elements are updated in place, so that they keep the focus during playback.
// `element` comes from sim/report/html/elements.js.
import {STATES, nodeGroups, nodeStatus, statusFigures} from "./cluster_state.mjs";

export const MODE_NAMES = {kraft: "KRaft", zookeeper: "ZooKeeper", migration: "Migration"};
const MANY_NODES = 12;  // more are shown in a compact form

function setText(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

/// Rebuilds the children of `place` if `layout` differs from that of the previous call. Returns whether it did.
function rebuild(place, layout, build) {
  const key = JSON.stringify(layout);
  if (place.dataset.layout === key) return false;
  place.dataset.layout = key;
  place.replaceChildren(...build());
  return true;
}

/// One section for each cluster. It has a heading only if there are several.
function sections(clusters, content) {
  return clusters.map((cluster) => {
    const heading = clusters.length > 1 ? [element("h3", {}, MODE_NAMES[cluster.coordination])] : [];
    return element("div", {className: "mode", data: {mode: cluster.coordination}}, ...heading, content(cluster));
  });
}

export function showStatus(place, clusters) {
  rebuild(place, clusters.map(({coordination}) => coordination), () => sections(clusters, (cluster) =>
    element("dl", {className: "stats"}, ...statusFigures(cluster).map(({title}) => element("div", {className: "stat"},
        element("dt", {}, title), element("dd"), element("dd", {className: "hint"}))))));
  const tiles = place.querySelectorAll(".stat");
  clusters.flatMap(statusFigures).forEach(({key, title, value, text, hint, tone}, index) => {
    const tile = tiles[index];
    Object.assign(tile.dataset, {figure: key, value: value ?? "unknown", tone: tone ?? ""});
    setText(tile.children[1], text);
    setText(tile.children[2], hint);
    tile.title = [title, text, hint].filter(Boolean).join(" · ");
  });
}

const stateIcon = () => element("i", {className: "state-icon"});

function nodeButton(cluster, name, {onClick, target}) {
  const button = element("button", {type: "button", className: "node", draggable: true, data: {node: name}},
      element("b", {}, name.replace(" server ", " ")),
      element("span", {className: "node-state"}, stateIcon(), element("span")), element("small"));
  button.addEventListener("click", () => onClick(cluster.coordination, name));
  button.addEventListener("dragstart", (event) => event.dataTransfer.setData("text/plain", target(name)));
  return button;
}

function rackGroup(cluster, {title, rack, names}, handlers) {
  return element("div", {className: "rack", role: "group", "aria-label": title, data: {rack: rack ?? undefined}},
      element("span", {className: "rack-name", title}, title),
      ...names.map((name) => nodeButton(cluster, name, handlers)));
}

/// `handlers`: {onClick(coordination, name), target(name), selected: targets chosen for a network partition}.
/// Returns whether the set of nodes has changed.
export function showNodes(place, clusters, handlers) {
  const isNew = rebuild(place, clusters.map((cluster) => [cluster.coordination, nodeGroups(cluster)]), () =>
    sections(clusters, (cluster) => element("div", {className: "racks"},
        ...nodeGroups(cluster).map((group) => rackGroup(cluster, group, handlers)))));
  const isCompact = place.toggleAttribute("data-many", place.querySelectorAll(".node").length > MANY_NODES);
  clusters.forEach((cluster, index) => {
    for (const button of place.children[index].querySelectorAll(".node")) {
      const name = button.dataset.node, {state, label, notes, epoch, isActive} = nodeStatus(cluster, name);
      button.dataset.state = state;
      button.toggleAttribute("data-active", isActive);
      button.toggleAttribute("data-selected", handlers.selected.includes(handlers.target(name)));
      button.disabled = cluster.state.over;
      const all = [...notes, epoch !== null && `epoch ${epoch}`,
                   state === "down" && !button.disabled && "click to start"].filter(Boolean);
      setText(button.querySelector(".node-state span"), label);
      setText(button.lastChild, (isCompact ? notes : all).join(", "));
      button.title = `${name}: ${[label, ...all].join(", ")}`;
    }
  });
  return isNew;
}

export function showLegend(place) {
  place.replaceChildren(...Object.entries(STATES).reverse().map(([state, label]) =>
    element("li", {data: {state}}, stateIcon(), label)));
}

/// Returns a function that restores the scroll positions in `runs` after its content is replaced. An event list that
/// was scrolled to its end follows new events.
export function keepScroll(runs) {
  const lists = () => [...runs.querySelectorAll(".run > .story")], top = runs.scrollTop;
  const positions = lists().map((list) =>
    list.scrollHeight - list.clientHeight - list.scrollTop < 4 ? null : list.scrollTop);
  return () => requestAnimationFrame(() => {  // the timelines get their height when they are drawn
    runs.scrollTop = top;
    lists().forEach((list, index) => list.scrollTop = positions[index] ?? list.scrollHeight);
  });
}
