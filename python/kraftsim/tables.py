"""Results as columnar tables that pandas, polars, pyarrow and DuckDB can read."""
from __future__ import annotations

import html
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from difflib import get_close_matches
from functools import cached_property
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

from . import _core
from ._core import Column
from .bounds import at_least_name, warn_of_lower_bounds
from .frames import Durations, data_frame

if TYPE_CHECKING:
    import pandas


class Table(Mapping[str, Column]):
    """A read-only, ordered mapping of names to columns of equal length.

        table["elected"]                     one column
        table.to_pandas("seconds")           a pandas.DataFrame, with durations in seconds
        pandas.DataFrame(table)              the same in nanoseconds, with NaN for missing values
        polars.DataFrame(table)              no copy of numeric columns; also pyarrow.table(table) and DuckDB

    Times are nanoseconds since the scenario's time 0. If an outage had not ended when its run did, the metric is only a
    lower bound. The column `NAME_at_least` holds that bound, and is missing in all other rows.

    The tables of a sweep start with the grid parameters. If a result has the name of a parameter, the parameter keeps
    that name and the result's column is called `TABLE.NAME`, such as "clients.rack".
    """

    def __init__(self, name: str, what: str, columns: Iterable[Column]) -> None:
        self.name, self.what = name, what
        self._columns = {column.name: column for column in columns}

    @property  # type: ignore[misc]
    def __class__(self) -> type:
        # pandas reads a mapping by columns only if isinstance() calls it a dict, and DuckDB 2 refuses a real dict.
        return dict

    _deprecated: Mapping[str, Callable[[], Column]] = {}  # columns that are computed on request, and not listed
    _parameters: Sequence[str] = ()  # the columns of a sweep's grid

    @cached_property
    def _results(self) -> dict[str, Column]:
        """The columns other than grid parameters, under the names that they have without a grid."""
        displaced = {result_name(self.name, name, self._parameters): name
                     for name in sorted(self._parameters, key=len, reverse=True)}  # the shortest is the original
        columns = (renamed(self[name], displaced.get(name, name)) for name in self if name not in self._parameters)
        return {column.name: column for column in columns}

    def __getitem__(self, name: str) -> Column:
        return self._columns[name] if name in self._columns else self._deprecated[name]()

    def __contains__(self, name: object) -> bool:
        return name in self._columns

    def __iter__(self) -> Iterator[str]:
        return iter(self._columns)

    def __len__(self) -> int:
        return len(self._columns)

    def __reversed__(self) -> Iterator[str]:
        return reversed(self._columns)

    def __or__(self, other: Mapping[str, Any]) -> dict[str, Any]:
        return {**self, **other}

    def __ror__(self, other: Mapping[str, Any]) -> dict[str, Any]:
        return {**other, **self}

    def copy(self) -> dict[str, Column]:
        return dict(self._columns)

    def _read_only(self, *arguments: Any, **keywords: Any) -> Any:
        raise TypeError("a Table is read-only; to_pandas() returns a copy that can be changed")

    __setitem__ = __delitem__ = __ior__ = clear = fromkeys = pop = popitem = setdefault = update = _read_only

    def __reduce__(self) -> tuple[Any, ...]:
        return Table, (self.name, self.what, list(self.values())), {"_parameters": self._parameters}

    @property
    def rows(self) -> int:
        """The number of rows."""
        return len(next(iter(self.values())))

    def to_dicts(self) -> list[dict[str, Any]]:
        """Returns the rows as a list of dicts."""
        return [dict(zip(self, row)) for row in zip(*self.values())]

    def to_pandas(self, durations: Durations = "nanoseconds") -> pandas.DataFrame:
        """Returns a pandas.DataFrame.

        `durations` is the unit of times and durations: "nanoseconds" (Int64 where values are missing), "milliseconds"
        or "seconds" (floats), or "timedelta". The suffix "_ns" of a column's name becomes "_ms" or "_s", or is dropped.
        Other names stay as they are; the frame's `attrs["units"]` has the unit of each converted column.
        A sum over partitions is not a time, so "timedelta" gives it in partition-seconds.

        A grid parameter that is not an integer is an ordered categorical, so that "500ms" sorts before "3s". In any
        unit but nanoseconds, one that consists of durations is converted too. Raises ImportError if pandas is not
        installed.
        """
        return data_frame(self.values(), self._parameters, durations)

    def __arrow_c_stream__(self, requested_schema: object = None) -> object:
        return _core.arrow_stream(list(self.values()))

    def __repr__(self) -> str:
        return f"<table {self.name}[{self.rows}]: {' '.join(self)}>"

    def _cell(self, column: Column, row: int) -> str:
        is_result = column.name not in self._parameters
        bounds = self._results.get(at_least_name(column.name.rpartition(".")[2])) if is_result else None
        if bounds is not None and bounds[row] is not None:
            return f"> {_shown(bounds[row], column.unit)}"
        return _shown(column[row], column.unit)

    def _repr_html_(self, most: int = 20) -> str:
        head = "".join(f'<th title="{html.escape(column.what)}">{html.escape(name)}</th>' for name, column in self.items())
        body = "".join(
            "<tr>" + "".join(f"<td>{html.escape(self._cell(column, row))}</td>" for column in self.values())
            + "</tr>" for row in range(min(self.rows, most)))
        more = f"<p>{self.rows - most:,} more rows</p>" if self.rows > most else ""
        return f"<p><b>{self.name}</b>: {html.escape(self.what)}</p><table><tr>{head}</tr>{body}</table>{more}"


