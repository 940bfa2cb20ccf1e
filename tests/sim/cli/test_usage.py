"""Help, usage errors and `kraftsim version`."""

from __future__ import annotations

import json
import re
import subprocess

import pytest
from cli_process import BIN, BOTH, ROOT, SMALL, kraftsim

VERBS = ("run", "init", "sweep", "merge", "compare", "tune", "explain", "swarm", "shrink", "replay", "materialise", "check", "diff",
         "list", "schema", "version", "import", "calibrate", "log", "quorum", "metadata", "storage", "plan")


def test_without_arguments_it_teaches():
    done = kraftsim()
    assert done.returncode == 2 and done.stdout == "" and "usage: kraftsim <command>" in done.stderr
    assert kraftsim("help").stdout == kraftsim("--help").stdout == done.stderr


@pytest.mark.parametrize("verb", VERBS)
def test_help_has_examples_that_are_commands(verb):
    done = kraftsim("help", verb)
    assert done.returncode == 0 and done.stdout == kraftsim(verb, "--help").stdout
    assert done.stdout.startswith(f"usage: kraftsim {verb}")
    examples = re.findall(rf"^  kraftsim {verb}\b.*$", done.stdout, re.M)
    assert examples
    for option in re.findall(r"--[a-z-]+", " ".join(examples)):
        assert re.search(rf"^  .*{option}\b", done.stdout[done.stdout.index("Options:"):], re.M), option


@pytest.mark.parametrize(("arguments", "said"), [
    (["rnu", SMALL], "there is no command 'rnu'; did you mean run?"),
    (["--seed", "7", "run", SMALL], "the command comes first"),
    (["run"], "'run' needs FILE"),
    (["storage", "format"], "--config FILE"),
    (["storage", "info", "-s"], "--standalone is for 'storage format'"),
    (["run", SMALL, SMALL], "'run' takes no further argument: "),
    (["run", SMALL, "--sede=1"], "there is no option '--sede'; did you mean --seed?"),
    (["run", SMALL, "--se=7"], "there is no option '--se'"),
    (["run", SMALL, "--seed=-1"], "'-1' is no seed"),
    (["run", SMALL, "--seed=1.5"], "'1.5' is no seed"),
    (["run", SMALL, "--seed=18446744073709551616"], "is no seed"),
    (["run", SMALL, "--seed=1", "--seed=2"], "more than once"),
    (["run", SMALL, "--format", "xml"], "--format xml: it is one of text, json, csv"),
    (["run", SMALL, "--coordination", "raft"], "--coordination raft: it is one of kraft, zookeeper"),
    (["run", SMALL, "--set", "/duration"], "--set /duration: write a JSON pointer and a value"),
    (["run", SMALL, "--color", "yes"], "--color yes: it is one of auto, always, never"),
    (["run", SMALL, "--trace", "/nowhere/trace"], "--trace /nowhere/trace: there is no folder '/nowhere'"),
    (["diff", SMALL, "--format", "csv"], "there is no option '--format'"),
    (["check", SMALL, "--format", "csv"], "--format csv: it is one of text, json"),
    (["sweep", SMALL, "--seeds", "9-1"], "'9-1': the first seed is larger than the last"),
    (["sweep", SMALL, "--seeds", "1-x"], "'1-x' is no range of seeds"),
    (["sweep", SMALL, "--jobs", "-3"], "kraftsim: "),
    (["explain", SMALL, "--what", "controller_lots"], "did you mean controller_lost?"),
    (["explain", SMALL, "--what", "records_lost"], "this run has no 'records_lost'"),
    (["explain", SMALL, "--metric", "speed"], "--metric speed: there is none"),
    (["explain", "sweeps", SMALL], "'sweeps': write FILE, or sweep FILE"),
    (["swarm", SMALL], "'swarm' takes no further argument: "),
    (["swarm", "--for", "10"], "--for 10: "),
    (["swarm", "--for", "0s"], "--for 0s: it must be more than 0"),
    (["swarm", "--seeds", "1", "--shrink-for", "soon"], "--shrink-for soon: "),
    (["swarm", "--seeds", "1", "--junit", "/nowhere/x.xml"], "--junit /nowhere/x.xml: there is no folder"),
    (["shrink", SMALL, "--out", "scenarios"], "--out scenarios: this is a folder"),
    (["help", "run", "sweep"], "'help' takes no further argument: 'sweep'"),
    (["compare", SMALL], "there is nothing to compare with"),
    (["compare", SMALL, "--design", "count=5"], "--design count=5: write settings"),
    (["compare", SMALL, "--design", "five:count=5"], "--design five:count=5: write settings"),
    (["compare", SMALL, BOTH, "--design", "/duration=10s"], "--design changes one scenario"),
    (["compare", BOTH, "--limit", "elected"], "--limit elected: say by how much a design may be worse"),
    (["compare", BOTH, "--limit", "elected=fast"], "elected=10% or elected=500ms"),
    (["compare", BOTH, "--metric", "speed"], "--metric speed: there is no such metric"),
    (["compare", BOTH, "--find", "0.1"], "--find 0.1: write a share"),
    (["tune", SMALL], "ends a process, and a failover after it is no false one"),
    (["tune", "gc_mixture"], "does not go on to the end"),
    (["tune", "controllers_with_gc", "--false-failovers", "never"], "from 1/week to 60/hour"),
    (["list", "metricks"], "did you mean metrics?"),
    (["schema", "scenarios"], "did you mean scenario?"),
])
def test_usage_errors(arguments, said):
    done = kraftsim(*arguments)
    assert done.returncode == 2, done.stderr
    assert said in done.stderr and done.stdout == ""


def test_commit_hashes_and_hexadecimal_are_seeds():
    commit = "0123456789abcdef0123456789abcdef01234567"
    shown = [json.loads(kraftsim("run", SMALL, "--seed", seed, "--format", "json").stdout)["seed"]
             for seed in (commit, "0x123456789abcdef", str(0x123456789ABCDEF))]
    assert shown == [str(0x123456789ABCDEF)] * 3


def test_what_cannot_be_written_is_said():
    with open("/dev/full", "w") as full:
        done = subprocess.run([BIN, "run", SMALL, "--quiet"], cwd=ROOT, stdout=full, stderr=subprocess.PIPE, text=True)
    assert done.returncode == 74 and done.stderr == "kraftsim: stdout cannot be written: No space left on device\n"
    assert kraftsim("run", SMALL, "--quiet", "--trace", "/dev/full").returncode == 74


def test_version():
    assert re.match(r"kraftsim \d+\.\d+\.\d+ \(", kraftsim("version").stdout)
    assert kraftsim("--version").stdout == kraftsim("version").stdout
    assert json.loads(kraftsim("version", "--json").stdout)["scenario_version"] == 1
