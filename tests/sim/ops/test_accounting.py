"""Every command, volume, constraint and JVM option of a deployment is used, known to be harmless, or listed as unread.

The generated additions follow the Compose specification and the Kubernetes API reference.
"""

import json
import random

import pytest
import yaml
from sound_deployments import DATA, Compose, Manifests

TOOL = "/opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka-0:9092"


@pytest.fixture
def facts(write, imported):
    """The `deployment` of the imported scenario, with the scenario and the report."""

    def read(files):
        scenario, report = imported(write("input.yaml", files.text()))
        return {"weaknesses": [], "scenario": scenario, "report": report} | scenario["deployment"]

    return read


def withholds(found):
    """Whether an assessment cannot pass, or simulates the weakness."""
    cluster = found["scenario"]["cluster"]
    return bool(found["weaknesses"] or cluster.get("ephemeral") or cluster.get("machines"))


def certain(found):
    return [weakness["text"] for weakness in found["weaknesses"] if weakness.get("certain")]


def harmful_command(draw):
    program = "".join(draw.choices("abcdefghijklmnopqrstuvwxyz", k=7))
    path = draw.choice([DATA, f"{DATA}/*", f"{DATA}/meta.properties", f'"{DATA}/orders-0"', "$D", '"${D}"/*'])
    return f"D={DATA}; " + draw.choice(
        [
            f"rm -rf {path}",
            "rm -r /var/lib/kafka",
            f"cd {DATA} && rm -r -- *",
            f"mv {path} /tmp/old",
            f"find {path} -mtime +1 -delete",
            f"find {path} -exec rm {{}} +",
            f"ls {path} | xargs rm",
            f"sed -i s/a/b/ {path}",
            f"echo x > {DATA}/meta.properties",
            f"cp /backup/meta.properties {DATA}/",
            f"dd if=/dev/zero of={DATA}/fill",
            f"rsync -a --delete /backup/ {path}",
            f"{program} {path}",
            f"{program} --directory={DATA}",
            f"python3 -c \"import shutil; shutil.rmtree('{DATA}')\"",
            f"{TOOL} --alter --topic t --partitions 9",
            f"{TOOL} --delete --topic {draw.choice(['t', 'info', 'list', 'describe'])}",
            f"sort -o {DATA}/meta.properties /backup",
            f"awk 'BEGIN {{ system(\"rm -rf {DATA}\") }}'",
            f"{TOOL} --create --topic t --replica-assignment 0",
            "kafka-configs --alter --entity-type brokers --entity-default --add-config min.insync.replicas=3",
            "kafka-reassign-partitions.sh --execute --reassignment-json-file /plan.json",
            "kafka-metadata-quorum.sh remove-controller --controller-id 1",
            "kubectl delete pod kafka-0",
        ]
    )


def wrapped(draw, command):
    return draw.choice(
        [
            "{}",
            "( {} )",
            "if [ -f " + DATA + "/meta.properties ]; then {}; fi",
            "[ -d " + DATA + "/old ] && ( {} )",
            "clean() {{ {}; }}; clean",
            "for i in 1 2; do {}; done",
            "x=$({})",
            "if [ -f " + DATA + "/.flag ]; then x=$({}); fi",
            "( sleep 60; {} ) &",
        ]
    ).format(command)


FORMATS = [Manifests, Compose]


@pytest.mark.long
@pytest.mark.parametrize("form", FORMATS)
def test_a_command_that_touches_storage_or_runs_a_tool_is_never_passed_in_silence(form, facts):
    assert not withholds(facts(form()))
    draw = random.Random(form.__name__)
    for _ in range(60):
        files, place, script = form(), draw.choice(form.PLACES), wrapped(draw, harmful_command(draw))
        files.run(place, script)
        assert withholds(facts(files)), (place, script)


