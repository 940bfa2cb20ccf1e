"""A fault type and a scenario key that are added as docs/extending.md says reach every command that should have them.

Either changes a type that most of the program includes, so the nightly tests build the command from an edited copy.
"""

import json
import shutil
import subprocess

import pytest
from scenario_cli import ROOT

FAULT_HEADER = """
#pragma once
#include "sim/model/faults/applied_fault.hpp"
#include "sim/model/faults/fault_keys.hpp"
#include "sim/model/spec/fault_words.hpp"
namespace kraftsim::cluster {
struct LostNameFault {
  Targets node{};
  Span length{};
  static constexpr FaultInfo kInfo{"lost_name", "Loses a name.", R"({"node": "broker:1", "for": "8s"})"};
  static constexpr FaultUse kUse{UseLevel::kOnRequest, 99, 1, OnBrokers::kAlways};
  static FaultTraits traits() {
    return {FaultScope::kProcess, Mechanism::kDnsFailure, Termination::kNone,
            LostData::kNone, Persistence::kDegradation, FaultModes::kAll};
  }
  static void randomize(kraft::Rng&) {}
  void keys(Keys& keys) {
    keys.targets(kNode, node.targets);
    keys.span(kForOrToTheEnd, length);
  }
  std::string text() const { return "lost name of " + line(node); }
  static std::string told(const Telling& of) { return "the name of " + of.names() + " is lost"; }
  static void set(ControlPlane& plane, NodeId node, const LostNameFault* to);
  friend bool operator==(const LostNameFault&, const LostNameFault&) = default;
};
}
"""
FAULT_SOURCE = """
#include "sim/model/faults/fault_name.hpp"
#include "sim/model/faults/detail/fault_context.hpp"
void kraftsim::cluster::LostNameFault::set(ControlPlane& plane, NodeId node, const LostNameFault* to) {
  plane.world().fail_name(node, to != nullptr);
}
"""
NEW_FILES = {"sim/model/faults/fault_name.hpp": FAULT_HEADER, "sim/model/faults/fault_name.cpp": FAULT_SOURCE}
# By file, the text to insert after each anchor. The key has a member, a declaration and one use.
INSERTIONS = {
    "sim/model/faults/fault.hpp": {
        "#pragma once\n": '#include "sim/model/faults/fault_name.hpp"\n',
        "ReplaceFault, BlockPortFault": ", LostNameFault",
    },
    "sim/model/spec/spec.hpp": {"struct CreateTopicsLoad {\n": "std::int32_t surplus = 0;\n"},
    "sim/scenario/detail/cluster_keys.cpp": {
        '"Creates topics at a constant rate.");\n': 'keys.integer({.name = "surplus"}, load.surplus, "More.");\n'
    },
    "sim/run/client_load.cpp": {".partitions = what.partitions": " + what.surplus"},
}
CLUSTER = {"version": 1, "description": "d", "duration": "2s", "cluster": {"brokers": {"count": 1}}}
FAULT = {"lost_name": {"node": "broker:1", "for": "1s"}}
FAILED, INVALID_SCENARIO = 1, 3


def edited(name):
    text = (ROOT / name).read_text()
    for anchor, insertion in INSERTIONS[name].items():
        assert text.count(anchor) == 1, anchor
        text = text.replace(anchor, anchor + insertion)
    return text


@pytest.mark.parametrize("name", INSERTIONS)
def test_the_additions_apply(name):
    assert all(insertion in edited(name) for insertion in INSERTIONS[name].values())


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    tree = tmp_path_factory.mktemp("recipes")
    for folder in ("cmake", "core", "sim", "engines", "scenarios", "python", "data", "tools"):
        shutil.copytree(ROOT / folder, tree / folder)
    shutil.copy(ROOT / "CMakeLists.txt", tree)
    for name, text in (NEW_FILES | {name: edited(name) for name in INSERTIONS}).items():
        (tree / name).write_text(text)
    options = ["-DCMAKE_BUILD_TYPE=None", "-DKRAFTSIM_TESTS=OFF"]
    subprocess.run(["cmake", "-G", "Ninja", "-B", "build", *options], cwd=tree, check=True)
    subprocess.run(["ninja", "-C", "build", "kraftsim"], cwd=tree, check=True)
    return tree / "build/sim/cli/kraftsim"


@pytest.mark.nightly
def test_the_additions_reach_every_command(program, tmp_path):
    """One test, so that parallel workers do not build the command twice."""

    def output(*arguments, code=0, **members):
        (tmp_path / "s.json").write_text(json.dumps(CLUSTER | members))
        done = subprocess.run([program, *arguments], cwd=tmp_path, capture_output=True, text=True, check=False)
        assert done.returncode == code, done.stdout + done.stderr
        return done.stdout + done.stderr

    assert "Loses a name." in output("list", "faults", "--format", "json")
    assert "Loses a name." in output("schema")
    assert "the name of broker 1 is lost" in output("run", "s.json", faults=[{"at": "1s"} | FAULT])
    assert "lost_name" in output("swarm", "s.json", "--faults", "lost_name", "--seeds", "1", "--print")
    assert "lost_name" in output("explore", "s.json", "--faults", "lost_name", duration="100ms")
    rates = [{"rate": "1/year"} | FAULT]
    assert "lost name" in output("forecast", "s.json", "--episodes", "20", "--verbose", failure_rates=rates)

    def load(**keys):
        return [{"create_topics": {"every": "500ms"} | keys}]

    def digest(**keys):
        return json.loads(output("run", "s.json", "--format", "json", "--quiet", workload=load(**keys)))["runs"][0][
            "digest"
        ]

    assert '"surplus"' in output("schema")
    assert digest(surplus=2) == digest(partitions=3) != digest()
    assert "'surplus'" in output("run", "s.json", code=INVALID_SCENARIO, workload=load(surpls=2))
    assert "/surplus" in output("run", "s.json", code=INVALID_SCENARIO, workload=load(surplus=True))
    crash = {"at": "1900ms", "crash": {"node": "coordinator:leader", "restart_after": "10s"}}
    failing = {"workload": load(surplus=2), "faults": [crash], "liveness": {"bound": "1ms"}}
    output("shrink", "s.json", "--out", "small.json", code=FAILED, **failing)
    assert "surplus" not in (tmp_path / "small.json").read_text()
