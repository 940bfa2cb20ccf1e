// Node states, rack groups and status figures of the playground's dashboard, without a browser.
import assert from "node:assert/strict";
import {nodeGroups, nodeStatus, statusFigures} from "../../../sim/web/cluster_state.mjs";

const node = (role, more = {}) => ({process: "up", role, epoch: 2, fenced: null, ...more});
const DOWN = {process: "down", role: null, epoch: null, fenced: null};
const fault = (text, nodes, to_ns = null) => ({fault: text, nodes, at_ns: 0, to_ns});
const figures = (cluster) => Object.fromEntries(statusFigures(cluster).map(({key, value}) => [key, value]));

const cluster = {
  coordination: "kraft",
  state: {
    time_ns: 5e9,
    active_controller: "controller 1",
    nodes: {
      "controller 1": node("leader"), "controller 2": node("follower"), "controller 3": node("candidate", {epoch: 3}),
      "broker 1": node("RUNNING"), "broker 2": node("RUNNING", {process: "paused"}), "broker 3": DOWN,
      "broker 4": node("RUNNING"), "broker 10": node("RUNNING"),
    },
  },
  racks: {"broker 1": "r10", "broker 2": "r2", "broker 3": "r10"},
  partitions: {offline: 7, underReplicated: {count: 0, at_ns: 45e8}},
  result: {
    verdict: "passed",
    now_ns: 5e9,
    tables: {
      faults: [fault("partition broker:10 | *", "broker 10"), fault("partition broker:1 | * for 1s", "broker 1", 1e9),
               fault("partition of links controller:2,broker:1", "controller 2, broker 1")],
      fencings: [{broker: "broker 2", to_ns: null}, {broker: "broker 4", to_ns: null}, {broker: "broker 1", to_ns: 2e9}],
      unavailable: [],
    },
  },
};

assert.deepEqual(Object.keys(cluster.state.nodes).map((name) => nodeStatus(cluster, name).state),
    ["active", "follower", "candidate", "running", "paused", "down", "fenced", "isolated"]);
assert.equal(nodeStatus(cluster, "broker 2").notes.length, 1, "a paused broker is also shown as fenced");
assert.equal(nodeStatus(cluster, "controller 2").notes.length, 1, "a single cut link is noted, but does not isolate");

assert.deepEqual(nodeGroups(cluster).map(({rack, names}) => [rack, names]), [
  [null, ["controller 1", "controller 2", "controller 3"]], [null, ["broker 4", "broker 10"]],
  ["r2", ["broker 2"]], ["r10", ["broker 1", "broker 3"]],
]);

assert.deepEqual(figures(cluster),
    {verdict: "running", controller: "controller 1", epoch: 3, quorum: 3, brokers: 1, offline: 7, under_replicated: 0});

// Missing data is unknown, not zero. The epoch of a ZooKeeper server is not the controller epoch.
const dark = {
  coordination: "zookeeper",
  state: {time_ns: 0, active_controller: null, nodes: {"ZooKeeper server 1": node("leading"), "broker 1": DOWN}},
};
assert.deepEqual(figures(dark),
    {verdict: null, controller: "none", epoch: null, quorum: 1, brokers: 0, offline: null, under_replicated: null});
assert.equal(figures({...dark, partitions: {offline: 0}}).offline, null, "a cluster that never started is not healthy");