@pytest.mark.parametrize("form", FORMATS)
def test_harmless_commands_withhold_nothing(form, facts):
    harmless = [
        f"chown -R 1000:1000 {DATA}",
        f"mkdir -p {DATA}/logs",
        f"rm -rf {DATA}/lost+found",
        f"find {DATA} -exec chown 1000 {{}} +",
        f"grep node.id {DATA}/meta.properties",
        "rm -f /tmp/*.pid",
        f"{TOOL} --list",
        "kafka-configs --alter --topic t --add-config retention.ms=1000",
        "kafka-configs --alter --entity-type users --entity-name a --add-config SCRAM-SHA-256=[password=b]",
        "until nc -z kafka-0 9092; do sleep 1; done",
    ]
    draw = random.Random(form.__name__)
    for command in harmless * 2:
        files, place, script = form(), draw.choice(form.PLACES), wrapped(draw, command)
        files.run(place, script)
        assert not withholds(facts(files)), (place, script)


def test_an_unknown_program_in_a_server_is_listed_without_its_arguments(facts):
    files = Manifests()
    files.run("start", "frobnicate --token PLANTED")
    found = facts(files)
    assert "frobnicate" in found["report"]
    assert "PLANTED" not in found["report"]
    assert not withholds(found)


@pytest.mark.parametrize(("form", "place"), [(Manifests, "Job"), (Compose, "volumes")])
def test_a_topic_that_a_command_creates_is_simulated(form, place, facts):
    files = form()
    files.run(place, f"for t in a b; do {TOOL} --create --topic $t --partitions 6 --replication-factor 1; done")
    [topics] = facts(files)["scenario"]["cluster"]["topics"]
    assert topics == {"count": 2, "partitions": 6, "replication": 1, "names": ["a", "b"]}


@pytest.mark.parametrize(
    ("script", "defect"),
    [
        (f"rm -rf {DATA}/*", "deletes its log directory"),
        ("export CLUSTER_ID=$(/opt/kafka/bin/kafka-storage.sh random-uuid)", "cluster id of its own"),
    ],
)
def test_a_certain_defect_fails_the_assessment(script, defect, cli, write):
    files = Manifests()
    files.run("start", script)
    done = cli("assess", write("input.yaml", files.text()), "--seeds", 1, "--only", "crash", "--no-suggestions")
    assert done.returncode == 1
    assert done.stdout.startswith("FAIL")
    assert defect in done.stdout.splitlines()[0]
    assert cli("quorum", "describe", "input.yaml").returncode == 1


@pytest.mark.parametrize(
    "script",
    [
        f"if [ -f {DATA}/reset ]; then rm -rf {DATA}/*; fi",
        f"if [ -f {DATA}/meta.properties ]; then exit 0; fi; rm -rf {DATA}/*",
        f"[ -f {DATA}/meta.properties ] && exit; rm -rf {DATA}/*",
        f'rm -rf "{DATA}/*"',
    ],
)
def test_a_guarded_deletion_is_not_certain(script, facts):
    files = Manifests()
    files.run("initContainers", script)
    found = facts(files)
    assert withholds(found)
    assert not certain(found)


@pytest.mark.parametrize(
    "source",
    [
        {"emptyDir": {}},
        {"ephemeral": {"volumeClaimTemplate": {}}},
        {"persistentVolumeClaim": {"claimName": "shared"}},
        {"hostPath": {"path": "/data"}},
        {"configMap": {"name": "x"}},
        *({kind: {"readOnly": False}} for kind in ("nfs", "csi", "iscsi", "cephfs", "azureFile", "rbd", "image")),
    ],
    ids=lambda source: next(iter(source)),
)
def test_only_a_claim_of_its_own_is_sound_storage_for_a_pod(source, facts):
    files = Manifests()
    files.replace_volume(source)
    assert withholds(facts(files))


def test_pods_share_a_claim_only_if_their_directories_are_the_same(facts):
    files = Manifests()
    files.replace_volume({"persistentVolumeClaim": {"claimName": "shared"}})
    assert "the same log directory" in certain(facts(files))[0]
    files.mount["subPathExpr"] = "$(POD_NAME)"
    assert not withholds(facts(files))
    files.mount["readOnly"] = True
    assert "read-only" in certain(facts(files))[0]


