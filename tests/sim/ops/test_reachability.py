"""A cluster does not pass unless its nodes can reach and accept each other."""

import json

import pytest
from sound_deployments import Compose, Manifests

AUTHORIZER = {"KAFKA_AUTHORIZER_CLASS_NAME": "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}
SASL = {
    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
    "KAFKA_SASL_MECHANISM_CONTROLLER_PROTOCOL": "PLAIN",
    "KAFKA_LISTENER_NAME_CONTROLLER_PLAIN_SASL_JAAS_CONFIG": 'a.Module required username="node" password="b";',
    "KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND": "true",
}
OWN_LISTENER = {
    "KAFKA_LISTENERS": "OWN://:9092,CONTROLLER://:9093",
    "KAFKA_ADVERTISED_LISTENERS": "OWN://kafka-2:9092",
    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "OWN:PLAINTEXT,CONTROLLER:PLAINTEXT",
    "KAFKA_INTER_BROKER_LISTENER_NAME": "OWN",
}


def compose(variables=None, last=None, **attributes):
    """A "#" stands for the number of each node. `last` has the variables of the last node alone."""
    files = Compose()
    for number, service in enumerate(files.services.values()):
        stated = json.loads(json.dumps([variables or {}, attributes]).replace("#", str(number)))
        service["environment"] |= stated[0]
        service |= stated[1]
    files.services["kafka-2"]["environment"] |= last or {}
    return files


def advertising(address, **attributes):
    return compose({"KAFKA_ADVERTISED_LISTENERS": f"PLAINTEXT://{address}"}, **attributes)


def pods_advertising(domain):
    files = Manifests()
    files.container["command"][2] = files.container["command"][2].replace(".kafka:", f".{domain}:")
    return files


def with_zookeeper(connect):
    files = Compose()
    for number, service in enumerate(files.services.values()):
        service["image"] = "confluentinc/cp-kafka:7.5.0"
        kept = {name: service["environment"][name] for name in ("KAFKA_ADVERTISED_LISTENERS", "KAFKA_LOG_DIRS")}
        service["environment"] = kept | {"KAFKA_BROKER_ID": str(number), "KAFKA_ZOOKEEPER_CONNECT": connect}
    files.services["zk"] = {"image": "zookeeper:3.8"}
    return files


@pytest.fixture
def weaknesses(write, imported):
    return lambda files: imported(write("input.yaml", files.text()))[0]["deployment"].get("weaknesses", [])


@pytest.mark.parametrize(
    ("files", "text", "is_certain"),
    [
        (compose(AUTHORIZER), "super.users is empty", True),
        (compose(AUTHORIZER | {"KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND": "true"}), "elects no leader", True),
        (compose(AUTHORIZER | {"KAFKA_SUPER_USERS": "User:admin"}), "lacks the principal", True),
        (compose(AUTHORIZER | SASL | {"KAFKA_SUPER_USERS": "User:admin;User:nodes"}), "lacks the principal", True),
        (compose(last=OWN_LISTENER), "advertises no such listener", True),
        (compose(ports=["9092:9092"]), "both publish port 9092", True),
        (compose(ports=[{"published": 9092, "target": 9092}]), "both publish port 9092", True),
        (compose(ports=["909#:9092", "127.0.0.1:9999:9999/tcp"]), "both publish port 9999", True),
        (advertising("kafka-#:29092"), "bound to port 9092", True),
        (compose({"KAFKA_LISTENERS": "PLAINTEXT://localhost:9092,CONTROLLER://:9093"}), "bound to localhost", True),
        (compose({"KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://localhost:9093"}), "to localhost", True),
        (advertising("broker-#:9092"), "no node that host name", False),
        (compose({"KAFKA_CONTROLLER_QUORUM_VOTERS": "0@a:9093,1@b:9093,2@c:9093"}), "no node that host name", False),
        (compose(networks=["net#"]), "share no Compose network", False),
        (pods_advertising("headless.prod.svc.cluster.local"), "no node that host name", False),
        (with_zookeeper("zookeeper:2181"), "no ZooKeeper server that host name", False),
        (with_zookeeper("localhost:2181"), "no ZooKeeper server that host name", False),
    ],
)
def test_nodes_that_cannot_reach_or_accept_each_other(files, text, is_certain, weaknesses):
    assert is_certain in [each.get("certain", False) for each in weaknesses(files) if text in each["text"]]


@pytest.mark.parametrize(
    "files",
    [
        compose(AUTHORIZER | {"KAFKA_SUPER_USERS": "User:admin; User:ANONYMOUS"}),
        compose(AUTHORIZER | {"KAFKA_SUPER_USERS": "${USERS}"}),
        compose(AUTHORIZER | SASL | {"KAFKA_SUPER_USERS": "User:admin;User:node"}),
        compose(ports=["909#:9092", "9092", "9000-9010:9092", "53:53/udp", "127.0.0.#:8080:80"]),
        compose(ports=[{"published": 9092, "target": 9092, "mode": "host"}]),
        advertising("192.0.2.1#:9092", ports=["9092:9092"]),  # each service is started on a machine of its own
        advertising("broker-#:9092", extra_hosts=["broker-0:192.0.2.1"]),
        advertising("broker-#:9092", networks={"net": {"aliases": ["broker-#"]}}),
        compose(networks=["net#", "common"]),
        pods_advertising("kafka.prod.svc.cluster.local"),
        with_zookeeper("zk:2181"),
    ],
)
def test_nodes_that_can(files, weaknesses):
    assert not weaknesses(files)


def test_a_container_with_two_servers_publishes_its_ports_once(write, imported):
    service = {"image": "spotify/kafka", "ports": ["2181:2181", "9092:9092"]}
    service["environment"] = {"ADVERTISED_HOST": "kafka", "ADVERTISED_PORT": "9092"}
    assert "both publish" not in imported(write("compose.yaml", json.dumps({"services": {"kafka": service}})))[1]


def test_a_certain_defect_fails_and_comes_first(cli, write):
    for files, text in (
        (advertising("kafka-#:29092"), "node 0"),
        (compose({"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR": "1"}), "offsets.topic.replication.factor is 1"),
    ):
        done = cli("assess", write("input.yaml", files.text()), "--seeds", 1, "--only", "crash", "--no-suggestions")
        assert done.returncode == 1
        assert done.stdout.startswith(f"FAIL  {text}")
        assert "the brokers' defaults" not in done.stdout
