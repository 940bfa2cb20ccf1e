"""A run that is driven by hand: stop it, look at its nodes, inject faults, copy it, and finish it."""
from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from . import _core
from .arguments import Duration, nanoseconds, plain
from .plan import checked
from .results import Run
from .scenarios import Scenario, Source, load_for


class Node(NamedTuple):
    """The state of one node at one moment. None: this kind of node has no such value, or does not know it."""

    process: str                 #: "up", "down" or "paused"
    role: str | None             #: as its protocol calls it: "leader", "follower"; of a broker its state: "RUNNING"
    epoch: int | None            #: the latest that it knows
    log_end_offset: int | None   #: ZooKeeper: the zxid of the last transaction in its log
    high_watermark: int | None   #: what is committed, as far as it knows; ZooKeeper: the last zxid that it applied
    controller: str | None       #: of a broker: the node that it believes to be the active controller
    metadata_offset: int | None  #: of a broker: the offset up to which it has applied the metadata
    fenced: bool | None          #: of a broker: whether the controller last said that it is fenced


class _Nodes(dict[str, Node]):
    """Nodes by name, "broker 1". A lookup also accepts the target that a fault would name, "broker:1"."""

    def __missing__(self, key: str) -> Node:
        node = self.get(key)
        if node is None:
            raise KeyError(f"{key!r}; the nodes are {', '.join(self)}")
        return node

    def __contains__(self, key: object) -> bool:
        return self.get(key) is not None

    def get(self, key: Any, default: Any = None) -> Any:
        return next((node for name, node in self.items() if key in (name, _target(name))), default)


