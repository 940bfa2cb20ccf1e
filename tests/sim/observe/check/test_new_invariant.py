"""An invariant that is written in the file of its subject, as docs/extending.md says, is listed and checked."""

from __future__ import annotations

import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest
from scenario_cli import BIN, ROOT

BUILD = Path(BIN).parents[2]
SOURCES = [
    "observe/check/invariant_info",
    "observe/check/checker",
    "observe/check/ensemble/checker",
    "observe/check/migration/checker",
    "cli/main",
]
LIBRARIES = ["fmt", "mbedcrypto", "yaml-cpp", "archive", "z", "boost_program_options"]


@dataclass(frozen=True)
class Addition:
    """An invariant that any run with this coordination violates."""

    name: str
    coordination: str
    file: str
    insertions: dict[str, str]  # the text to insert before each anchor


ADDITIONS = [
    Addition(
        "NobodyLeads",
        "kraft",
        "detail/raft/roles.hpp",
        {
            "using RoleInvariants": """
                struct NobodyLeads {
                  static constexpr InvariantInfo kInfo{
                      "NobodyLeads", "No node leads.", "A test", kBasic, assumes::kNothing};
                  static constexpr Facets kLooksAt = about::kStanding;
                  Broken check(const Step& step) const {
                    return step.after->role == kraft::raft::Role::kLeader ? failure("as planted") : Broken();
                  }
                };
            """,
            "QuorumStateMatchesDisk, ": "NobodyLeads, ",
        },
    ),
    Addition(
        "NothingCommits",
        "zookeeper",
        "detail/ensemble/history.hpp",
        {
            "using HistoryInvariants": """
                struct NothingCommits {
                  static constexpr InvariantInfo kInfo{
                      "NothingCommits", "No commits.", "A test", kBasic, assumes::kNothing};
                  static bool applies(const Step& step) { return step.has_commits(); }
                  Broken check(const Step&) const { return failure("as planted"); }
                };
            """,
            "MajorityHasCommitted>": "NothingCommits, ",
        },
    ),
    Addition(
        "NothingMigrates",
        "migration",
        "migration/checker.cpp",
        {
            "constexpr InvariantInfo kEquals": """
                constexpr InvariantInfo kNothingMigrates{
                    "NothingMigrates", "Never.", "A test", kBasic, assumes::kNothing};
            """,
            "/// Pairs a descriptor": 'Broken nothing_migrates(const MigrationCluster&) { return "as planted"; }\n',
            "Invariant<kEquals": "Invariant<kNothingMigrates, &Impl::nothing_migrates>, ",
        },
    ),
]
each_addition = pytest.mark.parametrize("addition", ADDITIONS, ids=lambda addition: addition.coordination)


def edited(addition: Addition) -> str:
    text = (ROOT / "sim/observe/check" / addition.file).read_text()
    for anchor, insertion in addition.insertions.items():
        assert text.count(anchor) == 1, anchor
        text = text.replace(anchor, insertion + anchor)
    return text


def listed(program: Path | str) -> set[str]:
    listing = subprocess.check_output([program, "list", "invariants"], text=True)
    return set(re.findall(r"^[A-Z]\w+", listing, re.MULTILINE))


@pytest.fixture(scope="module")
def program(tmp_path_factory) -> Path:
    """The command with all additions. Only the checkers are compiled: of two definitions the linker takes the first."""
    tree = tmp_path_factory.mktemp("invariants")
    for addition in ADDITIONS:
        path = tree / "sim/observe/check" / addition.file
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(edited(addition))
    source = tree / "checkers.cpp"
    source.write_text("".join(f'#include "sim/{name}.cpp"\n' for name in SOURCES))
    includes = [f"-I{folder}" for folder in (tree, ROOT, BUILD / "generated")]
    archives = ["-Wl,--start-group", *BUILD.glob("libkraftsim_*.a"), "-Wl,--end-group"]
    link = ["-Wl,--allow-multiple-definition", *archives, *(f"-l{name}" for name in LIBRARIES)]
    subprocess.run(["g++", "-std=c++23", "-w", *includes, source, *link, "-o", tree / "kraftsim"], check=True)
    return tree / "kraftsim"


def test_no_invariant_is_missing_from_its_list():
    sources = "".join(path.read_text() for path in (ROOT / "sim/observe/check").rglob("*.?pp"))
    declared = set(re.findall(r'constexpr InvariantInfo \w+\{\s*(?:\.name = )?"(\w+)"', sources))
    assert len(declared) > 80
    assert declared <= listed(BIN)


@each_addition
def test_the_addition_applies(addition):
    assert addition.name in edited(addition)


@pytest.mark.nightly
def test_the_additions_are_listed(program):
    assert listed(program) - listed(BIN) == {addition.name for addition in ADDITIONS}


@pytest.mark.nightly
@each_addition
def test_the_addition_fails_a_run(addition, program, tmp_path):
    swarm = [program, "swarm", "--seeds", "1-1", "--jobs", "1", "--coordination", addition.coordination]
    done = subprocess.run(swarm, cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == 1, done.stdout + done.stderr
    assert addition.name in done.stdout
    assert "as planted" in done.stdout
