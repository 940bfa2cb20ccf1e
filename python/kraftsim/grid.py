"""Sweeps over a grid as an xarray.Dataset."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any

from . import _core
from .bounds import at_least_name

if TYPE_CHECKING:
    from .sweeps import Sweep


def to_xarray(sweep: Sweep) -> Any:
    """See `Sweep.to_xarray`."""
    import numpy
    import xarray

    names = [*sweep._key_columns, "seed"]
    labels = [list(dict.fromkeys(column)) for column in zip(*(one.key for one in sweep._configurations))]
    seeds = sorted(set(sweep.runs["seed"]))
    places = [{value: place for place, value in enumerate(of_name)} for of_name in (*labels, seeds)]
    shape = [len(of_name) for of_name in places]
    where: dict[str, Any] = {}

    def rows(table: Any) -> Any:
        """Where each row of a table belongs."""
        if table.name not in where:
            where[table.name] = tuple(numpy.array([place[value] for value in table[name]], dtype=int)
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

    def means_of(metric: str) -> list[Any]:
        """For each run: the mean of the values, of the lower bounds, and of both."""
        table = sweep.tables.table_of(metric)
        if "entry" not in table:
            values = numpy.asarray(table[metric], float)
            bounds = numpy.asarray(table.get(at_least_name(metric), values * numpy.nan), float)
            return [means(table, one) for one in (values, bounds, numpy.where(numpy.isnan(bounds), values, bounds))]
        found = numpy.full((3, *shape), numpy.nan)  # the worst entry of each run counts
        for one in sweep._configurations:
            for seed, samples in zip(one.seeds, sweep._observed(one, metric)):
                at = [place[value] for place, value in zip(places, (*one.key, seed))]
                for which, wanted in enumerate(([False], [True], [False, True])):
                    if some := [value for value, is_bound in samples if is_bound in wanted]:
                        found[(which, *at)] = numpy.mean(some)
        return list(found)

    variables = {}
    verdicts = numpy.full(shape, "", dtype=object)
    verdicts[rows(sweep.runs)] = list(sweep.runs["verdict"])
    variables["verdict"] = (names, verdicts, {"long_name": "passed, failed or inconclusive; empty if not run"})
    for name, unit, _, description, _ in _core.metrics():
        values, bounds, lowest = means_of(name)
        variables[name] = names, values, {"units": unit, "long_name": description}
        if not numpy.isnan(bounds).all():
            variables[at_least_name(name)] = (names, numpy.where(numpy.isnan(bounds), numpy.nan, lowest),
                                              {"units": unit, "long_name": f"{name}, if it is only a lower bound"})
    values = [[value if isinstance(value, (int, float, str)) else label for value, label in zip(of_pointer, of_name)]
              for of_pointer, of_name in zip(sweep.grid.values(), labels)]
    coordinates = dict(zip(names, (*values, labels[-1], numpy.array(seeds, dtype=numpy.uint64))))
    return xarray.Dataset(variables, coordinates, attrs={"scenario": sweep.scenario.name, "digest": sweep.digest})
