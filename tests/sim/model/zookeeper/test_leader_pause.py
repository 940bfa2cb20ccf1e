"""A pause of the ZooKeeper leader, against trials on Kafka 3.9.1 in the cluster of kafka_zookeeper_loopback."""

import json
from statistics import median

import pytest
from scenario_cli import ROOT, samples

SEEDS = 40
BROKERS = 3
# Medians of five trials with a pause of 8 s. Their spread was not recorded, so the tolerance is a factor of 2.
ELECTED_TO_ACTIVE_S = 1.1
ACTIVE_TO_LAST_BROKER_S = 0.08
FACTOR = 2
# No broker lost its session in three trials with a pause of 12 s. The tolerance is that of the figure ensemble_pause.
MOST_SESSIONS_LOST = 0.25


def paused(length: str, *metrics: str, **changes: object) -> list[list[list[int]]]:
    scenario = json.loads((ROOT / "scenarios/kafka_zookeeper_loopback.json").read_text())
    pause = {"between": ["5s", "11s"], "pause": {"node": "coordinator:leader", "for": length}}
    return samples(scenario | {"duration": "28s", "faults": [pause]} | changes, SEEDS, *metrics)


def failover_steps(**changes: object) -> tuple[float, float]:
    """The two medians in seconds, of the runs that elect a controller."""
    phases = zip(*paused("8s", "elected", "active", "last_broker_told", **changes), strict=True)
    steps = [(active[-1] - elected[-1], told[-1] - active[-1]) for elected, active, told in phases if elected and told]
    assert len(steps) >= SEEDS / 4
    return median(step[0] for step in steps) / 1e9, median(step[1] for step in steps) / 1e9


def test_brokers_with_pending_requests_return_before_the_new_controller_lists_them() -> None:
    activation, notification = failover_steps()
    assert ELECTED_TO_ACTIVE_S / FACTOR < activation < ELECTED_TO_ACTIVE_S * FACTOR
    assert ACTIVE_TO_LAST_BROKER_S / FACTOR < notification < ACTIVE_TO_LAST_BROKER_S * FACTOR


@pytest.mark.long
def test_idle_brokers_return_later_so_the_new_controller_first_handles_their_failure() -> None:
    # In data/kafka_ensemble_pause.json, idle brokers also register up to 0.9 s apart.
    activation, _ = failover_steps(workload=[])
    assert activation > ELECTED_TO_ACTIVE_S * FACTOR


def test_a_pause_beyond_sync_limit_seldom_costs_a_session() -> None:
    (fenced,) = paused("12s", "brokers_fenced")
    assert sum(map(sum, fenced)) / (SEEDS * BROKERS) < MOST_SESSIONS_LOST
