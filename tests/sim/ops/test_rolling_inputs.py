"""How each kind of deployment rolls its nodes, where its settings are, and which of its gaps withhold a pass."""

from __future__ import annotations

import json

import pytest
from kubernetes_files import resource, write

VARIABLES = {
    "KAFKA_NODE_ID": "0",
    "KAFKA_PROCESS_ROLES": "broker,controller",
    "KAFKA_CONTROLLER_QUORUM_VOTERS": "0@log-0:9093",
    "KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://:9093",
    "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
}
SESSION = "broker.session.timeout.ms"


@pytest.fixture
def read(probe, tmp_path):
    def read_documents(*documents):
        result = probe("rolling", write(tmp_path, *documents))
        assert result.returncode == 0, result.stderr
        return json.loads(result.stdout)

    return read_documents


def roll(by, readiness=None, min_ready=0):
    return {"by": by, "readiness": readiness, "min_ready": min_ready}


def workload(container=None, env=(), kind="StatefulSet", version="apps/v1", **spec):
    variables = [{"name": name, "value": value} for name, value in VARIABLES.items()] + list(env)
    main = {"name": "kafka", "image": "apache/kafka:3.9.0", "env": variables} | (container or {})
    return resource(version, kind, "log", {"replicas": 3, "template": {"spec": {"containers": [main]}}} | spec)


def compose(**service):
    return {"services": {"kafka": {"image": "apache/kafka:3.9.0", "environment": VARIABLES} | service}}


def strimzi(version, pool=None, status=None, **kafka):
    group = "kafka.strimzi.io/v1beta2"
    return (
        resource(group, "Kafka", "log", {"kafka": {"version": version} | kafka}, status),
        resource(group, "KafkaNodePool", "a", {"replicas": 1, "roles": ["broker"]} | (pool or {})),
        resource(group, "KafkaNodePool", "b", {"replicas": 1, "roles": ["controller"]}),
    )


def limit(value):
    return {"updateStrategy": {"rollingUpdate": {"maxUnavailable": value}}}


@pytest.mark.parametrize(
    ("document", "expected"),
    [
        (workload(), roll("statefulset")),
        (
            workload({"readinessProbe": {"tcpSocket": {"port": 9093}, "periodSeconds": 4}}, minReadySeconds=45),
            roll("statefulset", ["controller", 0, 4], 45),
        ),
        (workload({"readinessProbe": {"httpGet": {"port": 80}}}), roll("statefulset", ["unknown", 0, 10])),
        (workload(updateStrategy={"type": "OnDelete"}), roll("unknown")),
        (workload(version="apps/v1beta1"), roll("unknown")),
        (workload(kind="Deployment"), roll("unknown")),
        (compose(), roll("unknown")),
    ],
)
def test_rolling_updates(read, document, expected):
    assert read(document)["nodes"][0] == expected


def test_readiness_of_each_role(read):
    nodes = read(*strimzi("4.0.0", readinessProbe={"periodSeconds": 3}))["nodes"]
    assert nodes == [roll("strimzi", [check, 15, 3]) for check in ("broker", "controller")]


def test_confluent_for_kubernetes(read):
    group = "platform.confluent.io/v1beta1"
    found = read(*(resource(group, kind, kind.lower(), {"replicas": 1}) for kind in ("Kafka", "Zookeeper")))
    assert found["nodes"] == found["zookeeper"] == [roll("confluent")]
    assert found["place"] == "spec.configOverrides.server"


@pytest.mark.parametrize(
    ("document", "place", "prefix"),
    [
        (workload(), "the containers' environment", "KAFKA_"),
        (compose(image="bitnami/kafka:3.7"), "the containers' environment", "KAFKA_CFG_"),
        ({"process.roles": "broker", "node.id": 1}, "server.properties", ""),
    ],
)
def test_the_place_of_settings(probe, tmp_path, document, place, prefix):
    file = write(tmp_path, document)
    if "node.id" in document:
        file.write_text("".join(f"{key}={value}\n" for key, value in document.items()))
    found = json.loads(probe("rolling", file).stdout)
    assert (found["place"], found["prefix"], found["fixed"]) == (place, prefix, [])


