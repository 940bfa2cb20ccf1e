"""A symptom that has not ended prevents an all-clear. The failures of other processes do not."""

import random
from pathlib import Path

import pytest
from incident_logs import read
from server_logs import Record, Server, at, write

NETWORK = "org.apache.kafka.clients.NetworkClient"
CONTROLLER = "org.apache.kafka.controller.ReplicationControlManager"
START_FAILURES = [
    "org.apache.zookeeper.KeeperException$NodeExistsException: KeeperErrorCode = NodeExists",
    "java.net.BindException: Address already in use",
    "org.apache.kafka.common.config.ConfigException: Missing required configuration",
    "java.lang.OutOfMemoryError: Java heap space",
    "com.example.PluginException: not ready",
]
SYMPTOMS = [
    ("WARN", "[BrokerLifecycleManager id=1] Unable to send a heartbeat because the RPC got timed out", NETWORK),
    ("WARN", "[Controller id=1] Connection to node 1 (kafka/10.0.0.1:9092) could not be established.", NETWORK),
    ("WARN", "Error sending the request", NETWORK, "java.net.SocketTimeoutException: Failed to connect"),
    ("ERROR", "Error while fetching", NETWORK, "org.apache.kafka.common.errors.NotLeaderOrFollowerException"),
    ("WARN", "The plugin has no state", "kafka.server.KafkaApis"),
]


def unresolved(seconds: float) -> Record:
    message = "[Controller id=1, targetBrokerId=1] Error connecting to node kafka.wrong:9092 (id: 1 rack: null)"
    return at(seconds, "WARN", message, NETWORK, "java.net.UnknownHostException: kafka.wrong")


@pytest.mark.parametrize("length", [15, 35, 55, 75, 200])
def test_an_address_that_never_resolves_degrades_the_cluster(length: int, tmp_path: Path) -> None:
    failures = [unresolved(1.1 + seconds) for seconds in range(0, length, 2)]
    result = read(write(tmp_path / "server.log", Server(1, kraft=False).start(0) + failures))
    assert result["final_state"] == "degraded"
    assert "unable to connect to its own advertised address" in result["summary"]


@pytest.mark.parametrize("seed", range(40))
def test_a_symptom_that_lasts_to_the_last_line_rules_out_a_working_cluster(seed: int, tmp_path: Path) -> None:
    draw = random.Random(seed)
    server, symptom = Server(1, kraft=draw.random() < 0.5), SYMPTOMS[seed % len(SYMPTOMS)]
    earlier = draw.choice([[], server.start(-600) + server.stop(-20), server.start(-600)])
    first, interval, count = draw.uniform(1, 30), draw.uniform(0.6, 12), draw.randint(3, 20)
    failures = [at(first + index * interval, *symptom) for index in range(count)]
    result = read(write(tmp_path / "server.log", earlier + server.start(0, epoch=2) + failures))
    assert result["finding"] != "all_clear"
    assert result["final_state"] != "working", result["summary"]


@pytest.mark.parametrize(
    ("message", "logger"),
    [
        ("[NodeToControllerChannelManager id=1 name=forwarding] Node 1 disconnected.", NETWORK),
        (
            "Sent auto-creation request for Set(__consumer_offsets) to the active controller.",
            "kafka.server.DefaultAutoTopicCreationManager",
        ),
    ],
)
def test_so_does_one_that_kafka_logs_at_info(message: str, logger: str, tmp_path: Path) -> None:
    start = Server(1, kraft=True).start(0)
    lasting = [at(100 + seconds / 2, "INFO", message, logger) for seconds in range(400)]
    assert read(write(tmp_path / "server.log", start + lasting))["finding"] != "all_clear"
    assert read(write(tmp_path / "server.log", start + lasting[::150]))["finding"] == "all_clear"


@pytest.mark.parametrize("symptom", SYMPTOMS[:4])
def test_a_symptom_of_a_start_that_ends_is_an_all_clear(symptom: tuple[str, ...], tmp_path: Path) -> None:
    server = Server(1, kraft=False)
    failures = [at(seconds, *symptom) for seconds in range(2, 8)]
    assert (
        read(write(tmp_path / "server.log", server.start(0) + failures + server.routine(90)))["finding"] == "all_clear"
    )


def test_old_requests_that_arrive_after_a_partition_do_not_prevent_a_recovery(incidents: Path) -> None:
    assert read(incidents / "4.4.0-dedicated-partition-active-short")["final_state"] == "working"


@pytest.mark.parametrize("seed", range(30))
def test_a_second_process_is_not_a_crash_of_the_node_that_logs_later(seed: int, tmp_path: Path) -> None:
    draw = random.Random(seed)
    server, exception = Server(draw.randrange(5), kraft=draw.random() < 0.5), START_FAILURES[seed % len(START_FAILURES)]
    times = [180 + index * draw.choice([10, 100]) for index in range(draw.randint(1, 4))]
    attempts = [record for seconds in set(times) for record in server.failed_start(seconds, exception)]
    records = server.start(0) + attempts + server.routine(max(times) + draw.choice([12, 29, 100, 3000]))
    result = read(write(tmp_path / "server.log", records))
    assert (result["finding"], result["faults"]) == ("all_clear", [])
    assert "A second process failed to start" in result["summary"]
    stopped = read(write(tmp_path / "server.log", records + server.stop(5000)))
    assert [fault["type"] for fault in stopped["faults"]] == ["stop"]


