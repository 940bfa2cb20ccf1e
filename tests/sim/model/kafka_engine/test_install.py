"""`kraftsim engine` and --kafka-home, with stand-ins for Java and Maven, and once with the real ones."""

import json
import os
import shutil
import signal
from pathlib import Path

import pytest
from cli_process import kraftsim
from engine_sandbox import SCENARIO, Sandbox, wait_until

USAGE_ERROR = 2
ENGINE_ERROR = 69
VERDICTS = (0, 1, 4)
MODULES = ("clients", "metadata", "raft", "server-common")


@pytest.fixture
def box(tmp_path):
    return Sandbox(tmp_path)


def assert_fails(done, status, *messages):
    assert done.returncode == status, done.stdout + done.stderr
    assert all(message in done.stderr for message in messages), done.stderr


def make_jars(directory, release, names):
    directory.mkdir(parents=True, exist_ok=True)
    for name in names:
        (directory / f"{name}.jar").write_text(release)


def distribution(box, release):
    names = [f"kafka-{module}-{release}" for module in MODULES] + ["slf4j-api-1.7.36"]
    make_jars(box.root / "kafka/libs", release, names)
    return box.root / "kafka"


def test_install_list_and_remove(box):
    first = box.run("engine", "install", "4.1", "3.9.2", "--format", "json")
    assert [entry["release"] for entry in json.loads(first.stdout)["installed"]] == ["4.1.0", "3.9.2"]
    assert "fetching" in first.stderr and "building" in first.stderr
    assert box.installed() == ["3.9.2", "4.1.0"]
    assert "3.9.2    installed" in box.run("engine", "list").stdout

    (box.bin / "mvn").unlink()
    assert box.run("engine", "install", "4.1.0").returncode == 0
    assert len(box.calls("build")) == 2

    assert json.loads(box.run("engine", "remove", "4.1", "4.4.0", "--format", "json").stdout) == {"removed": ["4.1.0"]}
    assert box.installed() == ["3.9.2"]


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["install", "4.4.0", "3.8.1"], "does not support the release '3.8.1'"),
        (["remove", "../jdk"], "does not support the release"),
        (["install", ""], "expected a release"),
        (["remove"], "requires RELEASE"),
        (["list", "4.4.0"], "too many arguments"),
        (["instal"], "did you mean"),
    ],
)
def test_usage_errors_change_nothing(box, arguments, message):
    assert_fails(box.run("engine", *arguments), USAGE_ERROR, message)
    assert not box.cache.exists()


@pytest.mark.parametrize(
    ("missing", "environment", "message"),
    [
        ("java", {}, "no 'java' in PATH"),
        ("javac", {}, "is a runtime (JRE)"),
        ("mvn", {}, "no 'mvn' in PATH"),
        ("engine", {"MOCK_FAULT": "fetch:checksum"}, "Checksum validation failed"),
        ("engine", {"JAVA_HOME": "absent"}, "JAVA_HOME is 'absent'"),
        ("engine", {"MOCK_JAVA_VERSION": "21.0.4"}, "found Java 21.0.4"),
        ("engine", {"MOCK_JAVA_VERSION": "1.8.0_292"}, "found Java 1.8.0_292"),
        ("engine", {"MOCK_FAULT": "fetch:unresolved"}, "Could not resolve dependencies"),
        ("engine", {"MOCK_FAULT": "build:exit"}, "cannot build the host"),
        ("engine", {"MOCK_FAULT": "hello:version"}, "protocol version"),
        ("engine", {"KRAFTSIM_ENGINE_DIR": "scenario.json/cache"}, "Set KRAFTSIM_ENGINE_DIR"),
        ("engine", {"KRAFTSIM_ENGINE_DIR": "a:b"}, "contains a colon"),
    ],
)
def test_a_failed_install_names_the_cause_and_leaves_nothing(box, missing, environment, message):
    (box.bin / missing).unlink()
    assert_fails(box.run("engine", "install", **environment), ENGINE_ERROR, message)
    assert not list(box.cache.glob("*/"))


@pytest.mark.parametrize(("step", "sent", "status"), [("fetch", signal.SIGINT, 130), ("build", signal.SIGKILL, -9)])
def test_an_interrupted_install_can_be_repeated(box, step, sent, status):
    process = box.start("engine", "install", MOCK_FAULT=f"{step}:hang")
    wait_until(lambda: box.calls("hang"))
    os.killpg(process.pid, sent)
    assert box.finish(process).returncode == status
    assert box.installed() == []
    assert box.run("engine", "install").returncode == 0
    assert [path.name for path in box.cache.glob("*/")] == ["engine-4.4.0"]


def test_an_install_asks_again_for_a_file_that_a_mirror_once_lacked(box):
    assert box.run("engine", "install", "4.4.0", MOCK_FAULT="fetch:cached_miss").returncode == 0


def test_concurrent_installs_fetch_once(box):
    processes = [box.start("engine", "install", MOCK_FAULT="fetch:slow") for _ in range(3)]
    assert [box.finish(process).returncode for process in processes] == [0, 0, 0]
    assert len(box.calls("fetch")) == len(box.calls("build")) == 1


def test_a_run_never_downloads(box):
    box.run("engine", "install", "3.9.2")
    done = box.run("run", box.scenario, "--kafka", "4.1.1")
    assert_fails(done, ENGINE_ERROR, "kraftsim engine install 4.1.1", "cache: 3.9.2")
    assert len(box.calls("fetch")) == 1


