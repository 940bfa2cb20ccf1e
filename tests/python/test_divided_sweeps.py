"""Sweeps over a grid, in parts, on other processes: always the same result."""
from __future__ import annotations

import json
import os
import pickle
import signal
import subprocess
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from concurrent.futures.process import BrokenProcessPool
from multiprocessing import get_context

import pytest
from interrupts import interrupt_until_partial_result

import kraftsim
from kraftsim import precision
from kraftsim.precision import Interval

GRID = {"/cluster/controllers/count": [3, 5],
        "/cluster/controllers/config/controller.quorum.fetch.timeout.ms": [1000, 2000]}
COLUMNS = ["param_count", "param_controller.quorum.fetch.timeout.ms", "coordination", "seed"]


@pytest.fixture(scope="module")
def scenario() -> kraftsim.Scenario:
    return kraftsim.load({
        "version": 1, "name": "grid", "description": "The controller is killed.", "duration": "20s",
        "coordination": "kraft", "cluster": {"brokers": {"count": 1}},
        "faults": [{"at": "4s", "crash": {"node": "active_controller", "restart_after": "5s"}}]})


@pytest.fixture(scope="module")
def whole(scenario) -> kraftsim.Sweep:
    return kraftsim.sweep(scenario, "1-6", grid=GRID)


def same(a: kraftsim.Sweep, b: kraftsim.Sweep) -> bool:
    assert a.digest == b.digest
    return all(list(a.runs[name]) == list(b.runs[name]) for name in a.runs if name != "wall_ns") and (
        a.failovers == b.failovers)


def test_tables_say_to_which_point_a_row_belongs(whole):
    assert list(whole.runs)[:4] == COLUMNS
    assert list(whole.runs["param_count"]) == [3] * 12 + [5] * 12
    assert list(whole.failovers[COLUMNS[1]])[::6] == [1000, 2000, 1000, 2000]
    slow = whole.interval("controller_failover", count=3, **{"controller.quorum.fetch.timeout.ms": 2000})
    fast = whole.interval("controller_failover", count=3, **{"controller.quorum.fetch.timeout.ms": 1000})
    assert fast.low <= fast.value <= fast.high and fast.value < slow.low <= slow.value <= slow.high


def test_a_row_can_be_run_again(whole):
    row = 20
    again = kraftsim.run(whole.scenario_at(row), whole.runs["seed"][row])
    assert again.digest == whole.runs["digest"][row]


def test_names_that_are_taken_are_written_out(scenario):
    sweep = kraftsim.sweep(scenario, "1", grid={"/cluster/controllers/count": [3], "/cluster/brokers/count": [1, 2]})
    assert list(sweep.runs)[:2] == ["param_/cluster/controllers/count", "param_/cluster/brokers/count"]
    with pytest.raises(ValueError, match="expected a list of values"):
        kraftsim.sweep(scenario, "1", grid={"/duration": "5s"})


def test_shards_give_the_whole(scenario, whole):
    shards = [kraftsim.sweep(scenario, "1-6", grid=GRID, shard=(number, 5)) for number in (3, 1, 5, 2, 4)]
    assert same(pickle.loads(pickle.dumps(kraftsim.merge(shards))), whole)
    part = kraftsim.merge(shards[1:])
    assert part.missing and "Only 19 runs completed" in repr(part)
    assert same(kraftsim.sweep(scenario, "1-6", grid=GRID, resume=part), whole)
    assert same(kraftsim.merge([*shards, shards[0]]), whole)  # a repeated run counts once
    with pytest.raises(ValueError, match="expected parts of one sweep"):
        kraftsim.merge([shards[0], kraftsim.sweep(scenario, "1-5", grid=GRID)])


def test_more_seeds_go_on_from_fewer(scenario):
    few = kraftsim.sweep(scenario, "1-3")
    told = []
    more = kraftsim.sweep(scenario, "1-8", resume=few, progress=lambda *progress: told.append(progress))
    assert same(more, kraftsim.sweep(scenario, "1-8")) and told[0][0] > 3


@pytest.mark.parametrize("executor", [lambda: ThreadPoolExecutor(2),
                                      lambda: ProcessPoolExecutor(2, mp_context=get_context("spawn"))])
def test_executors(scenario, whole, executor):
    with executor() as workers:
        assert same(kraftsim.sweep(scenario, "1-6", grid=GRID, executor=workers), whole)


def test_a_broken_executor_is_named_and_what_is_done_is_kept(scenario):
    def kill(done: int, planned: int) -> None:
        for process in list(workers._processes.values()):
            process.kill()  # ignores one that an earlier call has killed

    with ProcessPoolExecutor(1, mp_context=get_context("spawn")) as workers:
        with pytest.raises(kraftsim.Unfinished, match="of 400 runs completed; missing seeds ") as failed:
            kraftsim.sweep(scenario, "1-400", executor=workers, progress=kill)
    assert isinstance(failed.value.__cause__.__cause__, BrokenProcessPool)
    part = failed.value.result
    assert 0 < len(part) < 400
    assert same(kraftsim.sweep(scenario, "1-400", resume=part), kraftsim.sweep(scenario, "1-400"))


@pytest.mark.long
@pytest.mark.filterwarnings("ignore::DeprecationWarning:(tornado|distributed)")  # among Debian's packages
def test_dask_does_a_killed_workers_seeds_again(scenario):
    distributed = pytest.importorskip("distributed")
    with distributed.LocalCluster(n_workers=2, threads_per_worker=1, dashboard_address=None) as cluster:
        with distributed.Client(cluster) as client:
            killed = []

            def kill(done: int, planned: int) -> None:
                if done > planned // 2 and not killed:
                    killed.append(next(iter(cluster.workers.values())).pid)
                    os.kill(killed[0], signal.SIGKILL)

            divided = kraftsim.sweep(scenario, "1-400", executor=client.get_executor(), progress=kill)
    assert killed and same(divided, kraftsim.sweep(scenario, "1-400"))


