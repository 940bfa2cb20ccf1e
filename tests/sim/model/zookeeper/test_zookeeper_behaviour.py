"""The ZooKeeper-mode controller and brokers follow Kafka 3.9: elections, start-up, shutdown and metrics."""

import re
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parents[2]))
sys.path.insert(0, str(Path(__file__).parents[2] / "scenario"))
from scenario_cli import on_scenario
from seed_search import first_run
from traces import fault

INTERVAL = "leader.imbalance.check.interval.seconds"
UNCLEAN = "unclean.leader.election.enable"
PREFERRED = r"preferred election partitions=(\d+)"
RESTART = fault(1, "stop", "broker:1", restart_after="3s")
LAST_REPLICA = [
    fault(1, "stop", "broker:1", restart_after="14s"),
    fault(5, "stop", "broker:3"),
    fault(10, "crash", "broker:2"),
]


@pytest.fixture
def run(run):
    """Uses the first seed with which broker 2 is the initial controller, as these tests assume."""

    def simulate(*arguments, **options):
        if "seed" in options:
            return run(*arguments, **options)
        return first_run(lambda seed: run(*arguments, seed=seed, **options), starts_with_broker_2, 30)

    return simulate


def starts_with_broker_2(seen):
    return re.search(r"active_controller n(\d+)", seen.text)[1] == "102"


def test_preferred_leaders_are_elected_at_the_check_interval(run):
    seen = run(40, RESTART, brokers={INTERVAL: 20}, timer_phase="fixed")
    # The first check is 5 s after the controller's election, which is at the end of the warm-up.
    assert seen.first(PREFERRED) == pytest.approx(20, abs=0.2)
    assert seen.total(PREFERRED) == 2


def test_a_new_controller_checks_the_imbalance_after_five_seconds(run):
    seen = run(40, RESTART, fault(10, "stop", "active_controller"))
    assert seen.first(PREFERRED) - seen.first(r"active_controller n") == pytest.approx(5, abs=0.1)


@pytest.mark.parametrize(
    ("settings", "elected"),
    [
        ({"auto.leader.rebalance.enable": False}, 0),
        ({"leader.imbalance.per.broker.percentage": 100}, 0),
        ({"leader.imbalance.per.broker.percentage": 99}, 2),
    ],
)
def test_the_imbalance_must_exceed_the_percentage(run, settings, elected):
    assert run(30, RESTART, brokers={INTERVAL: 10} | settings).total(PREFERRED) == elected


def test_a_preferred_replica_outside_the_isr_is_not_elected(run):
    assert not run(30, fault(1, "stop", "broker:1"), brokers={INTERVAL: 2}).times(PREFERRED)


@pytest.mark.parametrize(("enabled", "elected"), [(False, 0), (True, 6)])
def test_an_out_of_sync_replica_leads_only_with_unclean_election(run, enabled, elected):
    seen = run(45, *LAST_REPLICA, brokers={UNCLEAN: enabled})
    assert seen.total(r"unclean election partitions=(\d+) n101") == elected


def test_an_unclean_election_loses_the_records_of_the_last_leader(run):
    load = [{"clients": {"producers": 1, "acks": "1"}}]
    seen = run(45, *LAST_REPLICA, brokers={UNCLEAN: True}, workload=load)
    assert seen.times("note records lost")[-1] >= seen.first("unclean election")


def test_a_controlled_shutdown_is_never_an_unclean_election(run):
    # Broker 3 is registered, but it cannot replicate and leaves the ISR.
    cut = {"at": "1s", "partition": {"groups": [["broker:3"], ["broker:1"]]}}
    seen = run(
        45,
        cut,
        fault(20, "stop", "broker:1"),
        brokers={UNCLEAN: True, "replica.lag.time.max.ms": 2000},
        topic={"partitions": 6, "replication": 2},
        workload=[{"clients": {"producers": 1, "acks": "1"}}],
    )
    assert seen.first("unclean election") > seen.first("n101 note fenced")


def test_a_restarted_broker_serves_nothing_before_it_has_registered(run):
    # The new controller sends everything to the registration of the previous process.
    faults = fault(1, "crash", "broker:1", restart_after="1s"), fault(3, "stop", "active_controller")
    seen = run(35, *faults, manager="systemd", recovery={"process_start": "2s"})
    assert seen.first(r"message 101->10[23] .*(Reply|Response)") > seen.first("n101 note unfenced")


