"""A consumer group depends on its coordinator. The expected stalls are those of Kafka 4.4.0 and librdkafka 2.16."""

import pytest
from client_cases import MODES, SECOND, lengths, report, scenario, stalls
from scenario_cli import run, table

SEEDS = [("--seed", str(seed)) for seed in (1, 2, 3)]
PAUSE = {"at": "5s", "pause": {"node": "group_coordinator:1", "for": "75s"}}
KILL = {"at": "5s", "crash": {"node": "group_coordinator:1"}}


def group(case, *options):
    [row] = [row for row in table(case, "clients", *options) if row["role"] == "consumers"]
    return row


@pytest.mark.parametrize("mode", [*MODES, "migration"])
@pytest.mark.parametrize("library", ["java", "librdkafka"])
@pytest.mark.parametrize("commit", ["auto", "sync"])
def test_a_healthy_group_neither_stalls_nor_rebalances(mode, library, commit):
    case = scenario([{"library": library, "commit": commit}], [], 9, coordination=mode)
    for seed in SEEDS:
        row = group(case, *seed)
        assert (row["partitions_stalled"], row["rebalances"], row["longest_commit_outage_ns"]) == ("0", "0", "0")


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("library", ["java", "librdkafka"])
def test_a_group_survives_the_crash_of_its_coordinator(seed, library):
    row = group(scenario([{"library": library, "commit": "auto"}], [KILL]), *seed)
    assert row["rebalances"] == "0" and 6 < int(row["longest_outage_ns"]) / SECOND < 15


@pytest.mark.parametrize("seed", SEEDS)
def test_synchronous_commits_spread_the_outage_to_all_partitions(seed):
    def long_stalls(commit):
        found = lengths(stalls(scenario([{"commit": commit}], [PAUSE], 100), *seed), "1", "consumers")
        return [length for length in found if 29 < length < 33]

    assert len(long_stalls("auto")) == 2 and len(long_stalls("sync")) == 6


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("seed", SEEDS)
def test_librdkafka_waits_for_its_former_members_and_reads_records_again(mode, seed):
    case = scenario([{"library": "librdkafka", "commit": "auto"}], [PAUSE], 120, coordination=mode)
    found = lengths(stalls(case, *seed), "1", "consumers")
    # In ZooKeeper mode new leader epochs make the group leave the paused leader before its session expires.
    low, high = (89, 96) if mode == "kraft" else (45, 51)
    assert all(45 < length < 51 for length in found[:4]) and all(low < length < high for length in found[4:])
    row = group(case, *seed)
    assert row["rebalances"] == "1" and int(row["records_reread"]) > 0
    assert "for their former member ids (session.timeout.ms)" in report(case, *seed)[1]


@pytest.mark.parametrize("mode", MODES)
def test_a_java_member_that_is_cut_off_beyond_its_session_rebalances(mode):
    def rebalances(seconds):
        fault = {"at": "5s", "partition": {"isolate": "clients:1", "for": f"{seconds}s"}}
        return group(scenario([{"commit": "auto"}], [fault], 110, coordination=mode))["rebalances"]

    assert (rebalances(20), rebalances(50)) == ("0", "1")


@pytest.mark.parametrize("library", ["java", "librdkafka"])
def test_commits_stay_unavailable_after_the_member_has_lost_its_partitions(library):
    fault = {"at": "5s", "partition": {"isolate": "clients:1", "for": "100s"}}
    row = group(scenario([{"library": library, "commit": "auto"}], [fault], 170))
    assert int(row["longest_commit_outage_ns"]) > 95 * SECOND


def test_a_java_consumer_sends_no_fetch_while_it_waits_for_a_commit():
    """Its next Fetch goes to the silent broker after the session has expired, and then waits for its own timeout."""
    config = {"request.timeout.ms": 14000, "session.timeout.ms": 13000}
    longest = []
    for seed in range(1, 51):  # the fault meets each step of the consumer's loop
        fault = {"at": f"{5000 + 2 * seed}ms", "cut": {"from": "*", "to": "group_coordinator:1"}}
        case = scenario([{"commit": "sync", "every": "100ms", "config": config}], [fault], 50, timer_phase="random")
        longest.append(int(group(case, "--seed", str(seed))["longest_outage_ns"]) / SECOND)
    assert sum(18 < length < 13 + 14 + 1 for length in longest) >= 3, longest