def test_an_interrupted_sweep_goes_on(scenario):
    stopped = interrupt_until_partial_result(lambda: kraftsim.sweep(scenario, "1-100000"), accept=len)
    assert f"{len(stopped.result):,} of 100,000 runs" in str(stopped)
    part = stopped.result
    assert 0 < len(part) < 100000 and part.missing
    seeds = f"1-{len(part)}"
    assert part.digest == kraftsim.sweep(scenario, seeds).digest


def test_the_command_has_the_same_digest(scenario, whole, command, tmp_path):
    path = tmp_path / "grid.json"
    path.write_text(scenario.text)
    grid = [f"--grid={pointer}={','.join(map(str, values))}" for pointer, values in GRID.items()]
    said = subprocess.run([command, "sweep", path, "--seeds", "1-6", *grid], capture_output=True, text=True, check=True)
    assert f"digest {whole.digest}" in said.stdout


def test_until_it_is_known_well_enough(scenario):
    sweep = kraftsim.sweep(scenario, until={"controller_failover": 0.02})
    assert sweep.precision_reached and len(sweep) < 10000
    assert sweep.interval("controller_failover").within(0.02)
    assert sweep.digest == kraftsim.sweep(scenario, f"1-{len(sweep)}").digest
    with pytest.warns(UserWarning, match="not reached after 10 seeds: controller_failover p99"):
        assert kraftsim.sweep(scenario, "1-10", until={"controller_failover p99": 0.01}).precision_reached is False
    with pytest.raises(ValueError, match="expected a metric.*controller_failover 99"):
        kraftsim.sweep(scenario, until={"controller_failover 99": 0.01})


def test_bounds_of_a_quantile_are_those_of_the_binomial_distribution():
    runs = [[(value, False)] for value in range(1, 101)]
    assert precision.observed_interval(runs, 0.5) == Interval(50, 40, 61)  # as in tables of order statistics
    assert precision.observed_interval(runs, 0.99) == Interval(99, 97, None)
    assert precision.observed_interval(runs[:5], 0.5) == Interval(3, None, None)
    alike = [[(value, False)] * 10 for value in range(1, 101)]  # ten times the samples, and no more is known
    assert precision.observed_interval(alike, 0.5) == Interval(50, 41, 61)  # the estimate costs one run
    assert 0.8 < kraftsim._core.runs_for_precision(runs, 0.5, 0.22, 0.05) / 100 < 1.2


def test_xarray(whole):
    pytest.importorskip("xarray")
    data = whole.to_xarray()
    assert data["controller_failover"].dims == tuple(COLUMNS)
    assert data["controller_failover"].sel(param_count=5, seed=2, coordination="kraft").shape == (2,)
    assert (data["verdict"] == "passed").all()


def test_compare(leader_killed):
    two = kraftsim.compare(leader_killed, seeds="1-5")
    failover = two["controller_failover"]
    assert failover.pairs == 5 and failover.low <= failover.mean <= failover.high
    assert "unavailable_controller" in list(two.findings["metric"])
    four = kraftsim.compare(leader_killed, leader_killed, "1-2")
    assert [*four.configurations] == ["KRaft", "ZooKeeper", "KRaft, variant", "ZooKeeper, variant"]
    with pytest.raises(ValueError, match="baseline"):
        kraftsim.compare(leader_killed, {"baseline": leader_killed, "b": leader_killed}, "1", coordination="kraft")


@pytest.mark.parametrize(("settings", "grid", "arguments"), [
    ({"/duration": "5s"}, {"/duration": ["6s"]}, {}),
    ({"controller.quorum.fetch.timeout.ms": 900}, {[*GRID][1]: [1000]}, {}),
    ({"/cluster/brokers/count": 2}, {"/cluster/brokers": [{"count": 1}]}, {}),
    ({}, {"/cluster/brokers/count": [2], "/cluster/brokers": [{"count": 1}]}, {}),
    ({}, {"/coordination": ["kraft", "zookeeper"]}, {"coordination": "kraft"}),
])
def test_a_grid_replaces_no_other_setting(scenario, command, tmp_path, settings, grid, arguments):
    with pytest.raises(ValueError, match="expected each parameter once"):
        kraftsim.sweep(scenario.with_(settings), "1", grid=grid, **arguments)
    (tmp_path / "s.json").write_text(scenario.text)
    options = [f"--set={key}={json.dumps(value)}" for key, value in settings.items()]
    options += [f"--grid={key}={','.join(map(json.dumps, values))}" for key, values in grid.items()]
    options += [f"--{name}={value}" for name, value in arguments.items()]
    done = subprocess.run([command, "sweep", tmp_path / "s.json", "--seeds=1", *options], capture_output=True, text=True)
    assert done.returncode == 2 and "expected each parameter once" in done.stderr


def test_a_grid_may_vary_a_part_of_a_setting(scenario):
    sweep = kraftsim.sweep(scenario.with_({"/cluster/brokers": {"count": 1}}), "1", grid={"/cluster/brokers/count": [2]})
    assert sweep.scenario_at(0).to_dict()["cluster"]["brokers"] == {"count": 2}


def test_swarm():
    swarm = kraftsim.swarm(seeds="1-40")
    assert len(swarm) == 40 and not swarm.failures and swarm == kraftsim.swarm(seeds=range(1, 41), jobs=1)
