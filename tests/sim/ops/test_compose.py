"""Imports Compose projects. test_compose_differential.py compares their resolution with Compose itself."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

INPUTS = Path(__file__).parent / "inputs"
ZOOKEEPER = {"image": "zookeeper:3.8"}
SERVER_PROPERTIES = "# broker\nbroker.id=7\nzookeeper.connect=zk:2181\n"
START = "kafka-server-start /config/server.properties"


def broker(number: object = None, **attributes: object) -> dict:
    environment = {"KAFKA_ZOOKEEPER_CONNECT": "zk:2181", "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://:9092"}
    if number is not None:
        environment["KAFKA_BROKER_ID"] = number
    environment |= attributes.pop("environment", {})
    return {"image": "confluentinc/cp-kafka:7.9.1", "environment": environment} | attributes


def values(result: dict, key: str) -> list[str]:
    return [node["settings"][key]["value"] for node in result["nodes"]]


def subjects(result: dict, kind: str) -> list[str]:
    return [note["subject"] for note in result["notes"] if note["kind"] == kind]


@pytest.fixture
def write(tmp_path):
    """Writes text, or a Compose file with these services."""

    def run(name: str, content: str | dict, /, **sections: object) -> str:
        (tmp_path / name).parent.mkdir(exist_ok=True)
        text = content if isinstance(content, str) else json.dumps({"services": content} | sections, indent=1)
        (tmp_path / name).write_text(text)
        return name

    return run


@pytest.fixture
def refusal(cli):
    def run(*paths: object) -> str:
        result = cli("import", *paths)
        assert result.returncode == 3, result.stdout
        return result.stderr

    return run


def test_env_file_with_quotes_and_export(deployment):
    result = deployment(INPUTS / "quoted-env/compose.yaml")
    assert values(result, "controller.quorum.voters") == ["1@n1:9093,2@n2:9093,3@n3:9093"] * 3
    assert values(result, "broker.session.timeout.ms") == ["20000"] * 3
    assert [release["version"] for release in result["releases"]] == ["3.8.1"]


@pytest.mark.parametrize("name", ["extends.yaml", "other-service-env-file.yaml"])
def test_three_combined_nodes(deployment, name):
    result = deployment(INPUTS / name)
    assert values(result, "node.id") == ["1", "2", "3"]
    assert values(result, "process.roles") == ["broker,controller"] * 3


def test_replicas(deployment):
    assert len(deployment(INPUTS / "replicas.yaml")["nodes"]) == 4


def test_scale_and_zero_replicas(deployment, write):
    result = deployment(write("c.yaml", {"zk": ZOOKEEPER, "a": broker(scale=2), "b": broker(deploy={"replicas": 0})}))
    assert len(result["nodes"]) == 2
    assert "service b" in subjects(result, "ignored")


def test_swarm_task_slot(deployment, write):
    service = broker("{{.Task.Slot}}", hostname="k{{ .Task.Slot }}", deploy={"replicas": 3})
    result = deployment(write("stack.yml", {"k": service, "agent": {"image": "a", "deploy": {"mode": "global"}}}))
    assert values(result, "broker.id") == ["1", "2", "3"]
    assert "k3" in result["nodes"][2]["hosts"]


@pytest.mark.parametrize(
    ("attributes", "cause"),
    [
        ({"deploy": {"mode": "global"}}, "mode: global"),
        ({"deploy": {"replicas": "${BROKERS:?}"}}, "BROKERS, which is not set"),
        ({"scale": 10001}, "expected 0 to 10000 replicas"),
        ({"env_file": "absent.env"}, "absent.env"),
        ({"extends": "k"}, "cycle"),
        ({"extends": "other"}, '"other", which is not defined'),
        ({"extends": {"file": "base.yml", "service": "k"}}, "base.yml"),
        ({"command": "sh -c 'open"}, "expected a closing '"),
        ({"hostname": "${NAME##*-}"}, '"$$"'),
        ({"hostname": "${A:-" * 200 + "}" * 200}, "nested more than 100"),
    ],
)
def test_refusals_name_the_line_and_cause(refusal, write, attributes, cause):
    message = refusal(write("c.yaml", {"k": broker(**attributes)}))
    assert "c.yaml:" in message
    assert cause in message


def test_include(deployment, refusal, write):
    write("sub/.env", "ID=4\n")
    write("sub/kafka.yml", {"k": broker("$ID")})
    assert values(deployment(write("c.yaml", "include: [sub/kafka.yml]\n")), "broker.id") == ["4"]
    assert "cycle" in refusal(write("c.yaml", "include: [c.yaml]\n"))
    assert "remote" in refusal(write("c.yaml", "include: ['oci://registry.example/kafka']\n"))


def test_variable_expansion_is_bounded(refusal, write):
    write(".env", "A=xxxxxxxx\n" + "A=$A$A$A$A\n" * 40)
    assert "limit of 64 MiB" in refusal(write("c.yaml", {"k": broker(1)}))


def test_invalid_env_line_is_not_printed(refusal, write):
    write(".env", "A=1\nhunter2 !x\n")
    message = refusal(write("c.yaml", {"k": broker(1)}))
    assert ".env:2" in message
    assert "hunter2" not in message


def test_a_variable_under_an_unknown_key_is_not_named(deployment, write):
    result = deployment(write("c.yaml", {"k": broker(1, environment={"KAFKA_VENDOR_PIN": "ab$hunter2"})}))
    assert "a variable in a value that may be secret" in subjects(result, "assumed")
    assert "hunter2" not in str(result)


def test_unset_variable_is_a_placeholder(deployment, write, monkeypatch):
    monkeypatch.setenv("RACK", "from-the-shell")
    services = {"k": broker(1, environment={"KAFKA_BROKER_RACK": "r-$RACK"}), "app": {"image": "app:$OTHER"}}
    result = deployment(write("c.yaml", services))
    assert values(result, "broker.rack") == ["r-${RACK}"]
    assert [each for each in subjects(result, "assumed") if each.startswith("variable")] == ["variable RACK"]


def test_env_file_origin_and_unrelated_missing_file(deployment, write):
    write("k.env", "# ids\nKAFKA_BROKER_ID='5'\n")
    result = deployment(write("c.yaml", {"k": broker(env_file="k.env"), "app": {"image": "a", "env_file": "no.env"}}))
    assert result["nodes"][0]["settings"]["broker.id"] == {"value": "5", "origin": "k.env:2"}


def test_version_1(deployment, write):
    result = deployment(write("fig.yml", json.dumps({"zk": ZOOKEEPER, "k": broker(1, links=["zk:ensemble"])})))
    assert "ensemble" in result["zookeeper"][0]["hosts"]


def test_override_file(deployment, write):
    write("compose.override.yaml", "services: {a: {environment: {KAFKA_BROKER_ID: 9}}, b: !reset null}")
    services = {"a": broker(1), "b": broker(2)}
    assert values(deployment(write("compose.yaml", services)), "broker.id") == ["9"]
    assert values(deployment(write("prod.yaml", services)), "broker.id") == ["1", "2"]
    assert values(deployment("prod.yaml", "compose.override.yaml"), "broker.id") == ["9"]


def test_one_file_for_each_host(deployment, write):
    for number in (1, 2, 3):
        write(f"host{number}/.env", f"ID={number}\n")
    files = [write(f"host{number}/compose.yaml", {"kafka": broker("$ID")}) for number in (1, 2, 3)]
    assert values(deployment(*files), "broker.id") == ["1", "2", "3"]


def test_profiles(deployment, refusal, write):
    one = {"zk": ZOOKEEPER, "a": broker(1, profiles=["all", "kafka"]), "b": broker(2, profiles=["all", "kafka"])}
    result = deployment(write("c.yaml", one))
    assert values(result, "broker.id") == ["1", "2"]
    assert "profile all" in subjects(result, "assumed")

    result = deployment(write("c.yaml", one | {"c": broker(3)}))
    assert values(result, "broker.id") == ["3"]
    assert "service a" in subjects(result, "ignored")

    assert "all, kafka, single" in refusal(write("c.yaml", one | {"c": broker(3, profiles=["single"])}))
    write(".env", "COMPOSE_PROFILES=single\n")
    assert values(deployment("c.yaml"), "broker.id") == ["3"]


def test_host_names(deployment, write):
    service = broker(1, hostname="h", domainname="d", container_name="c", networks={"n": {"aliases": ["alias"]}})
    result = deployment(write("c.yaml", {"a": service, "b": broker(2, network_mode="host")}, name="p"))
    assert result["nodes"][0]["hosts"] == ["a", "h", "h.d", "c", "alias"]
    assert result["nodes"][1]["hosts"] == ["b", "p-b-1", "localhost"]


@pytest.mark.parametrize(
    "mount",
    [
        {"volumes": ["./conf:/config:ro"]},
        {"volumes": ["${PWD}/conf/server.properties:/config/server.properties"]},
        {"volumes": [{"type": "bind", "source": "conf", "target": "/config/"}]},
        {"configs": [{"source": "file", "target": "/config/server.properties"}]},
        {"configs": [{"source": "inline", "target": "/config/server.properties"}]},
    ],
)
def test_mounted_configuration(deployment, write, mount):
    write("conf/server.properties", SERVER_PROPERTIES)
    configs = {"file": {"file": "conf/server.properties"}, "inline": {"content": SERVER_PROPERTIES}}
    service = {"image": "confluentinc/cp-kafka:7.9.1", "command": START} | mount
    assert values(deployment(write("c.yaml", {"k": service}, configs=configs)), "broker.id") == ["7"]


def test_absent_mounted_configuration(refusal, write):
    service = {"image": "confluentinc/cp-kafka:7.9.1", "command": START, "volumes": ["./conf:/config"]}
    assert "server.properties" in refusal(write("c.yaml", {"k": service}))


def test_only_a_tmpfs_with_the_data_is_ephemeral(deployment, write):
    data = {"KAFKA_LOG_DIRS": "/data/logs"}
    services = {
        "a": broker(1, environment=data, tmpfs="/data:size=1g"),
        "b": broker(2, environment=data, tmpfs=["/tmp"]),
    }
    assert [node["ephemeral_storage"] for node in deployment(write("c.yaml", services))["nodes"]] == [True, False]


def test_dockerfile(deployment, write):
    write(
        "image/Dockerfile",
        "ARG TAG=7.0.0\nFROM alpine AS tools\nENV KAFKA_NUM_PARTITIONS=9\nFROM confluentinc/cp-kafka:${TAG}\n"
        'ENV KAFKA_BROKER_ID=1 \\\n  KAFKA_BROKER_RACK="a b"\n',
    )
    service = broker(2, image="shop/queue:1", build={"context": "image", "args": ["TAG=7.6.0"]})
    result = deployment(write("c.yaml", {"k": service}))
    assert (values(result, "broker.id"), values(result, "broker.rack")) == (["2"], ["a b"])
    assert "num.partitions" not in result["nodes"][0]["settings"]
    assert result["releases"][0]["version"].startswith("3.6")


def test_dockerfile_with_configuration_and_command(deployment, write):
    write("server.properties", SERVER_PROPERTIES)
    write("Dockerfile", f"FROM confluentinc/cp-kafka:7.9.1\nWORKDIR /config\nCOPY server.properties .\nCMD {START}\n")
    assert values(deployment(write("c.yaml", {"k": {"build": "."}})), "broker.id") == ["7"]


def test_working_directory(deployment, write):
    write("conf/server.properties", SERVER_PROPERTIES)
    attributes = {"command": "kafka-server-start server.properties", "working_dir": "/c", "volumes": ["./conf:/c"]}
    result = deployment(write("c.yaml", {"k": {"image": "confluentinc/cp-kafka:7.9.1"} | attributes}))
    assert values(result, "broker.id") == ["7"]