@pytest.mark.parametrize("kafka, rebalances", [("2.8", "1"), ("3.0", "0")])
def test_a_session_outlasts_20_s_of_silence_since_3_0(kafka, rebalances):
    fault = {"at": "5s", "partition": {"isolate": "clients:1", "for": "20s"}}
    case = scenario([{"commit": "auto"}], [fault], 70, coordination="zookeeper", kafka=kafka)
    assert group(case)["rebalances"] == rebalances


@pytest.mark.parametrize("mode, delays", [("kraft", 2), ("zookeeper", 1)])
def test_a_second_member_extends_the_initial_delay_of_an_emptied_group(mode, delays):
    def outage(delay_ms):
        fault = {"at": "5s", "partition": {"isolate": "clients:1", "for": "60s"}}
        case = scenario([{"commit": "auto"}], [fault], 130, coordination=mode)
        case["cluster"]["brokers"]["config"] = {"group.initial.rebalance.delay.ms": delay_ms}
        return int(group(case)["longest_outage_ns"]) / SECOND

    assert outage(9000) - outage(4000) == pytest.approx(5 * delays, abs=0.5)


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize(
    "library, commit, reads", [("java", "auto", True), ("java", "sync", False), ("librdkafka", "auto", False)]
)
def test_an_offsets_topic_with_one_replica_shows_its_outage(mode, library, commit, reads):
    case = scenario([{"library": library, "commit": commit}], [KILL], 110, coordination=mode)
    case["cluster"]["brokers"]["config"] = {"offsets.topic.replication.factor": 1}
    rows, timeline = report(case)
    assert "cannot commit offsets" in timeline and rows["consumers"]["status"] == "affected"
    assert (int(group(case)["longest_outage_ns"]) < 30 * SECOND) == reads


def test_a_listed_offsets_topic_has_its_own_replication_settings():
    case = scenario([{"commit": "sync"}], [KILL], 50)
    assert group(case)["lower_bound"] == "0"
    offsets = {"names": ["__consumer_offsets"], "partitions": 5, "replication": 3, "min_insync_replicas": 3}
    case["cluster"]["topics"].append(offsets)
    assert group(case)["lower_bound"] == "1"


def test_the_seed_selects_the_coordinator():
    case = scenario([{"commit": "auto"}], [KILL], 6, coordination="zookeeper")
    killed = {table(case, "faults", "--seed", str(seed))[0]["nodes"] for seed in range(1, 16)}
    assert len(killed) == 3


def after_power_loss(config, down_for, library="java"):
    """The rack of the clients, which has no broker, loses power."""
    entry = {"rack": "x", "library": library, "consumers": 1, "every": "1s", "commit": "auto", "config": config}
    outage = {"at": "5s", "crash": {"node": "rack:x", "machine": True, "restart_after": f"{down_for}s"}}
    case = scenario([entry], [outage], 70)
    case["cluster"]["controllers"]["racks"] = ["x", "b", "c"]
    return case


@pytest.mark.parametrize("library", ["java", "librdkafka"])
def test_a_static_member_of_the_consumer_protocol_fails_if_it_returns_within_its_session(library):
    config = {"group.protocol": "consumer", "group.instance.id": "a"}
    [item] = run(after_power_loss(config, 5, library))["tables"]["degraded"]
    assert item["settings"] == "group.instance.id" and "their restart" in item["waits_for"]
    assert not run(after_power_loss(config, 50, library))["tables"]["degraded"]
    assert not run(after_power_loss({"group.instance.id": "a"}, 5, library))["tables"]["degraded"]


@pytest.mark.parametrize("down_for", [5, 7])
def test_the_consumer_protocol_assigns_partitions_with_a_heartbeat(down_for):
    stalled = lengths(stalls(after_power_loss({"group.protocol": "consumer"}, down_for)), "1", "consumers")
    heartbeats = (min(stalled) - down_for) / 5
    assert heartbeats >= 7 and heartbeats == pytest.approx(round(heartbeats), abs=0.1)