@pytest.mark.parametrize(("version", "is_fixed"), [("3.9.0", True), ("4.0.0", True), ("4.1.0", False)])
def test_settings_that_strimzi_forbids(read, version, is_fixed):
    fixed = read(*strimzi(version))["fixed"]
    assert (SESSION in fixed) == is_fixed
    assert "controller.quorum.request.timeout.ms" in fixed
    assert not {"controller.quorum.fetch.timeout.ms", "min.insync.replicas"} & set(fixed)


@pytest.mark.parametrize(
    ("version", "operator", "inherits"),
    [
        ("3.9.0", "", False),
        ("4.1.0", "", False),
        ("4.1.1", "", True),
        ("4.1.0", "0.48.0", False),
        ("4.0.0", "0.49.1", True),
    ],
)
def test_a_pool_template_replaces_the_shared_one_before_strimzi_0_49(imported, tmp_path, version, operator, inherits):
    documents = strimzi(
        version,
        pool={"template": {"podSet": {"metadata": {"labels": {"a": "b"}}}}},
        status={"operatorLastSuccessfulVersion": operator},
        template={"pod": {"terminationGracePeriodSeconds": 400}},
    )
    scenario, report = imported(write(tmp_path, *documents))
    assert scenario["cluster"]["brokers"]["supervision"].get("grace") == ("400s" if inherits else None)
    assert scenario["cluster"]["controllers"]["supervision"]["grace"] == "400s"
    assert ("older than 0.49" in report) != inherits


def test_the_grace_period_of_a_probe(imported, tmp_path):
    liveness = {"tcpSocket": {"port": 9092}, "terminationGracePeriodSeconds": 7}
    scenario, _ = imported(write(tmp_path, workload({"livenessProbe": liveness}, replicas=1)))
    assert scenario["cluster"]["brokers"]["supervision"]["liveness_probe"]["grace"] == "7s"


def from_source(name, kind):
    return workload(env=[{"name": name, "valueFrom": {kind: {"name": "absent", "key": "k"}}}])


@pytest.mark.parametrize(
    ("documents", "gap"),
    [
        ([workload(**limit(2))], "maxUnavailable"),
        ([workload(**limit("50%"))], "maxUnavailable"),
        ([workload(env=[{"name": "KAFKA_BROKER_SESSION_TIMEOUT_MS", "value": "9s"}])], SESSION),
        ([from_source("KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR", "configMapKeyRef")], "ConfigMap"),
        ([workload({"envFrom": [{"configMapRef": {"name": "absent", "optional": True}}]})], "ConfigMap"),
        ([compose(env_file=[{"path": "absent.env", "required": False}])], "env_file"),
        ([compose(environment=VARIABLES | {"KAFKA_MIN_INSYNC_REPLICAS": None})], "without a value"),
        ([compose(command=["sh", "-c", "/setup.sh; /etc/kafka/docker/run"])], "script"),
        (strimzi("4.0.0")[1:], "Kafka resource"),
    ],
)
def test_gaps_that_withhold_a_pass(read, documents, gap):
    gaps = read(*documents)["gaps"]
    assert gaps
    assert all(gap in text for text in gaps), gaps


@pytest.mark.parametrize(
    "documents",
    [
        [workload(**limit(1))],
        [workload(**limit("25%"))],
        [workload({"livenessProbe": {"httpGet": {"port": 80}}, "envFrom": [{"secretRef": {"name": "absent"}}]})],
        [from_source("KAFKA_SSL_KEY_PASSWORD", "secretKeyRef")],
        [from_source("KAFKA_HEAP_OPTS", "configMapKeyRef")],
        strimzi("3.9.0", config={SESSION: 5000}, rack={"topologyKey": "zone"}),
    ],
)
def test_ordinary_deployments_have_no_gap(read, documents):
    assert read(*documents)["gaps"] == []


@pytest.mark.parametrize(
    ("lines", "gap"),
    [("", "no server.N"), ("server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2\ngroup.1=1:2:3\n", "hierarchical")],
)
def test_gaps_in_an_ensemble(probe, write, lines, gap):
    files = write("zoo.cfg", "tickTime=2000\n" + lines), write("k.properties", "broker.id=1\nzookeeper.connect=a,b,c\n")
    (text,) = json.loads(probe("rolling", *files).stdout)["gaps"]
    assert gap in text
