"""Reads results files, and combines the parts of a search."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable
from typing import Any, overload

from . import _core
from .arguments import FilePath
from .comparison import Comparison
from .explorations import Exploration
from .forecasts import Forecast
from .searching import Searched, checked_tolerance, is_path
from .status import warn
from .swarms import Swarm
from .sweeps import ManyRuns, Sweep

_CLASSES: dict[str, Any] = {kind.__name__.lower(): kind for kind in (Sweep, Comparison, Swarm, Exploration, Forecast)}


@overload
def merge[Part: (Sweep, Comparison, Swarm, Exploration, Forecast)](
    results: Iterable[Part], *, max_inconclusive: float | None = None
) -> Part: ...
@overload
def merge(results: FilePath | Iterable[FilePath | Searched], *, max_inconclusive: float | None = None) -> Any: ...
def merge(
    results: Any, *, max_inconclusive: float | None = None
) -> Sweep | Comparison | Swarm | Exploration | Forecast:
    """Combines parts of one sweep, comparison, swarm, exploration or forecast, such as its shards.

        kraftsim.merge(glob.glob("artifacts/part-*.runs"))
        kraftsim.merge("nightly.runs")

    - results: result objects, or the files that `--save` or the argument `save` wrote. A single file is simply opened.
    - max_inconclusive: as for `sweep`. Default: the value with which the first part was made.

    The `missing` of a sweep, comparison or swarm lists any runs that are still absent, such as those on a damaged line,
    which causes a warning. Raises ValueError if the parts belong to different searches or overlap, and OSError if a
    file cannot be read. Parts of a sweep or comparison may repeat each other's runs, and any other part that adds no
    run at all is ignored.
    """
    given: list[Any] = [results] if is_path(results) else list(results)
    if not given:
        raise ValueError("results: expected at least one result to merge, got none")
    if max_inconclusive is not None:
        checked_tolerance(max_inconclusive)
    parts: list[Any] = [part for part in given if not is_path(part)]
    kinds = dict.fromkeys(type(part) for part in parts)
    if len(kinds) > 1 or not all(issubclass(kind, Searched) for kind in kinds):
        names = " and ".join(kind.__name__ for kind in kinds)
        raise ValueError(f"results: expected parts of one kind of search, got {names}")
    header = _core.merged_header(
        [(True, os.fspath(part)) if is_path(part) else (False, part._header) for part in given]
    )
    kind = json.loads(header)["kind"]
    core: Any
    if kind in ("exploration", "forecast"):
        core = (_core.ForecastSearch if kind == "forecast" else _core.ExplorationSearch)(header, None, {})
    else:
        core = (_core.SwarmSearch if kind == "swarm" else _core.SweepSearch)(header)
    core.start(1, 1, None, max_inconclusive)
    core.add_files([os.fspath(part) for part in given if is_path(part)])
    for part in parts:
        part._add_to(core)
    while core.extend():  # repeats the interim analyses
        pass
    warn(*core.warnings)
    known = next((part._scenarios if isinstance(part, ManyRuns) else part._input for part in parts), None)
    wall_ns = sum(part.wall_ns for part in parts)
    merged: Sweep | Comparison | Swarm | Exploration | Forecast = _CLASSES[kind](core, wall_ns, known)
    merged._property = next((part._property for part in parts if part._property), None)
    merged._home = next((part._home for part in parts if part._home), None)
    return merged
