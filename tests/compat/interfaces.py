"""Observes the interfaces of a build. `interfaces.py COMMIT` adds them to released_interfaces.json."""

import atexit
import functools
import inspect
import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

import kraftsim

HERE = Path(__file__).resolve().parent
BIN = os.environ.get("KRAFTSIM_BIN", str(HERE.parents[1] / "build/release/sim/cli/kraftsim"))
FAILING = '--set /expect=[{"metric":"unavailable_controller","max":{"below":"1ms"}}]'
JSON_COMMANDS = {  # run among the files of b9e999cf/saved
    "run": f"run demo {FAILING}",
    "sweep": f"sweep demo --seeds 1-2 --samples {FAILING}",
    "compare": f"compare demo --seeds 1-2 --samples {FAILING}",
    "swarm": "swarm --seeds 1",
    "explore": "explore operation_add_voter --faults crash --from 1s --to 1001ms",
    "assess": "assess strimzi.yaml --seeds 1 --only crash --no-suggestions",
    "explain": "explain election_leader_killed --coordination kraft --reruns 4 --forks 0",
    "incident": "incident logs",
    "quorum": "quorum describe strimzi.yaml",
    "plan": "plan migration demo --no-runs",
    "check": "check strimzi.yaml",
    **{f"list {topic}": f"list {topic}" for topic in ("scenarios", "faults", "metrics", "tables", "config")},
}
# Keys that depend on what happened in the runs: error codes, coverage markers, generated scenarios and the like.
DATA_KEYS = re.compile(
    r".+/(errors|happened|scenario|overrides/value)/|/(tried/faults|runs_with_\w+|inconclusive|passed_with)/"
)


@functools.cache
def inputs():
    folder = tempfile.TemporaryDirectory()
    atexit.register(folder.cleanup)
    with tarfile.open(HERE / "released_scenarios.tar.xz") as archive:
        archive.extractall(folder.name, [member for member in archive if member.name.startswith("b9e999cf/saved/")])
    return Path(folder.name, "b9e999cf/saved")


@functools.cache
def output(*arguments):
    return subprocess.run([BIN, *arguments], cwd=inputs(), capture_output=True, text=True, timeout=300).stdout


def keys(value, prefix=""):
    """JSON pointers without list indices."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield f"{prefix}/{key}"
            yield from keys(inner, f"{prefix}/{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from keys(inner, prefix)


@functools.cache
def json_keys(command):
    return set(keys(json.loads(output(*JSON_COMMANDS[command].split(), "--format", "json"))))


def flags(command):
    usage, options = output("help", command).split("\nOptions:")
    assert usage.startswith(f"usage: kraftsim {command}")
    declared = re.findall(r"^  (-\S+)(?: \[ (--\S+))?", options, re.MULTILINE)
    return {flag for pair in declared for flag in pair if flag}


def csv_rows(command):
    return [line.split(",") for line in output(command, "demo", "--seeds", "1", "--format", "csv").splitlines()]


def tables():
    timeline = kraftsim.sweep("election_leader_killed", "1", coordination="kraft").timeline
    return {name: list(table) for name, table in timeline.items()}


def scenario_keys():
    return {key.rpartition("/")[2] for key in keys(json.loads(output("schema"))) if re.search(r"/properties/\w+$", key)}


def pointer_columns():
    """The keys of a scenario, by how the command and Python name the column of a grid over that key."""
    names = sorted(scenario_keys())
    short = set(kraftsim._core.column_names([f"/{name}" for name in names])) & set(names)
    return {"last_segment": sorted(short), "whole_pointer": sorted(set(names) - short)}


def python_object(name):
    return functools.reduce(lambda owner, part: getattr(owner, part, None), name.split("."), kraftsim)


def python_members(name):
    """The arguments of a function, or the public attributes of a class or module."""
    found = python_object(name)
    assert found is not None, name
    if inspect.isfunction(found):
        return list(inspect.signature(found).parameters)
    known = kraftsim.run("demo", coordination="kraft") if name == "Run" else found
    return sorted({*dir(known), *getattr(known, "__annotations__", ())})


def positional_arguments(name):
    parameters = inspect.signature(python_object(name)).parameters.values()
    return [parameter.name for parameter in parameters if parameter.kind <= parameter.POSITIONAL_OR_KEYWORD]


def python_names(names):
    """These names with their members, then the methods of the classes and the definitions of the modules among them."""
    for name in names:
        found = python_object(name)
        members = [member for member in python_members(name) if not member.startswith("_")]
        if inspect.ismodule(found):
            members = [one for one in members if getattr(getattr(found, one), "__module__", "") == found.__name__]
        elif inspect.isclass(found):
            inherited = {
                one for base in found.__mro__ if not base.__module__.startswith("kraftsim") for one in dir(base)
            }
            members = [one for one in members if one not in inherited]
        yield name, members
        if not inspect.isfunction(found):
            inner = {f"{name}.{member}": getattr(found, member, None) for member in members}
            yield from python_names(
                key for key, one in inner.items() if inspect.isfunction(one) or inspect.isclass(one)
            )


def observe(earlier):
    """JSON keys that one of the earlier releases has are left out."""

    def new_keys(command):
        added = json_keys(command).difference(*(release["json_keys"].get(command, ()) for release in earlier))
        return sorted(key for key in added if not DATA_KEYS.match(key))

    commands = [one["name"] for group in json.loads(output("help", "--json"))["groups"] for one in group["commands"]]
    python = dict(python_names(kraftsim.__all__))
    return {
        "commands": {command: sorted(flags(command)) for command in sorted(commands)},
        "json_keys": {command: new_keys(command) for command in JSON_COMMANDS},
        "metrics": [metric.name for metric in kraftsim.metrics()],
        "csv_header": {command: csv_rows(command)[0] for command in ("sweep", "compare")},
        "tables": tables(),
        "pointer_columns": pointer_columns(),
        "python": python,
        "positional": {
            name: arguments
            for name in python
            if inspect.isfunction(python_object(name))
            and (arguments := positional_arguments(name)) not in ([], ["self"])
        },
    }


def formatted(value, indent=""):
    """JSON with each list on one line."""
    if not isinstance(value, dict):
        return json.dumps(value)
    lines = (f'{indent}  "{key}": {formatted(inner, indent + "  ")}' for key, inner in value.items())
    return "{\n" + ",\n".join(lines) + f"\n{indent}}}"


if __name__ == "__main__":
    [commit], path = sys.argv[1:], HERE / "released_interfaces.json"
    releases = json.loads(path.read_text())
    if commit in releases or not json.loads(output("version", "--json"))["commit"].startswith(commit):
        sys.exit(f"expected a build of {commit}, and no record of that release yet")
    path.write_text(formatted(releases | {commit: observe(releases.values())}) + "\n")
