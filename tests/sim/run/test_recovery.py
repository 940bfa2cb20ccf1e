"""Log loading and replica catch-up take the time that sizes, rates and bandwidths imply, in every metadata mode."""

from __future__ import annotations

import json
import subprocess

import pytest
from scenario_cli import BIN, entries, on_scenario, run

SECOND = 10**9
MODES = ["kraft", "zookeeper"]
CRASH = {"at": "5s", "crash": {"node": "broker:3", "restart_after": "27s"}}
WIPE = {"at": "5s", "crash": {"node": "broker:3", "wipe": True, "restart_after": "27s"}}


def cluster(faults: list[dict], mode: str = "kraft", config: dict | None = None, **recovery) -> dict:
    """Each broker holds 30 logs of 100 MB and receives 3 MB/s. A restarted broker runs at 35 s."""
    return {
        "duration": "120s",
        "coordination": mode,
        "cluster": {
            "brokers": {"config": {"num.recovery.threads.per.data.dir": 2} | (config or {})},
            "topics": [{"count": 3, "partitions": 10, "replication": 3, "size": "1GB"}],
        },
        "recovery": {"produce_rate": "3MB/s", "log_recovery": "0s", "log_load": "0s", "process_start": "3s"} | recovery,
        "faults": faults,
    }


def seconds(entry: dict) -> float:
    return entry["duration_ns"] / SECOND


def start(entry: dict) -> float:
    return entry["at_ns"] / SECOND


def kinds(result: dict) -> set[str]:
    return {entry["kind"] for entry in result["timeline"]}


def gaps(result: dict) -> dict[str, str]:
    return {gap["mechanism"]: gap["text"] for gap in result["not_modelled"]}


def impact(result: dict, area: str) -> str:
    return next(row["text"] for row in result["impact"] if row["area"] == area)


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize(
    ("config", "constants", "expected", "limit"),
    [
        ({}, {"recovery_rate": "50MB/s"}, 30, "data.dir: 2)"),
        ({"num.recovery.threads.per.data.dir": 6}, {"recovery_rate": "50MB/s"}, 10, "data.dir: 6)"),
        ({"num.recovery.threads.per.data.dir": 6}, {"disk_bandwidth": "150MB/s"}, 20, "disk bandwidth of 150 MB/s"),
        # Half a segment and 30 s of writes are 13 MB per log.
        ({"log.segment.bytes": 20_000_000}, {"recovery_rate": "15MB/s"}, 13, "(390 MB)"),
        ({}, {"log_recovery": "1s", "disk_concurrency": 1}, 37.5, "recovery.disk_concurrency"),
    ],
)
def test_a_broker_returns_only_when_it_has_recovered_its_logs(mode, config, constants, expected, limit):
    result = run(cluster([CRASH], mode, config, **constants))
    [recovery] = entries(result, "log_loading")
    assert seconds(recovery) == pytest.approx(expected, abs=0.01)
    assert "broker 3 recovers 30 logs" in recovery["text"] and limit in recovery["text"]
    assert start(entries(result, "brokers_unfenced")[0]) == pytest.approx(35 + expected, abs=0.5)
    assert not gaps(result)


@pytest.mark.parametrize(("release", "expected"), [("3.9", 60), ("4.0", 30)])
def test_the_default_number_of_recovery_threads_depends_on_the_release(release, expected):
    scenario = cluster([CRASH], recovery_rate="50MB/s") | {"kafka": release}
    del scenario["cluster"]["brokers"]
    assert seconds(entries(run(scenario), "log_loading")[0]) == pytest.approx(expected, abs=0.01)


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("interruption", ["crash", "stop"])
def test_an_interrupted_clean_start_is_followed_by_a_recovery(mode, interruption):
    faults = [
        {"at": "5s", "stop": {"node": "broker:3", "restart_after": "20s"}},
        {"at": "35s", interruption: {"node": "broker:3", "restart_after": "20s"}},
    ]
    first, second = entries(run(cluster(faults, mode, log_load="1s")), "log_loading")
    assert "loads 30 logs" in first["text"] and "it needs 15 s but its process ends first" in first["text"]
    assert "recovers 30 logs (3 GB)" in second["text"]
    assert seconds(second) == pytest.approx(7.5, abs=0.01)


