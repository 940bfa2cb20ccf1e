"""Every submitted unit of work is executed, even by an executor that takes equal calls for one task."""

import pickle
import threading
from concurrent.futures import ThreadPoolExecutor

import kraftsim
import pytest
from kraftsim import plan

SCENARIO = {"version": 1, "description": "d", "duration": "2s", "coordination": "kraft"}
pytestmark = pytest.mark.filterwarnings("ignore::DeprecationWarning:(tornado|distributed)")  # among Debian's packages


@pytest.fixture(scope="module")
def dask():
    """The worker is a thread of this process, so it sees what a test patches."""
    distributed = pytest.importorskip("distributed")
    options = {"n_workers": 1, "threads_per_worker": 2, "processes": False, "dashboard_address": None}
    with distributed.LocalCluster(host="127.0.0.1", protocol="tcp://", **options) as cluster:
        with distributed.Client(cluster) as client, pytest.MonkeyPatch.context() as patch:
            # Current Dask identifies any argument by its content. Debian 12's needs this method to do so.
            patch.setattr(plan.Plan, "__dask_tokenize__", lambda one: (one.base.text, one.seeds), raising=False)
            yield client.get_executor()


def before_each_unit(monkeypatch, action):
    run_here = plan.run_here

    def patched(*arguments):
        action()
        return run_here(*arguments)

    monkeypatch.setattr(plan, "run_here", patched)


def test_dask_runs_a_failed_unit_again(dask, monkeypatch):
    expected, attempts = kraftsim.sweep(SCENARIO, "1").digest, []

    def fail_five_times():
        attempts.append(None)
        if len(attempts) <= 5:
            raise OSError(f"attempt {len(attempts)}")

    before_each_unit(monkeypatch, fail_five_times)
    with pytest.raises(kraftsim.Unfinished, match="failed 3 times.*attempt 3") as failed:
        kraftsim.sweep(SCENARIO, "1", executor=dask)
    assert kraftsim.sweep(SCENARIO, "1", executor=dask, resume=failed.value.result).digest == expected
    assert len(attempts) == 6


def test_equal_sweeps_on_one_dask_client_share_no_task(dask, monkeypatch):
    both_running = threading.Barrier(2, timeout=60)
    before_each_unit(monkeypatch, both_running.wait)
    scenario = kraftsim.load(SCENARIO)
    with ThreadPoolExecutor(2) as callers:
        first, second = callers.map(lambda _: kraftsim.sweep(scenario, "2", executor=dask), range(2))
    assert first.digest == second.digest and not both_running.broken


@pytest.mark.parametrize(
    "search",
    [
        lambda executor: kraftsim.sweep(SCENARIO, "1", executor=executor),
        lambda executor: kraftsim.compare(SCENARIO, SCENARIO, "1", executor=executor),
        lambda executor: kraftsim.swarm(seeds="1", executor=executor),
        lambda executor: kraftsim.explore(SCENARIO, faults=["crash"], executor=executor),
    ],
    ids=["sweep", "compare", "swarm", "explore"],
)
def test_no_two_submissions_are_equal(search):
    calls = []

    class Failing(ThreadPoolExecutor):
        def submit(self, *call):
            calls.append(pickle.dumps(call))
            return super().submit(lambda: 1 / 0)

    with Failing(1) as executor:
        for _ in range(2):
            with pytest.raises(kraftsim.Unfinished, match="failed 3 times"):
                search(executor)
    assert len(set(calls)) == len(calls) >= 6
