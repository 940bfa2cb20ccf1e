"""`kraftsim plan migration`: preconditions, generated files, rollback and simulated durations."""

from __future__ import annotations

import json
import re

from cli_process import GOOD, kraftsim


def test_a_plan_says_what_does_not_hold_before_a_migration(write, tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text("broker.id=3001\nzookeeper.connect=zk:2181/kafka\ninter.broker.protocol.version=3.5\n")
    done = kraftsim("plan", "migration", settings, "--no-runs", "--format", "markdown")
    assert done.returncode == 1 and "- **[problem]** inter.broker.protocol.version is 3.9 on every broker. Found 3.5" in done.stdout
    assert "node.id=4001" in done.stdout and "not simulated" in done.stdout  # 3001 is taken
    assert "bin/zookeeper-shell.sh zk:2181/kafka delete /controller" in done.stdout
    settings.write_text("broker.id=1\nzookeeper.connect=zk:2181\ninter.broker.protocol.version=3.9 # new\n")
    done = kraftsim("plan", "migration", settings, "--no-runs", "--controllers", "2", "--format", "markdown")
    assert "a comment must be on its own line" in done.stdout and "2 controllers tolerates no failure" in done.stdout
    settings.write_text("process.roles=broker\nnode.id=1\n")
    for with_kraft in (settings, write(GOOD), write(GOOD | {"coordination": ["kraft"]})):
        done = kraftsim("plan", "migration", with_kraft)
        assert done.returncode == 3 and "already runs in KRaft mode" in done.stderr


SECURED = """broker.id=1
listeners=INTERNAL://b1:9094,CLIENT://b1:9092
listener.security.protocol.map=INTERNAL:SASL_SSL,CLIENT:SASL_SSL
inter.broker.listener.name=INTERNAL
sasl.mechanism.inter.broker.protocol=PLAIN
listener.name.internal.plain.sasl.jaas.config=PlainLoginModule required username="kafka" password="hunter2";
ssl.keystore.location=/etc/kafka/b1.jks
ssl.keystore.password=hunter2
authorizer.class.name=kafka.security.authorizer.AclAuthorizer
super.users=User:admin
zookeeper.connect=zk1:2182
zookeeper.ssl.client.enable=true
zookeeper.ssl.truststore.password=hunter2
"""


def test_planned_controllers_are_secured_as_the_brokers_are_and_no_secret_is_said(tmp_path):
    settings = tmp_path / "server.properties"

    def plan(text: str) -> tuple[list[str], str]:
        settings.write_text(text)
        printed = kraftsim("plan", "migration", settings, "--no-runs", "--format", "json").stdout
        assert "hunter2" not in printed
        result = json.loads(printed)
        files = {step["id"]: "".join(step["files"].values()).split("\n") for step in result["steps"]}
        for line in files["brokers_migrating"]:  # brokers reach the controllers as the controllers do
            assert line in files["controllers"] or line.startswith(("#", "inter.broker.protocol.version")), line
        checks = "\n".join(f"[{check['state']}] {check['description']}" for check in result["checks"])
        return files["controllers"], checks

    controllers, checks = plan(SECURED)
    assert {"listener.security.protocol.map=INTERNAL:SASL_SSL,CLIENT:SASL_SSL,CONTROLLER:SASL_SSL",
            "sasl.mechanism.controller.protocol=PLAIN", "listener.name.controller.plain.sasl.jaas.config=...",
            "ssl.keystore.location=/etc/kafka/b1.jks", "ssl.keystore.password=...", "zookeeper.ssl.client.enable=true",
            "super.users=User:admin;User:kafka"} <= set(controllers)
    assert "[check] The controllers have the brokers' secrets." in checks
    assert re.search(r"\[check\] .*principals are super users", checks)  # one broker's file proves nothing about all
    controllers, checks = plan(SECURED.replace("protocol=PLAIN", "protocol=SCRAM-SHA-512").replace("plain", "scram-sha-512"))
    assert "sasl.mechanism.controller.protocol=PLAIN" in controllers and "[check] The controller listener uses a SASL mechanism other" in checks
    controllers, _ = plan(SECURED.replace("CLIENT", "CONTROLLER"))  # a broker's listener has that name already
    assert {"controller.listener.names=KRAFT_CONTROLLER", "listener.name.kraft_controller.plain.sasl.jaas.config=..."} <= set(controllers)
    controllers, checks = plan(SECURED.replace("INTERNAL:SASL_SSL", "INTERNAL:PLAINTEXT"))
    assert re.search(r"\[problem\] .*principals are super users", checks)  # User:ANONYMOUS is none


def test_a_plan_makes_up_no_brokers_and_topics_that_nobody_told_it_of(tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text("broker.id=7\nzookeeper.connect=zk1:2181,zk2:2181\n")
    text = kraftsim("plan", "migration", settings, "--verbose").stdout
    assert "2 ZooKeeper servers.\nUnknown  The number of brokers, topics and partitions is unknown" in text
    assert "Known broker ids: [7]." in " ".join(text.split())
    plan = json.loads(kraftsim("plan", "migration", settings, "--format", "json").stdout)
    assert [plan[key] for key in ("brokers", "topics", "partitions", "metadata_bytes")] == [None] * 4
    assert not any(step["duration"] for step in plan["steps"])


def test_a_plan_uses_the_addresses_that_it_knows_and_names_its_stand_ins(tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text(SECURED.replace("listeners=", "advertised.listeners=", 1))
    known = " ".join(kraftsim("plan", "migration", settings, "--no-runs", "--verbose").stdout.split())
    assert "placeholders with your own values: controller-1 to controller-3, CLUSTER_ID." in known
    assert "--bootstrap-server b1:9094 --command-config" in known and "broker-1" not in known and "zookeeper-1" not in known
    settings.write_text("broker.id=1\nzookeeper.connect=zk:2181\nlisteners=PLAINTEXT://:9092\n")
    assert "controller-3, broker-1, CLUSTER_ID." in " ".join(kraftsim("plan", "migration", settings, "--no-runs", "--verbose").stdout.split())


def test_a_way_back_names_the_old_settings_and_raises_the_epoch_before_a_broker_takes_control(tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text("broker.id=1\nzookeeper.connect=zk:2181\n")
    plan = json.loads(kraftsim("plan", "migration", settings, "--no-runs", "--format", "json").stdout)
    ways = {step["id"]: "\n".join(step["back"]) for step in plan["steps"]}
    for way in (ways["metadata"], ways["brokers_kraft"]):  # KAFKA-20488
        assert way.startswith("Verify that ZooKeeper still receives") and "kraft_metadata_offset does not increase, do not continue" in way
        assert 'before "Enable migration on the brokers": remove controller.quorum.bootstrap.servers' in way
        assert 0 < way.index("Stop all controllers") < way.index("set /controller_epoch") < way.index("delete /controller")


def test_each_step_of_a_planned_migration_has_the_length_that_runs_gave(write):
    topics = [{"count": 3, "replication": 2}, {"count": 1}]
    cluster = {"brokers": {"count": 2}, "zookeeper": {"count": 3}, "topics": topics}
    scenario = write(GOOD | {"coordination": "zookeeper", "cluster": cluster})
    plan = json.loads(kraftsim("plan", "migration", scenario, "--seeds", "1-3", "--format", "json", "--quiet").stdout)
    lengths = {step["id"]: step["duration"] for step in plan["steps"]}
    assert plan["runs"] == 3 and lengths.pop("prepare") is None and lengths.pop("afterwards") is None
    assert list(lengths) == ["controllers", "brokers_migrating", "metadata", "brokers_kraft", "finalised"]
    for length in lengths.values():
        assert 0 < length["p05_ns"] <= length["p50_ns"] <= length["p95_ns"] < 300e9
    stood = {step["id"]: step["no_writes_ns"] for step in plan["steps"]}
    assert all(10e9 < stood[roll] < 60e9 for roll in ("brokers_migrating", "brokers_kraft"))  # a partition has one replica
    assert [size["partitions"] for size in plan["real_trials"]] == [40, 1200, 5000]
    for size in plan["real_trials"]:
        assert size["real_ns"] == sorted(size["real_ns"]) and 0 < size["simulated_ns"] < 60e9


def test_a_plan_names_what_is_wrong_with_brokers_and_passes_their_decisions_on(tmp_path):
    """Ids that stand twice, a release that cannot migrate; and settings by which KRaft's controllers make topics."""
    for number in (1, 2):
        (tmp_path / f"{number}.properties").write_text(
            "broker.id=7\nzookeeper.connect=zk:2181\nnum.partitions=20\ndefault.replication.factor=3\n")
    files = [str(tmp_path / f"{number}.properties") for number in (1, 2)]
    plan = json.loads(kraftsim("plan", "migration", *files, "--no-runs", "--format", "json").stdout)
    problems = {check["description"]: check["how"] for check in plan["checks"] if check["state"] == "problem"}
    assert "7" in problems["Broker ids are unique."]
    settings = next(step["files"]["controller.properties"] for step in plan["steps"] if step["id"] == "controllers")
    assert {"num.partitions=20", "default.replication.factor=3"} <= set(settings.splitlines())


def test_a_plan_tells_where_brokers_differ_in_what_controllers_take_over(tmp_path):
    def problems(**odd: str) -> tuple[dict[str, str], str]:
        """Of three brokers, the first of which has other settings."""
        same = {"zookeeper.connect": "a:2181,b:2181/kafka", "min.insync.replicas": "2", "log.retention.hours": "1"}
        for number in (1, 2, 3):
            settings = {"broker.id": str(number), **same, **(odd if number == 1 else {})}
            (tmp_path / f"{number}.properties").write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
        files = [tmp_path / f"{number}.properties" for number in (1, 2, 3)]
        plan = json.loads(kraftsim("plan", "migration", *files, "--no-runs", "--format", "json").stdout)
        found = {check["description"]: check["how"] for check in plan["checks"] if check["state"] == "problem"}
        return found, next(step["files"]["controller.properties"] for step in plan["steps"] if step["id"] == "controllers")

    assert not problems(**{"zookeeper.connect": "b:2181,a:2181/kafka", "log.retention.hours": "9"})[0]
    found, settings = problems(**{"zookeeper.connect": "a:2181/kafka", "min.insync.replicas": "1", "super.users": "User:x"})
    assert "min.insync.replicas=...\n" in settings and "zookeeper.connect=...\n" in settings
    assert list(found) == [f"All brokers have the same {key}." for key in ("min.insync.replicas", "super.users", "zookeeper.connect")]
    assert f"1 in {tmp_path}/1.properties; the other brokers have 2." in found["All brokers have the same min.insync.replicas."]


def test_a_plan_takes_the_brokers_settings_beside_a_scenario(write, tmp_path):
    cluster = {"brokers": {"count": 2}, "zookeeper": {"count": 3}, "topics": [{"count": 3, "replication": 2}]}
    scenario = write(GOOD | {"coordination": "zookeeper", "cluster": cluster})
    settings = tmp_path / "server.properties"
    settings.write_text("broker.id=1\nzookeeper.connect=zk:2181\nnum.partitions=20\n")
    text = kraftsim("plan", "migration", settings, scenario, "--no-runs", "--verbose").stdout
    assert "2 brokers, 3 ZooKeeper servers, 3 topics, 3 partitions." in text and "num.partitions=20" in text
    two = kraftsim("plan", "migration", scenario, "migration_plain")
    assert two.returncode == 2 and f"at most one scenario, got {scenario} and migration_plain" in two.stderr
