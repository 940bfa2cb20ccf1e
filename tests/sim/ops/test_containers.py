"""Tests how container images and their variables become Kafka nodes and ZooKeeper servers."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

INPUTS = Path(__file__).parent / "inputs"
ZK = {"KAFKA_ZOOKEEPER_CONNECT": "zk:2181"}
KRAFT = {"KAFKA_PROCESS_ROLES": "broker,controller", "KAFKA_NODE_ID": "1", "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@k:9093"}
BITNAMI = {name.replace("KAFKA_", "KAFKA_CFG_"): value for name, value in KRAFT.items()}


def service(image, environment=None, **fields):
    return {"image": image, "environment": environment or {}, **fields}


def settings(node):
    return {key: entry["value"] for key, entry in node["settings"].items()}


def subjects(result, kind):
    return " ".join(note["subject"] for note in result["notes"] if note["kind"] == kind)


@pytest.fixture
def compose(tmp_path):
    def write(**services):
        (tmp_path / "compose.json").write_text(json.dumps({"services": services}, indent=1).replace("$", "$$"))
        return "compose.json"

    return write


@pytest.fixture
def read(compose, deployment):
    return lambda **services: deployment(compose(**services))


@pytest.fixture
def refusal(compose, cli):
    def run(**services):
        result = cli("import", compose(**services))
        assert result.returncode == 3, result.stdout
        return result.stderr

    return run


@pytest.mark.parametrize(
    ("name", "release", "nodes", "servers"),
    [
        ("release-confluent-5", "2.4", 3, 1),
        ("release-scala-tag", "2.3.1", 3, 1),
        ("release-with-digest", "3.7.1", 3, 0),
        ("release-mirrored", "3.9", 3, 1),
        ("helper-service", "3.9", 3, 1),
        ("replicas", "3.9", 4, 1),
        ("debezium", "4.0", 1, 0),
        ("statefulset", "3.8.1", 5, 0),
    ],
)
def test_reported_inputs(deployment, name, release, nodes, servers):
    result = deployment(INPUTS / f"{name}.yaml")
    assert [each["version"] for each in result["releases"]] == [release]
    assert (len(result["nodes"]), len(result["zookeeper"])) == (nodes, servers)


@pytest.mark.parametrize(
    ("image", "release"),
    [
        ("registry.example:5000/hub/apache/kafka-native:3.8.0", "3.8.0"),
        ("registry.example/confluentinc-cp-server:7.6.1.arm64", "3.6"),
        ("bitnamilegacy/kafka:3.7.1-debian-12-r4", "3.7.1"),
        ("bitnami/kafka:3", "3.9"),
        ("wurstmeister/kafka", "2.8.1"),
        ("wurstmeister/kafka:2.11-0.11.0.3", "0.11.0"),
        ("apache/kafka:latest", None),
        ("apache/kafka:4", None),
        ("example/kafka:1.0.0", None),
        ("example/broker:3.1.0", None),
        ("example/kafka:3.4.1", "3.4.1"),
        ("example/orders-kafka:2.13-3.4.1", "3.4.1"),
        ("example/orders-kafka:3.4.1", None),
        ("example/kafka:2.0", None),
        ("example/kafka:3.4.17", None),
        ("example/kafka:3.12.0", None),
        ("example/kafka:4.0.0", None),  # it has no ZooKeeper mode
        ("spotify/kafka", "0.10.1"),
    ],
)
def test_release_in_tag(read, image, release):
    assert [each["version"] for each in read(k=service(image, ZK | {"KAFKA_BROKER_ID": "1"}))["releases"]] == (
        [release] if release else []
    )


def test_apache_defaults_apply_only_without_variables(read):
    default = read(k=service("apache/kafka:3.9.0"))["nodes"][0]["settings"]
    assert default["process.roles"]["value"] == "broker,controller"
    assert default["offsets.topic.replication.factor"] == {"value": "1", "origin": "default of the Apache Kafka image"}
    assert (
        "offsets.topic.replication.factor" not in read(k=service("apache/kafka:3.9.0", KRAFT))["nodes"][0]["settings"]
    )


def test_apache_variables_override_the_mounted_file(read, refusal, tmp_path):
    kafka = service(
        "apache/kafka:3.9.0",
        KRAFT | {"KAFKA_LISTENER_NAME_A__B___C_MAX_CONNECTIONS": "1"},
        volumes=["./conf:/mnt/shared/config"],
    )
    assert "/mnt/shared/config/server.properties" in refusal(k=kafka)
    (tmp_path / "conf").mkdir()
    (tmp_path / "conf/server.properties").write_text("node.id=7\nnum.partitions=4\n")
    node = read(k=kafka)["nodes"][0]
    assert (
        settings(node).items()
        >= {"node.id": "1", "num.partitions": "4", "listener.name.a_b-c.max.connections": "1"}.items()
    )
    assert node["settings"]["num.partitions"]["origin"].endswith("server.properties:2")


@pytest.mark.parametrize(
    ("image", "base", "mapped", "unmapped"),
    [("apache/kafka:3.9.0", KRAFT, "KAFKA_", "KAFKA_CFG_"), ("bitnami/kafka:3.9.0", BITNAMI, "KAFKA_CFG_", "KAFKA_")],
)
def test_variable_of_another_image_has_no_effect(read, image, base, mapped, unmapped):
    variables = {mapped + "BROKER_SESSION_TIMEOUT_MS": "8000", unmapped + "CONTROLLER_QUORUM_FETCH_TIMEOUT_MS": "7000"}
    result = read(k=service(image, base | variables))
    assert settings(result["nodes"][0])["broker.session.timeout.ms"] == "8000"
    assert "7000" not in settings(result["nodes"][0]).values()
    assert unmapped + "CONTROLLER_QUORUM_FETCH_TIMEOUT_MS" in subjects(result, "ignored")


def test_node_without_roles_or_zookeeper_is_refused(refusal):
    assert "only Bitnami's image reads KAFKA_CFG_" in refusal(k=service("apache/kafka:3.9.0", BITNAMI))


def test_bitnami_aliases_and_commands(read):
    variables = ZK | {"BROKER_ID_COMMAND": "hostname | cut -d- -f2", "KAFKA_CFG_LISTENER_NAME_SASL_SSL_X": "y"}
    node = read(k=service("bitnami/kafka:2.8.1", variables, hostname="k-4", volumes=["./data:/bitnami/kafka"]))[
        "nodes"
    ][0]
    expected = {"zookeeper.connect": "zk:2181", "broker.id": "4", "listener.name.sasl_ssl.x": "<hidden>"}
    assert settings(node).items() >= expected.items()


def test_bitnami_mounted_file_replaces_variables(read, tmp_path):
    (tmp_path / "s.properties").write_text("broker.id=5\nzookeeper.connect=zk:2181\n")
    result = read(
        k=service("bitnami/kafka:3.6", BITNAMI, volumes=["./s.properties:/bitnami/kafka/config/server.properties"])
    )
    assert settings(result["nodes"][0]) == {"broker.id": "5", "zookeeper.connect": "zk:2181"}


def test_wurstmeister_generates_ids_and_creates_topics(read):
    variables = ZK | {
        "KAFKA_CREATE_TOPICS": "a:4:2,b:1:1:compact",
        "HOSTNAME_COMMAND": "echo h",
        "KAFKA_LISTENERS": "PLAINTEXT://_{HOSTNAME_COMMAND}:9092",
    }
    result = read(k=service("wurstmeister/kafka:2.13-2.8.1", variables, deploy={"replicas": 2}))
    assert [settings(node).get("broker.id") for node in result["nodes"]] == [None, None]
    assert settings(result["nodes"][0])["listeners"] == "PLAINTEXT://h:9092"
    assert [(each["name"], each["partitions"], each["replicas"]) for each in result["topics"]] == [
        ("a", 4, 2),
        ("b", 1, 1),
    ]


@pytest.mark.parametrize(
    ("image", "variables", "mode"),
    [
        ("debezium/kafka:2.7", {"ZOOKEEPER_CONNECT": "zk:2181"}, "zookeeper"),
        ("debezium/kafka:2.7", {"CLUSTER_ID": "5L6g3nShT-eMCtK--X86sw"}, "kraft"),
        ("confluentinc/confluent-local:7.5.0", {}, "kraft"),
        ("bitnami/kafka:3.4", {"ALLOW_PLAINTEXT_LISTENER": "yes"}, "kraft"),
        ("spotify/kafka", {}, "zookeeper"),
        ("example/broker", KRAFT, "kraft"),
    ],
)
def test_mode_of_single_node(read, image, variables, mode):
    result = read(k=service(image, variables))
    assert (result["mode"], len(result["nodes"])) == (mode, 1)


def test_strimzi_image_with_commands(read):
    image = "quay.io/strimzi/kafka:0.45.0-kafka-3.9.0"
    start = "bin/kafka-server-start.sh config/server.properties --override zookeeper.connect=${KAFKA_ZOOKEEPER_CONNECT}"
    result = read(
        zk=service(image, command=["sh", "-c", "bin/zookeeper-server-start.sh config/zookeeper.properties"]),
        k=service(image, ZK | {"KAFKA_BROKER_ID": "9"}, command=["sh", "-c", start]),
    )
    assert [each["version"] for each in result["releases"]] == ["3.9.0"]
    assert settings(result["nodes"][0]).items() >= {"broker.id": "0", "zookeeper.connect": "zk:2181"}.items()
    assert len(result["zookeeper"]) == 1
    assert "KAFKA_BROKER_ID" in subjects(result, "ignored")


def test_helpers_are_not_nodes(read):
    image = "confluentinc/cp-kafka:7.6.0"
    helpers = {
        "ui": service("provectuslabs/kafka-ui", ZK),
        "app": service("example/app", ZK),
        "worker": service("confluentinc/cp-kafka-connect:7.6.0", ZK | {"KAFKA_BROKER_ID": "2"}),
        "idle": service(image, ZK, command="sleep infinity"),
        "waiter": service(
            image, ZK, command="bash -c 'until cub kafka-ready 1 9; do sleep 1; done; kafka-topics --list'"
        ),
        "setup": service(image, entrypoint="/s.sh", volumes=["./absent.sh:/s.sh"]),
    }
    result = read(k=service(image, ZK), **helpers)
    assert len(result["nodes"]) == 1
    assert all(name in subjects(result, "ignored") for name in helpers)


def test_other_brokers_are_refused_by_name(refusal):
    assert "redpanda" in refusal(k=service("redpandadata/redpanda:v24.1.1", command="redpanda start"))


def test_absent_start_script_is_refused(refusal):
    assert "/s.sh" in refusal(k=service("apache/kafka:3.9.0", KRAFT, entrypoint="/s.sh", volumes=["./absent.sh:/s.sh"]))


@pytest.mark.parametrize(
    ("image", "id_variable", "list_variable", "entry", "separator", "sync_limit"),
    [
        ("zookeeper:3.8", "ZOO_MY_ID", "ZOO_SERVERS", "server.{0}=z{0}:2888:3888{1};2181", " ", "2"),
        ("bitnami/zookeeper:3.8", "ZOO_SERVER_ID", "ZOO_SERVERS", "z{0}:2888:3888{1}::{0}", ",", "5"),
        ("confluentinc/cp-zookeeper:7.6.0", "ZOOKEEPER_SERVER_ID", "ZOOKEEPER_SERVERS", "z{0}:2888:3888{1}", ";", "5"),
    ],
)
def test_ensemble(read, image, id_variable, list_variable, entry, separator, sync_limit):
    listed = separator.join(entry.format(i, ":observer" * (i == 4)) for i in range(1, 5))
    servers = {f"z{i}": service(image, {id_variable: str(i), list_variable: listed}) for i in range(1, 5)}
    result = read(
        k=service("confluentinc/cp-kafka:7.6.0", {"KAFKA_ZOOKEEPER_CONNECT": "z1:2181"}),
        other=service(image),
        **servers,
    )
    assert [each["observer"] for each in result["zookeeper"]] == [False, False, False, True]
    assert settings(result["zookeeper"][0]).get("syncLimit") == sync_limit
    assert "other" in subjects(result, "ignored")


def test_zookeeper_beside_kraft_is_ignored(read):
    assert read(k=service("apache/kafka:3.9.0", KRAFT), zk=service("zookeeper"))["zookeeper"] == []


def test_configuration_inside_an_unknown_image_is_refused(refusal):
    assert "inside the image" in refusal(kafka2=service("example/streaming"), kafka1=service("apache/kafka:3.9.0"))


def test_mounted_script_prepares_the_confluent_image(read, tmp_path):
    (tmp_path / "fix.sh").write_text(
        "sed -i /ZOO/d /etc/confluent/docker/configure\necho true >> /etc/confluent/docker/ensure\n"
    )
    command = "bash -c 'if [ ! -f /tmp/fix.sh ]; then exit 1; else /tmp/fix.sh && /etc/confluent/docker/run; fi'"
    result = read(k=service("confluentinc/cp-kafka:7.3.0", KRAFT, command=command, volumes=["./fix.sh:/tmp/fix.sh"]))
    assert settings(result["nodes"][0])["node.id"] == "1"


def test_dockerfile_takes_precedence_over_the_tag(read, tmp_path):
    (tmp_path / "Dockerfile").write_text("FROM openjdk:21\nENV KAFKA_VERSION 3.8.0\n")
    result = read(kafka=service("example/kafka:3.3.1", KRAFT, build="."))
    assert [each["version"] for each in result["releases"]] == ["3.8.0"]


def test_version_variable_must_be_a_kafka_release(read):
    assert read(k=service("example/kafka", KRAFT | {"KAFKA_VERSION": "7.5.0"}))["releases"] == []


def test_name_of_a_helper_does_not_drop_a_node(refusal):
    hidden = service("apache/kafka:3.9.0", KRAFT, command="/opt/custom/start.sh")
    assert "variables of a server" in refusal(k=service("apache/kafka:3.9.0", KRAFT), client_broker=hidden)


def test_helpers_that_might_be_nodes_are_assumptions(read):
    image = "apache/kafka:3.9.0"
    result = read(
        k=service(image, KRAFT),
        init=service(image, command="/opt/custom/start.sh"),
        idle=service(image, KRAFT, command="sleep infinity"),
    )
    assert len(result["nodes"]) == 1
    assert {"init", "idle"} <= set(subjects(result, "assumed").split())


def test_node_whose_image_is_named_like_a_tool(read):
    assert len(read(kafka1=service("example/kafka-with-exporter", KRAFT))["nodes"]) == 1


def test_single_node_images_read_only_their_own_variables(read):
    variables = {"KAFKA_MIN_INSYNC_REPLICAS": "2", "NUM_PARTITIONS": "4"}
    for image, partitions in [("spotify/kafka", "4"), ("bashj79/kafka-kraft", "1")]:
        result = read(k=service(image, variables))
        assert settings(result["nodes"][0])["num.partitions"] == partitions
        assert "min.insync.replicas" not in settings(result["nodes"][0])
        assert "KAFKA_MIN_INSYNC_REPLICAS" in subjects(result, "ignored")


def test_ubuntu_image_in_kraft_mode_needs_its_file(refusal):
    assert "server.properties" in refusal(k=service("ubuntu/kafka", KRAFT))


@pytest.mark.parametrize(
    ("image", "variables", "expected"),
    [
        ("confluentinc/cp-zookeeper", {"ZOOKEEPER_SERVERS": "zk:2888:3888"}, {"initLimit": "10", "syncLimit": "5"}),
        ("bitnami/zookeeper", {"ZOO_TICK_TIME": "500"}, {"maxSessionTimeout": "40000"}),
    ],
)
def test_default_zookeeper_timing(read, image, variables, expected):
    result = read(zk=service(image, variables), k=service("wurstmeister/kafka", ZK))
    assert settings(result["zookeeper"][0]).items() >= expected.items()


def test_bitnami_init_scripts_are_reported(deployment, tmp_path):
    container = {
        "name": "k",
        "image": "bitnami/kafka:3.9.0",
        "env": [{"name": name, "value": value} for name, value in BITNAMI.items()],
        "volumeMounts": [{"name": "v", "mountPath": "/docker-entrypoint-initdb.d/a.sh", "subPath": "a.sh"}],
    }
    spec = {"containers": [container], "volumes": [{"name": "v", "configMap": {"name": "scripts"}}]}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "k"}, "spec": spec}
    (tmp_path / "pod.json").write_text(json.dumps(pod, indent=1))
    assert any("initdb.d" in note["text"] for note in deployment("pod.json")["notes"] if note["kind"] == "ignored")


def test_a_bitnami_init_script_of_a_compose_service_is_reported(deployment, tmp_path):
    (tmp_path / "a.sh").write_text("true")
    mount = "./a.sh:/docker-entrypoint-initdb.d/a.sh"
    kafka = {"image": "bitnami/kafka:3.9.0", "environment": BITNAMI, "volumes": [mount]}
    (tmp_path / "c.json").write_text(json.dumps({"services": {"k": kafka}}))
    assert any("initdb.d" in note["text"] for note in deployment("c.json")["notes"] if note["kind"] == "ignored")


def mapping_service(variables, extra=""):
    script = f"""for name in $(compgen -e); do to-property "$name" >>/tmp/s.properties; done
        {extra}
        kafka-server-start.sh /tmp/s.properties"""
    return service("example/kafka", variables, command=["bash", "-c", script])


@pytest.mark.parametrize("variables", [KRAFT, BITNAMI, KRAFT | ZK | {"KAFKA_VERSION": "4.1.0"}])
def test_generic_mapping_script_is_assumed(read, variables):
    result = read(k=mapping_service(variables))
    assert (result["mode"], settings(result["nodes"][0])["node.id"]) == ("kraft", "1")
    assert any("writes each KAFKA_ variable" in note["text"] for note in result["notes"] if note["kind"] == "assumed")


@pytest.mark.parametrize(
    ("variables", "extra"),
    [
        (KRAFT | ZK, ""),
        (KRAFT, "echo node.id=2 >>/tmp/s.properties"),
        (KRAFT, "cat /absent/more.properties >>/tmp/s.properties"),
    ],
)
def test_ambiguous_mapping_script_is_refused(refusal, variables, extra):
    assert "cannot determine the configuration" in refusal(k=mapping_service(variables, extra))