@pytest.mark.parametrize("kraft", [False, True])
def test_a_failed_start_without_a_later_line_is_an_outage(kraft: bool, tmp_path: Path) -> None:
    server = Server(0, kraft)
    result = read(write(tmp_path / "server.log", server.start(0) + server.failed_start(180, START_FAILURES[0])))
    assert result["final_state"] in ("broken", "degraded")


@pytest.mark.parametrize("kraft", [False, True])
@pytest.mark.parametrize("ending", ["stop", "fatal error", "failed start"])
def test_a_node_that_logs_after_its_exit_is_not_down(kraft: bool, ending: str, tmp_path: Path) -> None:
    server = Server(0, kraft)
    endings = {
        "stop": server.stop(100),
        "fatal error": [at(100, "ERROR", "Encountered fatal fault", "kafka.server.KafkaServer")],
        "failed start": server.stop(50) + server.failed_start(100, START_FAILURES[0]),
    }
    result = read(write(tmp_path / "server.log", server.start(0) + endings[ending] + server.routine(200, 900)))
    assert result["final_state"] == "unknown"
    assert [each for each in result["disruptions"] if each["until"] is None] == []


@pytest.mark.parametrize("file", ["connect.log", "mirror-maker.out", "server.log"])
@pytest.mark.parametrize(
    "logger",
    [
        "org.apache.kafka.connect.mirror.MirrorMaker:300",
        "org.apache.kafka.connect.cli.ConnectDistributed",
        "kafka.admin.TopicCommand$",
        "io.confluent.kafka.schemaregistry.rest.SchemaRegistryMain",
    ],
)
def test_the_error_of_another_program_is_attributed_to_it(file: str, logger: str, tmp_path: Path) -> None:
    server = Server(0, kraft=False)
    files = {"server.log": server.start(0) + server.routine(600)}
    files.setdefault(file, []).append(at(200, "ERROR", "Stopping due to error", logger, START_FAILURES[2]))
    for name, records in files.items():
        write(tmp_path / name, records)
    result = read(tmp_path)
    assert result["finding"] == "all_clear"
    assert "ConfigException" not in result["summary"]
    assert [(each["other_process"], each["nodes"]) for each in result["errors"]] == [(True, [])]


@pytest.mark.parametrize("attempts", [1, 3])
def test_a_failed_start_without_an_id_matters_until_a_start_succeeds(attempts: int, tmp_path: Path) -> None:
    def failed(seconds: float) -> list[Record]:
        launch, *_, fatal = Server(0, kraft=False).failed_start(seconds, START_FAILURES[2])
        return [launch, fatal]

    running = Server(1, kraft=False).start(0) + Server(2, kraft=False).start(20, epoch=None)
    running = [record for record in running if not record[2].startswith("KafkaConfig")]  # which has the id
    earlier = [record for index in range(attempts) for record in failed(-10_000 + 200 * index)]
    result = read(write(tmp_path / "server.log", earlier + running))
    assert (result["finding"], [each["status"] for each in result["errors"]]) == ("all_clear", ["exit"])
    assert read(write(tmp_path / "server.log", running + failed(600)))["finding"] != "all_clear"


@pytest.mark.parametrize(
    ("change", "is_unclean"),
    [
        ("isr: [1, 2] -> [2, 3], removingReplicas: [1] -> [], addingReplicas: [3] -> [], leader: 1 -> 3", False),
        ("isr: [1] -> [13, 4], addingReplicas: [4, 13] -> [], leader: 1 -> 13", False),
        ("isr: [] -> [2], leader: -1 -> 2, leaderEpoch: 4 -> 5, elr: [2, 3] -> [3]", False),
        (
            "isr: [1] -> [3], addingReplicas: [3] -> [], leader: 1 -> 3, leaderRecoveryState: RECOVERED -> RECOVERING",
            True,
        ),
        ("isr: [1] -> [3], addingReplicas: [3] -> [], leader: -1 -> 3", True),
        ("isr: [] -> [2], leader: -1 -> 2, leaderEpoch: 4 -> 5, elr: [3] -> []", True),
        ("isr: [1] -> [2], leader: 1 -> 2", True),
    ],
)
def test_an_election_is_clean_if_the_leader_has_every_record(change: str, is_unclean: bool, tmp_path: Path) -> None:
    message = f"[QuorumController id=1] UNCLEAN partition change for orders-0: {change}, partitionEpoch: 1 -> 2"
    result = read(
        write(tmp_path / "server.log", [*Server(1, kraft=True).start(0), at(400, "INFO", message, CONTROLLER)])
    )
    assert ("records may be lost" in result["summary"]) == is_unclean
    assert (result["finding"] == "all_clear") != is_unclean


@pytest.mark.parametrize("prefix", ["Unregistered broker:", "Replayed"])
def test_an_unregistered_broker_is_not_down(prefix: str, tmp_path: Path) -> None:
    broker = Server(2, kraft=True)
    ready = at(1, "INFO", "[BrokerServer id=2] Kafka Server started", "kafka.server.KafkaRaftServer")
    write(tmp_path / "2/server.log", [ready, *broker.stop(100)])
    removal = f"[QuorumController id=1] {prefix} UnregisterBrokerRecord(brokerId=2, brokerEpoch=7)"
    for removed in ([], [at(200, "INFO", removal, CONTROLLER)]):
        write(tmp_path / "1/server.log", Server(1, kraft=True).start(0) + removed)
        kinds = [each["kind"] for each in read(tmp_path)["disruptions"]]
        assert ("node_down" in kinds) == (not removed)
