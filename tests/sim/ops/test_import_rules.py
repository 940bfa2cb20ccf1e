"""The rules by which `import` derives a scenario, its report and its warnings from a deployment."""

from __future__ import annotations

import csv
import json
import re
from pathlib import Path

import pytest

VOTERS = "controller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@a:9093,2@b:9093,3@c:9093\n"
COMBINED = "process.roles=broker,controller\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093\n" + VOTERS
ZOOKEEPER = "zookeeper.connect=z1:2181,z2:2181,z3:2181\n"


@pytest.fixture
def compose(write):
    """Writes a Compose file with one service for each image."""

    def write_compose(images, mode="zookeeper", **settings):
        services = {}
        for number, image in enumerate(images, 1):
            environment = {f"KAFKA_{key.upper()}": value for key, value in settings.items()}
            if mode == "zookeeper":
                environment |= {"KAFKA_BROKER_ID": number, "KAFKA_ZOOKEEPER_CONNECT": "z1:2181,z2:2181,z3:2181"}
                environment["KAFKA_ADVERTISED_LISTENERS"] = f"PLAINTEXT://k{number}:9092"
            else:
                environment = {
                    "KAFKA_NODE_ID": number,
                    "KAFKA_PROCESS_ROLES": mode,
                    "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
                    "KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://:9093",
                    "KAFKA_CONTROLLER_QUORUM_VOTERS": ",".join(f"{n + 1}@k{n + 1}:9093" for n in range(len(images))),
                } | environment
            services[f"k{number}"] = {"image": image, "environment": environment}
        return write("compose.yaml", json.dumps({"services": services}, indent=1))

    return write_compose


def section(report, title):
    return report.partition(f"\n{title}\n")[2].partition("\n\n")[0]


def describe(name, placement, configs=""):
    header = f"Topic: {name}\tPartitionCount: {len(placement)}\tReplicationFactor: {len(placement[0])}"
    lines = [f"{header}\tConfigs: {configs}\n"]
    for number, replicas in enumerate(placement):
        ids = ",".join(map(str, replicas))
        lines.append(f"\tTopic: {name}\tPartition: {number}\tLeader: {replicas[0]}\tReplicas: {ids}\tIsr: {ids}\n")
    return "".join(lines)


def test_the_report_gives_the_origin_of_each_value(imported, write):
    _, report = imported(
        write("a.properties", f"broker.session.timeout.ms=7000\nnode.id=1\n{COMBINED}num.io.threads=4\n")
    )
    assert report.startswith("Read\n  a.properties (")
    assert re.search(r"controller broker.session.timeout.ms +7000 +a.properties:1\n", report)
    assert re.search(r"controller controller.quorum.fetch.timeout.ms +2000 +default of Kafka 4\.\d\n", report)
    assert re.search(r"brokers +3 +assumed", report)
    assert "release is unknown" in section(report, "Assumed")
    assert "num.io.threads" in section(report, "Ignored")


def test_the_report_of_a_large_cluster_is_short(imported, write):
    settings = (
        ZOOKEEPER + "broker.id={0}\nbroker.rack=r{0}\nreplica.lag.time.max.ms=9{0:03}\nrequest.timeout.ms=${{env:T}}\n"
    )
    scenario, report = imported(*(write(f"{n}.properties", settings.format(n)) for n in range(1, 201)))
    assert scenario["cluster"]["brokers"]["count"] == 200
    assert len(report.splitlines()) < 40
    assert len(report) < 3500


def test_anonymous_output_has_no_name_from_the_input(cli, write, tmp_path):
    settings = "node.id=1\nbroker.rack=acme\nacme.key=1\nlog.dirs=/acme\n" + COMBINED.replace("@a:", "@acme:")
    files = [write(f"acme{n}.properties", settings + f"node.id={n}\nrequest.timeout.ms=acme\n") for n in (1, 2, 3)]
    done = cli("import", *files, write("acme.txt", describe("acme", [[1]])), "--anonymise", "--out", "s.json")
    assert done.returncode == 0, done.stderr
    assert "rack-1" in done.stderr
    assert "problem: invalid-value" in done.stderr
    assert b"acme" not in done.stderr.encode() + b"".join(path.read_bytes() for path in tmp_path.glob("s.*"))
    assert cli("import", *files, "--anonymise", "--show-deployment").returncode == 2


