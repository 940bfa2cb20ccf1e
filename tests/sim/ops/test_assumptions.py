"""`assess` names an assumption that changes its verdict, and withholds no pass for one that cannot."""

import json
import random
import re

import pytest
import yaml
from sound_deployments import Compose, Strimzi

ZONE, HOST = "topology.kubernetes.io/zone", "kubernetes.io/hostname"
OWN_PODS = {"labelSelector": {"matchLabels": {"strimzi.io/name": "shop-kafka"}}}
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
RANKS = {"passed": 0, "inconclusive": 1, "failed": 2}


def strimzi(pod=None, rack=None, replicas=3, more=()):
    files = Strimzi()
    if rack:
        files.kafka["rack"] = {"topologyKey": rack}
    files.pool |= {"replicas": replicas, "template": {"pod": json.loads(json.dumps(pod or {}))}}
    for kind, spec in more:
        files.add(kind, "other", spec)
    return files.text()


def spread(key, skew=1, when="DoNotSchedule"):
    return {"topologyKey": key, "maxSkew": skew, "whenUnsatisfiable": when} | OWN_PODS


@pytest.fixture
def assess(cli, write):
    def assessed(text, *options, only="crash"):
        arguments = ["--seeds", 1, "--no-suggestions", "--only", only, "--format", "json", *options]
        done = cli("assess", write("kafka.yaml", text), *arguments)
        assert done.stdout, done.stderr
        result = json.loads(done.stdout)
        return result["configurations"][0] | {key: result[key] for key in ("summary", "reasons", "caveats")}

    return assessed


def test_an_unknown_release_is_named_only_if_it_decides(assess, cli, write):
    for number in (1, 2, 3):
        settings = "zookeeper.connect=a:2181,b:2181,c:2181\ndefault.replication.factor=3\nmin.insync.replicas=2\n"
        write(f"{number}.properties", f"broker.id={number}\n{settings}")

    def verdict(*options):
        files = [f"{number}.properties" for number in (1, 2, 3)]
        return cli("assess", *files, "--seeds", 1, "--no-suggestions", "--only", "crash", *options)

    assert verdict().returncode == 0
    limit = [
        "--limit",
        "unavailable_acks_all_longest=15s",
    ]  # the default session timeout rose from 6 s to 18 s in Kafka 2.5
    assert verdict(*limit).stdout.startswith("INCONCLUSIVE  the Kafka release is unknown")
    assert verdict(*limit, "--set", '/kafka="3.9"').returncode == 1


def test_the_first_kraft_release_is_a_condition_of_a_pass(assess):
    files = Compose()
    for service in files.services.values():
        service["image"] = "registry.example/kafka:stable"
    result = assess(files.text(), only="power_loss")
    assert (result["verdict"], "Kafka is 3.4 or later" in result["summary"]) == ("passed", True)
    assert not assess(files.text(), "--set", '/kafka="4.0"', only="power_loss")["conditions"]


def test_a_tag_that_may_not_be_the_release_is_named(imported, write):
    files = Compose()
    for service in files.services.values():
        service["image"] = "registry.example/our-kafka:v3.5.0"
    report = imported(write("compose.yaml", files.text()))[1]
    assert "v3.5.0" in report
    assert "does not specify" not in report


@pytest.mark.parametrize(("tag", "is_conditional"), [("latest", True), ("7.9.0", False)])
def test_zookeeper_mode_needs_an_old_image(tag, is_conditional, imported, write):
    variables = {"KAFKA_ZOOKEEPER_CONNECT": "z:2181", "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://k:9092"}
    services = {"k": {"image": f"confluentinc/cp-kafka:{tag}", "environment": variables}}
    facts = imported(write("compose.yaml", yaml.safe_dump({"services": services})))[0]["deployment"]
    assert ("before Kafka 4.0" in str(facts.get("conditions"))) == is_conditional


def test_the_defaults_of_each_node_are_tried(assess):
    files = Compose()
    variables = files.services["kafka-2"]["environment"]
    variables["KAFKA_DEFAULT_REPLICATION_FACTOR"] = "1"
    result = assess(files.text())
    assert result["verdict"] == "inconclusive"
    assert "fails with the 1 of node 2" in result["summary"]
    del variables["KAFKA_DEFAULT_REPLICATION_FACTOR"]
    assert assess(files.text())["verdict"] == "inconclusive"


def test_one_broker_can_create_an_unreplicated_offsets_topic(assess):
    files = Compose()
    for service, factor in zip(files.services.values(), "331", strict=True):
        service["environment"]["KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR"] = factor
    assert "offsets.topic.replication.factor" in assess(files.text())["weaknesses"][0]


