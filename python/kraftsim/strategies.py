"""Hypothesis strategies that generate clusters, workloads, faults and scenarios as dicts in the scenario format.

    from hypothesis import given
    import kraftsim
    from kraftsim import strategies as sim

    @given(scenario=sim.scenarios({"cluster": {"controllers": {"count": 5}}}), seed=sim.seeds())
    def test_five_controllers_survive(scenario, seed):
        kraftsim.check(kraftsim.run(scenario, seed))

Failures shrink towards small clusters with few faults. Make the seed the last argument, so that Hypothesis changes it
last.

This module requires Hypothesis (`pip install hypothesis`). Fault types are read from the scenario JSON Schema, so new
types are generated automatically.
"""
from __future__ import annotations

import functools
import json
from collections.abc import Collection, Mapping
from operator import itemgetter
from typing import Any

from hypothesis import strategies as st

from . import _core
from .engine_choice import all_modes, choose
from .scenarios import ScenarioError, Source, load

Dicts = st.SearchStrategy[dict[str, Any]]
Lists = st.SearchStrategy[list[dict[str, Any]]]

# These keys of a restart are valid only for particular releases and quorums, so they are not generated.
_REINSTALLS = ("kafka", "metadata_version", "voters", "delete_quorum_state")


def seeds() -> st.SearchStrategy[int]:
    """Generates seeds from 1 to 2**64 - 1."""
    return st.integers(1, 2**64 - 1)


def clusters(*, controllers: int = 5, brokers: int = 3, coordination: str | Collection[str] = "kraft") -> Dicts:
    """Generates the "cluster" section of a scenario.

    - controllers: the maximum number of controllers or ZooKeeper servers. The minimum is one.
    - brokers: the maximum number of brokers. In ZooKeeper mode the minimum is one.
    - coordination: the metadata modes, as in the scenario.
    """
    roles = {"kraft": "controllers", "zookeeper": "zookeeper"}
    named = [coordination] if isinstance(coordination, str) else coordination
    counts = {roles[name]: st.integers(1, controllers) for name in named}
    counts["brokers"] = st.integers(int("zookeeper" in named), brokers)
    return st.fixed_dictionaries({role: st.fixed_dictionaries({"count": count}) for role, count in counts.items()})


def workloads(scenario: Source) -> Lists:
    """Generates a "workload" section for `scenario`: either empty, or clients that create topics."""
    brokers = load(scenario).to_dict().get("cluster", {}).get("brokers", {}).get("count", 3)
    topics = st.fixed_dictionaries({"every": _durations(50, 2_000)},
                                   optional={"partitions": st.integers(1, 3), "replication": st.integers(1, brokers)})
    return st.lists(st.fixed_dictionaries({"create_topics": topics}), max_size=1) if brokers else st.just([])


@st.composite
def faults(draw: st.DrawFn, scenario: Source, *, acts: Collection[str] = (), most: int = 8,
           lost_writes: bool = False) -> list[dict[str, Any]]:
    """Generates the "faults" section of a scenario, in chronological order.

    - scenario: any source that `kraftsim.load` accepts. Its own faults are ignored. Only faults that its engine
      supports are generated.
    - acts: the fault types to generate, such as ["crash", "pause"]. Default: all types in `kraftsim list faults`
      except "rolling_restart", which makes a run inconclusive if another fault blocks it.
    - most: the maximum number of faults.
    - lost_writes: also generate faults in which a disk loses acknowledged writes. Raft's guarantees do not cover these
      faults, so some runs are inconclusive.

    Raises ScenarioError for an invalid scenario, and ValueError for an unknown fault type.
    """
    checked = load(scenario)
    [checked] = choose([all_modes(checked, None)], None, None)
    document = checked.to_dict()
    keys = ["version", "description", "duration", "coordination", "cluster"]
    if checked.engine != "native":
        keys += ["engine", "kafka"]
    frame = json.dumps({key: document[key] for key in keys if key in document})
    last_ms = (checked.duration_ns - 1) // 1_000_000
    strokes = draw(st.lists(st.tuples(st.integers(0, last_ms), _acts(frame, tuple(acts))), max_size=most))
    return [{"at": _duration(at_ms), **act} for at_ms, act in sorted(strokes, key=itemgetter(0))
            if _fits(frame, act, lost_writes)]