def test_a_run_builds_the_host_of_a_new_kraftsim_version_and_needs_no_compiler_afterwards(box):
    box.run("engine", "install")
    (host,) = box.cache.glob("*/host-*/")
    outdated = host.rename(host.with_name("host-of-an-earlier-version"))
    os.utime(outdated, (0, 0))
    assert box.run("run", box.scenario).returncode in VERDICTS
    assert list(box.cache.glob("*/host-*/")) == [host]
    (box.bin / "javac").unlink()
    assert box.run("run", box.scenario).returncode in VERDICTS
    assert (len(box.calls("fetch")), len(box.calls("build"))) == (1, 2)


def test_only_the_engines_own_variable_adds_jvm_options(box):
    injected = dict.fromkeys(["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"], "-verbose:gc")
    box.run("engine", "install", KRAFTSIM_ENGINE_JAVA_OPTIONS="-Xmx2g  -Xss4m", **injected)
    assert not injected.keys() & box.calls("engine")[0]["environment"]
    assert box.calls("java")[0]["arguments"][-5:-2] == ["-Xmx2g", "-Xss4m", "-cp"]


def test_a_distribution_is_used_without_its_logging_backends(box):
    home = distribution(box, "4.1.1")
    wanted = sorted(map(str, home.glob("libs/*")))
    make_jars(home / "libs", "", ["log4j-slf4j-impl-2.24.3", "slf4j-reload4j-1.7.36", "reload4j-1.2.25"])
    before = sorted(home.rglob("*"))
    for _ in range(2):
        assert box.run("run", box.scenario, "--kafka-home", "kafka").returncode in VERDICTS
    assert [call["jars"] for call in box.calls("build")] == [wanted]
    assert box.calls("java")[-1]["jars"] == wanted
    assert sorted(home.rglob("*")) == before and not box.calls("fetch")

    (home / "libs/kafka-raft-4.1.1.jar").write_text("4.1.1 with a patch")
    assert box.run("run", box.scenario, "--kafka-home", home).returncode in VERDICTS
    assert len(box.calls("build")) == 2


def test_a_source_tree_prefers_each_modules_own_jar(box):
    tree, release = box.root / "kafka", "4.5.0-SNAPSHOT"
    for module in MODULES:
        jar = f"kafka-{module}-{release}"
        make_jars(tree / module / "build/libs", release, [jar, f"{jar}-test", f"{jar}-sources"])
    make_jars(tree / "storage/api/build/libs", release, [f"kafka-storage-api-{release}"])
    make_jars(tree / "core/build/dependant-libs-2.13.16", "outdated", [f"kafka-raft-{release}", "slf4j-api-1.7.36"])
    done = box.run("run", box.scenario, "--kafka-home", tree)
    assert done.returncode in VERDICTS, done.stderr
    directories = [str(Path(jar).relative_to(tree)).partition("/build/")[0] for jar in box.calls("java")[-1]["jars"]]
    assert directories == [*MODULES, "storage/api", "core"]


@pytest.mark.parametrize(
    ("release", "spoil", "message"),
    [
        ("4.1.1", shutil.rmtree, "cannot be opened"),
        ("4.1.1", lambda home: shutil.rmtree(home / "libs"), "has no Kafka jars"),
        ("4.1.1", lambda home: (home / "libs/kafka-metadata-4.1.1.jar").unlink(), "no kafka-metadata jar"),
        ("4.1.1", lambda home: (home / "libs/kafka-raft-4.2.0.jar").touch(), "several Kafka releases: 4.1.1, 4.2.0"),
        ("4.1.1", lambda home: (home / "libs/kafka-raft-4.1.1.jar").write_text("4.2.0"), "they are Kafka 4.2.0"),
        ("3.8.1", lambda home: None, "holds Kafka 3.8.1; the engine needs 3.9.0 or later"),
        ("7.9.0-ccs", lambda home: None, "Confluent Platform"),
    ],
)
def test_an_unusable_kafka_home_is_refused(box, release, spoil, message):
    spoil(distribution(box, release))
    done = box.run("run", box.scenario, "--kafka-home", "kafka")
    assert done.returncode in (USAGE_ERROR, ENGINE_ERROR) and message in done.stderr, done.stderr


@pytest.mark.engine
def test_real_jars_give_the_same_run_from_the_cache_and_from_a_kafka_home(kafka_engine, tmp_path):
    kafka_engine("4.4.0")
    listed = json.loads(kraftsim("engine", "list", "--format", "json").stdout)["installed"]
    (directory,) = (entry["directory"] for entry in listed if entry["release"] == "4.4.0")
    home = tmp_path / "kafka 4.4.0"
    shutil.copytree(Path(directory, "jars"), home / "libs")
    scenario = tmp_path / "scenario.json"
    scenario.write_text(json.dumps(SCENARIO))

    def digest(*options, **environment):
        done = kraftsim("run", scenario, "--seed", "1", "--format", "json", *options, **environment)
        assert done.returncode == 0, done.stderr
        return json.loads(done.stdout)["runs"][0]["digest"]

    elsewhere = {"KRAFTSIM_ENGINE_DIR": str(tmp_path / "empty cache"), "JAVA_TOOL_OPTIONS": "-verbose:class"}
    assert digest("--kafka-home", home, **elsewhere) == digest()