def test_a_failed_startup_closes_its_session(run):
    seen = run(
        60,
        fault(1, "crash", "broker:1", restart_after="1s"),
        manager="systemd",
        timer_phase="fixed",
        recovery={"process_start": "2s"},
    )
    assert len(seen.times("error=NODEEXISTS")) > 5
    assert seen.total(r"sessions expired\D*(\d+)") == 1


@pytest.mark.parametrize("enabled", [True, False])
def test_leaders_move_before_the_session_closes_only_with_controlled_shutdown(run, enabled):
    seen = run(10, fault(1, "stop", "broker:1"), brokers={"controlled.shutdown.enable": enabled})
    assert (seen.first("n101 note leads 0") < seen.first("n101 note fenced")) == enabled


def test_controlled_shutdown_retries_after_its_timeout_and_backoff(run):
    settings = {
        "controller.socket.timeout.ms": 2000,
        "controlled.shutdown.retry.backoff.ms": 1000,
        "controlled.shutdown.max.retries": 2,
    }
    seen = run(
        15, fault(1, "pause", "active_controller", **{"for": "10s"}), fault(2, "stop", "broker:1"), brokers=settings
    )
    timeouts = seen.times("n101 .*timeout request=ControlledShutdown key=controller.socket.timeout.ms after=2s")
    assert timeouts == pytest.approx([4, 7], abs=0.1)
    assert seen.first("n101 .*exit request=ControlledShutdown key=controlled.shutdown.max.retries") == timeouts[-1]


def test_a_broker_without_a_session_is_refused_a_controlled_shutdown_and_leads_again_later(run):
    cut = {"at": "1s", "partition": {"groups": [["broker:1"], ["coordinators"]], "for": "45s"}}
    seen = run(80, cut, fault(30, "stop", "broker:1", restart_after="20s"), brokers={INTERVAL: 5})
    assert seen.times("n101 .*rejection request=ControlledShutdown error=BROKER_NOT_AVAILABLE")
    assert seen.total(PREFERRED) == 2


def test_alter_partition_is_retried_after_the_socket_timeout(run):
    cut = {"at": "1s", "partition": {"groups": [["broker:1"], ["broker:3"]]}}
    settings = {"controller.socket.timeout.ms": 2000, "replica.lag.time.max.ms": 2000}
    pause = fault(1, "pause", "active_controller", **{"for": "10s"})
    seen = run(12, cut, pause, brokers=settings, workload=[{"clients": {"producers": 1}}])
    first, second, *_ = seen.times("n101 .*timeout request=AlterPartition key=controller.socket.timeout.ms")
    assert second - first == pytest.approx(2, abs=0.1)


def last_values(text: str, metric: str) -> list[int]:
    """By series, among those that are reported until the end."""
    samples = re.findall(rf"^\w+_{metric}{{(.*)}} (\d+) (\S+)$", text, re.MULTILINE)
    end = max(float(at) for _, _, at in samples)
    return [int(value) for _, value, at in samples if float(at) == end]


@pytest.mark.parametrize("mode", ["zookeeper", "kraft"])
def test_partition_metrics_are_the_same_in_both_modes(mode):
    topics = [
        {"partitions": 6, "replication": 3, "min_insync_replicas": 3},
        {"partitions": 3, "replication": 3},
        {"partitions": 3, "replication": 1},
    ]
    cluster = {"brokers": {"count": 3}, "topics": topics}
    scenario = {"coordination": mode, "duration": "30s", "cluster": cluster, "faults": [fault(1, "crash", "broker:1")]}
    text = on_scenario("run", scenario, "--format", "openmetrics")
    assert sum(last_values(text, "underreplicatedpartitions")) == 9
    assert sum(last_values(text, "underminisrpartitioncount")) == 6
    expected = {"offlinepartitionscount": 1, "globaltopiccount": 3, "globalpartitioncount": 12, "activebrokercount": 2}
    for metric, value in expected.items():
        assert set(last_values(text, metric)) == {value}, metric