@st.composite
def scenarios(draw: st.DrawFn, given: Mapping[str, Any] = {}, *, engine: str | None = None,
              **options: Any) -> dict[str, Any]:
    """Generates a complete scenario, 30 s long by default.

    - given: the fixed parts of the scenario, such as `{"cluster": {...}, "duration": "1m"}`. The other parts are
      generated to match them.
    - engine: the scenario's "engine", such as "kafka".
    - options: keyword arguments for `faults`.

    Unless `given` has its own "liveness" section, a KRaft cluster must also recover after the faults end.
    """
    scenario = {"version": 1, "name": "drawn", "description": "Drawn by kraftsim.strategies.", "duration": "30s", **given}
    if engine is not None:
        scenario["engine"] = engine
    if "cluster" not in given:
        scenario["cluster"] = draw(clusters(coordination=given.get("coordination", "kraft")))
    if "workload" not in given:
        scenario["workload"] = draw(workloads(scenario))
    if "faults" not in given:
        scenario["faults"] = draw(faults(scenario, **options))
    if "liveness" not in given and "kraft" in load(scenario).coordination:
        scenario["liveness"] = {}
    return scenario


def _duration(ms: int) -> str:
    return f"{ms}ms" if ms % 1_000 else f"{ms // 1_000}s"


def _durations(least_ms: int, most_ms: int) -> st.SearchStrategy[str]:
    return st.integers(least_ms, most_ms).map(_duration)


def _share(percent: int) -> float:
    return percent / 100


def _rate(kilobytes: int) -> str:
    return f"{kilobytes}kB/s"


def _fits(frame: str, act: Mapping[str, Any], lost_writes: bool = True) -> bool:
    """The reader accepts a scenario with this act."""
    try:
        checked = load({**json.loads(frame), "faults": [{"at": "0s", **act}]})._checked
    except ScenarioError:
        return False
    return lost_writes or not checked.breaks_durability


@functools.lru_cache(maxsize=100)
def _acts(frame: str, only: tuple[str, ...]) -> Dicts:
    """{"pause": {...}} and the like; most of what is drawn fits the scenario."""
    known = json.loads(_core.schema())["$defs"]
    acts = [name for name in known["fault"]["properties"] if known.get(name, {}).get("type") == "object"]
    if unknown := set(only).difference(acts):
        raise ValueError(f"acts: unknown fault type {', '.join(sorted(unknown))}; expected one of {', '.join(acts)}")
    names = [name.replace("<n>", str(number)) for name in _core.targets() if "<name>" not in name
             for number in range(1, 10 if "<n>" in name else 2)]
    span = _durations(1, 8_000)
    kinds = {"target": st.sampled_from([name for name in names if _fits(frame, {"start": {"node": name}})]),
             "duration": span, "positive_duration": span, "span": span, "latency": _durations(1, 1_000),
             "fraction": st.integers(1, 99).map(_share), "rate": st.integers(1, 1_000).map(_rate),
             "any_config": st.just({})}  # settings at random are mostly ones that nobody would use
    default = [act for act in acts if act != "rolling_restart"]
    schema = _Schema(known, kinds)
    return st.one_of([st.fixed_dictionaries({act: schema.value(known[act])}) for act in only or default])


class _Schema:
    """Draws what a JSON Schema describes; of the forms that a value can have, the shortest."""

    def __init__(self, known: Mapping[str, Any], kinds: Mapping[str, st.SearchStrategy[Any]]) -> None:
        self._known = known  # its definitions
        self._kinds = kinds  # how to draw some of them

    def value(self, schema: Mapping[str, Any]) -> st.SearchStrategy[Any]:
        if "$ref" in schema:
            name = schema["$ref"].rpartition("/")[2]
            return self._kinds[name] if name in self._kinds else self.value(self._known[name])
        if "properties" in schema:
            return self._object(schema)
        if "oneOf" in schema:
            return self.value(schema["oneOf"][0])
        if "enum" in schema:
            return st.sampled_from(schema["enum"])
        if schema["type"] == "array":
            return st.lists(self.value(schema["items"]), min_size=schema.get("minItems", 0), max_size=3)
        return st.booleans() if schema["type"] == "boolean" else st.integers(schema["minimum"], schema["maximum"])

    def _object(self, schema: Mapping[str, Any]) -> Dicts:
        """All that it must have, and some of what it can have."""
        values = {name: self.value(field) for name, field in schema["properties"].items() if name not in _REINSTALLS}
        choices = [choice["required"] for choice in schema.get("oneOf", [{"required": []}])]
        needed = schema.get("required", [])
        optional = {name: value for name, value in values.items() if name not in sum(choices, needed)}
        return st.one_of([st.fixed_dictionaries({name: values[name] for name in [*needed, *choice]}, optional=optional)
                          for choice in choices])