def test_a_pause_suspends_log_recovery():
    pause = {"at": "40s", "pause": {"node": "broker:3", "for": "6s"}}
    [recovery] = entries(run(cluster([CRASH, pause], recovery_rate="50MB/s")), "log_loading")
    assert seconds(recovery) == pytest.approx(36, abs=0.5)


def test_the_controller_of_a_combined_node_votes_during_log_recovery():
    scenario = cluster([CRASH, {"at": "40s", "crash": {"node": "controller:1"}}], recovery_rate="20MB/s")
    scenario["cluster"]["combined"] = True
    result = run(scenario | {"duration": "70s"})
    assert entries(result, "log_loading")[0]["lower_bound"]
    assert "unavailable_controller_longest" not in result["lower_bounds"]


def test_spinning_disks_recover_for_longer_than_a_probe_waits():
    """3,000 logs take 150 ms each, and 300 GB take 3,000 s."""
    result = run(
        {
            "duration": "120s",
            "profile": "spinning_disks",
            "recovery": {},
            "cluster": {"topics": [{"count": 300, "partitions": 10, "replication": 3}]},
            "faults": [{"at": "10s", "crash": {"node": "broker:1", "machine": True, "restart_after": "20s"}}],
        }
    )
    [recovery] = entries(result, "log_loading")
    assert recovery["lower_bound"] and "broker 1 recovers 3,000 logs (300 GB)" in recovery["text"]
    assert "it needs 57 min 30 s" in recovery["text"]
    assert result["lower_bounds"]["log_recovery"] == recovery["duration_ns"]
    assert "broker 1 was loading logs until the end" in impact(result, "brokers")


@pytest.mark.parametrize("clients", [[], [{"clients": {"producers": 1, "every": "1s", "partitions": 6}}]])
def test_an_empty_broker_joins_no_isr_before_it_has_copied_its_data(clients):
    """3 GB at 103 MB/s, of which new records take 3 MB/s."""
    result = run(cluster([WIPE], disk_bandwidth="103MB/s", page_cache="10GB") | {"workload": clients})
    assert result["verdict"] == "passed"
    [catch_up] = entries(result, "catch_up")
    assert seconds(catch_up) == pytest.approx(30, abs=0.6)
    assert "limited by its disk (103 MB/s)" in catch_up["text"]
    joined = entries(result, "isr_expanded")
    assert sum(entry["count"] for entry in joined) == 30
    assert 45 < start(joined[0]) and start(joined[-1]) < 67


@pytest.mark.parametrize(
    ("config", "constants", "extra", "limit"),
    [
        ({}, {"fetcher_rate": "11MB/s"}, {}, "num.replica.fetchers: 1"),
        ({"num.replica.fetchers": 2}, {"fetcher_rate": "5500kB/s"}, {}, "num.replica.fetchers: 2"),
        ({}, {}, {"network": {"bandwidth": "11MB/s"}}, "the link from broker 2 (11 MB/s)"),
        ({"replica.socket.receive.buffer.bytes": 110_000}, {}, {"network": {"latency": "5ms"}}, "round trip"),
        ({}, {"network_bandwidth": "11MB/s"}, {}, "network interface"),
    ],
)
def test_the_slowest_resource_limits_a_catch_up(config, constants, extra, limit):
    """Broker 2 leads all partitions. The backlog is 60 s at 1 MB/s, and shrinks by 10 MB/s."""
    faults = [{"at": "5s", "stop": {"node": "broker:1", "restart_after": "57s"}}]
    scenario = cluster(faults, "kraft", config, produce_rate="1MB/s", **constants) | extra
    scenario["cluster"]["brokers"]["count"] = 2
    scenario["cluster"]["topics"][0]["replication"] = 2
    [catch_up] = entries(run(scenario), "catch_up")
    assert seconds(catch_up) == pytest.approx(6, abs=0.5)
    assert limit in catch_up["text"]