@pytest.mark.parametrize(
    ("mount", "declared"),
    [
        (f"data0:{DATA}", {}),
        (f"data1:{DATA}:ro", {}),
        ({"type": "volume", "source": "data0", "target": DATA}, {}),
        ({"type": "tmpfs", "target": DATA}, {}),
        (f"data1:{DATA}", {"data0": {"name": "one"}, "data1": {"name": "one"}}),
        (f"data1:{DATA}", {"data1": {"driver": "rexray"}}),
        (f"data1:{DATA}", {"data1": {"driver_opts": {"type": "nfs", "o": "addr=n", "device": ":/x"}}}),
        (f"data1:{DATA}", {f"data{i}": {"driver_opts": {"type": "none", "o": "bind", "device": "/d"}} for i in (0, 1)}),
    ],
)
def test_compose_volumes(mount, declared, facts):
    files = Compose()
    files.services["kafka-1"]["volumes"] = [mount]
    files.volumes |= declared
    assert withholds(facts(files))


def node_affinity(term):
    return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}}


ON_ONE_HOST = [{"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "kafka"}}}]
PREFERS_A_HOST = {"preference": {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In"}]}}
# These leave the scheduler a pool of machines, as no constraint at all does.
POOLS = [
    {"nodeSelector": {"disk": "ssd"}},
    *(
        {"affinity": node_affinity({"matchExpressions": [{"key": key, "operator": operator, "values": ["1"]}]})}
        for key in ("rack", "topology.kubernetes.io/zone")
        for operator in ("NotIn", "Exists")
    ),
    {"affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1}]}}},
]
CONSTRAINTS = [
    {"nodeName": "big"},
    {"nodeSelector": {"kubernetes.io/hostname": "big"}},
    {"nodeSelector": {"failure-domain.beta.kubernetes.io/zone": "a"}},
    {"schedulerName": "packer"},
    {"affinity": node_affinity({"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["big"]}]})},
    *(
        {"affinity": node_affinity({"matchExpressions": [{"key": key, "operator": "In", "values": ["1"]}]})}
        for key in ("rack", "topology.kubernetes.io/zone")
    ),
    {"affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [PREFERS_A_HOST]}}},
    {"affinity": {"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": ON_ONE_HOST}}},
]


def test_a_scheduling_constraint_is_never_passed_in_silence(facts):
    for constraint in CONSTRAINTS:
        manifests = Manifests()
        manifests.pod |= constraint
        assert withholds(facts(manifests)), constraint
    for constraint in POOLS:
        manifests = Manifests()
        manifests.pod |= constraint
        assert "share a machine" in facts(manifests)["conditions"][0], constraint
    for constraint in ("node.hostname == big", "node.role == manager", "node.labels.rack==a"):
        files = Compose()
        for service in files.services.values():
            service["deploy"] = {"placement": {"constraints": [constraint]}}
        assert withholds(facts(files)), constraint


def test_a_stated_host_replaces_the_assumption_and_anti_affinity_settles_a_selector(facts):
    files = Manifests()
    files.pod["nodeName"] = "big"
    found = facts(files)
    assert [machine["name"] for machine in found["scenario"]["cluster"]["machines"]] == ["big"]
    assert not any("machine of its own" in text for text in found.get("assumptions", []))
    files = Manifests()
    files.pod |= {"nodeSelector": {"disk": "ssd"}, "schedulerName": "packer"}
    files.pod["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": ON_ONE_HOST}}
    assert not withholds(facts(files))


def test_an_anti_affinity_settles_neither_other_pods_nor_zones(facts):
    for labels, selector in (({"app": "other"}, {"disk": "ssd"}), ({"app": "kafka"}, {"topology.gke.io/zone": "a"})):
        files = Manifests()
        files.spec["template"]["metadata"] = {"labels": labels}
        files.pod |= {"nodeSelector": selector, "schedulerName": "packer"}
        files.pod["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": ON_ONE_HOST}}
        assert withholds(facts(files)), labels


def test_a_tool_that_is_the_entrypoint_of_its_image(facts):
    files = Compose()
    files.services["extra"] = {"image": "docker:cli", "command": "restart kafka-1"}
    assert withholds(facts(files))


def test_a_file_server_behind_a_storage_class(facts):
    files = Manifests()
    files.spec["volumeClaimTemplates"][0]["spec"] = {"storageClassName": "shared"}
    assert not withholds(facts(files))
    storage_class = {"kind": "StorageClass", "metadata": {"name": "shared"}, "provisioner": "nfs.csi.k8s.io"}
    files.documents.append({"apiVersion": "storage.k8s.io/v1"} | storage_class)
    assert withholds(facts(files))


def test_a_pass_says_that_a_volume_misses_the_log_directory(facts):
    files = Compose()
    assert "conditions" not in facts(files)
    files.services["kafka-1"]["volumes"] = ["data1:/bitnami/kafka"]
    assert "recreated" in facts(files)["conditions"][0]


def test_jvm_options(facts):
    options = {"name": "KAFKA_OPTS", "value": "-Xmx4g -Dsun.net.inetaddr.ttl=5 -Dvendor.flag=PLANTED"}
    files = Manifests()
    files.container["env"].append(options)
    found = facts(files)
    assert found["scenario"]["network"] == {"dns": {"ttl": "5s"}}
    assert "-Dvendor.flag" in found["report"]
    assert "PLANTED" not in found["report"]


def test_no_value_under_an_unknown_key_is_printed(cli, write):
    draw = random.Random(1)
    prefixes = ["vendor.", "ssl.", "sasl.", "zookeeper.", "listener.name.internal.", "metric.", "config.providers.x."]
    keys = [prefix + "".join(draw.choices("abcdefgh", k=6)) for prefix in prefixes * 3]
    planted = {key: draw.choice(["PLANTED", "https://hooks.example/PLANTED", "7311977"]) for key in keys}
    broker = "broker.id=1\nzookeeper.connect=z:2181\nlisteners=SASL_SSL://b:9092\n"
    broker += "security.inter.broker.protocol=SASL_SSL\nsasl.mechanism.inter.broker.protocol=PLAIN\n"
    write("server.properties", broker + "".join(f"{key}={value}\n" for key, value in planted.items()))
    commands = ["import", "import --show-deployment", "quorum describe", "plan migration --no-runs"]
    for command in commands:
        done = cli(*command.split(), "server.properties")
        assert done.returncode in (0, 1), done.stderr
        assert "PLANTED" not in done.stdout + done.stderr, command
        assert "7311977" not in done.stdout + done.stderr, command


def soon_ready():
    """A StatefulSet whose update waits only for the controller's port."""
    files = Manifests()
    files.container["readinessProbe"] = {"tcpSocket": {"port": 9093}, "initialDelaySeconds": 5}
    return files


def roll(cli, *arguments):
    done = cli("assess", *arguments, "--only", "rolling_restart", "--format", "json")
    return json.loads(done.stdout)


@pytest.mark.parametrize("seeds", ["7", "3-5"])
def test_a_roll_without_a_gate_does_not_pass_by_chance(seeds, cli, write):
    result = roll(cli, write("kafka.yaml", soon_ready().text()), "--seeds", seeds, "--no-suggestions")
    assert result["verdict"] == "failed"
    assert "does not wait until a broker is in sync" in result["summary"]


def test_the_suggested_wait_is_read_back_and_needs_no_condition(cli, write):
    files = soon_ready()
    files.pod["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": ON_ONE_HOST}}
    [mode] = roll(cli, write("kafka.yaml", files.text()), "--seeds", 1)["configurations"]
    [change] = mode["suggestions"][0]["changes"]
    assert (change["kind"], mode["suggestions"][0]["verdict"]) == ("roll_wait", "passed")
    files.container["readinessProbe"]["initialDelaySeconds"] = int(change["value"])
    [mode] = roll(cli, write("kafka.yaml", files.text()), "--seeds", 1)["configurations"]
    assert (mode["verdict"], mode["conditions"]) == ("passed", [])


@pytest.mark.parametrize(("policy", "is_conditional"), [("Parallel", True), ("OrderedReady", False)])
def test_a_pass_names_the_kubernetes_release_that_it_needs(policy, is_conditional, cli, write):
    files = soon_ready()
    files.spec |= {"minReadySeconds": 60, "podManagementPolicy": policy}
    result = roll(cli, write("kafka.yaml", files.text()), "--seeds", 1)
    assert result["verdict"] == "passed"
    assert ("Kubernetes is 1.34 or later" in result["summary"]) == is_conditional


def partitions(topic, *rows, config=""):
    """Each row has a leader and replicas."""
    text = f"Topic: {topic}\tPartitionCount: {len(rows)}\tReplicationFactor: {len(rows[0][1].split(','))}"
    text += f"\tConfigs: {config}\n"
    for number, (leader, replicas) in enumerate(rows):
        text += f"\tTopic: {topic}\tPartition: {number}\tLeader: {leader}\tReplicas: {replicas}\tIsr: {replicas}\n"
    return text


def test_replicas_on_a_broker_id_that_no_longer_exists(cli, write):
    broker = {"image": "wurstmeister/kafka:2.12-2.5.0"}
    broker["environment"] = {"KAFKA_ADVERTISED_HOST_NAME": "kafka", "KAFKA_ZOOKEEPER_CONNECT": "zookeeper:2181"}
    write("compose.yaml", yaml.safe_dump({"services": {"kafka": broker}}))
    old, new = partitions("events", ("none", "1001")), partitions("fresh", (1002, "1002"))
    for topics, code in ((old + new, "replicas-on-missing-broker"), (old, "offline-partitions")):
        done = cli("quorum", "describe", "compose.yaml", write("topics.txt", topics), "--format", "json")
        [problem] = json.loads(done.stdout)["problems"]
        assert (done.returncode, problem["code"]) == (1, code)
        assert "broker 1001" in problem["message"]


@pytest.mark.long
def test_a_report_names_real_partitions_and_not_a_simulated_topic(cli, write):
    write("topics.txt", partitions("orders", (0, "0,1,2"), (1, "1,2,0"), (2, "2")))
    done = cli("assess", write("compose.yaml", Compose().text()), "topics.txt", "--seeds", 1, "--only", "crash")
    assert done.stdout.startswith("FAIL  topic orders (partition 2) has replication factor 1")
    assert "orders-rf1" not in done.stdout


def test_a_migration_needs_a_replica_to_spare(cli, write):
    files = [write(f"{i}.properties", f"broker.id={i}\nzookeeper.connect=a:1,b:1,c:1\n") for i in (1, 2, 3)]
    for min_isr, is_problem in ((2, False), (3, True)):
        topics = write("topics.txt", partitions("t", (1, "1,2,3"), config=f"min.insync.replicas={min_isr}"))
        done = cli("plan", "migration", *files, topics, "--no-runs")
        assert ("Change   Every partition has more replicas" in done.stdout) == is_problem


def test_a_relative_configuration_path_is_matched_or_named(cli, write, deployment):
    files = Manifests()
    files.container |= {"image": "registry.example/our-kafka:v3.5.0", "env": []}
    files.container["command"][2] = (
        "./kafka-server-start.sh ../config/server.properties --override broker.id=${HOSTNAME##*-}"
    )
    done = cli("import", write("input.yaml", files.text()))
    assert done.returncode == 3
    assert "../config/server.properties, relative to" in done.stderr
    settings = {"server.properties": "zookeeper.connect=z:2181\n"}
    files.documents.append({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"}, "data": settings})
    files.container["volumeMounts"].append({"name": "c", "mountPath": "/srv/kafka/config"})
    files.pod["volumes"] = [{"name": "c", "configMap": {"name": "c"}}]
    assert len(deployment(write("input.yaml", files.text()))["nodes"]) == 3


def test_the_leader_epoch_is_explained(cli, write):
    status = "ClusterId: q1Sh-9_ISia_zwGINzRvyQ\nLeaderId: 3\nLeaderEpoch: 1\nHighWatermark: 9\nMaxFollowerLag: 0\n"
    write("status.txt", status + "MaxFollowerLagTimeMs: 0\nCurrentVoters: [1,2,3]\nCurrentObservers: []\n")
    note = json.loads(cli("quorum", "describe", "status.txt", "--format", "json").stdout)["election_note"]
    assert "one election" in note
    assert "randomly chosen broker" in note
