"""Interactive simulation: advance a run, inspect its nodes, inject faults and fork it."""
from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from typing import Any, NamedTuple, TypeVar

from . import _core
from .arguments import Duration, nanoseconds, plain
from .engine_choice import engine_for, load_to_run, one_mode
from .kafka_home import Directory
from .results import Run
from .scenarios import Scenario, Source
from .seeds import checked
from .spec import Mode


class Node(NamedTuple):
    """The state of a node at one moment. A field is None if it does not apply to the node or the node does not know it.
    """

    process: str                 #: "up", "down" or "paused"
    role: str | None             #: the quorum role, such as "leader", or a broker's state, such as "RUNNING"
    epoch: int | None            #: the latest epoch known to the node
    log_end_offset: int | None   #: the log end offset; for ZooKeeper, the zxid of the last logged transaction
    high_watermark: int | None   #: the high watermark known to the node; for ZooKeeper, the last applied zxid
    controller: str | None       #: brokers only: the node that the broker considers the active controller
    metadata_offset: int | None  #: brokers only: the offset up to which metadata has been applied
    fenced: bool | None          #: brokers only: whether the controller last reported the broker as fenced


class Partition(NamedTuple):
    """A partition according to the committed metadata. A broker that has just failed is still listed."""

    topic: str                 #: the name of the topic
    partition: int             #: the index within the topic
    leader: str | None         #: the leader, such as "broker 1", or None if the partition is offline
    replicas: tuple[str, ...]  #: the assigned brokers
    isr: tuple[str, ...]       #: the in-sync replicas
    min_isr: int               #: the smallest ISR that accepts acks=all writes


_Value = TypeVar("_Value")


class _Nodes(dict[str, _Value]):
    """Values by node name, "broker 1". A lookup also accepts the target that a fault would name, "broker:1"."""

    positions: dict[str, str]  #: that target, by the name of every node

    def among(self, names: Iterable[str]) -> _Nodes[_Value]:
        """`names` are those of all nodes, in the scenario's order."""
        counts: Counter[str] = Counter()
        self.positions = {}
        for name in names:
            role = _target(name).partition(":")[0]
            counts[role] += 1
            self.positions[name] = f"{role}:{counts[role]}"
        return self

    def __missing__(self, key: str) -> _Value:
        node = self.get(key)
        if node is None:
            raise KeyError(f"unknown node {key!r}; expected one of {', '.join(self)}")
        return node

    def __contains__(self, key: object) -> bool:
        return self.get(key) is not None

    def get(self, key: Any, default: Any = None) -> Any:
        found = (node for name, node in self.items() if key in (name, _target(name), self.positions.get(name)))
        return next(found, default)