def test_the_assumed_topic_does_not_misstate_the_default(assess):
    files = Compose()
    files.services = {"kafka-0": files.services["kafka-0"]}
    files.services["kafka-0"]["environment"]["KAFKA_CONTROLLER_QUORUM_VOTERS"] = "0@kafka-0:9093"
    assert not re.search("default replication factor of 1|defaults has", json.dumps(assess(files.text())))


@pytest.mark.parametrize(("factor", "verdict"), [(1, "failed"), (2, "failed"), (3, "passed"), (-1, "passed")])
def test_the_topics_of_kafka_connect_count(factor, verdict, assess):
    connect = {"bootstrapServers": "shop-kafka-bootstrap:9092", "config": {"offset.storage.replication.factor": factor}}
    files = Compose()
    files.services["connect"] = {"image": "confluentinc/cp-kafka-connect:7.5.0"}
    files.services["connect"]["environment"] = {
        "CONNECT_BOOTSTRAP_SERVERS": "kafka-0:9092",
        "CONNECT_OFFSET_STORAGE_REPLICATION_FACTOR": factor,
    }
    for text in (strimzi(more=[("KafkaConnect", connect)]), files.text()):
        assert assess(text)["verdict"] == verdict


def test_a_region_is_not_three_racks(assess):
    result = assess(strimzi(rack="topology.kubernetes.io/region"))
    assert (result["verdict"], result["cluster"]["racks"]) == ("inconclusive", [])


@pytest.mark.parametrize(
    ("constraints", "rack", "replicas", "condition"),
    [
        ([], None, 3, "share a machine"),
        ([spread(HOST, when="ScheduleAnyway")], None, 3, "share a machine"),
        ([spread(HOST)], None, 3, None),
        ([spread(HOST)], HOST, 3, None),
        ([spread(HOST)], ZONE, 3, "spread evenly over the zones"),
        ([spread(ZONE, skew=2)], ZONE, 3, "spread evenly over the zones"),
        ([spread(ZONE)], ZONE, 5, None),
        ([spread(ZONE)], None, 3, None),
        ([spread(ZONE)], None, 5, "no zone fails"),
    ],
)
def test_a_pass_names_the_placement_that_it_needs(constraints, rack, replicas, condition, assess):
    pod = {"nodeSelector": {"pool": "kafka"}, "topologySpreadConstraints": constraints}
    result = assess(strimzi(pod, rack, replicas))
    assert result["verdict"] == "passed"
    assert condition in result["summary"] if condition else not result["conditions"]


@pytest.mark.parametrize(("label", "is_even"), [("strimzi.io/name", False), ("strimzi.io/pool-name", True)])
def test_a_spread_over_two_pools_does_not_spread_the_voters(label, is_even, imported, write):
    def pod(pool):
        selector = {"matchLabels": {label: pool if is_even else "shop-kafka"}}
        return {"topologySpreadConstraints": [spread(ZONE) | {"labelSelector": selector}]}

    brokers = {"replicas": 3, "roles": ["broker"], "storage": {"type": "persistent-claim"}}
    brokers["template"] = {"pod": pod("other")}
    scenario = imported(write("kafka.yaml", strimzi(pod("nodes"), ZONE, more=[("KafkaNodePool", brokers)])))[0]
    assert ("conditions" not in scenario["deployment"]) == is_even


def spread_further(draw, pod):
    """Adds a constraint that separates the pods, or gives them a pool of machines."""
    key, affinity = draw.choice([HOST, ZONE]), pod.setdefault("affinity", {})
    match draw.randrange(4):
        case 0:
            pod["nodeSelector"] = {draw.choice(["pool", "disk", "cloud.google.com/gke-nodepool"]): "kafka"}
        case 1:
            affinity.setdefault("podAntiAffinity", {}).setdefault(REQUIRED, []).append({"topologyKey": key} | OWN_PODS)
        case _:
            constraint = spread(key, draw.choice([1, 2]), draw.choice(["DoNotSchedule", "ScheduleAnyway"]))
            pod.setdefault("topologySpreadConstraints", []).append(constraint)


@pytest.mark.long
@pytest.mark.parametrize("seed", range(8))
def test_a_stricter_spread_never_worsens_a_verdict(seed, assess):
    draw = random.Random(seed)
    near = {"podAffinity": {REQUIRED: [{"topologyKey": draw.choice([HOST, ZONE])} | OWN_PODS]}}
    pod = draw.choice([{}, {}, {"schedulerName": "packer"}, {"affinity": near}])
    rack, replicas, ranks = draw.choice([None, ZONE]), draw.choice([3, 5]), []
    for _ in range(4):
        ranks.append(RANKS[assess(strimzi(pod, rack, replicas), only="power_loss,rack_loss")["verdict"]])
        spread_further(draw, pod)
    assert ranks == sorted(ranks, reverse=True), pod