@pytest.mark.parametrize(
    ("images", "mode", "release", "text"),
    [
        (["wurstmeister/kafka:2.11-0.11.0.3"], "zookeeper", "1.0", "Kafka 0.11 is older"),
        (["apache/kafka:3.9.0", "apache/kafka:3.7.0"], "broker,controller", "3.7", "different Kafka releases"),
        (["confluentinc/cp-kafka:8.0.0"], "zookeeper", "3.9", "ZooKeeper mode, which Kafka 4.0 removed"),
        (["apache/kafka:9.1.0"], "broker,controller", r"4\.\d", "Kafka 9.1 is newer"),
        (["apache/kafka:4.1.0"], "broker,controller", r"4\.1", "Kafka release"),
    ],
)
def test_the_release(imported, compose, images, mode, release, text):
    scenario, report = imported(compose(images, mode))
    assert re.fullmatch(release, scenario["kafka"])
    assert text in report


def test_the_protocol_version_is_a_lower_bound(imported, write, compose):
    scenario, report = imported(write("a.properties", ZOOKEEPER + "inter.broker.protocol.version=2.8-IV1\n"))
    assert scenario["kafka"] == "2.8"
    assert "lower bound" in section(report, "Assumed")
    assert imported(compose(["confluentinc/cp-kafka:7.6.0"], inter_broker_protocol_version="2.8"))[0]["kafka"] == "3.6"


@pytest.mark.parametrize("timeout", [18000, 6000])
def test_a_stated_value_does_not_depend_on_the_release(imported, compose, timeout):
    scenario, _ = imported(compose(["confluentinc/cp-kafka:5.4.0"] * 3, zookeeper_session_timeout_ms=timeout))
    assert scenario["cluster"]["brokers"]["config"]["zookeeper.session.timeout.ms"] == timeout


def test_ignored_keys_are_listed_by_their_reason(imported, write):
    keys = "controller.quorum.pre.vote=0\neligible.leader.replicas.version=0\nzookeeper.session.timeout.ms=1\n"
    scenario, report = imported(write("a.properties", f"node.id=1\n{COMBINED}{keys}"))
    assert "config" not in scenario["cluster"]["controllers"]
    assert "not simulated in KRaft mode: zookeeper.session.timeout.ms\n" in report
    assert "Kafka ignores in a node's file: controller.quorum.pre.vote, eligible.leader.replicas.version\n" in report


def test_a_placeholder_is_an_assumption(imported, write):
    settings = ZOOKEEPER + "zookeeper.session.timeout.ms=${env:T}\nbroker.rack=${env:ZONE}\n"
    scenario, report = imported(*(write(f"{n}.properties", f"broker.id={n}\n{settings}") for n in (1, 2, 3)))
    assert scenario["cluster"]["brokers"] == {"count": 3}
    assert section(report, "Assumed").count("has a placeholder") == 2


def test_the_ensemble_takes_precedence_over_zookeeper_connect(imported, write):
    servers = "".join(f"server.{n}=z{n}:2888:3888{':observer' * (n == 6)}\n" for n in range(1, 7))
    zoo = write("zoo.cfg", f"dataDir=/d\ntickTime=500\nmaxSessionTimeout=9000\nfastleader.finalizeWait=1\n{servers}")
    scenario, report = imported(write("a.properties", ZOOKEEPER), zoo)
    assert scenario["cluster"]["zookeeper"] == {"count": 5, "config": {"maxSessionTimeout": 9000, "tickTime": 500}}
    assert "observers" in section(report, "Ignored")
    assert "is granted 9s" in report


def test_a_migration_with_kraft_brokers_is_refused(cli, write):
    kraft = write("b.properties", "process.roles=broker\nnode.id=5\n" + VOTERS)
    old = write("a.properties", f"broker.id=4\nzookeeper.metadata.migration.enable=true\n{ZOOKEEPER}{VOTERS}")
    done = cli("import", old, kraft)
    assert done.returncode == 3
    assert "migration from ZooKeeper to KRaft is under way" in done.stderr


@pytest.mark.parametrize(
    ("files", "brokers"),
    [
        (["zookeeper.connect=localhost:2181\noffsets.topic.replication.factor=1\n"], 1),
        ([ZOOKEEPER], 3),
        ([ZOOKEEPER + "broker.id=1", ZOOKEEPER + "broker.id=2"], 2),
        ([COMBINED + "node.id=1\ncontroller.quorum.voters=1@a:9093\n"], 1),
    ],
)
def test_the_brokers_of_sample_configurations(imported, write, files, brokers):
    scenario, _ = imported(*(write(f"{n}.properties", text) for n, text in enumerate(files)))
    assert scenario["cluster"]["brokers"]["count"] == brokers


