"""`quorum describe` on broken ZooKeeper ensembles, mistyped voter hosts and the output of Kafka's tools."""

from __future__ import annotations

import json
import re

import pytest

SERVERS = "server.1=z1:2888:3888 server.2=z2:2888:3888 server.3=z3:2888:3888"
ADDRESSES = "z1:2888:3888;z2:2888:3888;z3:2888:3888"
CONFLUENT = "confluentinc/cp-zookeeper:7.9.0"
STANDALONE, CONFLICT = "zookeeper-standalone", "zookeeper-server-id-conflict"
STATUS = (
    "ClusterId: abc\nLeaderId: 1\nLeaderEpoch: 7\nHighWatermark: 5261\nMaxFollowerLag: {}\nMaxFollowerLagTimeMs: {}\n"
    "CurrentVoters: [1,2,3]\nCurrentObservers: [4,5]\n"
)
REPLICATION = (
    "NodeId LogEndOffset Lag LastFetchTimestamp LastCaughtUpTimestamp Status\n"
    "1 9000 0 100000 100000 Leader\n2 9000 0 100000 100000 Follower\n3 {} Follower\n4 -1 9001 -1 -1 Observer\n"
)
KRAFT = "controller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@a:9093\n"
CONTROLLER = KRAFT + "process.roles=controller\nnode.id=1\nlisteners=CONTROLLER://a:9093\n"


@pytest.fixture
def describe(cli, tmp_path):
    def run(*texts: str, output: str = "json"):
        paths = [tmp_path / f"input{number}" for number in range(len(texts))]
        for path, text in zip(paths, texts, strict=True):
            path.write_text(text)
        done = cli("quorum", "describe", *paths, "--format", output)
        assert done.returncode in (0, 1), done.stderr
        return json.loads(done.stdout) if output == "json" else done.stdout

    return run


def codes(report: dict) -> list[str]:
    return [problem["code"] for problem in report["problems"]]


def ensemble(image: str, variable: str, ids: str, extra: dict, connect: str = "z1:2181,z2:2181,z3:2181", **service):
    services = {
        f"z{number}": {"image": image, "environment": {variable: server_id} | extra, **service}
        for number, server_id in enumerate(ids, 1)
    }
    broker = {"KAFKA_ZOOKEEPER_CONNECT": connect, "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://k:9092"}
    services["k"] = {"image": "confluentinc/cp-kafka:7.9.0", "environment": broker}
    return json.dumps({"services": services}, indent=1)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (ensemble(CONFLUENT, "ZOOKEEPER_SERVER_ID", "123", {"ZOOKEEPER_SERVERS": ADDRESSES}), []),
        (ensemble(CONFLUENT, "ZOOKEEPER_SERVER_ID", "111", {"ZOOKEEPER_SERVERS": ADDRESSES}), [CONFLICT]),
        (ensemble(CONFLUENT, "ZOOKEEPER_SERVER_ID", "123", {}), [STANDALONE]),
        (ensemble(CONFLUENT, "ZOOKEEPER_SERVER_ID", "123", {}, "z1:2181"), []),
        (ensemble(CONFLUENT, "ZOOKEEPER_SERVER_ID", "123", {}, "elsewhere:2181"), ["node-unreachable"]),
        (ensemble(CONFLUENT, "ZOOKEEPER_SERVER_ID", "123", {"ZOOKEEPER_SERVERS": "${UNSET}"}), []),
        (ensemble(CONFLUENT, "ZOOKEEPER_SERVER_ID", "123", {"ZOOKEEPER_SERVER_1": "z1:2888:3888"}), []),
        (ensemble("example/zookeeper", "ZOO_MY_ID", "123", {}), []),
        (ensemble("zookeeper:3.8", "ZOO_MY_ID", "123", {}), [STANDALONE]),
        (ensemble("zookeeper:3.8", "ZOO_MY_ID", "123", {}, command="zkServer.sh start-foreground"), []),
        (ensemble("zookeeper:3.8", "ZOO_MY_ID", "122", {"ZOO_SERVERS": SERVERS}), [CONFLICT]),
        (ensemble("zookeeper:3.8", "ZOO_MY_ID", "124", {"ZOO_SERVERS": SERVERS}), [CONFLICT]),
        (ensemble("zookeeper:3.8", "ZOO_MY_ID", "1", {"ZOO_SERVERS": SERVERS}), []),
        (ensemble("zookeeper:3.8", "ZOO_MY_ID", "12", {"ZOO_SERVERS": SERVERS.replace(".3", ".2")}), [CONFLICT]),
        (ensemble("bitnami/zookeeper:3.8", "ZOO_SERVER_ID", "113", {"ZOO_SERVERS": ADDRESSES}), [CONFLICT]),
    ],
    ids=lambda value: "compose" if isinstance(value, str) else "+".join(value),
)
def test_ensembles_of_containers(describe, text, expected):
    assert codes(describe(text)) == expected


