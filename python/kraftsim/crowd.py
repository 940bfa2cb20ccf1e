"""The page of a sweep, as `kraftsim sweep --html` has it: a dot for each run, and some runs to look into."""
from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

from . import _core
from .sides import TITLES

if TYPE_CHECKING:
    from .sweeps import Sweep

ORDER = "unavailable_controller_longest"  #: by which the run in the middle and the worst one are chosen


def page_of(sweep: Sweep) -> str:
    """One HTML file. The runs to look into are made again for it: two for each coordination and point of the grid."""
    metrics = [dict(zip(("name", "unit", "per", "what"), metric)) for metric in _core.metrics()
               if _core.current_name(metric[0]) == metric[0]]
    by_metric = {metric["name"]: sweep.observed_by_run(metric["name"]) for metric in metrics}
    with_bounds = [name for name, runs in by_metric.items() if any(one.open for run in runs.values() for one in run)]
    verdicts = zip(*(sweep.runs[name] for name in ("verdict", "invariant", "detail")))
    sides: dict[tuple[Any, ...], dict[str, Any]] = {}
    rows: dict[tuple[Any, ...], int] = {}  # the first of each side
    for row, (key, (verdict, invariant, detail)) in enumerate(zip(by_metric[ORDER], verdicts, strict=True)):
        *labels, coordination, seed = key
        side = sides.setdefault(key[:-1], {
            "label": _label(list(sweep.plan.points[0].labels), labels, coordination), "seeds": [], "broken": {},
            "values": {metric["name"]: [] for metric in metrics}, "open": {name: [] for name in with_bounds},
            "see": f"kraftsim.run(sweep.scenario_at({row}), {{seed}}, coordination={coordination!r}).show()"})
        rows.setdefault(key[:-1], row)
        side["seeds"].append(str(seed))
        if verdict != "held":
            side["broken"][str(seed)] = f"{invariant or verdict}: {detail}"
        for name, runs in by_metric.items():
            values = [sample.value for sample in runs[key]]
            side["values"][name].append(round(sum(values) / len(values), 6) if values else None)
        for name in with_bounds:
            side["open"][name].append(any(sample.open for sample in by_metric[name][key]))
    many = {"metrics": metrics, "sides": list(sides.values()),
            "notes": [*sweep.caveats, *(result.text for result in sweep.expectations), *sweep.different_roles],
            "examples": [example for key, side in sides.items() for example in _examples(sweep, key, side, rows[key])]}
    page = _core.page(sweep.scenario._checked, '{"runs": []}', "", "")
    return page.replace('id="many">null<', 'id="many">' + json.dumps(many).replace("<", "\\u003c") + "<", 1)


def _label(names: list[str], values: list[Any], coordination: str) -> str:
    return ", ".join([TITLES[coordination], *(f"{name} {value}" for name, value in zip(names, values))])


def _examples(sweep: Sweep, key: tuple[Any, ...], side: dict[str, Any], row: int) -> list[dict[str, Any]]:
    """The run in the middle of a side, and the one that was longest without a controller."""
    from .simulate import run
    scenario, values = sweep.scenario_at(row), side["values"][ORDER]
    order = sorted(range(len(values)), key=lambda place: values[place] or 0)
    return [{"side": side["label"], "seed": side["seeds"][place], "why": why,
             "result": run(scenario, int(side["seeds"][place]), coordination=key[-1]).to_dict()}
            for place, why in ((order[(len(order) - 1) // 2], "in the middle"),
                               (order[-1], "longest without a controller"))]
