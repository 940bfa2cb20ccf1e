"""For generated scenarios and options, the command and Python give the same digests, verdicts and caveats.

KRAFTSIM_PROPERTY_SEEDS sets the number of cases in each metadata mode, and KRAFTSIM_PROPERTY_FIRST_SEED the first one.
The seed of a case decides whether it is a run, a sweep, a comparison or a swarm.
"""

from __future__ import annotations

import json
import os
import random
import shlex
import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import kraftsim
import pytest
from json_results import without

FIRST_SEED = int(os.environ.get("KRAFTSIM_PROPERTY_FIRST_SEED", "1"))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get("KRAFTSIM_PROPERTY_SEEDS", "20")))
VERDICTS = {0: "passed", 1: "failed", 4: "inconclusive"}
VALUES: dict[str, list[Any]] = {
    "/warm_up": ["1s", "2500ms", {"uniform": ["0s", "3s"]}],
    "/duration": ["5s", "8s", "13s"],
    "/faults/0/at": ["0s", "1s", "2s"],
    "/cluster/brokers/count": [2, 3, 4],
    "/cluster/topics/0/partitions": [1, 2, 5],
    "controller.quorum.fetch.timeout.ms": [900, 1500, 3000],
    "/cluster/brokers/config/zookeeper.session.timeout.ms": [6000, 7000, 9000],
}
LIMITS = ["unavailable_controller=10%", "unavailable_partitions_longest=2s", "failovers=0", "commit_latency=-50%"]
METRICS = ["controller_failover", "unavailable_controller", "records_lost", "sessions_expired"]
OUTAGE = {"metric": "unavailable_controller"}
EXPECTATIONS = [
    OUTAGE | {"max": {"below": "2500ms"}},
    OUTAGE | {"max": {"below": "1m"}},
    OUTAGE | {"p50": {"below": "2s"}, "over": "sweep"},
]


def text(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value)


def generate_fault(draw: random.Random) -> dict[str, Any]:
    node = draw.choice(["active_controller", "active_controller", "broker:1", "broker:2"])
    length = f"{draw.randint(200, 9000)}ms"
    actions = [
        {"crash": {"node": node}},
        {"crash": {"node": node, "restart_after": length}},
        {"pause": {"node": node, "for": length}},
        {"partition": {"isolate": node, "for": length}},
    ]
    return {"at": f"{draw.randint(0, 3000)}ms"} | draw.choice(actions)


def generate_scenario(draw: random.Random, mode: str) -> dict[str, Any]:
    others = {"kraft": ["zookeeper"], "zookeeper": ["kraft"], "migration": ["kraft", "zookeeper"]}[mode]
    clients = {"clients": {"producers": 1, "consumers": 1, "acks": draw.choice(["1", "all"])}}
    scenario = {
        "version": 1,
        "description": "Generated.",
        "duration": f"{draw.randint(5, 14)}s",
        "coordination": [mode, *draw.sample(others, draw.randint(0, len(others)))],
        "cluster": {"brokers": {"count": draw.randint(2, 3)}, "topics": [{"partitions": 2, "replication": 2}]},
        "workload": draw.sample([clients, {"create_topics": {"every": "1s", "replication": 1}}], draw.randint(0, 2)),
        "faults": [generate_fault(draw) for _ in range(draw.randint(1, 2))],
        "expect": draw.sample(EXPECTATIONS, draw.choice([0, 0, 1, 2])),
    }
    if scenario["coordination"] == ["kraft"] and draw.random() < 0.5:
        scenario["sometimes"] = [draw.choice(["truncation", "pre_vote_denied", "unsynced_lost"])]
    return scenario


class Case:
    """A generated scenario with the options that all commands have, as arguments of the command and of Python."""

    def __init__(self, command: Path, folder: Path, mode: str, seed: int) -> None:
        self.command, self.folder, self.mode = command, folder, mode
        self.draw = draw = random.Random(f"{mode} {seed}")
        self.path = folder / "generated.json"
        self.path.write_text(json.dumps(generate_scenario(draw, mode)))
        self.unused = draw.sample(list(VALUES), len(VALUES))
        self.settings = self.choose_values(draw.randint(0, 2))
        self.scenario = kraftsim.load(self.path).with_(self.settings)
        self.coordination = draw.choice([None, None, mode])
        self.options: list[str | Path] = [self.path, *(f"--set={key}={text(v)}" for key, v in self.settings.items())]
        self.options += ["--coordination", mode] if self.coordination else []
        self.modes = [mode] if self.coordination else list(self.scenario.coordination)
        self.first = draw.randrange(2**64 - 1000)

    def choose_values(self, count: int) -> dict[str, Any]:
        return {(key := self.unused.pop()): self.draw.choice(VALUES[key]) for _ in range(count)}

    def seeds(self, most: int) -> str:
        last = self.first + self.draw.randrange(most)
        return f"{self.first}-{last}" + f",{last + 7}" * (self.draw.random() < 0.3)

    def ask(self, *arguments: str | Path) -> tuple[Any, str]:
        """The command's JSON and the verdict that its exit code means."""
        line = [str(word) for word in (self.command, *arguments, "--format", "json")]
        print(shlex.join(line))
        done = subprocess.run(line, check=False, capture_output=True, text=True, timeout=600)
        assert done.returncode in VERDICTS, done.stderr
        return json.loads(done.stdout), VERDICTS[done.returncode]

    def ask_in_shards(self, shards: int, *arguments: str | Path) -> tuple[Any, str]:
        files = [self.folder / f"{number}.runs" for number in range(1, shards + 1)]
        for number, file in enumerate(files, 1):
            self.ask(*arguments, "--shard", f"{number}/{shards}", "--save", file)
        return self.ask("merge", *self.draw.sample(files, shards))

    def call_divided(self, function: Callable[..., Any], *arguments: Any, **keywords: Any) -> Any:
        """Calls a search on threads, on an executor, in shards, or in two steps."""
        way = self.draw.choice(["threads", "executor", "shards", "resumed"])
        print(way, arguments, keywords)
        if way == "threads":
            return function(*arguments, **keywords, jobs=self.draw.randint(1, 2))
        if way == "executor":
            with ThreadPoolExecutor(2) as executor:
                return function(*arguments, **keywords, executor=executor)
        if way == "shards":
            return kraftsim.merge(function(*arguments, **keywords, shard=(i, 3), jobs=1) for i in (2, 3, 1))
        return function(*arguments, **keywords, jobs=1, resume=function(*arguments, **keywords, shard=(2, 2), jobs=1))


