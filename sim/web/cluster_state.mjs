// Derives what the dashboard shows from a simulation's state and its result so far. Has no DOM access, so that tests
// can run it in Node. A `cluster` is {coordination, state, racks, result, partitions}, where `partitions` is
// {offline, underReplicated} (see partitions.mjs). The last three may be missing.

/// In order of precedence: a node is shown in the first state that applies to it.
export const STATES = {
  down: "Down", paused: "Paused", isolated: "Isolated", fenced: "Fenced", active: "Active controller", leader: "Leader",
  candidate: "Candidate", follower: "Follower", running: "Running",
};
const ROLE_STATES = {
  leader: "leader", leading: "leader", candidate: "candidate", prospective: "candidate", looking: "candidate",
  unattached: "candidate", resigned: "candidate", follower: "follower", following: "follower", observer: "follower",
};
// Faults that do not show in a node's process state or role, by their notation in the `faults` table. First match wins.
const FAULT_LABELS = [
  [/^(partition of links|cut) /, "link cut"], [/^partition /, "isolated"], [/^flaky /, "flaky link"],
  [/^bad link /, "degraded link"], [/^stalled disk /, "disk stalled"], [/^slow disk /, "slow disk"],
];
const KINDS = {controller: "Controllers", "ZooKeeper server": "ZooKeeper ensemble", broker: "Brokers"};
const UNKNOWN = "unknown";

export const seconds = (ns) => `${(ns / 1e9).toFixed(1)} s`;
const kindOf = (name) => name.replace(/ \d+$/, "");
const isBroker = (name) => kindOf(name) === "broker";
const ongoing = ({result}, table) => result?.tables[table].filter((row) => row.to_ns === null) ?? [];

/// {state, label, notes, epoch, isActive}. `state` is a key of STATES; `notes` lists the conditions that it hides.
export function nodeStatus(cluster, name) {
  const node = cluster.state.nodes[name], isActive = cluster.state.active_controller === name;
  const faults = ongoing(cluster, "faults").filter((row) => row.nodes?.split(", ").includes(name))
      .map((row) => FAULT_LABELS.find(([pattern]) => pattern.test(row.fault))?.[1]).filter(Boolean);
  // A broker that is paused or isolated does not know that it is fenced; the timeline has the controller's view.
  const isFenced = node.fenced === true || ongoing(cluster, "fencings").some((row) => row.broker === name);
  const isRegularBroker = ["RUNNING", "registered"].includes(node.role);
  const role = isRegularBroker ? "running" : node.role?.toLowerCase().replaceAll("_", " ");
  const conditions = [
    node.process !== "up" && [node.process, node.process],
    faults.includes("isolated") && ["isolated", "isolated"],
    isFenced && ["fenced", cluster.coordination === "zookeeper" ? "deregistered" : "fenced"],
    isActive && ["active", "active controller"],
  ].filter(Boolean);
  const roleState = ROLE_STATES[role] ?? "running";
  const [[state, label], ...others] = conditions.length > 0 ? conditions : [[roleState, role ?? "running"]];
  const notes = [...others.map(([, text]) => text), ...new Set(faults.filter((text) => text !== "isolated"))];
  if (state !== roleState && roleState !== "running" && !isActive) notes.push(role);
  return {state, label, notes, epoch: node.epoch, isActive};
}

/// [{title, rack, names}]: first the nodes without a rack, by kind, and then one group for each rack.
export function nodeGroups({state, racks}) {
  const groups = new Map();
  for (const name of Object.keys(state.nodes)) {
    const rack = racks?.[name] ?? null, title = rack === null ? KINDS[kindOf(name)] ?? "Nodes" : `Rack ${rack}`;
    if (!groups.has(title)) groups.set(title, {title, rack, names: []});
    groups.get(title).names.push(name);
  }
  const all = [...groups.values()], racked = all.filter(({rack}) => rack !== null);
  racked.sort((a, b) => a.rack.localeCompare(b.rack, "en", {numeric: true}));
  return [...all.filter(({rack}) => rack === null), ...racked];
}

// ---- status figures: {value, text, hint, tone}, where a null value is unknown ----

const unknown = (hint) => ({value: null, text: UNKNOWN, hint, tone: "neutral"});
const outageOf = (cluster, type) => ongoing(cluster, "unavailable").find((row) => row.type === type);
const since = (cluster, outage) => seconds(Math.max(0, cluster.state.time_ns - outage.from_ns));

