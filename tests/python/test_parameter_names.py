"""A grid parameter keeps its name, whichever columns and metrics exist, and no result is lost to it."""

import csv
import inspect
import pickle

import kraftsim
import pytest
from kraftsim import _core
from kraftsim.distributions import lines_of
from scenario_cli import on_scenario

pytestmark = pytest.mark.filterwarnings("ignore:.*(only lower bounds|identical runs)")
SCENARIO = kraftsim.load(
    {
        "version": 1,
        "description": "One failover ends, and a second one does not.",
        "duration": "8s",
        "coordination": "kraft",
        "cluster": {"topics": [{"count": 1, "partitions": 1, "replication": 3}]},
        "workload": [{"clients": {"producers": 1}}, {"create_topics": {"every": "2s", "replication": 3}}],
        "faults": [{"at": at, "crash": {"node": "active_controller"}} for at in ("1s", "6s")],
    }
)
METRICS = [metric.name for metric in kraftsim.metrics()]
TABLES = _core.run_table_names()
COLUMNS = {column for name, table in kraftsim.run(SCENARIO).tables.items() if name in TABLES for column in table}
IN_PANDAS = {name.removesuffix("_ns") + unit for name in COLUMNS if name.endswith("_ns") for unit in ("", "_s")}
NAMES = sorted(COLUMNS | IN_PANDAS | {"run", "engine", "metric", "quantile", "self", "coordination", "seed"})
# Each name is a dimension, and NumPy allows 32. The last group has names that are derived from each other.
GROUPS = [NAMES[first :: len(NAMES) // 28 + 1] for first in range(len(NAMES) // 28 + 1)]
GROUPS.append(["active", "active_at_least", "failovers.active", "rack", "clients.rack", "x", "x_at_least"])


def sweep_over(names, **options):
    return kraftsim.sweep(lambda **_: SCENARIO, "1-2", grid=dict.fromkeys(names, [-7]), jobs=1, **options)


def contents(columns):
    return [(column.unit, column.dtype, list(column)) for column in columns if not column.name.endswith("wall_ns")]


@pytest.fixture(scope="module")
def plain():
    sweep = sweep_over([])
    assert sweep.tables.clients.rows and any(sweep.failovers["active"]) and any(sweep.failovers["active_at_least"])
    return sweep


@pytest.mark.parametrize("names", GROUPS, ids=lambda names: names[0])
def test_any_column_name_can_name_a_parameter(plain, names):
    sweep = kraftsim.merge(pickle.loads(pickle.dumps(sweep_over(names, shard=(part, 2)))) for part in (1, 2))
    assert (sweep.digest, sweep.verdict, sweep.caveats) == (plain.digest, plain.verdict, plain.caveats)
    columns = [f"param_{name}" for name in names]
    for table in (sweep.tables[name] for name in TABLES):
        original, frame = plain.tables[table.name], table.to_pandas("seconds")
        assert len(frame.columns) == len(table)
        assert all(list(table[name]) == list(frame[name]) == [-7] * original.rows for name in columns)
        assert contents(list(table.values())[len(names) :]) == contents(original.values())
        assert list(table) == [*columns, *original]
    assert sweep.failovers._repr_html_().count("<td>&gt;") == plain.failovers._repr_html_().count("<td>&gt;") > 0

    where = {name + "_" * (name in ("metric", "quantile", "self", "coordination")): -7 for name in names}
    for metric in {"active", *METRICS} & {"active", *(name.removesuffix("_at_least") for name in names)}:
        assert list(sweep.samples(metric)) == list(sweep.samples(metric, **where)) == list(plain.samples(metric))
        assert sweep.interval(metric, **where) == plain.interval(metric)
        assert repr(lines_of(sweep, metric, {})) == repr(lines_of(plain, metric, {}))

    assert sweep.to_xarray().sel(dict.fromkeys(columns, -7), drop=True).identical(plain.to_xarray())


def test_methods_that_take_filters_gain_no_keyword():
    """A new keyword argument would capture the filter on a parameter of that name."""
    signatures = [inspect.signature(method) for _, method in inspect.getmembers(kraftsim.Sweep, inspect.isfunction)]
    names = {name for signature in signatures if "**where" in str(signature) for name in signature.parameters}
    assert names == {"self", "metric", "quantile", "within", "ax", "where"}


def test_a_pointer_is_named_by_its_last_segment():
    grid = {"/cluster/nodes/broker:1/rack": ["a", "b"]}
    sweep = kraftsim.sweep(SCENARIO.with_({"/cluster/brokers/racks": ["a", "b"]}), "1", grid=grid)
    assert list(sweep.runs)[:2] == ["param_rack", "coordination"]
    assert list(sweep.runs["param_rack"]) == list(sweep.runs.to_pandas()["param_rack"]) == ["a", "b"]
    assert len(sweep.samples("failovers", rack="b")) == 1
    assert sweep.to_xarray().sel(param_rack="b")["failovers"].shape == (1, 1)
    assert set(sweep.tables.clients["rack"]) == {""}


def test_a_variant_cannot_replace_the_baseline():
    both = SCENARIO.with_(coordination=["kraft", "zookeeper"])
    [baseline, *_] = kraftsim.compare(both, {"other": SCENARIO}, "1").configurations
    with pytest.raises(ValueError, match=baseline):
        kraftsim.compare(both, {baseline: SCENARIO}, "1")


def test_a_parameter_does_not_rename_a_csv_column():
    options = ("--seeds", "1-2", "--grid", "/cluster/brokers/count=5", "--metric", "failovers", "--format", "csv")
    [row] = csv.DictReader(on_scenario("sweep", {"duration": "1s"}, *options).splitlines())
    assert (row["param_count"], row["count"]) == ("5", "2")
