"""How the commands report an engine, --kafka-home and a failing engine. A mock stands in for the JVM."""

from __future__ import annotations

import json
import shlex
import xml.etree.ElementTree as ElementTree
from pathlib import Path

import pytest
from engine_sandbox import SCENARIO, Sandbox

ENGINE_ERROR = 69
# No run can meet this expectation, so there is something to shrink and to reproduce.
FAILING = SCENARIO | {
    "faults": [{"at": f"{second}s", "pause": {"node": "controller:3", "for": "100ms"}} for second in (1, 2)],
    "expect": [{"metric": "commit_latency", "max": {"below": "1us"}}],
}


@pytest.fixture
def box(tmp_path):
    box = Sandbox(tmp_path)
    box.environment["KRAFTSIM_ENGINE_COMMAND"] = str(box.bin / "engine")
    return box


def kafka_home(box: Sandbox, release: str) -> Path:
    """A distribution for the mock `java`, which reports the content of the Raft jar as its release."""
    box.environment.pop("KRAFTSIM_ENGINE_COMMAND", None)
    libs = box.root / f"kafka {release}" / "libs"
    libs.mkdir(parents=True)
    for module in ("kafka-clients", "kafka-metadata", "kafka-raft", "kafka-server-common", "slf4j-api"):
        (libs / f"{module}-{release}.jar").write_text(release)
    return libs.parent


def reproducible(output: str) -> dict:
    """A JSON result without the wall-clock time."""
    result = json.loads(output)
    del result["wall_ns"]
    return result


def test_a_run_reports_its_engines(box):
    text = " ".join(box.run("run", box.scenario, "--kafka", "4.1").stdout.split())
    assert "which reports Kafka 4.1.0; native on controllers 1 and 2; kafka-raft on controller 3)" in text
    (run,) = json.loads(box.run("run", box.scenario, "--format", "json").stdout)["runs"]
    assert (run["engine"], run["engine_release"], run["known_bugs"]) == ("mixed", "4.4.0", [])
    assert list(run["controller_engines"].values()) == ["native", "native", "kafka-raft"]


def test_a_sweep_keeps_its_runs_and_resumes_after_a_failure(box):
    sweep = ("sweep", box.scenario, "--seeds", "1-4", "--jobs", "1", "--format", "json")
    failed = box.run(*sweep, "--save", "a.runs", "--html", "a.html", MOCK_FAULT="run3:crash")
    assert failed.returncode == ENGINE_ERROR
    assert "kraftsim: seed 3: " in failed.stderr and "after 2 of 4 runs" in failed.stderr
    partial = json.loads(failed.stdout)
    assert partial["interrupted"] and partial["configurations"][0]["runs"] == 2
    assert "Engine: mixed" in (box.root / "a.html").read_text()
    resumed = box.run(*sweep, "--save", "a.runs", MOCK_FAULT="run3:crash")
    merged = box.run("merge", "a.runs", "--format", "json")
    assert reproducible(resumed.stdout) == reproducible(box.run(*sweep).stdout) == reproducible(merged.stdout)
    assert json.loads(resumed.stdout)["configurations"][0]["engine_release"] == "4.4.0"


def test_all_workers_stop_with_one_message(box):
    done = box.run("sweep", box.scenario, "--seeds", "1-100000", "--jobs", "3", "-q", MOCK_FAULT="run1:crash")
    assert (done.returncode, done.stdout) == (ENGINE_ERROR, "")
    assert done.stderr.count("kraftsim:") == 1


def test_a_run_keeps_the_mode_that_finished(box):
    box.scenario.write_text(json.dumps(SCENARIO | {"coordination": ["zookeeper", "kraft"], "cluster": {}}))
    done = box.run("run", box.scenario, "--engine", "kafka-raft", "--format", "json", MOCK_FAULT="run1:crash")
    assert done.returncode == ENGINE_ERROR
    assert [run["coordination"] for run in json.loads(done.stdout)["runs"]] == ["zookeeper"]


def test_compare_takes_the_engine_as_its_variant_and_keeps_finished_runs(box):
    options = ("--variant", "native: /cluster/nodes/controller:3/engine=native", "--seeds", "1-3")
    options += ("--jobs", "1", "--format", "json")
    configurations = json.loads(box.run("compare", box.scenario, *options).stdout)["configurations"]
    assert {each["configuration"]: each["engine"] for each in configurations} == {
        "baseline": "mixed",
        "native": "native",
    }
    failed = box.run("compare", box.scenario, *options, MOCK_FAULT="run3:exit")
    assert failed.returncode == ENGINE_ERROR
    assert [each["runs"] for each in json.loads(failed.stdout)["configurations"]] == [2, 0]


def test_compare_applies_the_release_to_every_configuration(box):
    options = ("--kafka", "4.1.1", "--variant", "/duration=4s", "--seeds", "1-2", "--format", "json")
    configurations = json.loads(box.run("compare", box.scenario, *options).stdout)["configurations"]
    assert [each["engine_release"] for each in configurations] == ["4.1.1", "4.1.1"]


def test_tune_stops(box):
    pauses = [{"at": "1s", "every": "1s", "pause": {"node": "active_controller", "for": "10ms"}}]
    box.scenario.write_text(json.dumps(SCENARIO | {"faults": pauses}))
    done = box.run("tune", box.scenario, "--jobs", "1", "--format", "json", MOCK_FAULT="run1:crash")
    assert done.returncode == ENGINE_ERROR
    result = json.loads(done.stdout)
    assert result["interrupted"] and result["chosen_ns"] is None


