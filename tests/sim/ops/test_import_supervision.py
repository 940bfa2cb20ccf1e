"""`import` fills in `supervision` and the controllers' `disk.size` from the files of a deployment."""

from __future__ import annotations

import json

import pytest
from kubernetes_files import resource, write

KUBERNETES = {"manager": "kubernetes"}


def probe(check, delay=0, period=10, timeout=1, threshold=3, **more):
    times = {"initial_delay": f"{delay}s", "period": f"{period}s", "timeout": f"{timeout}s"}
    return {"check": check, **times, "failure_threshold": threshold, **more}


@pytest.fixture
def cluster(imported, tmp_path):
    """Imports documents, and returns the scenario's cluster and the report."""

    def read(*documents):
        scenario, report = imported(write(tmp_path, *documents))
        return scenario["cluster"], report

    return read


def strimzi(kind, name, **spec):
    return resource("kafka.strimzi.io/v1beta2", kind, name, spec)


def pool(name, role, **spec):
    return strimzi("KafkaNodePool", name, replicas=3, roles=[role], **spec)


def grace(seconds):
    return {"pod": {"terminationGracePeriodSeconds": seconds}}


def test_strimzi_pools(cluster):
    volumes = [{"id": 0, "size": "1Ti"}, {"id": 1, "size": "1.5Gi", "kraftMetadata": "shared"}]
    read, report = cluster(
        strimzi("Kafka", "k", kafka={"livenessProbe": {"periodSeconds": 7}, "template": grace(120)}),
        pool("a", "broker", storage={"type": "persistent-claim", "size": "1Ti"}),
        pool("b", "broker", template={"pod": {"priorityClassName": "high"}}),  # replaces the whole pod template
        pool("c", "controller", template=grace(45), storage={"type": "jbod", "volumes": volumes}),
    )
    common = KUBERNETES | {"liveness_probe": probe("process", delay=15, period=7, timeout=5)}
    assert read["brokers"]["supervision"] == common
    assert read["nodes"] == {f"broker:{n}": {"supervision": {"grace": "120s"}} for n in (1, 2, 3)}
    assert read["controllers"]["supervision"] == common | {"grace": "45s"}
    assert (read["controllers"]["disk"], read["brokers"].get("disk")) == ({"size": "1536MiB"}, None)
    assert "broker supervision grace (3 of 6)" in report
    assert "controller disk size" in report


def test_strimzi_with_zookeeper(cluster):
    kafka = {"replicas": 3, "version": "3.9.0"}
    read, report = cluster(strimzi("Kafka", "k", kafka=kafka, zookeeper={"replicas": 3, "template": grace(0)}))
    assert read["brokers"]["supervision"]["liveness_probe"]["check"] == "process"
    assert read["zookeeper"]["supervision"] == KUBERNETES | {
        "grace": "0s",
        "liveness_probe": probe("request", 15, 10, 5),
    }
    assert "no ZooKeeper session" in report


def test_confluent_probe_is_not_guessed(cluster):
    pods = {"terminationGracePeriodSeconds": 2**31 - 1, "probe": {"liveness": {"periodSeconds": 5}}}
    version = "platform.confluent.io/v1beta1"
    on_kraft = {"kRaftController": {"clusterRef": {"name": "c"}}}
    read, report = cluster(
        resource(version, "Kafka", "k", {"replicas": 3, "podTemplate": pods, "dependencies": on_kraft}),
        resource(version, "KRaftController", "c", {"replicas": 3, "dataVolumeCapacity": "10G"}),
    )
    assert read["brokers"]["supervision"] == KUBERNETES | {"grace": "86400s"}
    assert (read["controllers"]["supervision"], read["controllers"]["disk"]) == (KUBERNETES, {"size": "10GB"})
    assert "cannot be simulated, because the check and the defaults of Confluent for Kubernetes" in report


ENVIRONMENT = {
    "KAFKA_NODE_ID": "1",
    "KAFKA_PROCESS_ROLES": "broker,controller",
    "KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://:9093",
    "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://k:9092",
    "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
    "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@k:9093",
    "KAFKA_LOG_DIRS": "/data/kafka/logs",
}


def stateful_set(name="k", environment=None, pod=None, spec=None, **container):
    env = [{"name": key, "value": value} for key, value in (ENVIRONMENT | (environment or {})).items() if value]
    ports = [{"name": "quorum", "containerPort": 9093}]
    containers = [{"name": "kafka", "image": "apache/kafka:4.1.0", "env": env, "ports": ports} | container]
    template = {"spec": {"containers": containers} | (pod or {})}
    return resource("apps/v1", "StatefulSet", name, {"template": template} | (spec or {}))


def tcp(port, **timing):
    return {"tcpSocket": {"port": port}, **timing}


def shell(script):
    return {"exec": {"command": ["/bin/sh", "-c", script]}}


@pytest.mark.parametrize(
    ("declared", "expected"),
    [
        (tcp(9092, initialDelaySeconds=20, failureThreshold=0), probe("port", 20)),
        (tcp("quorum"), probe("port", listener="controller")),
        (shell("nc -z -w 2 localhost 9092"), probe("port")),
        ({"exec": {"command": ["pgrep", "-f", "kafka"]}}, probe("process")),
        (tcp(9404), "does not check a simulated listener"),
        (tcp("jmx"), "not a port of the container"),
        (tcp(9092, periodSeconds="${PERIOD}"), "periodSeconds is not a whole number"),
        (shell("nc -z localhost 9092 || true"), "meaning of its command is unknown"),
        (shell("echo ruok | nc localhost 2181 | grep imok"), "does not check a simulated listener"),
        ({"httpGet": {"port": 9092}}, "neither a tcpSocket nor an exec probe"),
    ],
)
def test_liveness_probe_of_a_pod(cluster, declared, expected):
    read, report = cluster(stateful_set(livenessProbe=declared))
    if isinstance(expected, dict):
        assert read["brokers"]["supervision"] == KUBERNETES | {"liveness_probe": expected}
    else:
        assert read["brokers"]["supervision"] == KUBERNETES
        assert expected in report.partition("\nIgnored")[2]