@pytest.mark.parametrize("seed", ["1", "2", "3", "4"])
def test_recovering_brokers_share_their_leader(seed):
    """Broker 1 sends 6 GB at 109.8 MB/s, of which TCP/IP headers take 3.8 MB/s and new records 6 MB/s. With some seeds,
    the two brokers are not fenced together, and one is elected while it is down."""
    faults = [{"at": "5s", "crash": {"node": ["broker:2", "broker:3"], "wipe": True, "restart_after": "27s"}}]
    catch_ups = entries(run(cluster(faults, network_bandwidth="109.8MB/s"), "--seed", seed), "catch_up")
    assert [seconds(entry) for entry in catch_ups] == pytest.approx([60, 60], abs=0.6)
    assert "the network interface of broker 1" in catch_ups[0]["text"]


def test_a_follower_that_is_slower_than_the_producers_stays_out():
    slow = {"at": "5s", "slow_disk": {"node": "broker:3", "bandwidth": "2MB/s", "for": "200s"}}
    result = run(cluster([WIPE, slow]))
    [catch_up] = entries(result, "catch_up")
    assert catch_up["lower_bound"] and "cannot catch up: producers write 3 MB/s to them" in catch_up["text"]
    assert "its disk (2 MB/s)" in catch_up["text"]
    assert "isr_expanded" not in kinds(result)
    assert result["lower_bounds"]["catch_up"] == catch_up["duration_ns"]


@pytest.mark.parametrize("mode", MODES)
def test_a_follower_that_cannot_reach_its_leaders_leaves_their_isrs_and_catches_up(mode):
    cut = {"at": "5s", "partition": {"groups": [["broker:1"], ["broker:2"]], "for": "80s"}}
    result = run(cluster([cut], mode, fetcher_rate="11MB/s"))
    shrunk = entries(result, "isr_shrunk")[0]
    assert 35 < start(shrunk) < 51 and "replica.lag.time.max.ms" in shrunk["text"]
    # Each follows 10 partitions on the other, which receive 1 MB/s.
    # In ZooKeeper mode one of them is the controller. It stays in the other's ISRs, which then acknowledge nothing.
    expected = [8, 8] if mode == "kraft" else [8]
    assert [seconds(entry) for entry in entries(result, "catch_up")] == pytest.approx(expected, abs=0.5)
    assert start(entries(result, "isr_expanded")[-1]) == pytest.approx(93, abs=0.7)


def hasty_roll(mode: str, second_stop: str, **topics) -> dict:
    """A broker is away for five minutes under load, and the next one is stopped soon after it is back."""
    return {
        "duration": "420s",
        "coordination": mode,
        "network": {"links": [{"from": "brokers", "to": "brokers", "bandwidth": "10Mbit/s"}]},
        "cluster": {"topics": [{"count": 4, "partitions": 6, "replication": 2} | topics]},
        "workload": [{"clients": {"producers": 1, "every": "2s", "rate": "500kB/s"}}],
        "faults": [
            {"at": "10s", "stop": {"node": "broker:3", "restart_after": "300s"}},
            {"at": second_stop, "stop": {"node": "broker:2", "restart_after": "60s"}},
        ],
    }


@pytest.mark.parametrize("mode", MODES)
def test_stopping_the_last_in_sync_replica_during_a_catch_up_is_named_as_the_cause(mode):
    result = run(hasty_roll(mode, "318s"))
    assert result["verdict"] == "passed"
    cause = "8 partitions go offline because broker 2 was the last in-sync replica, while broker 3 is still catching up"
    assert cause in entries(result, "left_during_recovery")[0]["text"]
    assert cause in impact(result, "partitions")


def test_a_roll_that_waits_for_the_catch_up_takes_no_partition_offline():
    """Each link carries 167 kB/s for 303 s of downtime, and has 1,040 kB/s to spare besides TCP/IP headers."""
    result = run(hasty_roll("kraft", "365s"))
    assert seconds(entries(result, "catch_up")[0]) == pytest.approx(48.6, abs=1)
    assert not {"left_during_recovery", "partitions_offline"} & kinds(result)


def test_falling_below_min_isr_during_a_log_recovery_is_named_as_the_cause():
    scenario = cluster([CRASH, {"at": "40s", "stop": {"node": "broker:2"}}], recovery_rate="50MB/s")
    scenario["cluster"]["topics"][0]["min_insync_replicas"] = 2
    [departure] = entries(run(scenario), "left_during_recovery")
    assert departure["text"] == (
        "30 partitions fall below min.insync.replicas because broker 2 leaves the ISR, "
        "while broker 3 is still starting or loading logs"
    )


