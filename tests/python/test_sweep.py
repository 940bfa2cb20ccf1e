"""kraftsim.sweep: the same for any number of jobs, columns without copies, and a way out."""
from __future__ import annotations

import gc
import json
import pickle
import re
import threading
import time
import _thread

import numpy as np
import pytest
from report_pages import charts

import kraftsim

PLAIN = {"int64": np.int64, "uint64": np.uint64, "float64": np.float64}


def of_runs(result: kraftsim.Result) -> dict[str, kraftsim.Table]:
    """The tables whose rows belong to single runs."""
    return {name: result.tables[name] for name in kraftsim._core.run_table_names()}


def columns(table: kraftsim.Table) -> dict[str, list]:
    return {name: list(column) for name, column in table.items() if name != "wall_ns"}


@pytest.fixture(scope="module")
def sweep() -> kraftsim.Sweep:
    return kraftsim.sweep({
        "version": 1,
        "name": "leader_killed",
        "description": "The active controller is killed; a second one soon after, so that the quorum is lost.",
        "duration": "24s",
        "coordination": ["kraft", "zookeeper"],
        "cluster": {"brokers": {"count": 3, "config": {"zookeeper.session.timeout.ms": 6000}}},
        "workload": [{"create_topics": {"every": "500ms"}}],
        "faults": [{"at": "4s", "crash": {"node": "active_controller"}},
                   {"at": "12s", "crash": {"node": "active_controller"}}],
    }, seeds=range(1, 9), jobs=2)


def test_rows_stand_by_seed_and_coordination(sweep):
    assert len(sweep) == 16
    assert list(sweep.runs["seed"]) == [seed for seed in range(1, 9) for _ in range(2)]
    assert list(sweep.runs["coordination"]) == ["kraft", "zookeeper"] * 8
    assert set(sweep.runs["verdict"]) == {"passed"}
    assert "leader_killed, seeds 1-8: 16 passed, " in repr(sweep)


def test_rows_are_those_of_single_runs(sweep):
    for row in (0, 5, 15):
        key = sweep.runs["coordination"][row], sweep.runs["seed"][row]
        run = kraftsim.run(sweep.scenario, key[1], coordination=key[0])
        assert sweep.runs["digest"][row] == run.digest
        for name, table in of_runs(run).items():
            all_rows = sweep.tables[name].to_dicts()
            mine = [{column: value for column, value in one.items() if column not in ("coordination", "seed", "wall_ns")}
                    for one in all_rows if (one["coordination"], one["seed"]) == key]
            assert mine == [{column: value for column, value in one.items() if column != "wall_ns"}
                            for one in table.to_dicts()], name


@pytest.mark.filterwarnings("ignore:.*only lower bounds")
def test_every_metric_has_samples_and_a_column(sweep):
    for metric in kraftsim.metrics():
        table = sweep.tables.table_of(metric.name)
        assert table[metric.name].unit == metric.unit
        assert list(sweep.samples(metric.name)) == [value for value in table[metric.name] if value is not None]
    with pytest.raises(KeyError, match="elektion"):
        sweep.samples("elektion_latency")
    with pytest.raises(KeyError, match="seed"):  # a column, and no metric
        sweep.samples("seed")


def test_any_number_of_jobs_gives_the_same(sweep):
    alone = kraftsim.sweep(sweep.scenario, range(1, 9), jobs=1)
    for name in of_runs(sweep):
        assert columns(sweep.tables[name]) == columns(alone.tables[name])


@pytest.mark.parametrize("seeds, expected", [
    ("3-5", [3, 4, 5]),
    ("7", [7]),
    ((23, 34), [23, 34]),
    ([23, 34], [23, 34]),
    (range(3, 6), [3, 4, 5]),
    (range(1, 7, 2), [1, 3, 5]),
    ([9, 2, 3, 4, 2], [2, 3, 4, 9]),
    (iter([2**64 - 1]), [2**64 - 1]),
    ({7: "x"}, [7]),
])
def test_forms_of_seeds(leader_killed, seeds, expected):
    swept = kraftsim.sweep(leader_killed | {"duration": "1s", "faults": []}, seeds, coordination="kraft")
    assert list(swept.runs["seed"]) == expected
    assert set(swept.runs["coordination"]) == {"kraft"}


def test_columns_are_shared_and_read_only(sweep):
    for table in sweep.tables.values():
        for column in table.values():
            assert len(column) == table.rows
            if column.dtype == "str":
                assert all(isinstance(text, str) for text in column)
                continue
            array = np.asarray(column)
            assert array.shape == (table.rows,)
            assert np.shares_memory(array, np.asarray(table[column.name])) or table.rows == 0
            assert not array.flags.writeable
            with pytest.raises(ValueError):
                array.setflags(write=True)
            with pytest.raises(TypeError):
                memoryview(column)[0] = 1
            if None not in list(column):
                assert array.dtype == PLAIN[column.dtype] and array.tolist() == list(column)


def test_an_array_outlives_its_sweep(leader_killed):
    swept = kraftsim.sweep(leader_killed, "1-4", coordination="kraft")
    array = np.asarray(swept.samples("commit_latency"))
    before = array.tolist()
    del swept
    gc.collect()
    np.random.default_rng(0).integers(0, 9, array.size * 4)  # something else wants memory
    assert array.tolist() == before


def test_what_is_missing_is_missing_everywhere(sweep):
    expired = sweep.failovers["session_expired"]  # a phase of ZooKeeper's
    kraft = np.array(sweep.failovers["coordination"]) == "kraft"
    assert [value is None for value in expired] == kraft.tolist()
    assert np.array_equal(np.isnan(np.asarray(expired)), kraft)
    assert np.array_equal(expired.to_masked().mask, kraft)
    assert expired.to_masked().compressed().tolist() == list(expired.drop_missing())
    assert np.median(sweep.samples("session_expired")) == np.nanmedian(expired) > 0