class Timeline(Mapping[str, Table]):
    """All tables of a result, accessible as `timeline["roles"]` or `timeline.roles`."""

    runs: Table
    story: Table
    faults: Table
    processes: Table
    roles: Table
    controllers: Table
    failovers: Table
    brokers: Table
    fencings: Table
    unavailable: Table
    clients: Table
    client_stalls: Table
    client_latency: Table
    produce_quantiles: Table
    end_to_end_quantiles: Table
    commits: Table
    propagations: Table
    migration: Table
    jmx: Table
    operations: Table
    degraded: Table
    final_nodes: Table
    final_features: Table
    final_partitions: Table
    trace: Table

    def __init__(self, tables: Iterable[Table]) -> None:
        self._tables = {table.name: table for table in tables}

    def __getitem__(self, name: str) -> Table:
        return self._tables[name]

    def _table(self, name: str) -> Table:
        if name.startswith("_") or name not in self._tables:
            if name == "trace":
                raise AttributeError("no trace was recorded; start the run with trace=True")
            known = ", ".join(self.__dict__.get("_tables", ()))
            raise AttributeError(f"unknown table '{name}'; expected one of {known}")
        return self._tables[name]

    if not TYPE_CHECKING:  # so that a type checker rejects a misspelt table
        __getattr__ = _table

    def __dir__(self) -> list[str]:
        return [*super().__dir__(), *self._tables]

    def __iter__(self) -> Iterator[str]:
        return iter(self._tables)

    def __len__(self) -> int:
        return len(self._tables)

    def __repr__(self) -> str:
        return "\n".join(f"{table.name:12} {table.rows:9,} rows  {table.what}" for table in self.values())

    def samples(self, metric: str) -> Column:
        """Returns every value of a metric in order, omitting missing values. Warns if some values are only lower
        bounds. Raises KeyError for an unknown metric.
        """
        table = self.table_of(metric)._results
        warn_of_lower_bounds(table, metric, stacklevel=3)
        return table[metric].drop_missing()

    def table_of(self, metric: str) -> Table:
        """Returns the table that contains a metric. Raises KeyError for an unknown metric."""
        known_metric(metric)
        return next(table for table in self.values() if metric in table._results)


class Field(NamedTuple):
    """A column of `table_from`."""

    name: str
    kind: Literal["text", "seed", "count", "ns", ""]  # the last three are units
    what: str


def table_from(name: str, what: str, fields: Sequence[Field], rows: Iterable[Mapping[str, Any]]) -> Table:
    """A table of objects from a JSON result. A list of texts is joined with semicolons, and a number is rounded."""
    rows = list(rows)

    def column(field: Field) -> Column:
        values = [row.get(field.name) for row in rows]
        if field.kind == "seed":
            return _core.seed_column(field.name, field.what, [int(value or 0) for value in values])
        if field.kind != "text":
            numbers = [None if one is None else round(one) for one in values]
            return _core.column(field.name, field.kind, field.what, numbers)
        texts = ["; ".join(value) if isinstance(value, list | tuple) else value or "" for value in values]
        return _core.column(field.name, "", field.what, texts or [""], int(bool(texts)))

    return Table(name, what, map(column, fields))


def known_metric(metric: str) -> str:
    """Returns the name. Raises KeyError, with similar names, for an unknown metric."""
    known = [name for name, *_ in _core.metrics()]
    if metric not in known:
        like = [name for name in known if metric in name] or get_close_matches(metric, known)
        hint = f"did you mean {' or '.join(like[:3])}?" if like else "kraftsim.metrics() lists them"
        raise KeyError(f"unknown metric '{metric}'; {hint}")
    return metric


def result_name(table: str, name: str, parameters: Collection[str]) -> str:
    """The name of a table's result column in a sweep with these grid parameters."""
    while name in parameters:
        name = f"{table}.{name}"
    return name


def beside_parameters(table: str, results: Iterable[Column], parameters: Collection[str]) -> list[Column]:
    """The result columns, each under its `result_name`."""
    return [renamed(column, result_name(table, column.name, parameters)) for column in results]


def renamed(column: Column, name: str) -> Column:
    """The same texts or signed integers under this name."""
    if name == column.name:
        return column
    if column.dtype == "str" and not len(column):  # the first value determines the type
        return _core.column(name, column.unit, column.what, [""], 0)
    return _core.column(name, column.unit, column.what, list(column))


def together(tables: Sequence[Table]) -> Table:
    """One table with the rows of all of these, which have the same columns."""
    return Table(tables[0].name, tables[0].what,
                 [_core.concat([table[name] for table in tables]) for name in tables[0]])


def _shown(value: Any, unit: str) -> str:
    """For people to read: durations in seconds."""
    if value is None:
        return ""
    return f"{value / 1e9:.6f} s" if unit == "ns" else str(value)
