"""Sweeps over a grid as an xarray.Dataset."""
from __future__ import annotations

import json
from typing import Any

from . import _core
from .bounds import at_least_name
from .tables import result_name
from .views import SweepView


def to_xarray(sweep: SweepView) -> Any:
    """See `Sweep.to_xarray`."""
    import numpy
    import xarray

    plan = sweep.plan
    names = [*plan.points[0].labels, "coordination", "seed"]
    values = [[value if isinstance(value, (int, float, str)) else json.dumps(value) for value in of_pointer]
              for of_pointer in plan.grid.values()]
    sides = list(dict.fromkeys(sweep.runs["coordination"]))
    seeds = sorted(set(sweep.runs["seed"]))
    places = [{_shown(value): place for place, value in enumerate(of_name)} for of_name in (*values, sides, seeds)]
    shape = [len(of_name) for of_name in (*values, sides, seeds)]
    where: dict[str, Any] = {}

    def rows(table: Any) -> Any:
        """Where each row of a table belongs."""
        if table.name not in where:
            where[table.name] = tuple(numpy.array([place[_shown(value)] for value in table[name]], dtype=int)
                                      for name, place in zip(names, places))
        return where[table.name]

    def means(table: Any, column: Any) -> Any:
        """For each run, of the rows that are not NaN."""
        there = ~numpy.isnan(column)
        at = tuple(index[there] for index in rows(table))
        sums, counts = numpy.zeros(shape), numpy.zeros(shape)
        numpy.add.at(sums, at, column[there])
        numpy.add.at(counts, at, 1)
        with numpy.errstate(invalid="ignore"):
            return sums / counts

    def columns(table: Any, metric: str) -> tuple[Any, Any]:
        """The values and the lower bounds of a metric, with NaN in the rows that do not count."""
        results = table._results
        if "entry" not in results:
            return numpy.asarray(results[metric], float), numpy.asarray(results.get(at_least_name(metric), []), float)
        measured, bounds = numpy.full((2, table.rows), numpy.nan)
        for row, (value, sample) in sweep._counted_rows(metric).items():
            measured[row] = numpy.nan if value is None else value
            bounds[row] = sample.value if sample and sample.open else numpy.nan
        return measured, bounds

    variables = {}
    verdicts = numpy.full(shape, "", dtype=object)
    verdicts[rows(sweep.runs)] = list(sweep.runs["verdict"])
    variables["verdict"] = (names, verdicts, {"long_name": "held (passed), violated or inconclusive; empty if not run"})
    for name, unit, _, what, _ in _core.metrics():
        table = sweep.timeline.table_of(name)
        results = table._results
        column, bounds = columns(table, name)
        variables[result_name(table.name, name, names)] = (names, means(table, column),
                                                           {"units": unit, "long_name": what})
        if not numpy.isnan(bounds).all():
            lowest = means(table, numpy.where(numpy.isnan(bounds), column, bounds))
            variables[result_name(table.name, at_least_name(name), names)] = (
                names, numpy.where(numpy.isnan(means(table, bounds)), numpy.nan, lowest),
                {"units": unit, "long_name": results[at_least_name(name)].what})
    data = xarray.Dataset(variables, coords={name: list(of_name) for name, of_name in
                                             zip(names, (*values, sides, numpy.array(seeds, dtype=numpy.uint64)))},
                          attrs={"scenario": sweep.scenario.name, "digest": sweep.digest})
    for alias, name in plan.aliases().items():
        data = data.assign_coords({alias: (name, data[name].values)}).set_xindex(alias)
    return data


def _shown(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value)