def test_an_unclean_election_of_a_lagging_replica_loses_records():
    scenario = hasty_roll("zookeeper", "318s")
    scenario["cluster"]["brokers"] = {"config": {"unclean.leader.election.enable": True}}
    scenario["workload"][0]["clients"]["acks"] = 1
    assert sum(entry["count"] for entry in entries(run(scenario), "records_lost")) > 8 * 140


@pytest.mark.parametrize(("downtime", "stalls"), [("12s", True), ("40s", False)])
def test_only_a_follower_that_was_recently_in_sync_holds_the_high_watermark(downtime, stalls):
    """Kafka waits for an eligible follower that was caught up within replica.lag.time.max.ms."""
    wipe = {"at": "5s", "crash": {"node": "broker:3", "wipe": True, "restart_after": downtime}}
    scenario = cluster([wipe], fetcher_rate="40MB/s") | {"workload": [{"clients": {"producers": 1, "every": "500ms"}}]}
    later = [entry for entry in entries(run(scenario), "producers_stalled") if start(entry) > 16]
    assert bool(later) == stalls
    for entry in later:
        assert start(entry) + seconds(entry) == pytest.approx(35, abs=1.5)
        assert "the high watermark waits for the catch-up of broker 3" in entry["text"]


def test_a_migration_waits_for_each_catch_up():
    scenario = cluster([], "migration", fetcher_rate="3MB/s") | {"duration": "400s"}
    result = run(scenario)
    assert result["verdict"] == "passed"
    assert "incomplete" not in impact(result, "migration")
    assert len(entries(result, "catch_up")) == 6
    assert "left_during_recovery" not in kinds(result)


def test_the_liveness_bound_allows_for_log_recovery():
    scenario = cluster([CRASH], recovery_rate="5MB/s") | {"duration": "40s", "liveness": {"core": "all"}}
    result = run(scenario)
    assert result["verdict"] == "passed"
    assert result["liveness"]["duration_ns"] == pytest.approx(295 * SECOND, abs=SECOND)


def test_a_produce_rate_that_cannot_be_replicated_is_reported():
    result = run(cluster([], produce_rate="600MB/s") | {"duration": "10s"})
    assert "needs 600 MB/s, but is limited by its disk (400 MB/s)" in gaps(result)["throughput"]


def test_every_report_states_the_assumed_sizes(tmp_path):
    scenario = {"duration": "1s", "cluster": {"topics": [{"partitions": 6, "replication": 2}]}}
    line = "Assumed  Partitions of 100 MB, logs that grow by 3 MB/s, and 3 s to start a process (recovery)."
    assert line in on_scenario("run", scenario).splitlines()
    scenario["recovery"] = {"produce_rate": "1MB/s"}
    sentence = "6 partitions of 100 MB (a default; set cluster.topics[].size or recovery.partition_size), or 400 MB"
    page = tmp_path / "run.html"
    assert sentence in " ".join(on_scenario("run", scenario, "--html", str(page)).split())
    assert sentence in page.read_text()
    assert sentence in " ".join(on_scenario("sweep", scenario, "--seeds", "1-2", "--jobs", "1").split())
    assert sentence in json.loads(on_scenario("run", scenario, "--format", "json"))["scenario"]["assumptions"][0]


@pytest.mark.parametrize(
    ("recovery", "message"),
    [
        ({"fetcher_rate": "20000GB/s"}, "expected a rate of at most 10 TB/s"),
        ({"log_load": "48h"}, "expected a duration of at most 24h"),
        ({"partition_size": "1000TB"}, "expected topics of at most"),
    ],
)
def test_values_beyond_the_model_are_refused(tmp_path, recovery, message):
    path = tmp_path / "scenario.json"
    scenario = {"version": 1, "description": "test", "duration": "1s", "cluster": {"topics": [{"partitions": 1000}]}}
    path.write_text(json.dumps(scenario | {"recovery": recovery}))
    done = subprocess.run([BIN, "run", str(path)], capture_output=True, check=False, text=True, timeout=60)
    assert done.returncode == 3 and message in done.stderr