def assert_same(ours: kraftsim.Result, theirs: dict[str, Any], verdict: str, *ignored: str) -> None:
    """The command and the scenario's hash depend on how the settings were typed."""
    assert without(ours, "command", "hash", *ignored) == without(theirs, "command", "hash", *ignored)
    assert ours.verdict == verdict


def check_run(case: Case) -> None:
    theirs, _ = case.ask("run", *case.options, "--seed", str(case.first))
    ours = [kraftsim.run(case.scenario, case.first, coordination=mode) for mode in case.modes]
    assert [(run.digest, run.verdict, run.not_modelled) for run in ours] == [
        (run["digest"], run["verdict"], run["not_modelled"]) for run in theirs["runs"]
    ]
    sweep = kraftsim.sweep(case.scenario, [case.first], coordination=case.coordination, jobs=1)
    assert list(sweep.runs["digest"]) == [run.digest for run in ours]
    assert sweep.different_roles == list(dict.fromkeys(one["text"] for one in theirs["different_roles"]))


def check_sweep(case: Case) -> None:
    seeds = case.seeds(3)
    grid = {key: case.draw.sample(VALUES[key], 2) for key in case.choose_values(case.draw.choice([0, 1, 1, 2]))}
    options = ["sweep", *case.options, "--seeds", seeds, "--jobs=1"]
    options += [f"--grid={key}={','.join(map(text, values))}" for key, values in grid.items()]
    shards = case.draw.choice([0, 0, 2])
    theirs, verdict = case.ask_in_shards(shards, *options) if shards else case.ask(*options)
    ours = case.call_divided(kraftsim.sweep, case.scenario, seeds, grid=grid, coordination=case.coordination)
    assert_same(ours, theirs, verdict)


def check_compare(case: Case) -> None:
    draw = case.draw
    count = draw.randint(0 if len(case.modes) > 1 else 1, 2)
    variants = {name: case.choose_values(draw.randint(1, 2)) for name in ("first", "second")[:count]}
    limits, metrics = draw.sample(LIMITS, draw.randint(0, 2)), draw.sample(METRICS, draw.choice([0, 0, 2]))
    is_small = len(case.modes) * (count + 1) == 2
    seeds = case.seeds(24 if is_small and draw.random() < 0.3 else 3)
    options = ["compare", *case.options, "--seeds", seeds, "--jobs=1"]
    options += [
        f"--variant={name}: " + ",".join(f"{k}={text(v)}" for k, v in variants[name].items()) for name in variants
    ]
    theirs, verdict = case.ask(*options, *(f"--limit={one}" for one in limits), *(f"--metric={one}" for one in metrics))
    others = {name: case.scenario.with_(values) for name, values in variants.items()} or None
    keywords = {"coordination": case.coordination, "metrics": metrics, "limits": limits}
    ours = case.call_divided(kraftsim.compare, case.scenario, others, seeds, **keywords)
    assert_same(ours, theirs, verdict)


def check_swarm(case: Case) -> None:
    draw = case.draw
    seeds = case.seeds(3)
    options: list[str | Path] = ["--coordination", case.mode]
    keywords: dict[str, Any] = {"coordination": case.mode}
    if draw.random() < 0.7:
        overlap, faults = draw.randint(1, 2), draw.choice([[], ["crash"], ["pause", "partition"]])
        options = [
            *case.options,
            f"--overlap={overlap}",
            "--settle=3s",
            *[f"--faults={','.join(faults)}"] * bool(faults),
        ]
        keywords = {"scenario": case.scenario, "coordination": case.coordination}
        keywords |= {"overlap": overlap, "faults": faults, "settle": "3s"}
    for flag in ("fail_fast", "allow_known_bugs", *["keep_faults"] * ("scenario" in keywords)):
        if draw.random() < 0.4:
            options.append("--" + flag.replace("_", "-"))
            keywords[flag] = True
    options = ["swarm", *options, "--seeds", seeds, "--jobs=1", "--no-shrink", "--out", case.folder / "out"]
    shards = draw.choice([0, 0, 2, 3])
    theirs, verdict = case.ask_in_shards(shards, *options) if shards else case.ask(*options)
    ours = case.call_divided(kraftsim.swarm, seeds=seeds, **keywords)
    assert_same(ours, theirs, verdict, "file")  # only the command writes files


CHECKS = [check_run, check_sweep, check_compare, check_swarm, check_sweep, check_compare, check_swarm]


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("mode", ["kraft", "zookeeper", "migration"])
def test_the_command_and_python_agree(command: Path, tmp_path: Path, mode: str, seed: int) -> None:
    CHECKS[seed % len(CHECKS)](Case(command, tmp_path, mode, seed))
