"""Builds and runs the C++ benchmark programs in bench/, which describe and print their own measurements."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from .options import Options
from .output import Record, show
from .process import ROOT, run_visibly
from .programs import build_release

ARGUMENTS = {
    "engine_bench": ["--benchmark_min_time=1", "--benchmark_counters_tabular=true"],
    "full_stack_bench": [],
    "metadata_bench": [],
}


def run(name: str, _options: Options, _rows: Sequence[str]) -> Iterable[Record]:
    target = f"bench_{name}"
    build_release(ROOT, target, "-DKRAFTSIM_BENCH=ON")
    show(f"== {name}: build/release")
    run_visibly([str(ROOT / "build/release/bench" / target), *ARGUMENTS[name]])
    return []