def test_liveness_probe_is_not_imported_without_its_startup_probe(cluster):
    read, report = cluster(stateful_set(livenessProbe=tcp(9092), startupProbe=shell("/check")))
    assert read["brokers"]["supervision"] == KUBERNETES
    assert "a liveness probe that cannot be simulated, because its startup probe is ignored" in report


def test_pod_that_is_never_restarted(cluster):
    pod = stateful_set(pod={"restartPolicy": "Never"}, livenessProbe=tcp(9092))["spec"]["template"]["spec"]
    read, _ = cluster(resource("v1", "Pod", "k", pod))
    assert "supervision" not in read["brokers"]


def test_disk_size_is_that_of_the_volume_with_the_metadata_log(cluster):
    claims = [
        {"metadata": {"name": name}, "spec": {"resources": {"requests": {"storage": size}}}}
        for name, size in (("outer", "100Gi"), ("inner", "500M"), ("other", "1Gi"))
    ]
    paths = {"outer": "/data", "inner": "/data/kafka/", "other": "/data/kafka/log"}
    only_controller = {"KAFKA_PROCESS_ROLES": "controller", "KAFKA_LISTENERS": "CONTROLLER://:9093"}
    controller = stateful_set(
        environment=only_controller | {"KAFKA_ADVERTISED_LISTENERS": ""},
        spec={"volumeClaimTemplates": claims},
        volumeMounts=[{"name": name, "mountPath": path} for name, path in paths.items()],
    )
    only_broker = {"KAFKA_NODE_ID": "2", "KAFKA_PROCESS_ROLES": "broker", "KAFKA_LISTENERS": "PLAINTEXT://:9092"}
    assert cluster(controller, stateful_set("b", only_broker))[0]["controllers"]["disk"] == {"size": "500MB"}


def compose(**attributes):
    return {"services": {"k": {"image": "apache/kafka:4.1.0", "environment": ENVIRONMENT} | attributes}}


DOCKER = {"manager": "docker"}


@pytest.mark.parametrize(
    ("attributes", "expected", "ignored"),
    [
        ({"restart": "unless-stopped", "stop_grace_period": "1m30.5s"}, DOCKER | {"grace": "90500ms"}, ""),
        ({"restart": "on-failure:2"}, DOCKER | {"start_limit": 2, "start_limit_interval": "86400s"}, ""),
        (
            {"restart": "no", "deploy": {"restart_policy": {"delay": "5s"}}},
            DOCKER | {"restart_delay": "5s", "restart_delay_max": "5s"},
            "",
        ),
        ({"restart": "always", "deploy": {"restart_policy": {"condition": "none"}}}, None, ""),
        ({"restart": "always", "stop_grace_period": "90"}, DOCKER, "not a duration such as 1m30s"),
        ({"restart": "${POLICY}"}, None, "a restart policy that Docker does not define"),
        ({"healthcheck": {"test": "nc -z localhost 9092"}}, None, "does not restart an unhealthy container"),
    ],
)
def test_compose(cluster, attributes, expected, ignored):
    read, report = cluster(compose(**attributes))
    assert read["brokers"].get("supervision") == expected
    assert ignored in report.partition("\nIgnored")[2]


def test_recovery_settings(cluster):
    settings = {"KAFKA_NUM_RECOVERY_THREADS_PER_DATA_DIR": "8", "KAFKA_NUM_REPLICA_FETCHERS": "4"}
    read, report = cluster(compose(environment=ENVIRONMENT | settings))
    assert read["brokers"]["config"] == {"num.recovery.threads.per.data.dir": 8, "num.replica.fetchers": 4}
    assert "scenario-warning" not in report


def test_anonymous_report_names_no_file(cli, tmp_path):
    pod = {"terminationGracePeriodSeconds": 60}
    manifest = stateful_set(pod=pod, livenessProbe=tcp(9404), startupProbe=tcp(9092), lifecycle={"preStop": shell("x")})
    result = cli("import", write(tmp_path, manifest, name="payments.yaml"), "--anonymise")
    assert "startup_probe" in result.stderr
    assert "payments" not in result.stdout + result.stderr


@pytest.mark.parametrize(("restart", "restarts"), [("no", 0), ("on-failure:2", 2), ("always", 4)])
def test_imported_policy_restarts_a_killed_process(cli, tmp_path, restart, restarts):
    assert cli("import", write(tmp_path, compose(restart=restart)), "--out", "s.json").returncode == 0
    kills = [{"at": f"{at}s", "crash": {"node": "broker:1"}} for at in (2, 4, 6, 8)]
    options = ["--set", f"/faults={json.dumps(kills)}", "--set", "/duration=10s", "--format", "json", "--samples"]
    result = cli("sweep", "s.json", "--seeds", "1", "--jobs", "1", *options)
    [configuration] = json.loads(result.stdout)["configurations"]
    samples = configuration["metrics"].get("supervisor_restarts", {"samples": [[]]})["samples"]
    assert sum(samples[0]) == restarts