class Simulation:
    """A run that you drive yourself: it goes on only when you tell it to.

        sim = kraftsim.Simulation("scenarios/demo.json", seed=7)
        sim.run_until("12s")
        sim.inject({"crash": {"node": "active_controller", "restart_after": "10s"}})
        sim.run_until(lambda sim: sim.active_controller is not None)
        sim.nodes["controller 2"].role
        run = sim.finish()

    It begins at the scenario's time 0, when the cluster is ready. scenario: what `load` accepts. seed: 0 to 2**64 - 1.
    coordination: "kraft" or "zookeeper"; None: the first that the scenario names.

    Raises ScenarioError; ValueError for a seed out of range or an unknown coordination.
    """

    def __init__(self, scenario: Source, seed: int = 1, *, coordination: str | None = None) -> None:
        self._scenario = load_for(scenario, coordination)
        self.seed = checked(seed)
        text, path, settings = self._scenario.__reduce__()[1]
        self._live = _core.Live(text, path, settings, seed, coordination)
        self._panels: list[Any] = []

    # ---- where it stands ----
    @property
    def time_ns(self) -> int:
        """The current time of the simulation. A fault that is injected now strikes at this time."""
        return self._live.time_ns

    @property
    def over(self) -> bool:
        """True if nothing more will happen: the scenario's duration is over, or a promise was broken."""
        return self._live.over

    @property
    def coordination(self) -> str:
        """"kraft" or "zookeeper"."""
        return self._live.coordination

    @property
    def active_controller(self) -> str | None:
        """The name of the active controller, "controller 2"; None while there is none."""
        return self._live.active_controller

    @property
    def broken(self) -> str | None:
        """The promise that was broken, and how; None while all are kept. The scenario's own expectations are judged only
        at the end, by `finish`."""
        return self._state["broken"]

    @property
    def nodes(self) -> dict[str, Node]:
        """Every controller (or ZooKeeper server) and broker as it stands now, by name: "broker 1" or "broker:1"."""
        return _Nodes({name: Node(**node) for name, node in self._state["nodes"].items()})

    @property
    def _state(self) -> dict[str, Any]:
        return json.loads(self._live.state)

    @property
    def scenario(self) -> Scenario:
        """The scenario, including every fault that was injected. Running it gives this run again."""
        text, path, _ = self._scenario.__reduce__()[1]
        return Scenario(text, path, tuple(self._live.settings))

    # ---- going on ----
    def run_until(self, end: Duration | Callable[[Simulation], object], *, most: Duration | None = None) -> bool:
        """Goes on until a given time, or until a condition holds.

        end: a time on the scenario's clock, which starts at 0: "12s", a timedelta or nanoseconds. Or a function: it is
        called with this simulation after each event, and the simulation stops when it returns something true.
        most: only with a function: the longest time to go on; None: until the run is over.

        Returns True if it got there, and False if the run was over first, or `most` had passed. Ctrl-C stops the
        simulation; it can go on from there. Raises ValueError if a text is not a duration.
        """
        if callable(end):
            latest_ns = 2**63 - 1 if most is None else self.time_ns + nanoseconds("most", most)
            return self._told(self._live.run_until_it_holds(latest_ns, lambda: bool(end(self))))
        if most is not None:
            raise ValueError("most goes with a function; a moment needs none")
        end_ns = nanoseconds("end", end)
        self._live.run_until(end_ns)
        return self._told(self.time_ns >= end_ns)

    def step(self) -> str:
        """Processes one event. Returns its line of the trace, or "" if the run is over."""
        return self._told(self._live.step())

    def inject(self, fault: Mapping[str, Any]) -> str:
        """Injects a fault now, and returns what it did.

        fault: written as in a scenario's "faults": `{"pause": {"node": "controller:1", "for": "8s"}}`. `kraftsim list
        faults` lists all of them. With "at" the fault strikes later, at that time; "every", "times" and "until" work as
        in a scenario. Raises ScenarioError if the fault is wrong, or if its time is past or after the scenario's end.
        A node can also be named as in `nodes`: "controller 1".
        """
        return self._told(self._live.inject(json.dumps(_with_targets(plain(fault)), allow_nan=False)))

    def fork(self) -> Simulation:
        """Returns a copy that goes on independently. Both draw the same random numbers from here on."""
        other = object.__new__(Simulation)
        other._scenario, other.seed, other._live = self._scenario, self.seed, self._live.fork()
        other._panels = []
        return other

    def finish(self) -> Run:
        """Goes on to the end of the scenario and returns the result.

        `kraftsim.run(run.scenario, run.seed, coordination=run.coordination)` makes the same run again, with the same digest.
        """
        scenario = self.scenario
        return self._told(Run(scenario, *self._live.finish(scenario._checked)))

    def show(self, height: int = 600) -> Any:
        """Buttons in a notebook's cell: go on, kill, pause or cut off a node; and a picture of the run so far, so many pixels
        high. It also follows what other cells do with this simulation.

        Tried in JupyterLab and marimo; VS Code shows such widgets, too. Raises ImportError unless anywidget is installed:
        `pip install anywidget`.
        """
        try:
            from .panel import Panel
        except ImportError as error:
            raise ImportError("Simulation.show needs anywidget: pip install anywidget") from error
        self._panels.append(Panel(self, height))
        return self._panels[-1]

    def _told(self, result: Any) -> Any:
        for panel in self._panels:
            panel.tell(result if isinstance(result, str) else "")
        return result

    def __repr__(self) -> str:
        leads = f"{self.active_controller} is active" if self.active_controller else "no active controller"
        absent = [f"{name} {node.process}" for name, node in self.nodes.items() if node.process != "up"]
        broken = [self.broken.partition(":")[0] + " broken"] if self.broken else []
        return (f"<simulation {self._scenario.name} {self.coordination} seed {self.seed} at {self.time_ns / 1e9:g}s"
                f"{', over' if self.over else ''}: {', '.join([*broken, leads, *absent])}>")


def _target(text: str) -> str:
    """"broker:1" for the node name "broker 1"; any other text is unchanged."""
    name = re.fullmatch(r"(broker|controller|ZooKeeper(?= server))(?: server)? (\d+)", text)
    return f"{name[1].lower()}:{name[2]}" if name else text


def _with_targets(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _with_targets(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_with_targets(item) for item in value]
    return _target(value) if isinstance(value, str) else value
