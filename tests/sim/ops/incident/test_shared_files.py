"""Lines of several nodes in one file are attributed or skipped, and never lead to another definite answer."""

import datetime
import random
import shutil

import pytest
from incident_logs import NAMES, moment, nodes, read, records
from server_logs import at, write

CLIENT = "org.apache.zookeeper.ClientCnxn"


def merged(incident, sharing, target):
    for node in nodes(incident):
        if node not in sharing or not records(node):
            shutil.copytree(node, target / node.name)
    write(target / "shared/server.log", [record for node in sharing for record in records(node)])
    return target


def is_same_fault(found, clean):
    slack = datetime.timedelta(seconds=2.5)

    def earliest(fault):
        return moment(fault["earliest"] or "2000-01-01T00:00Z") - slack

    return (
        found["node_id"] == clean["node_id"]
        and clean["type"] in found["possible_types"]
        and earliest(found) <= moment(clean["latest"])
        and earliest(clean) <= moment(found["latest"])
    )


@pytest.mark.parametrize("name", NAMES)
def test_merging_files_gives_no_other_definite_answer(name, incidents, tmp_path):
    incident, draw = incidents / name, random.Random(name)
    clean, every = read(incident), nodes(incident)
    for number, sharing in enumerate([every, *(draw.sample(every, draw.randint(2, len(every))) for _ in range(2))]):
        result = read(merged(incident, sharing, tmp_path / str(number)))
        context = ([node.name for node in sharing], result["summary"])
        assert result["finding"] in (clean["finding"], "inconclusive"), context
        assert result["final_state"] in (clean["final_state"], "unknown"), context
        for fault in result["faults"]:
            assert any(is_same_fault(fault, each) for each in clean["faults"]), (fault["text"], context)


def session(seconds, broker, number):
    opening = "[ZooKeeperClient Kafka server] Initializing a new session to localhost:2181."
    established = f"Session establishment complete on server z, session id = {number:#x}, negotiated timeout = 18000"
    registered = f"Registered broker {broker} at path /brokers/ids/{broker} with addresses: x, czxid (broker epoch): 1"
    return [
        at(seconds, "INFO", opening, "kafka.zookeeper.ZooKeeperClient"),
        at(seconds + 0.1, "INFO", established, CLIENT),
        at(seconds + 0.9, "INFO", registered, "kafka.zk.KafkaZkClient"),
    ]


def start(seconds, broker):
    return [
        at(seconds, "INFO", "Connecting to zookeeper on localhost:2181", "kafka.server.KafkaServer"),
        at(seconds + 0.5, "INFO", "KafkaConfig values: ", "kafka.server.KafkaConfig", f"\tbroker.id = {broker}"),
        *session(seconds + 0.1, broker, broker),
        at(seconds + 2, "INFO", f"[KafkaServer id={broker}] started", "kafka.server.KafkaServer"),
    ]


@pytest.mark.parametrize("second_start", [60, 9000])
def test_a_pause_has_its_length_beside_another_broker(second_start, tmp_path):
    timeout = "Client session timed out, have not heard from server in 5400000ms for session id 0x1"
    paused = [
        *start(0, 1),
        at(6000, "WARN", timeout, CLIENT),
        at(6002, "WARN", "Unable to reconnect to ZooKeeper service, session 0x1 has expired", CLIENT),
        *session(6002.1, 1, 7),
    ]
    [alone] = read(write(tmp_path / "alone/server.log", paused))["faults"]
    result = read(write(tmp_path / "shared/server.log", paused + start(second_start, 2)))
    [fault] = result["faults"]
    assert (fault["type"], fault["node_id"], fault["at"], fault["until"]) == ("pause", 1, alone["at"], alone["until"])
    assert result["gaps"] == []


def combined_node(number):
    role = "Becoming the active controller at epoch 1" if number == 1 else "In the new epoch 1, the leader is 1."
    return [
        at(0, "INFO", f"[QuorumController id={number}] {role}", "org.apache.kafka.controller.QuorumController"),
        at(number, "INFO", f"[KafkaRaftServer nodeId={number}] Kafka Server started", "kafka.server.KafkaRaftServer"),
    ]


def test_controllers_that_share_their_files_get_an_all_clear(tmp_path):
    logs = write(tmp_path / "server.log", [entry for number in (1, 2, 3) for entry in combined_node(number)])
    assert read(logs)["finding"] == "all_clear"


def test_a_quiet_node_is_not_a_missing_one(incidents, tmp_path):
    logs = shutil.copytree(incidents / "3.9.1-zookeeper-no-fault", tmp_path / "logs")
    for node in logs.glob("broker-*"):
        assert read(logs)["finding"] == "inconclusive"
        (node / "server.log").write_text("")
    assert read(logs)["finding"] == "all_clear"


def test_a_signal_to_a_client_is_not_the_brokers(tmp_path):
    write(tmp_path / "server.log", start(0, 1))
    signal = "Terminating process due to signal SIGTERM", "org.apache.kafka.common.utils.LoggingSignalHandler"
    started = "Kafka Connect started", "org.apache.kafka.connect.runtime.Connect"
    write(tmp_path / "connect.log", [at(60, "INFO", *started), at(120, "INFO", *signal)])
    assert read(tmp_path)["faults"] == []


def test_a_name_that_does_not_resolve_is_not_a_definite_crash(tmp_path):
    failure = "[ReplicaFetcher replicaId=1, leaderId=2] Error connecting to node kafka-2:9092 (id: 2 rack: null)"
    trace = "org.apache.kafka.clients.NetworkClient", "java.net.UnknownHostException: kafka-2"
    write(tmp_path / "1/server.log", start(0, 1) + [at(600 + second, "WARN", failure, *trace) for second in range(20)])
    write(tmp_path / "2/server.log", start(0, 2))
    [fault] = read(tmp_path)["faults"]
    assert (fault["type"], fault["possible_types"]) == ("unknown", ["crash", "partition"])


def test_a_node_that_fences_its_own_broker_was_paused_since_its_last_line(tmp_path):
    controller = "org.apache.kafka.controller.ReplicationControlManager"
    resumed = [
        at(3600, "INFO", "[QuorumController id=1] Fencing broker 1 because its session has timed out.", controller),
        at(3601, "INFO", "[QuorumController id=1] The request from broker 1 to unfence has been granted", controller),
    ]
    result = read(write(tmp_path / "server.log", combined_node(1) + resumed))
    [fault] = result["faults"]
    assert (fault["type"], fault["earliest"][11:19], fault["until"][11:19]) == ("pause", "10:00:01", "11:00:00")
    assert result["final_state"] == "working"


def test_a_node_that_logs_after_a_failed_start_was_already_running(tmp_path):
    server = "kafka.server.ControllerServer"
    failed = [
        at(0, "INFO", "[ControllerServer id=1] Starting controller", server),
        at(3, "ERROR", "Encountered fatal fault", server, "java.net.BindException: Address already in use"),
    ]
    later = [at(3600, "INFO", "[GroupCoordinator 1]: Stabilized group shop", "kafka.coordinator.GroupCoordinator")]
    assert read(write(tmp_path / "alone/server.log", failed))["faults"]
    assert read(write(tmp_path / "second/server.log", failed + later))["faults"] == []
