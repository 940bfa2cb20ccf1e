"""The files that `plan migration` writes, and the evidence that its checks need."""

from __future__ import annotations

import json
import shutil
import struct
import zlib
from pathlib import Path

import pytest

AUTHORIZER = "authorizer.class.name=kafka.security.authorizer.AclAuthorizer\n"
LEFT_BEHIND, IN_SYNC = "ZooKeeper contains no state from an earlier migration", "Every replica is in sync"
DISTINCT_IDS = "Controller ids differ from broker ids"
CREATE, DELETE, SET = 1, 2, 5


class Plan(dict):
    def check(self, beginning: str) -> dict:
        (found,) = [check for check in self["checks"] if check["description"].startswith(beginning)]
        return found

    def step(self, name: str) -> dict:
        return next(step for step in self["steps"] if step["id"] == name)

    def lines(self, step: str = "controllers") -> list[str]:
        return [line for text in self.step(step)["files"].values() for line in text.splitlines() if line[0] != "#"]


@pytest.fixture
def plan(cli, tmp_path):
    def make(*paths: Path, settings: str = "", brokers: tuple[int, ...] = (101,)) -> Plan:
        files = [tmp_path / f"{broker}.properties" for broker in brokers]
        for broker, file in zip(brokers, files, strict=True):
            file.write_text(f"broker.id={broker}\nzookeeper.connect=z:2181\n{settings}", encoding="utf-8")
        done = cli("plan", "migration", *paths, *files, "--no-runs", "--format", "json")
        assert done.stdout, done.stderr
        return Plan(json.loads(done.stdout))

    return make


@pytest.fixture
def data(unpack):
    """Three brokers, 15 partitions and two ACLs."""
    return unpack("zookeeper_data", "zookeeper-1")[0] / "version-2"


def commit(folder: Path, operation: int, path: str, value: str = "", skip: int = 0) -> None:
    """Adds a log with one transaction, `skip` zxids after the next one."""
    content, at = max(folder.glob("log.*")).read_bytes(), 16
    while size := int.from_bytes(content[at + 8 : at + 12], "big"):
        zxid = struct.unpack_from(">q", content, at + 24)[0] + 1 + skip
        at += size + 13
    texts = b"".join(struct.pack(">i", len(text)) + text.encode() for text in (path, value))
    body = struct.pack(">qiqqi", 1, 1, zxid, 0, operation) + texts + bytes(9)
    (folder / f"log.{zxid:x}").write_bytes(
        content[:16] + struct.pack(">qi", zlib.adler32(body), len(body)) + body + b"B"
    )


@pytest.mark.parametrize("brokers", [(), (101, 102, 103)])
def test_acl_znodes_do_not_enable_an_authorizer(plan, data, brokers):
    result = plan(data, brokers=brokers)
    assert not [line for line in result.lines() + result.lines("brokers_kraft") if "authorizer" in line]
    assert "no authorizer" in result.check("The ACLs" if brokers else "The authorizer")["how"]


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("kafka.security.authorizer.AclAuthorizer", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
        ("com.example.Custom", "com.example.Custom"),
    ],
)
def test_only_the_zookeeper_authorizer_is_replaced(plan, before, after):
    result = plan(settings=f"authorizer.class.name={before}")
    assert f"authorizer.class.name={after}" in set(result.lines()) & set(result.lines("brokers_kraft"))


def test_snapshots_need_the_logs_of_data_log_dir(plan, cli, data, tmp_path):
    assert plan(data).check(LEFT_BEHIND)["state"] == plan(data).check(IN_SYNC)["state"] == "holds"
    commit(data, CREATE, "/migration", '{"kraft_metadata_offset": 500}')
    logs = tmp_path / "transactions"
    logs.mkdir()
    for log in list(data.glob("log.*")):
        shutil.move(log, logs)
    alone = plan(data)
    assert alone.check(LEFT_BEHIND)["state"] == alone.check(IN_SYNC)["state"] == "check"
    assert alone["partitions"] is None and "dataLogDir" in alone["unknown"]
    assert f"[unknown]  {LEFT_BEHIND}" in cli("plan", "migration", data, "--verbose").stdout
    assert "dataLogDir" in cli("import", data).stderr and "dataLogDir" not in cli("import", logs, data).stderr
    assert "provide the dataDir" in cli("plan", "migration", logs).stderr
    for both in (plan(data, logs), plan(logs, data)):
        assert both["partitions"] == 15 and both.check(LEFT_BEHIND)["state"] == "problem"


def test_a_gap_in_the_transaction_logs_is_no_evidence(plan, data):
    commit(data, CREATE, "/other", skip=3)
    assert plan(data).check(LEFT_BEHIND)["state"] == "check"


DECIDING = AUTHORIZER + "inter.broker.protocol.version=3.9\nsuper.users=User:ANONYMOUS\nbroker.rack=a\n"
ABOUT_ALL = ("inter.broker.protocol.version", "The authorizer", "The controller and broker principals are super")


@pytest.fixture
def topics(write):
    partition = "\tTopic: t\tPartition: 0\tLeader: 101\tReplicas: 101,102,103\tIsr: 101,102,103\n"
    return write("topics.txt", f"Topic: t\tPartitionCount: 1\tReplicationFactor: 3\tConfigs:\n{partition}")


def test_a_sample_of_the_brokers_proves_nothing_about_all(plan, data, topics):
    for listing, brokers in (([], (101,)), ([data], (101, 101, 102)), ([topics], (101, 102))):
        result = plan(*listing, settings=DECIDING, brokers=brokers)
        assert {result.check(what)["state"] for what in ABOUT_ALL} == {"check"}