def test_a_swarm_reports_its_finished_runs(box):
    options = ("--engine", "mixed", "--kafka", "4.1.1", "--seeds", "1-5", "--jobs", "1", "--junit", "swarm.xml")
    done = box.run("swarm", *options, "--format", "json", MOCK_FAULT="hello:exit")
    assert done.returncode == ENGINE_ERROR
    result = json.loads(done.stdout)
    assert (result["engine"], result["engine_release"], result["interrupted"]) == ("mixed", "4.1.1", True)
    assert "exited with status 7" in result["engine_error"]
    suite = ElementTree.parse(box.root / "swarm.xml").find("testsuite")
    assert suite.get("errors") == "1" and suite.find("properties/property[@name='engine']").get("value") == "mixed"


def test_shrink_saves_the_smallest_scenario_so_far(box):
    box.scenario.write_text(json.dumps(FAILING))
    done = box.run("shrink", box.scenario, "--kafka", "4.1", "--out", "small.json", MOCK_FAULT="run4:crash")
    assert done.returncode == ENGINE_ERROR and "saved in small.json" in done.stderr
    assert json.loads((box.root / "small.json").read_text())["kafka"] == "4.1.0"
    replayed = box.run("replay", "small.json")
    assert replayed.returncode == 1 and "with the same digest" in " ".join(replayed.stdout.split())


@pytest.mark.parametrize(("jars", "release"), [("4.1.1", "4.1.1"), ("4.2.9", "4.2.2"), ("9.0.0-SNAPSHOT", "4.4.0")])
def test_the_kafka_home_selects_the_release(box, jars, release):
    done = box.run("materialise", box.scenario, "--kafka-home", kafka_home(box, jars))
    assert json.loads(done.stdout)["kafka"] == release


def test_a_kafka_home_that_conflicts_or_is_unused_is_refused(box):
    home = kafka_home(box, "4.1.1")
    box.scenario.write_text(json.dumps(SCENARIO | {"kafka": "4.1"}))
    assert box.run("check", box.scenario, "--kafka-home", home).returncode == 0
    unused = box.run("run", box.scenario, "--kafka-home", home, "--engine", "native")
    assert unused.returncode == 2 and "add --engine kafka" in unused.stderr
    box.scenario.write_text(json.dumps(SCENARIO | {"kafka": "4.1.0"}))
    conflict = box.run("run", box.scenario, "--kafka-home", home)
    assert conflict.returncode == 3 and "error: /kafka: expected release 4.1.1" in conflict.stderr
    assert box.run("swarm", "--engine", "kafka", "--kafka", "4.2", "--kafka-home", home).returncode == 2


def test_saved_runs_and_reproduction_lines_carry_the_kafka_home(box):
    box.scenario.write_text(json.dumps(FAILING))
    sweep = ("sweep", box.scenario, "--seeds", "1-2", "--jobs", "1", "--save", "a.runs", "--format", "json")
    swept = box.run(*sweep, "--kafka-home", kafka_home(box, "4.5.0-SNAPSHOT"))
    assert reproducible(box.run("merge", "a.runs", "--format", "json").stdout) == reproducible(swept.stdout)
    failure = json.loads(swept.stdout)["configurations"][0]["failures"][0]
    (run,) = json.loads(box.run(*shlex.split(failure["command"])[1:], "--format", "json").stdout)["runs"]
    assert (run["digest"], run["engine_release"]) == (failure["digest"], "4.5.0-SNAPSHOT")
    other_jars = box.run(*sweep, "--kafka-home", kafka_home(box, "4.4.0"))
    assert other_jars.returncode == 74 and "another sweep" in other_jars.stderr


def test_a_report_names_the_program_that_ran(box):
    box.scenario.write_text(json.dumps(FAILING))
    program = box.environment["KRAFTSIM_ENGINE_COMMAND"]
    text = " ".join(box.run("run", box.scenario).stdout.split())
    assert program in text and "Apache Kafka" not in text
    swept = json.loads(box.run("sweep", box.scenario, "--seeds", "1", "--format", "json").stdout)
    failure = swept["configurations"][0]["failures"][0]
    assert failure["command"].startswith(f"KRAFTSIM_ENGINE_COMMAND={shlex.quote(program)} ")


def test_an_unused_program_causes_a_warning(box):
    assert "KRAFTSIM_ENGINE_COMMAND is not used" in box.run("run", box.scenario, "--engine", "native").stderr


def test_a_replay_names_the_jars_that_a_failure_was_saved_with(box):
    box.scenario.write_text(json.dumps(FAILING))
    home = kafka_home(box, "4.4.0")
    assert box.run("shrink", box.scenario, "--kafka-home", home, "--out", "small.json").returncode == 1
    assert "Saved with" not in box.run("replay", "small.json", "--kafka-home", home).stdout
    (home / "libs/kafka-metadata-4.4.0.jar").write_text("patched")
    replayed = " ".join(box.run("replay", "small.json", "--kafka-home", home).stdout.split())
    assert "Saved with Kafka 4.4.0 (jars " in replayed and "simulator" not in replayed