def test_a_deployment_with_one_role_names_the_missing_one(cli, imported, compose):
    image = ["apache/kafka:4.1.0"]
    scenario, report = imported(compose(image * 3, "controller", listeners="CONTROLLER://:9093"))
    assert scenario["cluster"]["brokers"]["count"] == 0
    assert "defines no broker" in report
    scenario, report = imported(compose(image, "broker", controller_quorum_voters="7@a:1,8@b:1,9@c:1"))
    assert (scenario["cluster"]["controllers"]["count"], scenario["cluster"]["brokers"]["count"]) == (3, 1)
    assert "defines 0 controllers" in report
    done = cli(
        "import", compose(image, "broker", controller_quorum_voters="", controller_quorum_bootstrap_servers="c:1")
    )
    assert done.returncode == 3
    assert "no controller" in done.stderr


def test_dynamic_settings_override_the_files(imported, write):
    files = [write(f"{n}.properties", f"{ZOOKEEPER}broker.id={n}\nmin.insync.replicas=4\n") for n in (1, 2, 3)]
    line = "  min.insync.replicas={0} sensitive=false synonyms={{{1}:min.insync.replicas={0}}}\n"
    dynamic = "Default configs for brokers in the cluster are:\n" + line.format(2, "DYNAMIC_DEFAULT_BROKER_CONFIG")
    dynamic += "Dynamic configs for broker 3 are:\n" + line.format(1, "DYNAMIC_BROKER_CONFIG")
    cluster = imported(*files, write("configs.txt", dynamic))[0]["cluster"]
    assert cluster["brokers"]["config"] == {"min.insync.replicas": 2}
    assert cluster["nodes"] == {"broker:3": {"config": {"min.insync.replicas": 1}}}


def test_a_run_starts_with_the_real_placement(cli, write):
    topics = write("t.txt", describe("orders", [[30, 10], [30, 10], [20, 30]], "min.insync.replicas=2"))
    assert cli("import", topics, "--out", "s.json").returncode == 0
    run = cli("run", "s.json", "--set", "/duration=2s", "--set", "/faults=[]", "--log-dirs", "disks")
    assert run.returncode == 0, run.stderr
    shell = ("metadata", "shell", "disks/controller-1", "cat")
    for number, replicas in enumerate([[103, 101], [103, 101], [102, 103]]):
        assert f"(replicas={replicas}," in cli(*shell, f"/image/topics/byName/orders/{number}").stdout


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
@pytest.mark.parametrize(("broker", "offline"), [(1, 0), (2, 0), (3, 6)])
def test_a_crash_affects_the_partitions_of_that_broker(cli, write, mode, broker, offline):
    topics = write("t.txt", describe("one", [[30]] * 6) + describe("two", [[10, 20]]))
    assert cli("import", topics, "--out", "s.json").returncode == 0
    crash = json.dumps([{"at": "1s", "crash": {"node": f"broker:{broker}"}}])
    changes = ("--set", f"/faults={crash}", "--set", "/workload=[]", "--set", "/duration=40s")
    run = cli("run", "s.json", *changes, "--coordination", mode, "--table", "jmx", "--format", "csv")
    rows = [row for row in csv.DictReader(run.stdout.splitlines()) if row["metric"].endswith("=OfflinePartitionsCount")]
    assert max(int(row["value"]) for row in rows) == offline


@pytest.mark.parametrize(("version", "finding"), [("3.6.2", "always fail"), ("3.7.0", "fail when one broker stops")])
def test_the_effect_of_a_high_min_isr_depends_on_the_release(imported, write, version, finding):
    kafka = (Path(__file__).parent / "inputs/strimzi-fragile.yaml").read_text().replace("4.2.0", version)
    (line,) = [line for line in imported(write("k.yaml", kafka))[1].splitlines() if "min.insync.replicas is 2" in line]
    assert line.endswith(finding)


@pytest.mark.parametrize(("version", "value"), [("4.2.0", None), ("4.3.0", 5000)])
def test_a_key_has_no_effect_before_its_release(imported, write, version, value):
    compose = f"""services:
      k:
        image: apache/kafka:{version}
        environment: [KAFKA_NODE_ID=1, "KAFKA_PROCESS_ROLES=broker,controller",
                      KAFKA_CONTROLLER_QUORUM_VOTERS=1@k:9093, KAFKA_CONTROLLER_QUORUM_FETCH_MAX_BYTES=5000]"""
    scenario, report = imported(write("c.yaml", compose))
    assert scenario["cluster"]["controllers"].get("config", {}).get("controller.quorum.fetch.max.bytes") == value
    assert ("Kafka ignores before 4.3" in report) == (value is None)


