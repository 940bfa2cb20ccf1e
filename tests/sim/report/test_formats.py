"""Every format of a result shows the verdict of the exit code and the same answer, and the default text is brief."""

from __future__ import annotations

import json
import random
import re
import shlex
import subprocess
from pathlib import Path

import incident_logs
import pytest
import report_pages
from cli_process import BIN, ENDLESS, interrupt, kraftsim
from harm_cases import outage_fault, property_seeds

BRIEF_LINES = 30
VERDICTS = {0: "PASS", 1: "FAIL", 4: "INCONCLUSIVE", 130: "INCONCLUSIVE"}
MARKUP = "<img src=x> [link](http://x) **bold** </script>"
COMMANDS = {
    "run": "run {} --seed {seed}",
    "sweep": "sweep {} --seeds 1-4",
    "grid": "sweep {} --seeds 1-2 --grid /network/latency=1ms,5ms",
    "shard": "sweep {} --seeds 1-6 --shard 2/3",
    "compare": "compare {} --seeds 1-3 --variant slow:/network/latency=5ms",
    "explain": "explain {} --coordination kraft --seed {seed}",
    "explain sweep": "explain sweep {} --coordination kraft --seeds 1-8",
    "assess": "assess {} --seeds 1",
    "forecast": "forecast {} --coordination kraft --episodes 20 --out {folder}",
    "swarm": "swarm {} --seeds 1-3 --no-shrink --out {folder}",
    "explore": "explore {} --coordination kraft --faults crash --from 1s --to 1020ms --out {folder}",
}


def generated(seed: int) -> dict:
    """Its expectation holds, fails or has no sample, depending on the faults."""
    draw = random.Random(seed)
    faults = [{"at": f"{draw.randint(2, 12)}s"} | outage_fault(draw) for _ in range(draw.randint(0, 3))]
    expectation = draw.choice(
        [
            {"metric": "unavailable_writing_longest", "max": {"below": f"{draw.choice([2, 60])}s"}},
            {"metric": "controller_failover", "max": {"below": "10s"}},
            None,
        ]
    )
    return {
        "version": 1,
        "description": MARKUP,
        "coordination": draw.choice([["kraft"], ["kraft", "zookeeper"]]),
        "duration": "40s",
        "cluster": {
            "brokers": {"count": draw.randint(3, 5)},
            "topics": [{"partitions": 6, "replication": draw.randint(1, 3)}],
        },
        "workload": [{"clients": {"producers": 1, "acks": draw.choice(["all", "1"])}}],
        "failure_rates": [{"rate": "2/year", "each": "brokers", "crash": {"restart_after": "20s"}}],
        "faults": sorted(faults, key=lambda fault: int(fault["at"][:-1])),
        "expect": [expectation] if expectation else [],
    }


def words(text: str) -> str:
    return " ".join(text.split())


def check_text(code: int, text: str, page: Path) -> None:
    headline = words(report_pages.headline(page.read_text()))
    assert re.match(rf"([A-Z ]+ \(.*?)?{VERDICTS[code]}\b", headline)
    assert words(text).startswith(headline) or headline.startswith(words(text).partition(" ...")[0])
    # Kafka's commands, which a repair prints, do not count.
    lines = [line for line in text.splitlines() if not re.search(r"\b(kafka|zookeeper)-[a-z-]+\.sh\b", line)]
    assert len(lines) <= BRIEF_LINES, text


def check_formats(arguments: list[str], folder: Path) -> int:
    """Returns the exit code. Each page comes from the process of the other format, because some state a wall time."""
    page = folder / "page.html"
    text = kraftsim(*arguments, "--html", page)
    assert text.returncode in VERDICTS, text.stderr
    check_text(text.returncode, text.stdout, page)
    assert "<img" not in page.read_text()

    markdown = kraftsim(*arguments, "--format", "markdown", "--html", page)
    assert markdown.returncode == text.returncode
    first = markdown.stdout.splitlines()[0].replace("**", "", 2)
    assert words(re.sub(r"\\(.)", r"\1", first)) == words(report_pages.headline(page.read_text()))
    prose = re.sub(r"( *)(```+).*?\1\2", "", markdown.stdout, flags=re.S)
    assert not re.search(r"(?<!\\)<img|\]\(http", prose)
    return text.returncode


@pytest.mark.parametrize("seed", property_seeds(3))
@pytest.mark.parametrize("command", COMMANDS)
def test_the_formats_of_a_generated_result_agree(tmp_path, command, seed):
    file = tmp_path / "my cluster.json"
    file.write_text(json.dumps(generated(seed * len(COMMANDS) + list(COMMANDS).index(command))))
    arguments = [word.format(file, seed=seed, folder=tmp_path / "found") for word in COMMANDS[command].split()]
    check_formats(arguments, tmp_path)


@pytest.mark.parametrize(("limit", "code"), [("60s", 0), ("1s", 1)])
def test_merged_shards_have_the_verdict_of_their_runs(tmp_path, limit, code):
    expect = json.dumps([{"metric": "unavailable_controller", "max": {"below": limit}}])
    parts = [str(tmp_path / f"{shard}.runs") for shard in (1, 2)]
    for shard, part in enumerate(parts, 1):
        sweep = ("sweep", "election_leader_killed", "--seeds", "1-6", "--set", f"/expect={expect}")
        kraftsim(*sweep, "--shard", f"{shard}/2", "--save", part)
    assert check_formats(["merge", *parts], tmp_path) == code
    assert check_formats(["merge", parts[0]], tmp_path) == (code or 4)


def test_the_formats_of_an_incident_agree(tmp_path):
    incident_logs.extract(tmp_path / "logs")
    check_formats(["incident", str(min((tmp_path / "logs").iterdir()))], tmp_path)


@pytest.mark.parametrize(
    "command",
    [
        "run {endless}",
        "sweep demo --seeds 1-10000000",
        "compare demo --seeds 1-10000000",
        "swarm --seeds 1-10000000 --out {folder}",
        "assess demo_like_for_like --seeds 10000",
        "forecast demo_like_for_like --episodes 20000 --out {folder}",
        "explore operation_failover --depth 2 --out {folder}",
    ],
    ids=lambda command: command.split()[0],
)
def test_an_interrupted_result_does_not_pass(tmp_path, command):
    endless, page = tmp_path / "endless.json", tmp_path / "page.html"
    endless.write_text(json.dumps(ENDLESS))
    arguments = [word.format(endless=endless, folder=tmp_path) for word in command.split()]
    code, text, errors = interrupt([*arguments, "--html", str(page)], after=0.5)
    assert code == 130, errors
    check_text(code, text, page)


@pytest.mark.parametrize("command", ["run", "sweep", "compare", "assess"])
def test_a_recipient_repeats_a_page_from_its_own_files(tmp_path, command):
    sent, received, page = tmp_path / "sent", tmp_path / "received", tmp_path / "page.html"
    sent.mkdir()
    received.mkdir()
    file = sent / "cluster.json"
    file.write_text(json.dumps(generated(5)))
    done = kraftsim(*(word.format(file, seed=3) for word in COMMANDS[command].split()), "--html", page)
    file.unlink()

    for name, content in report_pages.embedded_files(page.read_text()).items():
        (received / name).write_bytes(content)
    repeat = next(
        line for line in reversed(report_pages.commands(page.read_text())) if line.startswith(f"kraftsim {command} ")
    )
    again = subprocess.run([BIN, *shlex.split(repeat)[1:]], cwd=received, capture_output=True, text=True, check=False)
    assert again.returncode == done.returncode, again.stderr
    assert words(again.stdout).startswith(words(report_pages.headline(page.read_text())))
