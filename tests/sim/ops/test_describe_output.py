"""Importing the output of `kafka-topics --describe` and `kafka-configs --describe`."""

from __future__ import annotations

from pathlib import Path

import pytest

INPUTS = Path(__file__).parent / "inputs"
SUMMARY = "Topic: t\tTopicId: AAAAAAAAAAAAAAAAAAAAAQ\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: \n"
FIRST = "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n"
SECOND = "\tTopic: t\tPartition: 1\tLeader: 3\tReplicas: 3,1\tIsr: 3\n"
TOPIC = SUMMARY + FIRST + SECOND


def entry(key: str, **sources: object) -> str:
    """A line of kafka-configs. The first source is in effect."""
    synonyms = ", ".join(f"{source}_CONFIG:{key}={value}" for source, value in sources.items())
    return f"  {key}={next(iter(sources.values()), 'null')} sensitive=false synonyms={{{synonyms}}}\n"


BROKER = "All configs for broker 1001 are:\n" + entry("zookeeper.connect", STATIC_BROKER="zk:2181")


@pytest.fixture
def files(tmp_path):
    def write(*texts: str) -> list[str]:
        for number, text in enumerate(texts):
            (tmp_path / f"{number}.txt").write_text(text, encoding="utf-8")
        return [f"{number}.txt" for number in range(len(texts))]

    return write


def values(settings: dict) -> dict:
    return {key: setting["value"] for key, setting in settings.items()}


def notes(read: dict) -> str:
    return "\n".join(note["text"] for note in read["notes"])


def test_topics_keep_their_placement(deployment):
    read = deployment(INPUTS / "topics-describe.txt")
    assert read["known_brokers"] == [1, 2, 3, 4]
    shapes = [(t["name"], t["partitions"], t["replicas"], t["min_insync_replicas"] or 0) for t in read["topics"]]
    assert shapes == [("invoices", 4, 3, 2), ("audit", 2, 3, 0)]
    assert read["topics"][0]["placement"] == [[1, 2, 3], [2, 3, 4], [3, 4, 1], [4, 1, 2]]
    assert "brokers that have no replicas" in notes(read)


@pytest.mark.parametrize(
    "text",
    [
        TOPIC.replace("\t", "    "),
        TOPIC.replace("\t", "\u00a0 "),
        TOPIC.replace("\t", ""),
        TOPIC.replace("\n", " "),
        "Topic:t\tPartitionCount:2\tReplicationFactor:2\tConfigs:\n" + FIRST + SECOND,
        (FIRST + SECOND).lower().replace("\ttopic", "topic"),
        SUMMARY + SECOND + FIRST,
        SUMMARY + FIRST.replace("Leader: 1", "Leader: none") + SECOND.replace("Leader: 3", "Leader: -1"),
        SUMMARY + (FIRST + SECOND).replace("\n", "\tElr: 9\tLastKnownElr: N/A\n"),
        SUMMARY + "[2025-01-01 10:00:00,000] WARN [AdminClient clientId=a] Retrying (x.Y)\n" + FIRST + SECOND,
        "".join(f"init-1  | {line}\n" for line in TOPIC.splitlines()),
        TOPIC.replace("3,1", "1,2") + TOPIC,
        TOPIC + SECOND,
        TOPIC + SUMMARY,
        TOPIC + TOPIC.replace(": t\t", ": old\t").replace("Configs: ", "Configs: \tMarkedForDeletion: true"),
        SUMMARY + FIRST + SECOND.replace("3,1", "3,1,2").replace("\n", "\tAdding Replicas: 1\tRemoving Replicas: 2\n"),
        SUMMARY + FIRST + SECOND.replace("3,1", "3,1,2").replace("\n", "\tOffline: 1\tObservers: 2\n"),
    ],
)
def test_layouts_of_the_same_topic(deployment, files, text):
    read = deployment(*files(text))
    assert [(t["name"], t["replicas"], t["placement"]) for t in read["topics"]] == [("t", 2, [[1, 2], [3, 1]])]
    assert read["known_brokers"] == [1, 2, 3]


def test_commas_in_topic_configs(deployment, files):
    configs = 'cleanup.policy=compact,delete,retention.ms={"a":1,"b":[2,3]},min.insync.replicas=2,'
    configs += "leader.replication.throttled.replicas=0:1,1:3"
    [topic] = deployment(*files(TOPIC.replace("Configs: ", f"Configs: {configs}")))["topics"]
    assert topic["min_insync_replicas"] == 2
    assert values(topic["configs"]) == {
        "cleanup.policy": "compact,delete",
        "retention.ms": '{"a":1,"b":[2,3]}',
        "leader.replication.throttled.replicas": "0:1,1:3",
    }


def test_several_files(deployment, files):
    read = deployment(*files(TOPIC, TOPIC.replace(": t\t", ": u\t"), TOPIC))
    assert [topic["name"] for topic in read["topics"]] == ["t", "u"]


