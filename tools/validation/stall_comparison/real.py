"""Runs trials on real Kafka, several at a time, and reads their results."""

import json
import math
import shutil
import subprocess
import sys
import time
from collections import deque
from pathlib import Path

from .outcome import PERCENTILES, ROLES, Json, Stall, outcome

HARNESS = Path(__file__).resolve().parents[2] / "real_cluster/run_scenario"
READY = "the cluster is ready"


class Running:
    def __init__(self, scenario: Path, folder: Path, counts_losses: bool) -> None:
        shutil.rmtree(folder, ignore_errors=True)  # of an interrupted or failed trial
        folder.parent.mkdir(parents=True, exist_ok=True)
        self.name, self.output, self.began = (
            f"{scenario.stem}/{folder.name}",
            folder.with_suffix(".out"),
            time.monotonic(),
        )
        command = [sys.executable, str(HARNESS), str(scenario), str(folder), "--share-classes"]
        command += [] if counts_losses else ["--no-repair"]
        with self.output.open("w") as out:
            self.process = subprocess.Popen(command, stdout=out, stderr=out, start_new_session=True)
        self.is_ready = False

    def progress(self, text: str) -> None:
        print(f"{time.strftime('%T')} {self.name}: {text} after {time.monotonic() - self.began:.0f} s", file=sys.stderr)


def run(trials: list[tuple[Path, Path]], lanes: int, counts_losses: bool = False) -> int:
    """Takes the scenario file and the folder of each trial. One starts up at a time. Returns the number of failures."""
    waiting, running, failures = deque(trials), list[Running](), 0
    try:
        while waiting or running:
            if waiting and len(running) < lanes and all(trial.is_ready for trial in running):
                running.append(Running(*waiting.popleft(), counts_losses))
            time.sleep(0.2)
            for trial in running[:]:
                if not trial.is_ready and READY in trial.output.read_text():
                    trial.is_ready = True
                    trial.progress("ready")
                if (code := trial.process.poll()) is not None:
                    running.remove(trial)
                    failures += code != 0
                    result = f"FAILED (see {trial.output})" if code else "finished"
                    trial.progress(f"[{len(trials) - len(waiting) - len(running)} of {len(trials)}] {result}")
    finally:
        for trial in running:
            trial.process.kill()  # which empties its sandbox
            trial.process.wait()
    return failures


def _percentiles(by_producer: dict[str, list[float]]) -> Json:
    ranked = sorted(latency for latencies in by_producer.values() for latency in latencies)
    return {f"p{each}": ranked[math.ceil(len(ranked) * each / 100) - 1] for each in PERCENTILES if ranked}


def _busiest_link(faults: list[Json]) -> Json:
    """The highest rate of IP packets on a link while it was impaired."""
    rates = [1000 * carried / each["duration_ms"] for each in faults for *_, carried in each.get("link_bytes", [])]
    return {"link_bytes_per_s": round(max(rates))} if rates else {}


def outcome_of_trial(scenario: Json, truth: Json) -> Json:
    observed = truth["observed"]
    brokers = [id for name, id in truth["nodes"].items() if name.startswith(("broker-", "node-"))]
    number = {id: index for index, id in enumerate(brokers, 1)}
    failed = {number[fault["node_id"]] for fault in truth["faults"] if fault.get("node_id") in number}
    at_start, *at_faults = observed["placements"]
    leaders = {partition: number[id] for partition, id in enumerate(at_start["leaders"]) if id in number}
    stalls = [
        Stall(gap["entry"], role, gap["partition"], gap["duration_ms"] / 1000, gap["open"])
        for role in ROLES
        for gap in observed[f"{role.removesuffix('s')}_gaps"]
    ]
    coordinators = (at_faults or [at_start])[0]["coordinators"]
    return outcome(scenario, failed, leaders, stalls) | {
        "coordinator_hit": {entry: number.get(id) in failed for entry, id in coordinators.items()},
        "clients": observed["clients"],
        "produce_latency_ms": {
            entry: _percentiles(each) for entry, each in observed.get("produce_latencies_ms", {}).items()
        },
        **_busiest_link(truth["faults"]),
        "load": truth["load_average"][0],
    }


def _essence(scenario: Json) -> str:
    """Without quotes, because the harness writes a Boolean setting as text."""
    return json.dumps([scenario[key] for key in ("duration", "workload", "faults")], sort_keys=True).replace('"', "")


def results(scenario: Json, folder: Path) -> list[Json]:
    truths = [json.loads(file.read_text()) for file in sorted(folder.glob("*/truth.json"))]
    if any(_essence(truth["scenario"]) != _essence(scenario) for truth in truths):
        raise RuntimeError(f"{folder} has trials of a different scenario")
    return [outcome_of_trial(scenario, truth) for truth in truths]