def test_a_table_without_rows(leader_killed):
    swept = kraftsim.sweep(leader_killed | {"faults": []}, "1-2", coordination="kraft")
    assert swept.failovers.rows == 0
    assert np.asarray(swept.failovers["elected"]).shape == (0,)
    assert swept.failovers.to_dicts() == [] and len(swept.failovers.to_pandas()) == 0


def test_a_column_is_a_sequence(sweep):
    column = sweep.runs["events"]
    values = list(column)
    assert column[-1] == column[len(column) - 1] == values[-1]
    assert repr(column) == "<column events int64[16] count>"
    assert list(column[:3]) == values[:3] and list(column[::-2]) == values[::-2] and len(column[9:3]) == 0
    assert sweep.failovers["session_expired"][1:3].name == "session_expired"
    with pytest.raises(IndexError):
        column[16]


def test_a_table_is_a_mapping(sweep):
    table = sweep.runs
    assert len(table) == len(list(table)) == len(table.keys()) == len(table.values()) == len(table.items())
    assert table.get("evnts") is None and "seed" in table and "evnts" not in table
    with pytest.raises(KeyError, match="evnts"):
        table["evnts"]
    assert table == kraftsim.Table("runs", "", table.values()) != sweep.failovers
    assert "more rows" in sweep.tables.commits._repr_html_() and "<td>" in table._repr_html_()


def test_a_sweep_can_be_sent_elsewhere(sweep):
    same = pickle.loads(pickle.dumps(sweep))
    assert dict(same.tables) == dict(sweep.tables) and same.scenario == sweep.scenario


def test_pandas(sweep):
    pandas = pytest.importorskip("pandas")
    frame = sweep.failovers.to_pandas()
    assert list(frame.columns) == list(sweep.failovers)
    assert frame["session_expired"].dtype == pandas.Int64Dtype()
    assert frame["session_expired"].isna().sum() == sum(value is None for value in sweep.failovers["session_expired"])
    assert sweep.runs.to_pandas()["seed"].dtype == np.uint64
    assert frame["elected"].dropna().tolist() == [ns for ns in sweep.failovers["elected"] if ns is not None]


def test_a_page_has_every_run(leader_killed):
    pointer = "/cluster/controllers/config/controller.quorum.fetch.timeout.ms"
    sweep = kraftsim.sweep(leader_killed, "3-6", grid={pointer: [1000, 2000]}, jobs=2)
    page = sweep.to_html()
    many, *examples = charts(page)
    assert [side["label"] for side in many["sides"]][:2] == [
        f"{title}, controller.quorum.fetch.timeout.ms 1000" for title in ("KRaft", "ZooKeeper")]
    for side, one in zip(many["sides"], sweep.configurations, strict=True):
        where = {"coordination": one.coordination, pointer.rpartition("/")[2]: one.parameters[pointer]}
        values = sweep.samples("unavailable_controller_longest", **where)
        assert side["seeds"] == ["3", "4", "5", "6"]
        assert [value for _, value, _ in sorted(side["dots"]["unavailable_controller_longest"])] == pytest.approx(list(values))
    # What it says of another run makes that run.
    side = many["sides"][-1]
    code = side["command"].format(seed=list(side["embedded"])[-1]).removesuffix(".show()")
    shown = eval(code, {"kraftsim": kraftsim, "sweep": sweep})
    assert charts(shown.to_html())[0]["tables"] == examples[-1]["tables"]
    assert sweep.show(height=300).height == 300


def test_what_is_no_sweep(leader_killed):
    with pytest.raises(ValueError, match="at least one seed"):
        kraftsim.sweep(leader_killed, [])
    with pytest.raises(ValueError, match="jobs"):
        kraftsim.sweep(leader_killed, "1-2", jobs=0)
    with pytest.raises(ValueError, match="expected kraft or zookeeper, got 'raft'"):
        kraftsim.sweep(leader_killed, "1-2", coordination="raft")
    with pytest.raises(ValueError, match="seed: expected 0 to .*, got -1"):
        kraftsim.sweep(leader_killed, [-1])


def test_progress(leader_killed):
    told: list[tuple[int, int]] = []
    caller = threading.get_ident()

    def progress(done: int, planned: int) -> None:
        assert threading.get_ident() == caller
        told.append((done, planned))

    kraftsim.sweep(leader_killed, "1-20", progress=progress)
    assert told[-1] == (40, 40)
    assert sorted(told) == told and {planned for _, planned in told} == {40}


def test_what_progress_raises_ends_the_sweep(leader_killed):
    def progress(done: int, planned: int) -> None:
        raise RuntimeError("enough")

    with pytest.raises(RuntimeError, match="enough"):
        kraftsim.sweep(leader_killed, "1-4", progress=progress)


def test_other_threads_go_on_meanwhile(endless):
    """A second Python thread counts while this one sweeps, until it interrupts it: the GIL is free."""
    ticks = 0

    def count() -> None:
        nonlocal ticks
        for _ in range(20):
            time.sleep(0.01)
            ticks += 1
        _thread.interrupt_main()

    threading.Thread(target=count).start()
    with pytest.raises(KeyboardInterrupt):
        kraftsim.sweep(endless, "1-4")
    assert ticks == 20


def test_interrupt(endless):
    threading.Timer(0.3, _thread.interrupt_main).start()
    with pytest.raises(KeyboardInterrupt):
        kraftsim.sweep(endless, "1-1000", jobs=2)