@pytest.mark.parametrize(("last", "expected"), [("3=z3", []), ("2=z2", []), ("2=z3", [CONFLICT]), ("1=z3", [CONFLICT])])
def test_a_repeated_server_in_zoo_cfg(describe, last, expected):
    text = f"server.1=z1:2888:3888\nserver.2=z2:2888:3888\nserver.{last}:2888:3888\ntickTime=2000\ndataDir=/z\n"
    assert codes(describe(text, "broker.id=1\nzookeeper.connect=z1:2181\n")) == expected


@pytest.mark.parametrize(("host", "expected"), [("k3", 0), ("10.0.0.3", 0), ("k3.example.org", 0), ("kk3", 1)])
def test_a_voter_host_that_no_service_has(describe, host, expected):
    def service(node: int) -> dict:
        environment = {
            "KAFKA_NODE_ID": str(node),
            "KAFKA_PROCESS_ROLES": "controller",
            "KAFKA_CONTROLLER_QUORUM_VOTERS": f"1@k1:9093,2@k2:9093,3@{host}:9093",
            "KAFKA_LISTENERS": "CONTROLLER://:9093",
            "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
        }
        return {"image": "apache/kafka:4.0.0", "environment": environment}

    report = describe(json.dumps({"services": {f"k{node}": service(node) for node in (1, 2, 3)}}, indent=1))
    assert codes(report) == ["voter-address-mismatch"] * expected


def test_status_output_is_reported(describe):
    report = describe(STATUS.format(3, 500))
    status = report["status"]
    assert (report["cluster_id"], status["leader_id"], status["leader_epoch"]) == ("abc", 1, 7)
    assert (status["high_watermark"], status["max_follower_lag"], codes(report)) == (5261, 3, [])
    assert [observer["id"] for observer in status["observers"]] == [4, 5]
    assert codes(describe(STATUS.format(5000, 900000))) == ["voter-lagging"]


def test_replication_output_has_a_leader_but_no_epoch(describe):
    table = REPLICATION.format("8999 1 99900 99900")
    status = describe(table)["status"]
    assert (status["leader_id"], status["leader_epoch"], status["max_follower_lag"]) == (1, None, 1)
    text = describe(table, output="text")
    assert re.search(r"LeaderEpoch: +-1\n", text) and re.search(r"\n3\s+8999\s+1\s+99900\s+99900\s+Follower", text)


@pytest.mark.parametrize(
    ("row", "expected"),
    [
        ("-1 9001 -1 -1", [[3]]),
        ("8800 200 1000 1000", [[3]]),
        ("4000 5000 99900 99800", []),
        ("4000 5000 9 ms ago 9 ms ago", [[3]]),
    ],
)
def test_a_lagging_voter(describe, row, expected):
    assert [problem["nodes"] for problem in describe(REPLICATION.format(row))["problems"]] == expected


@pytest.mark.parametrize(("replica", "expected"), [(2, []), (1, ["role-mismatch"])])
def test_replicas_on_a_controller(describe, replica, expected):
    topics = (
        "Topic: t\tPartitionCount: 1\tReplicationFactor: 1\tConfigs:\n"
        f"\tTopic: t\tPartition: 0\tLeader: {replica}\tReplicas: {replica}\tIsr: {replica}\n"
    )
    assert codes(describe(CONTROLLER, topics)) == expected


def test_an_advertised_port_may_be_minus_one(describe):
    assert codes(describe(KRAFT + "process.roles=broker\nnode.id=2\nadvertised.listeners=PLAINTEXT://b:-1\n")) == []
