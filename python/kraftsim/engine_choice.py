"""Applies the `engine` and `kafka_home` arguments to scenarios, and makes the engine ready for their runs.

The choice becomes part of the Scenario, so that everything derived from a result uses the same engine and jars.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, nullcontext
from typing import Any, NamedTuple

from . import _core
from .engine import EngineError
from .kafka_home import Directory, KafkaHome, selected
from .scenarios import Scenario, Source, load_for
from .status import warn

UNUSED_KAFKA_HOME = 'kafka_home: every controller runs the native engine; also pass engine="kafka"'


class Defaults(NamedTuple):
    """The choices for scenarios and calls that make none. The pytest plugin sets them from its options."""

    engine: str | None = None
    kafka: str | None = None
    kafka_home: Directory | None = None


defaults = Defaults()


class Planned(NamedTuple):
    """A scenario and the metadata modes in which it is going to run."""

    scenario: Scenario
    modes: Sequence[str]

    @property
    def releases(self) -> tuple[str, ...]:
        """The Kafka releases that these runs need; none if they are all native."""
        return tuple(self.scenario._checked.engine_releases) if "kraft" in self.modes else ()


def one_mode(scenario: Scenario, coordination: str | None) -> Planned:
    """The given mode, by default the scenario's first."""
    return Planned(scenario, [coordination or scenario.coordination[0]])


def all_modes(scenario: Scenario, coordination: str | None) -> Planned:
    """The given mode, by default all of the scenario's."""
    return Planned(scenario, [coordination] if coordination else scenario.coordination)


def warn_of(*scenarios: Scenario) -> None:
    """Issues their warnings, except in a Hypothesis test, whose hundreds of odd examples would each have their own."""
    hypothesis = sys.modules.get("hypothesis")
    if not (hypothesis and hypothesis.currently_in_test_context()):
        warn(*(text for scenario in scenarios for text in scenario.warnings))


def load_to_run(source: Source, coordination: str | None, engine: str | None, kafka_home: Directory | None) -> Scenario:
    """Loads a scenario that is going to run in one mode, applies `choose`, and issues its warnings."""
    [scenario] = choose([one_mode(load_for(source, coordination), coordination)], engine, kafka_home)
    warn_of(scenario)
    return scenario


def choose(
    planned: Sequence[Planned], engine: str | None, kafka_home: Directory | None, *, engine_varies: bool = False
) -> list[Scenario]:
    """Returns the scenarios with the arguments and the defaults applied.

    `engine_varies` means that a grid sets engines later. Raises ValueError if an argument would affect no run.
    """
    chosen = [Planned(_with_choice(one, engine, kafka_home, engine_varies), one.modes) for one in planned]
    if engine not in (None, "native") and not any("kraft" in one.modes for one in chosen):
        _core.check_engine(engine)
        raise ValueError(f'engine="{engine}" requires the metadata mode "kraft", got "{chosen[0].modes[0]}"')
    if kafka_home is not None and not engine_varies and not any(one.releases for one in chosen):
        raise ValueError(UNUSED_KAFKA_HOME)
    return [one.scenario for one in chosen]


def _with_choice(planned: Planned, engine: str | None, kafka_home: Directory | None, engine_varies: bool) -> Scenario:
    scenario = planned.scenario
    if "kraft" not in planned.modes or "kraft" not in scenario.coordination:
        return scenario
    if engine is None and defaults.engine and not scenario._names_engine:
        engine = defaults.engine
    if not (engine_varies or (planned.releases if engine is None else engine != "native")):
        return scenario.with_engine(engine)
    if kafka_home is None and scenario.kafka_home is None:
        kafka_home = defaults.kafka_home
    kafka = defaults.kafka if defaults.kafka and not kafka_home and "kafka" not in scenario.to_dict() else None
    return scenario.with_engine(engine, kafka=kafka, kafka_home=kafka_home)


@contextmanager
def engine_for(*planned: Planned) -> Iterator[None]:
    """Makes the engine of these runs ready, if they need one. Raises EngineError if it is unavailable."""
    with ExitStack() as stack:
        for one in planned:
            one.scenario._expect_runnable()
            stack.enter_context(ready(one.releases, one.scenario._home))
        yield


def given_scenario(
    source: Source, coordination: str | None, engine: str | None, kafka: str | None, kafka_home: Directory | None
) -> Planned:
    """The scenario of a search on the chosen engine, with the modes that it runs in. Issues its warnings."""
    scenario = load_for(source, coordination)
    if kafka is not None:
        scenario = scenario.with_({"/kafka": kafka})
    [scenario] = choose([all_modes(scenario, coordination)], engine, kafka_home)
    warn_of(scenario)
    return all_modes(scenario, coordination)


@contextmanager
def ready(releases: Sequence[str], home: KafkaHome | None) -> Iterator[None]:
    """Runs with these releases, if there are any, can start inside the block."""
    with selected(home) if releases else nullcontext():
        if releases:
            _core.prepare_engine(list(releases))
        yield


def with_result(error: EngineError, progress: str, result: Any) -> EngineError:
    """The error with a partial result, which `progress` describes."""
    return EngineError(f"{error}\n{progress} (the partial result is the exception's .result)", error.kind, result)
