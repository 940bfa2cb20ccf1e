"""A swarm has the same result on executors, in shards and when it is resumed."""

from __future__ import annotations

import pickle
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from multiprocessing import get_context
from typing import Any

import kraftsim
import pytest
from interrupts import interrupt_until_partial_result

# Only some seeds crash the active controller, which misses this expectation.
SOMETIMES_FAILS: dict[str, Any] = {
    "scenario": kraftsim.Scenario(
        duration="10s", expect=[{"metric": "unavailable_controller", "max": {"below": "1s"}}]
    ),
    "faults": ["crash"],
    "settle": "5s",
}


@pytest.mark.parametrize("fail_fast", [False, True])
def test_processes_and_shards(fail_fast: bool) -> None:
    options = SOMETIMES_FAILS | {"fail_fast": fail_fast}
    whole = kraftsim.swarm(seeds="1-24", **options)
    assert whole.verdict == "failed" and not whole.missing
    assert len(whole.failures) == 1 if fail_fast else 1 < len(whole.failures) < 24
    with ProcessPoolExecutor(1, mp_context=get_context("spawn")) as executor:
        assert kraftsim.swarm(seeds="1-24", executor=executor, **options) == whole
    shards = [pickle.dumps(kraftsim.swarm(seeds="1-24", shard=(number, 4), **options)) for number in (3, 1, 4, 2)]
    merged = kraftsim.merge(map(pickle.loads, shards))
    assert merged == whole and merged.failures[0].scenario == whole.failures[0].scenario


@pytest.mark.filterwarnings("ignore::DeprecationWarning:(tornado|distributed)")  # among Debian's packages
def test_dask_with_a_property() -> None:
    distributed = pytest.importorskip("distributed")
    options = {"scenario": kraftsim.Scenario(duration="10s"), "faults": ["crash"], "settle": "5s"}
    options["fails"] = lambda run: run.failovers
    with distributed.Client(n_workers=1, threads_per_worker=1, dashboard_address=None) as client:
        divided = kraftsim.swarm(seeds="1-12", executor=client.get_executor(), **options)
    assert divided.failures and divided == kraftsim.swarm(seeds="1-12", **options)


def test_a_shard_has_the_verdict_of_its_runs_and_can_be_resumed() -> None:
    part = kraftsim.swarm(seeds="1-6,9", shard=(1, 2))
    assert (part.missing, part.verdict) == ([range(4, 7), range(9, 10)], "passed") and "3 runs" in repr(part)
    assert kraftsim.merge([part]).verdict == "inconclusive"
    told: list[tuple[int, int]] = []
    whole = kraftsim.swarm(seeds=[9, *range(1, 7)], resume=part, progress=lambda *counts: told.append(counts))
    assert (
        whole == kraftsim.swarm(seeds="1-6,9") and whole.verdict == "passed" and told[0][0] > 3 and told[-1] == (7, 7)
    )


def test_parts_of_different_swarms_are_not_mixed() -> None:
    part = kraftsim.swarm(seeds="1-4", shard=(1, 2))
    for other in (
        kraftsim.swarm(seeds="1-5", shard=(2, 2)),
        kraftsim.swarm(seeds="1-4", coordination="zookeeper", shard=(2, 4)),
    ):
        with pytest.raises(ValueError, match="parts of one swarm"):
            kraftsim.merge([part, other])
    with pytest.raises(ValueError, match="in another part too"):
        kraftsim.merge([part, kraftsim.swarm(seeds="1-4")])
    with pytest.raises(ValueError, match="parts of one kind of search"):
        kraftsim.merge([part, kraftsim.sweep(kraftsim.Scenario(duration="1s"), "1")])


def test_a_time_limit_and_a_failure_end_the_work_of_an_executor() -> None:
    with ThreadPoolExecutor(1) as executor:
        assert not kraftsim.swarm(time_limit=0.3, executor=executor).missing
        assert (
            len(kraftsim.swarm(seeds="1-1000000", fail_fast=True, executor=executor, **SOMETIMES_FAILS).failures) == 1
        )
    with pytest.raises(kraftsim.Unfinished, match="rejected a task") as raised:
        kraftsim.swarm(seeds="1-4", executor=executor)
    assert raised.value.result.missing == [range(1, 5)]


def test_an_interrupted_swarm_keeps_its_runs() -> None:
    part = interrupt_until_partial_result(lambda: kraftsim.swarm(seeds="1-1000000", jobs=1), accept=len).result
    assert part.digest == kraftsim.swarm(seeds=f"1-{len(part)}").digest and part.missing == [
        range(len(part) + 1, 1000001)
    ]