@pytest.mark.parametrize(("version", "stated"), [("3.9.1", "3.9"), ("3.9.2", "3.9.2"), ("4.4.0", "4.4")])
def test_a_patch_release_is_stated_if_it_behaves_differently(imported, write, version, stated):
    assert imported(write("c.yaml", f"services: {{k: {{image: 'apache/kafka:{version}'}}}}"))[0]["kafka"] == stated


def test_different_replica_counts_in_a_topic_are_reported(cli, imported, write):
    topics = write("t.txt", describe("t", [[1, 2, 3], [2]]))
    scenario, report = imported(topics)
    assert scenario["cluster"]["topics"][0]["replication"] == 3
    assert "get the largest count" in report
    assert "simulated as a topic of its own" in cli("import", topics, "--out", "s.json").stderr
    assert "replica counts" not in imported(write("u.txt", describe("t", [[1, 2], [2, 1]])))[1]


def test_a_topic_that_exceeds_one_request_is_divided(imported, write):
    scenario, report = imported(write("t.txt", describe("big", [[1, 2]] * 10_001)))
    assert [topic["partitions"] for topic in scenario["cluster"]["topics"]] == [2, 9999]
    assert "several topics" in report


def test_the_number_of_replicas_is_limited(cli, write):
    topic = "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {{name: t{}}}\n"
    topic += "spec: {{partitions: 9000, replicas: 100}}\n"
    pool = "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nspec: {replicas: 3, roles: [broker, controller]}\n"
    done = cli("import", write("k.yaml", pool + "".join(map(topic.format, range(12)))))
    assert done.returncode == 3
    assert "10000000" in done.stderr.replace(",", "")


@pytest.mark.parametrize(
    ("settings", "finding"),
    [
        ("default.replication.factor=3\nmin.insync.replicas=2", None),
        ("offsets.topic.replication.factor=1", "warning: offsets.topic.replication.factor is 1: consumer groups"),
        ("default.replication.factor=1", "warning: default.replication.factor is 1: new topics"),
        ("transaction.state.log.min.isr=3", "warning: transaction.state.log.replication.factor is 3 by default and"),
        ("transaction.state.log.replication.factor=4", "problem: transaction.state.log.replication.factor is 4, but"),
        ("default.replication.factor=1\nmin.insync.replicas=2", "problem: default.replication.factor is 1 and"),
        ("broker.rack=r", "warning: all brokers are in rack r"),
        ("zookeeper.connect=z1:2181,z2:2181", "warning: the cluster has two ZooKeeper servers"),
    ],
)
def test_settings_that_cannot_survive_one_failure(imported, write, settings, finding):
    _, report = imported(*(write(f"{n}.properties", f"{ZOOKEEPER}broker.id={n}\n{settings}\n") for n in (1, 2, 3)))
    assert finding in report if finding else not re.search("warning:|problem:", report)


def test_topics_and_racks_that_cannot_survive_one_failure(imported, write):
    files = [write(f"{n}.properties", f"{COMBINED}node.id={n}\nbroker.rack={'aab'[n - 1]}\n") for n in (1, 2, 3)]
    topics = describe("lone", [[1]]) + describe("near", [[1, 2]]) + describe("tight", [[1, 3]], "min.insync.replicas=2")
    _, report = imported(*files, write("t.txt", topics))
    assert "2 of 3 voters are in rack a" in report
    assert "(lone) has replication factor 1" in report
    assert "(near) has partitions with all replicas in one rack" in report
    assert "(tight) has a min.insync.replicas equal to" in report


def test_a_single_node_gets_one_warning(imported, write):
    settings = "controller.quorum.voters=1@a:9093\noffsets.topic.replication.factor=1\ndefault.replication.factor=1\n"
    _, report = imported(
        write("a.properties", f"{COMBINED}node.id=1\n{settings}"), write("t.txt", describe("t", [[1]]))
    )
    assert re.findall("(?:warning|problem): .*", report) == [
        "warning: the cluster has a single broker and a single controller, so it cannot survive a failure"
    ]


def test_an_old_compressed_zookeeper_snapshot_is_skipped(cli, unpack, tmp_path):
    (data,) = unpack("zookeeper_data", "zookeeper-1")
    folder = next(data.rglob("snapshot.*")).parent
    (folder / "snapshot.0.gz").write_bytes(b"\x1f\x8b")
    assert cli("import", data).returncode == 0
    (folder / "snapshot.7fffffffffff.gz").write_bytes(b"\x1f\x8b")
    assert "decompress" in cli("import", data).stderr