class Simulation:
    """An interactive run that advances only on request.

        sim = kraftsim.Simulation("demo", seed=7)
        sim.run_until("12s")
        sim.inject({"crash": {"node": "active_controller", "restart_after": "10s"}})
        sim.run_until(lambda sim: sim.active_controller is not None)
        sim.nodes["controller 2"].role
        run = sim.finish()

    The simulation starts at the scenario's time 0, when the cluster is ready.

    - scenario: any source that `load` accepts.
    - seed: an integer from 0 to 2**64 - 1.
    - coordination: the metadata mode, "kraft" or "zookeeper". Default: the scenario's first mode.
    - engine, kafka_home, engine_log: as for `run`. On the Kafka engine, a simulation holds a JVM until it is deleted.

    Raises ScenarioError for an invalid scenario, and ValueError for a seed out of range or an unknown metadata mode.
    If the Kafka engine fails, this and every later call raise EngineError, except that `fork` continues the run.
    """

    def __init__(self, scenario: Source, seed: int = 1, *, coordination: Mode | None = None, engine: str | None = None,
                 kafka_home: Directory | None = None, engine_log: str | None = None) -> None:
        self._scenario = scenario = load_to_run(scenario, coordination, engine, kafka_home)
        self.seed = checked(seed)
        with engine_for(one_mode(scenario, coordination)):
            self._live = _core.Live(scenario._text, scenario._path, scenario._all_settings, seed, coordination,
                                    engine_log)
        self._panels: list[Any] = []

    # ---- where it stands ----
    @property
    def time_ns(self) -> int:
        """The current simulated time, at which `inject` applies a fault by default."""
        return self._live.time_ns

    @property
    def finished(self) -> bool:
        """True if the run has ended, because the scenario's duration has elapsed or an invariant was violated."""
        return self._live.over

    @property
    def coordination(self) -> str:
        """The metadata mode, such as "kraft" or "zookeeper"."""
        return self._live.coordination

    @property
    def active_controller(self) -> str | None:
        """The name of the active controller, such as "controller 2", or None if there is no active controller."""
        return self._live.active_controller

    @property
    def violation(self) -> str | None:
        """The violated invariant and a description of the violation, or None. The scenario's expectations are evaluated
        only at the end, by `finish`.
        """
        return self._state["broken"]

    @property
    def nodes(self) -> dict[str, Node]:
        """The current state of every controller, ZooKeeper server and broker, by name: "broker 1" or "broker:1"."""
        nodes = self._state["nodes"]
        return _Nodes({name: Node(**node) for name, node in nodes.items()}).among(nodes)

    def metrics(self) -> dict[str, dict[str, int]]:
        """Returns Kafka's metrics by name and node, such as `metrics()["UnderReplicatedPartitions"]["broker 1"]`.

        A node that is down, or does not have a metric, is absent. `kraftsim list jmx` describes the metrics.
        """
        nodes = self._state["nodes"]
        return {name: _Nodes(values).among(nodes) for name, values in json.loads(self._live.metrics()).items()}

    def metric(self, name: str, node: str | None = None) -> int | None:
        """Returns one of Kafka's metrics, or None if it is not reported at this moment.

        - name: the short name, such as "UnderReplicatedPartitions", or the full JMX or Prometheus name.
        - node: the reporting node, such as "broker 1". By default ActiveControllerCount, AvailableVoterCount and the
          ReplicaManager metrics are summed over the nodes that report them, and the others are read from the active
          controller.

        Raises ValueError for an unknown metric or node.
        """
        return self._live.metric(name, None if node is None else _target(node))

    def partitions(self) -> list[Partition]:
        """Returns the leader, replicas and ISR of every partition."""
        rows = json.loads(self._live.partitions())
        return [Partition(**{**row, "replicas": tuple(row["replicas"]), "isr": tuple(row["isr"])}) for row in rows]

    @property
    def _state(self) -> dict[str, Any]:
        return json.loads(self._live.state)

    @property
    def scenario(self) -> Scenario:
        """The scenario, including all injected faults. Running it reproduces this run."""
        return Scenario(self._scenario._text, self._scenario._path, tuple(self._live.settings), self._scenario._home)

    # ---- going on ----
    def run_until(self, end: Duration | Mapping[str, Any] | Callable[[Simulation], object], *,
                  timeout: Duration | None = None) -> bool:
        """Advances the simulation to a given time, or until a condition is true.

        - end: a time since the scenario's time 0 ("12s", a timedelta or seconds), a condition or a predicate. A
          condition has the format of a fault's "when", such as `{"node": "broker:1", "state": "in_sync"}`. A predicate
          is called with the simulation after each event, and the simulation stops when it returns a true value.
        - timeout: the maximum simulated time to wait for a condition or predicate. Default: until the run ends.

        Returns True if `end` was reached, and False if the run ended, or `timeout` or the condition's own elapsed
        first. Ctrl-C stops the simulation, which can then be continued. Raises ValueError for an invalid duration, and
        ScenarioError for an invalid condition.
        """
        latest_ns = 2**63 - 1 if timeout is None else self.time_ns + nanoseconds("timeout", timeout)
        if isinstance(end, Mapping):
            condition = json.dumps(_with_targets(plain(end)), allow_nan=False)
            return self._told(self._live.run_until_condition(condition, latest_ns))
        if callable(end):
            return self._told(self._live.run_until_it_holds(latest_ns, lambda: bool(end(self))))
        if timeout is not None:
            raise ValueError(f"timeout: requires a predicate as end, got the time {end!r}")
        end_ns = nanoseconds("end", end)
        self._live.run_until(end_ns)
        return self._told(self.time_ns >= end_ns)

    def step(self) -> str:
        """Processes one event and returns its trace line, or "" if the run has ended."""
        return self._told(self._live.step())

    def inject(self, fault: Mapping[str, Any]) -> str:
        """Injects a fault and returns a description of its effect.

        `fault` has the format of an entry in a scenario's "faults", such as
        `{"pause": {"node": "controller:1", "for": "8s"}}`; `kraftsim list faults` lists the types. The fault is
        injected immediately unless it has an "at" time. "when", "every", "times" and "until" work as in a scenario.
        Nodes can also be named as in `nodes`, such as "controller 1".

        Raises ScenarioError if the fault is invalid, or if its time is in the past or after the end of the scenario.
        """
        return self._told(self._live.inject(json.dumps(_with_targets(plain(fault)), allow_nan=False)))

    def fork(self, seed: int | None = None) -> Simulation:
        """Returns an independent copy of the simulation.

            sim.run_until("10s")
            runs = [sim.fork(seed=seed).finish() for seed in range(100)]

        - seed: the copy draws other random numbers from now on, and its scenario records that under "reseed". Values
          that were already drawn, such as a running election timeout, remain. At time 0 the copy also repeats the
          warm-up, so it is an independent run. Default: both continue with the same random number sequence.

        On the Kafka engine the copy replays the run so far in another JVM, which takes as long as the run has taken.
        """
        seed = None if seed is None else checked(seed)
        other = object.__new__(Simulation)
        with engine_for(one_mode(self._scenario, self.coordination)):
            other._scenario, other.seed, other._live = self._scenario, self.seed, self._live.fork(seed)
        other._panels = []
        return other

    def finish(self) -> Run:
        """Runs to the end of the scenario and returns the result.

        `kraftsim.run(run.scenario, run.seed, coordination=run.coordination)` reproduces the run, with the same digest.
        """
        scenario = self.scenario
        return self._told(Run(scenario, self._live.finish(scenario._checked)))

    def show(self, height: int = 600) -> Any:
        """Displays the run in a notebook cell, with controls to advance it and to kill, pause or isolate a node.

        The report is `height` pixels high and also updates when other cells change the simulation. Tested in JupyterLab
        and marimo; VS Code also supports such widgets. Raises ImportError if anywidget is not installed.
        """
        try:
            from .panel import Panel
        except ImportError as error:
            raise ImportError("Simulation.show requires anywidget; run: pip install anywidget") from error
        self._panels.append(Panel(self, height))
        return self._panels[-1]

    def _told(self, result: Any) -> Any:
        for panel in self._panels:
            panel.tell(result if isinstance(result, str) else "")
        return result

    def __repr__(self) -> str:
        leads = f"{self.active_controller} is active" if self.active_controller else "no active controller"
        absent = [f"{name} {node.process}" for name, node in self.nodes.items() if node.process != "up"]
        broken = [self.violation.partition(":")[0] + " violated"] if self.violation else []
        return (f"<simulation {self._scenario.name} {self.coordination} seed {self.seed} at {self.time_ns / 1e9:g}s"
                f"{', finished' if self.finished else ''}: {', '.join([*broken, leads, *absent])}>")


def _target(text: str) -> str:
    """"broker:id=1" for the node name "broker 1"; any other text is unchanged."""
    name = re.fullmatch(r"(broker|controller|ZooKeeper(?= server))(?: server)? (\d+)", text)
    return f"{name[1].lower()}:id={name[2]}" if name else text


def _with_targets(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _with_targets(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_with_targets(item) for item in value]
    return _target(value) if isinstance(value, str) else value
