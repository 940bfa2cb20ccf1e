"""What the modules that plot, tabulate or display a result need of it. The results' own modules import those."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Protocol

from . import _core
from .bounds import Observed
from .entries import Counted
from .plan import Part, Plan
from .scenarios import Scenario
from .tables import Table, Timeline


class RunView(Protocol):
    """A `Run`."""

    scenario: Scenario
    timeline: Timeline

    @property
    def coordination(self) -> str: ...
    @property
    def seed(self) -> int: ...
    @property
    def invariant(self) -> str | None: ...
    def to_dict(self) -> dict[str, Any]: ...


class SweepView(Protocol):
    """A `Sweep`."""

    plan: Plan
    parts: list[Part]
    reached: bool | None

    @property
    def scenario(self) -> Scenario: ...
    @property
    def timeline(self) -> Timeline: ...
    @property
    def runs(self) -> Table: ...
    @property
    def failovers(self) -> Table: ...
    @property
    def digest(self) -> str: ...
    def observed_by_run(self, metric: str, where: Mapping[str, Any] = ...) -> dict[tuple[Any, ...], list[Observed]]: ...
    def _counted_rows(self, metric: str, entry: str = ...) -> dict[int, Counted]: ...
    def observed_by_side(self, metric: str) -> list[list[list[Observed]]]: ...


class SimulationView(Protocol):
    """A `Simulation`."""

    _live: _core.Live

    @property
    def scenario(self) -> Scenario: ...
    @property
    def time_ns(self) -> int: ...
    @property
    def over(self) -> bool: ...
    @property
    def broken(self) -> str | None: ...
    @property
    def active_controller(self) -> str | None: ...
    @property
    def nodes(self) -> Mapping[str, Any]: ...
    def step(self) -> str: ...
    def run_until(self, end: int) -> bool: ...
    def inject(self, fault: Mapping[str, Any]) -> str: ...