def test_a_prerequisite_that_every_given_file_decides_holds_for_those_brokers(plan, data, topics):
    for listing in ([], [topics], [data]):
        result = plan(*listing, settings=DECIDING, brokers=(101, 102, 103))
        for check in map(result.check, (*ABOUT_ALL, DISTINCT_IDS)):
            assert check["state"] == "holds"
            assert ("holds for the 3 brokers given" in check["how"]) == (listing != [data])
        unknown = " ".join(check["how"] for check in result["checks"] if check["state"] == "check")
        assert ("those of all brokers" in unknown) == (not listing) and "Not copied" not in unknown


@pytest.mark.parametrize("path", ["/brokers/ids/102", "/brokers/topics/probe/partitions/0/state"])
def test_a_full_isr_needs_registered_brokers_and_a_leader(plan, data, path):
    commit(data, DELETE, path)
    assert plan(data).check(IN_SYNC)["state"] == "problem"


def test_the_data_of_a_stopped_cluster_proves_no_health(plan, data):
    for broker in (101, 102, 103):
        commit(data, DELETE, f"/brokers/ids/{broker}")
    result = plan(data, brokers=())
    assert result["brokers"] == 3
    assert result.check(IN_SYNC)["state"] == "check"
    assert "holds for the 3 brokers given" in result.check(DISTINCT_IDS)["how"]


def test_a_controller_does_not_take_the_id_of_a_stopped_broker(plan, data):
    commit(data, SET, "/brokers/topics/probe", '{"partitions": {"0": [101, 3002]}}')
    assert "node.id=4001" in plan(data).lines()


@pytest.mark.parametrize(
    "line",
    [
        "remote.log.storage.system.enable=true",
        "log.local.retention.ms=1000",
        "config.providers=env",
        "config.providers.env.class=a.B",
        r"super.users=User:CN=kafka,O=Acme\\, Inc.;User:CN=M\u00fcller;User:\ud83d\ude00",
        r"zookeeper.ssl.truststore.location=/\u00e9/a\\b\u000ac",
    ],
)
def test_settings_reach_the_controllers_unchanged(plan, line):
    assert line in plan(settings=AUTHORIZER + line).lines()


def test_a_carriage_return_ends_a_line(plan):
    assert "num.partitions=12" in plan(settings="# comment\rnum.partitions=12\r").lines()


def test_placeholders_and_omitted_settings_are_named_without_secrets(plan):
    result = plan(
        settings="zookeeper.connect=${env:ZK}\nconfig.providers.v.param.auth=hunter2\nmy.policy.key=hunter2\n"
    )
    assert "zookeeper.connect" in result.check("The controllers can resolve")["how"]
    assert "my.policy.key" in result.check("The controllers and their plugins")["how"]
    assert "hunter2" not in str(result) and "${" not in str(result.step("metadata"))


def test_controllers_advertise_the_host_that_they_are_formatted_with(plan):
    assert "advertised.listeners=CONTROLLER://controller-1:9093" in plan().lines()


def test_a_cluster_id_may_begin_with_a_dash(plan, data):
    commit(data, SET, "/cluster/id", '{"id": "-MCL8kv1SWm87L_Md-I2hg"}')
    assert " --cluster-id=-MCL8kv1SWm87L_Md-I2hg " in str(plan(data).step("controllers")["commands"])


@pytest.mark.parametrize("name", ["controllers", "brokers_migrating", "metadata", "brokers_kraft"])
def test_every_rollback_deprovisions_the_controllers(plan, name):
    step = plan().step(name)
    assert "disable their automatic restart" in str(step["back"]) and step["back"][-1].startswith("Deprovision")
    assert "ZkMigrationState" in step["back_only_if"]


def test_the_health_check_uses_a_command_that_zookeeper_enables(plan):
    how = plan().check("All ZooKeeper servers")["how"]
    assert "srvr" in how and "4lw.commands.whitelist" in how


def test_differences_of_the_last_patch_release_are_named(plan, data):
    commit(data, CREATE, "/migration")
    result = plan(data, settings="alter.config.policy.class.name=a.B")
    assert result.check(LEFT_BEHIND)["state"] == "check" and "3.9.2" in result.check(LEFT_BEHIND)["how"]
    assert "alter.config.policy.kraft.compatibility.enable" in result.check("The AlterConfigPolicy")["how"]


@pytest.mark.parametrize(
    ("common", "odd", "key", "steps"),
    [
        ("", "unclean.leader.election.enable=true", None, ["controllers"]),
        ("min.insync.replicas=2", "min.insync.replicas=1", None, ["controllers"]),
        ("log.retention.hours=1", "log.retention.hours=9", None, ["controllers"]),
        ("", AUTHORIZER, None, ["controllers", "brokers_kraft"]),
        (
            "",
            "security.inter.broker.protocol=SSL",
            "listener.security.protocol.map",
            ["controllers", "brokers_migrating", "brokers_kraft"],
        ),
    ],
)
def test_a_setting_on_which_brokers_disagree_is_left_open(plan, tmp_path, common, odd, key, steps):
    (tmp_path / "odd.properties").write_text(f"broker.id=103\nzookeeper.connect=z:2181\n{odd}")
    result = plan(tmp_path / "odd.properties", settings=common, brokers=(101, 102))
    key = key or odd.split("=")[0]
    for step in steps:
        assert [line for line in result.lines(step) if line.startswith(key)] == [f"{key}=..."]
        assert "#   1 of 3: " in "".join(result.step(step)["files"].values())


def test_a_stated_default_is_no_disagreement(plan, tmp_path):
    line = "unclean.leader.election.enable=false"
    (tmp_path / "odd.properties").write_text(f"broker.id=103\nzookeeper.connect=z:2181\n{line}")
    result = plan(tmp_path / "odd.properties")
    assert line in result.lines() and "problem" not in [check["state"] for check in result["checks"]]
