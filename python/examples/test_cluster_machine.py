"""A stateful property test: Hypothesis chooses which faults to inject and when, and shrinks any failing sequence.

    pytest test_cluster_machine.py

The simulated Kafka cluster has three controllers and two brokers. No step may violate a KRaft invariant, and whenever
there is no active controller, a new one must be elected within 30 s. On a failure, Hypothesis prints the shortest
failing sequence of steps, and the test prints a command that reproduces the run.
"""
import hypothesis.strategies as st
from hypothesis import settings
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule

import kraftsim

SCENARIO = {
    "version": 1,
    "name": "cluster_machine",
    "description": "Clients create topics while the test injects faults.",
    "duration": "5m",
    "coordination": ["kraft"],
    "cluster": {"controllers": {"count": 3}, "brokers": {"count": 2},
                "topics": [{"count": 2, "partitions": 2, "replication": 2}]},
    "workload": [{"create_topics": {"every": "50ms", "partitions": 2, "replication": 2, "keep": 10}}],
}

controllers = st.sampled_from(["active_controller", "controller:1", "controller:2", "controller:3"])
nodes = controllers | st.sampled_from(["broker:1", "broker:2"])
seconds = st.integers(1, 10).map("{}s".format)


class Cluster(RuleBasedStateMachine):
    @initialize(seed=st.integers(1, 1000))
    def start(self, seed):
        self.sim = kraftsim.Simulation(SCENARIO, seed)

    @rule(milliseconds=st.integers(1, 5000))
    def let_it_run(self, milliseconds):
        self.sim.run_until(f"{self.sim.time_ns + milliseconds * 1_000_000}ns")

    @rule(node=nodes, restart_after=seconds)
    def crash(self, node, restart_after):
        self.sim.inject({"crash": {"node": node, "restart_after": restart_after}})

    @rule(node=nodes, length=seconds)
    def pause(self, node, length):
        self.sim.inject({"pause": {"node": node, "for": length}})

    @rule(node=controllers, length=seconds)
    def cut_off(self, node, length):
        self.sim.inject({"partition": {"isolate": node, "for": length}})

    @precondition(lambda self: self.sim.active_controller is None)
    @rule()
    def wait_for_a_controller(self):
        self.sim.run_until(lambda sim: sim.active_controller is not None, timeout="30s")
        assert self.sim.active_controller, "no active controller within 30 s"

    @invariant()
    def every_promise_is_kept(self):
        assert not self.sim.violation, f"{self.sim.violation}\n{self.sim.finish().command}"


TestCluster = Cluster.TestCase
TestCluster.settings = settings(max_examples=200, stateful_step_count=15, deadline=None)