@pytest.mark.parametrize(
    ("texts", "message"),
    [
        ([FIRST + SECOND], "0.txt:1: topic t has no PartitionCount line"),
        ([SUMMARY + FIRST], "0.txt:1: topic t: expected 2 partitions, found 1"),
        ([SUMMARY], "expected 2 partitions, found 0"),
        ([TOPIC[:-11]], "0.txt:3: topic t: expected 'Partition: N"),
        ([TOPIC.replace("3,1", "3,3")], "distinct replicas"),
        ([TOPIC.replace("Partition: 1", "Partition: 2")], "expected a partition below 2"),
        ([TOPIC.replace("Configs: ", "Configs: min.ins\nync.replicas=2")], "wrapped line"),
        ([TOPIC + "Error while executing topic command : Timed out\n"], "reported an error"),
        ([TOPIC + TOPIC.replace("AQ", "Ag")], "two topic ids"),
        ([TOPIC, TOPIC.replace("3,1", "3,2")], "has other replicas in 0.txt:1"),
        ([entry("num.io.threads", DEFAULT=8)], "expected a heading"),
        ([BROKER[:-9]], "0.txt:2: expected 'KEY=VALUE"),
        (["All configs for broker 1 are:\n" + entry("num.io.threads", DEFAULT=8)], "found neither"),
    ],
)
def test_incomplete_or_inconsistent_output_is_refused(cli, files, texts, message):
    result = cli("import", *files(*texts))
    assert result.returncode == 3 and message in result.stderr, result.stderr


def test_all_configs_of_a_broker_are_a_node(deployment):
    read = deployment(INPUTS / "configs-describe.txt", INPUTS / "topics-describe.txt")
    [node] = read["nodes"]
    settings = values(node["settings"])
    assert settings["broker.heartbeat.interval.ms"] == "3000"
    assert settings["controller.quorum.voters"] == "7@c7:9093,8@c8:9093,9@c9:9093"
    assert read["known_brokers"] == [1, 2, 3, 4]
    assert "a broker's own copy" in notes(read)


def test_configs_are_sorted_by_their_source(deployment, files):
    text = (
        BROKER
        + entry("broker.id", DEFAULT=-1)
        + entry("process.roles", DEFAULT="")
        + entry("broker.rack")
        + entry("inter.broker.protocol.version", STATIC_BROKER="2.8", DEFAULT="3.4-IV0")
        + entry("num.io.threads", DYNAMIC_BROKER=4, DYNAMIC_DEFAULT_BROKER=5, STATIC_BROKER=6, DEFAULT=8)
        + entry("log.dirs", STATIC_BROKER="/a, /b").replace("synonyms={STA", "synonyms={STA\n")
        + entry("num.partitions", STATIC_BROKER=3).rstrip()
        + entry("log.dir", DEFAULT="/tmp")
        + entry("ssl.key.password", STATIC_BROKER="null").replace("false", "true")
    )
    read = deployment(*files(text))
    settings = values(read["nodes"][0]["settings"])
    assert settings.pop("ssl.key.password") != "null"
    assert settings == {
        "broker.id": "1001",
        "zookeeper.connect": "zk:2181",
        "inter.broker.protocol.version": "2.8",
        "num.io.threads": "6",
        "log.dirs": "/a, /b",
        "num.partitions": "3",
    }
    assert values(read["cluster_config"]) == {"num.io.threads": "5"}
    assert values(read["broker_configs"]["1001"]) == {"num.io.threads": "4"}
    assert (read["mode"], [release["version"] for release in read["releases"]]) == ("zookeeper", ["3.4"])


def test_the_running_broker_overrides_its_file(deployment, files):
    configured = "broker.id=1001\nzookeeper.connect=zk:2181\nnum.io.threads=2\nnum.partitions=9\nlog.dirs=/d\n"
    running = BROKER + entry("num.io.threads", STATIC_BROKER=3) + entry("num.partitions", DEFAULT=1)
    [node] = deployment(*files(running, configured))["nodes"]
    settings = values(node["settings"])
    assert (settings["num.io.threads"], settings["log.dirs"]) == ("3", "/d") and "num.partitions" not in settings


@pytest.mark.parametrize(
    "text",
    [
        "Default configs for brokers in the cluster are:\n"
        + entry("log.dirs", DYNAMIC_DEFAULT_BROKER="1,2")
        + "Dynamic configs for broker 7 are:\n"
        + entry("num.io.threads", DYNAMIC_BROKER=3)
        + "Dynamic configs for topic t are:\n"
        + entry("min.insync.replicas", DYNAMIC_TOPIC=2, DEFAULT=1)
        + "Dynamic configs for broker-logger 7 are:\n  root=INFO sensitive=false synonyms={}\n",
        "Configs for default brokers are log.dirs=1,2\nConfigs for brokers '7' are num.io.threads=3\n"
        "Configs for topic 't' are min.insync.replicas=2\nConfigs for topics:absent are \n"
        "Configs for user-principal 'u' are SCRAM-SHA-256=salt=hunter2,stored_key=hunter2\n",
    ],
)
def test_dynamic_configs(deployment, files, text):
    read = deployment(*files(text + TOPIC))
    assert values(read["cluster_config"]) == {"log.dirs": "1,2"}
    assert values(read["broker_configs"]["7"]) == {"num.io.threads": "3"}
    assert [topic["min_insync_replicas"] for topic in read["topics"]] == [2]
    assert read["known_brokers"] == [1, 2, 3, 7] and "hunter2" not in str(read)