function verdict({result}) {
  if (!result) return unknown("");
  const value = result.verdict;
  if (value === "failed") return {value, text: "Failed", hint: result.invariant ?? "", tone: "bad"};
  if (value === "inconclusive") return {value, text: "Inconclusive", hint: result.detail, tone: "warn"};
  if (result.data_loss) {
    return {value: result.now_ns === undefined ? value : "running", hint: "no invariant was violated", tone: "warn",
            text: result.data_loss === "possible" ? "Possible data loss" : "Data loss"};
  }
  return result.now_ns === undefined ? {value, text: "Passed", hint: "run complete", tone: "ok"}
      : {value: "running", text: "No violation", hint: "invariants hold so far", tone: "ok"};
}

function controller(cluster) {
  const name = cluster.state.active_controller, outage = outageOf(cluster, "controller");
  if (!name) return {value: "none", text: "None", hint: outage ? `for ${since(cluster, outage)}` : "", tone: "bad"};
  return outage ? {value: name, text: name, hint: `unavailable for ${since(cluster, outage)}`, tone: "bad"}
      : {value: name, text: name, hint: "available", tone: "ok"};
}

function epoch({state, coordination}) {
  // The ensemble's epoch, the ZooKeeper-mode controller epoch and the Raft epoch are separate counters.
  const isKraft = coordination === "migration" ? state.active_controller?.startsWith("controller")
      : coordination === "kraft";
  if (isKraft === undefined) return unknown("no active controller");
  const epochs = Object.entries(state.nodes).filter(([name]) => kindOf(name) === (isKraft ? "controller" : "broker"))
      .map(([, node]) => node.epoch).filter((one) => one !== null);
  if (epochs.length === 0) return unknown("no node reports one");
  const value = Math.max(...epochs);
  return {value, text: String(value), hint: isKraft ? "highest leader epoch" : "highest controller epoch"};
}

function nodesUp(cluster, isIncluded) {
  const states = Object.keys(cluster.state.nodes).filter(isIncluded).map((name) => nodeStatus(cluster, name).state);
  if (states.length === 0) return {value: 0, text: "–", hint: "none in this scenario", tone: "neutral"};
  const impaired = ["down", "paused", "isolated", "fenced"]
      .map((state) => [states.filter((one) => one === state).length, state]).filter(([count]) => count > 0);
  const value = states.length - impaired.reduce((sum, [count]) => sum + count, 0);
  return {value, text: `${value} / ${states.length}`,
          hint: impaired.map((pair) => pair.join(" ")).join(", ") || "all up",
          tone: value === states.length ? "ok" : 2 * value > states.length ? "warn" : "bad"};
}

function offline(cluster) {
  const value = cluster.partitions?.offline ?? null, outage = outageOf(cluster, "partitions");
  const hint = outage ? `outage for ${since(cluster, outage)}` : "";
  if (value === null) return unknown(hint);
  // Outages are not recorded for a cluster that never started.
  if (!outage && nodesUp(cluster, isBroker).value === 0) return unknown("no broker is up");
  return {value, text: value.toLocaleString("en"), hint: hint || "no outage", tone: value > 0 ? "bad" : "ok"};
}

function underReplicated({partitions}) {
  if (!partitions?.underReplicated) return unknown("no sample from a broker");
  const {count: value, at_ns} = partitions.underReplicated;
  return {value, text: value.toLocaleString("en"), hint: `sampled at ${seconds(at_ns)}`,
          tone: value > 0 ? "warn" : "ok"};
}

/// [{key, title, value, text, hint, tone}]
export function statusFigures(cluster) {
  const quorum = {kraft: "Controllers up", zookeeper: "ZooKeeper servers up"}[cluster.coordination]
      ?? "Quorum nodes up";
  return [
    {key: "verdict", title: "Verdict", ...verdict(cluster)},
    {key: "controller", title: "Active controller", ...controller(cluster)},
    {key: "epoch", title: "Epoch", ...epoch(cluster)},
    {key: "quorum", title: quorum, ...nodesUp(cluster, (name) => !isBroker(name))},
    {key: "brokers", title: "Brokers up", ...nodesUp(cluster, isBroker)},
    {key: "offline", title: "Offline partitions", ...offline(cluster)},
    {key: "under_replicated", title: "Under-replicated partitions", ...underReplicated(cluster)},
  ];
}
