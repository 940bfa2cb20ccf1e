"""A grid parameter keeps its name, whichever columns and metrics exist, and no result is lost to it."""

import csv
import inspect
import pickle

import kraftsim
import pytest
from kraftsim import _core
from kraftsim.distributions import lines_of
from scenario_cli import on_scenario

pytestmark = pytest.mark.filterwarnings("ignore:.*(only lower bounds|identical runs|is deprecated; use)")
SCENARIO = kraftsim.load(
    {
        "version": 1,
        "description": "One failover ends, and a second one does not.",
        "duration": "8s",
        "coordination": "kraft",
        "cluster": {"topics": [{"count": 1, "partitions": 1, "replication": 3}]},
        "workload": [{"clients": {"producers": 1}}, {"create_topics": {"every": "2s"}}],
        "faults": [{"at": at, "crash": {"node": "active_controller"}} for at in ("1s", "6s")],
    }
)
METRICS = [metric.name for metric in kraftsim.metrics()]
RESERVED = {"coordination", "seed", "verdict", "digest"}
COLUMNS = {column.name for _, _, columns in _core.empty_tables(SCENARIO._checked) for column in columns}
IN_PANDAS = {name.removesuffix("_ns") + unit for name in COLUMNS if name.endswith("_ns") for unit in ("", "_s")}
NAMES = sorted((COLUMNS | IN_PANDAS | {"run", "engine", "metric", "quantile", "self"}) - RESERVED)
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
    assert sweep.timeline.clients.rows and any(sweep.failovers["active"]) and any(sweep.failovers["active_at_least"])
    return sweep


@pytest.mark.parametrize("names", GROUPS, ids=lambda names: names[0])
def test_any_column_name_can_name_a_parameter(plain, names):
    sweep = kraftsim.merge(pickle.loads(pickle.dumps(sweep_over(names, shard=(part, 2)))) for part in (1, 2))
    assert (sweep.digest, sweep.verdict, sweep.caveats) == (plain.digest, plain.verdict, plain.caveats)
    for table in sweep.timeline.values():
        original, frame = plain.timeline[table.name], table.to_pandas("seconds")
        assert len(frame.columns) == len(table)
        assert all(list(table[name]) == list(frame[name]) == [-7] * original.rows for name in names)
        assert contents(list(table.values())[len(names) :]) == contents(original.values())
        assert all((f"{table.name}.{name}" if name in names else name) in table for name in original)
    assert sweep.failovers._repr_html_().count("<td>&gt;") == plain.failovers._repr_html_().count("<td>&gt;") > 0
    assert (sweep.batches, sweep.operations) == (plain.batches, plain.operations)

    where = {name + "_" * (name in ("metric", "quantile", "self")): -7 for name in names}
    for metric in {"active", *METRICS} & {"active", *(name.removesuffix("_at_least") for name in names)}:
        assert list(sweep.samples(metric)) == list(sweep.samples(metric, **where)) == list(plain.samples(metric))
        assert list(sweep.column(metric)) == list(plain.column(metric))
        assert sweep.by_side(metric) == plain.by_side(metric)
        assert sweep.observed_by_side(metric) == plain.observed_by_side(metric)
        assert sweep.interval(metric, **where) == plain.interval(metric)
        assert repr(lines_of(sweep, metric, {})) == repr(lines_of(plain, metric, {}))

    data, expected = sweep.to_xarray().sel(dict.fromkeys(names, -7), drop=True), plain.to_xarray()
    assert data.rename({name: name.rpartition(".")[2] for name in data}).identical(expected)


@pytest.mark.parametrize("name", sorted(RESERVED))
def test_reserved_names_are_refused(name):
    with pytest.raises(ValueError, match=f"grid {name}: expected an argument name other than"):
        sweep_over([name])


def test_methods_that_take_filters_gain_no_keyword():
    """A new keyword argument would capture the filter on a parameter of that name."""
    signatures = [inspect.signature(method) for _, method in inspect.getmembers(kraftsim.Sweep, inspect.isfunction)]
    names = {name for signature in signatures if "**where" in str(signature) for name in signature.parameters}
    assert names == {"self", "metric", "quantile", "within", "ax", "where"}


def test_a_pointer_has_the_names_that_releases_0_4_and_0_5_gave_it():
    pointer = "/cluster/nodes/broker:1/rack"
    sweep = kraftsim.sweep(SCENARIO.with_({"/cluster/brokers/racks": ["a", "b"]}), "1", grid={pointer: ["a", "b"]})
    assert list(sweep.runs)[:2] == [pointer, "coordination"]
    for name in (pointer, "rack"):
        assert list(sweep.runs[name]) == list(sweep.runs.to_pandas()[name]) == ["a", "b"]
        assert list(sweep.by_run("failovers", {name: "b"})) == [("b", "kraft", 1)]
        assert sweep.to_xarray().sel({name: "b"})["failovers"].shape == (1, 1)
    assert set(sweep.timeline.clients["rack"]) == {""}


def test_the_columns_of_an_engine_yield_to_parameters(monkeypatch):
    sweep = sweep_over(["engine", "known_bugs"])
    monkeypatch.setattr(kraftsim.Scenario, "engine", "kafka")  # adds the columns without starting a JVM
    row = sweep.runs.to_dicts()[0]
    assert [row[name] for name in ("engine", "known_bugs", "runs.engine", "runs.known_bugs")] == [-7, -7, "native", ""]


def test_a_variant_cannot_replace_the_baseline():
    both = SCENARIO.with_(coordination=["kraft", "zookeeper"])
    [baseline, *_] = kraftsim.compare(both, {"other": SCENARIO}, "1").designs
    with pytest.raises(ValueError, match=f"expected other names than '{baseline}'"):
        kraftsim.compare(both, {baseline: SCENARIO}, "1")


def test_a_csv_column_yields_to_a_parameter():
    options = ("--seeds", "1-2", "--grid", "/cluster/brokers/count=5", "--metric", "failovers", "--format", "csv")
    [row] = csv.DictReader(on_scenario("sweep", {"duration": "1s"}, *options).splitlines())
    assert (row["count"], row["metrics.count"]) == ("5", "2")


def test_a_result_column_does_not_rename_a_pointer():
    assert "failovers" in COLUMNS
    assert _core.column_names(["/cluster/failovers"]) == ["failovers"]
