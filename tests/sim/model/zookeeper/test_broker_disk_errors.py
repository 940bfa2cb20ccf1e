"""A ZooKeeper-mode broker halts at the first write that its disk refuses, and cannot start until the disk works."""

import random
from collections.abc import Callable
from typing import Any

import pytest
import scenario_cli
from traces import Trace, fault

Simulate = Callable[..., Trace]
EXIT = "n102 .*reason: exit error=KAFKA_STORAGE_ERROR"
PRODUCERS = [{"clients": {"producers": 1}}]


def disk_fault(error: str, seconds: int = 60) -> dict[str, Any]:
    return fault(10, "fail_disk", "broker:2", error=error, **{"for": f"{seconds}s"})


@pytest.mark.parametrize("seed", range(1, 4))
@pytest.mark.parametrize("error", ["full", "eio_write"])
@pytest.mark.parametrize("load", [{"workload": PRODUCERS}, {"recovery": {"produce_rate": "1MB/s"}}])
def test_an_append_halts_the_broker(run: Simulate, load: dict[str, Any], error: str, seed: int) -> None:
    assert 10 <= run(20, disk_fault(error), seed=seed, **load).first(EXIT) < 10.5


@pytest.mark.parametrize(("error", "workload"), [("eio_fsync", []), ("eio_fsync", PRODUCERS)])
def test_the_high_watermark_checkpoint_halts_it_within_5_s(run: Simulate, error: str, workload: list[Any]) -> None:
    starts = [10, 11.3, 12.6, 13.9]
    faults = [fault(at, "fail_disk", "broker:2", error=error) for at in starts]
    delays = [run(20, each, workload=workload).first(EXIT) - at for at, each in zip(starts, faults, strict=True)]
    assert all(0 < delay <= 5 for delay in delays)
    assert max(delays) > 3.5


def test_a_broker_without_replicas_halts_at_the_recovery_point_checkpoint(run: Simulate) -> None:
    one_replica = {"count": 1, "partitions": 1, "replication": 1}
    seen = run(100, fault(10, "fail_disk", "brokers", error="full"), topic=one_replica)
    with_replica, *without = seen.times("reason: exit error=KAFKA_STORAGE_ERROR")
    assert with_replica <= 15
    assert len(without) == 2
    assert all(15 < at <= 70 for at in without)


def test_only_a_cleanly_stopped_broker_registers_before_it_halts(run: Simulate) -> None:
    stopped = run(40, fault(1, "stop", "broker:2", restart_after="30s"), disk_fault("full"))
    assert stopped.first("n102 note unfenced") < stopped.first(EXIT) < 32
    killed = run(40, fault(1, "crash", "broker:2", restart_after="30s"), disk_fault("full"))
    assert killed.first(EXIT) == pytest.approx(31, abs=0.1)
    assert not killed.times("n102 note unfenced")


def test_an_unsupervised_broker_is_restarted_when_the_fault_ends(run: Simulate) -> None:
    seen = run(50, disk_fault("full", 30), workload=PRODUCERS)
    assert len(seen.times(EXIT)) == 1
    assert seen.first("n102 note unfenced") == pytest.approx(40, abs=1)


@pytest.mark.parametrize("seed", range(1, 7))
@pytest.mark.parametrize("mode", ["zookeeper", "migration", "kraft"])
def test_a_supervised_broker_is_in_a_crash_loop_in_every_mode(mode: str, seed: int) -> None:
    rng = random.Random(seed)
    scenario = scenario_cli.small_cluster([disk_fault(rng.choice(["full", "eio_write"]), 100)])
    scenario |= {"coordination": mode, "duration": "4m"}
    scenario["cluster"]["supervision"] = {"manager": "kubernetes"}
    if rng.random() < 0.5:
        scenario["cluster"]["topics"][0]["size"] = "1GB"
    if mode == "migration":
        scenario["migration"] = {"controllers": "5m"}
    result = scenario_cli.run(scenario, "--seed", str(seed))
    (loop,) = scenario_cli.entries(result, "crash_loop")
    assert loop["nodes"] == ["broker 2"]
    assert not loop["lower_bound"]
    assert scenario_cli.entries(result, "partitions_offline")
    assert "data_disk_errors" not in [gap["mechanism"] for gap in result["not_modelled"]]
