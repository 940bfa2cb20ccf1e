"""What `import` records for `assess`: real names, shared hosts, the rolling restart, and weaknesses."""

from __future__ import annotations

import json

import pytest
from kubernetes_files import resource, write

ZONE = "topology.kubernetes.io/zone"
SAFE = "default.replication.factor=3\nmin.insync.replicas=2\n"


@pytest.fixture
def nodes(tmp_path):
    def written(hosts, ids=(1, 2, 3), settings=SAFE):
        ports = {node: 9100 + 2 * index for index, node in enumerate(ids)}
        voters = ",".join(f"{node}@{host}:{ports[node] + 1}" for node, host in zip(ids, hosts, strict=True))
        for index, (node, host) in enumerate(zip(ids, hosts, strict=True)):
            (tmp_path / f"{index}.properties").write_text(
                f"node.id={node}\nprocess.roles=broker,controller\ncontroller.quorum.voters={voters}\n"
                f"listeners=PLAINTEXT://{host}:{ports[node]},CONTROLLER://{host}:{ports[node] + 1}\n"
                f"controller.listener.names=CONTROLLER\n{settings}"
            )
        return sorted(tmp_path.glob("*.properties"))

    return written


def stateful_set(container=None, pod=None, **spec):
    variables = {
        "KAFKA_PROCESS_ROLES": "broker,controller",
        "KAFKA_CONTROLLER_QUORUM_VOTERS": ",".join(f"{node}@log-{node}.log:9093" for node in range(3)),
        "KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://:9093",
        "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
    }
    index = {"fieldRef": {"fieldPath": "metadata.labels['apps.kubernetes.io/pod-index']"}}
    env = [{"name": name, "value": value} for name, value in variables.items()]
    main = {
        "name": "kafka",
        "image": "apache/kafka:3.9.0",
        "env": [*env, {"name": "KAFKA_NODE_ID", "valueFrom": index}],
    }
    template = {"spec": {"containers": [main | (container or {})]} | (pod or {})}
    stated = {"replicas": 3, "serviceName": "log", "podManagementPolicy": "Parallel", "template": template}
    return resource("apps/v1", "StatefulSet", "log", stated | spec)


def probe_of(port, kind="readinessProbe"):
    return {kind: {"tcpSocket": {"port": port}}}


def confined_to(*zones):
    terms = [{"matchExpressions": [{"key": ZONE, "operator": "In", "values": list(zones)}]}]
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}
    return {"affinity": {"nodeAffinity": required}}


def weaknesses(scenario):
    return " ".join(each["text"] for each in scenario["deployment"].get("weaknesses", []))


def test_ids_are_stated_only_if_they_differ_from_the_positions(imported, nodes):
    assert "ids" not in imported(*nodes("abc"))[0]["cluster"]["brokers"]
    assert imported(*nodes("abc", ids=(0, 7, 8)))[0]["cluster"]["brokers"]["ids"] == [0, 7, 8]


@pytest.mark.parametrize("host", ["db.example", "192.0.2.1", "localhost"])
def test_nodes_at_one_host_share_a_machine(imported, nodes, host):
    paths = nodes([host, "other", host])
    assert imported(*paths)[0]["cluster"]["machines"] == [{"nodes": ["broker:1", "broker:3"], "name": host}]
    assert host not in json.dumps(imported(*paths, "--anonymise"))


@pytest.mark.parametrize(
    ("container", "gate", "is_assumed"),
    [
        ({}, "none", False),
        (probe_of(9092), "port", False),
        (probe_of(9093), "controller_port", False),
        ({"readinessProbe": {"exec": {"command": ["/check"]}}}, "port", True),
    ],
)
def test_a_stateful_set_rolls_by_its_readiness_probe(imported, tmp_path, container, gate, is_assumed):
    facts = imported(write(tmp_path, stateful_set(container, minReadySeconds=45)))[0]["deployment"]
    roll = {"node": "brokers", "order": "reverse", "gate": gate, "down_nodes": "ignore", "wait": "45s"}
    assert facts["rolling_restart"] == [roll]
    assert facts.get("gate_assumed", False) == is_assumed


@pytest.mark.parametrize(
    ("sound", "weak", "text"),
    [
        (stateful_set(probe_of(9092)), stateful_set(probe_of(9092), podManagementPolicy="OrderedReady"), "Parallel"),
        (stateful_set(probe_of(9092, "livenessProbe")), stateful_set(probe_of(8080, "livenessProbe")), "liveness"),
        (stateful_set(pod=confined_to("a", "b", "c")), stateful_set(pod=confined_to("a", "b")), "three zones"),
        (stateful_set(), stateful_set(pod={"schedulerName": "packer"}), "scheduling constraint"),
    ],
)
def test_weaknesses_of_pods(imported, tmp_path, sound, weak, text):
    assert text not in weaknesses(imported(write(tmp_path, sound))[0])
    assert text in weaknesses(imported(write(tmp_path, weak))[0])


@pytest.mark.parametrize(
    ("settings", "text"),
    [
        ("controller.quorum.fetch.timeout.ms=-1\n", "controller.quorum.fetch.timeout.ms"),
        ("unclean.leader.election.enable=true\n", "unclean.leader.election.enable"),
        ("broker.session.timeouts.ms=9000\n", "did you mean broker.session.timeout.ms"),
        ("offsets.topic.replication.factor=1\n", "offsets.topic.replication.factor is 1"),
        ("inter.broker.listener.name=NONE\n", "inter.broker.listener.name"),
    ],
)
def test_a_saved_scenario_keeps_the_weaknesses_of_its_source(cli, imported, nodes, settings, text):
    assert not weaknesses(imported(*nodes("abc"))[0])
    assert cli("import", *nodes("abc", settings=SAFE + settings), "--out", "saved.json").returncode == 0
    done = cli("assess", "saved.json", "--only", "crash", "--seeds", "1", "--no-suggestions", "--format", "json")
    assert done.returncode in (1, 4)
    assert text in " ".join(json.loads(done.stdout)["configurations"][0]["weaknesses"])


@pytest.mark.parametrize(("mount", "is_ephemeral"), [("/tmp/kafka-logs", False), ("/data", True)])
def test_a_log_directory_outside_the_volume_is_ephemeral(imported, tmp_path, mount, is_ephemeral):
    claims = [{"metadata": {"name": "data"}}]
    workload = stateful_set({"volumeMounts": [{"name": "data", "mountPath": mount}]}, volumeClaimTemplates=claims)
    assert ("ephemeral" in imported(write(tmp_path, workload))[0]["cluster"]) == is_ephemeral


@pytest.mark.parametrize(("protocols", "is_refused"), [("INTERNAL:PLAINTEXT", False), ("OTHER:PLAINTEXT", True)])
def test_a_listener_needs_a_protocol_in_zookeeper_mode_too(imported, tmp_path, protocols, is_refused):
    (tmp_path / "server.properties").write_text(
        "broker.id=1\nzookeeper.connect=a:2181,b:2181,c:2181\nlisteners=INTERNAL://:9092\n"
        f"inter.broker.listener.name=INTERNAL\nlistener.security.protocol.map={protocols}\n"
    )
    assert ("listener INTERNAL is not in" in weaknesses(imported("server.properties")[0])) == is_refused
