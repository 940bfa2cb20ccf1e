"""Compares real stalls with predicted ones. Placement differs between runs, so partitions are matched by rank."""

import math
import statistics
from typing import NamedTuple

from evidence.checks import Check, at_least

from .outcome import PERCENTILES, Json, entries, is_gray

SHORTEST_S = 2
WIDENING = 0.1
SHORTEST_LATENCY_S = 0.2
LATENCY_WIDENING = 0.25
LEAST_HITS = 0.9
LEAST_SEEDS = 0.05  # the fraction of seeds that must have the real set of stalled partitions


class Rank(NamedTuple):
    real: float
    is_open: bool
    p5: float
    p95: float
    widening: float = WIDENING

    @property
    def is_hit(self) -> bool:
        return self.p5 * (1 - self.widening) <= self.real <= self.p95 * (1 + self.widening)

    def __str__(self) -> str:
        return f"{'' if self.is_hit else '!'}{self.real:.1f}{'+' * self.is_open} ({self.p5:.1f}-{self.p95:.1f})"


def ranks(trial: Json, seeds: list[Json], key: str) -> list[Rank]:
    """The ranks whose real or median predicted stall is long enough to compare, longest first."""
    real = sorted(
        ((length, i in trial["open"].get(key, ())) for i, length in enumerate(trial["stalls"][key])), reverse=True
    )
    predicted = zip(*(sorted(seed["stalls"][key], reverse=True) for seed in seeds), strict=True)
    found = []
    for (length, is_open), lengths in zip(real, predicted, strict=True):
        if max(length, statistics.median(lengths)) >= SHORTEST_S:
            cuts = statistics.quantiles(lengths, n=20, method="inclusive")
            found.append(Rank(length, is_open, cuts[0], cuts[-1]))
    return found


def latencies(trial: Json, seeds: list[Json], entry: str) -> dict[str, Rank]:
    """The percentiles of an entry's produce latency that are high enough to compare, in seconds."""
    found = {}
    for name in (f"p{each}" for each in PERCENTILES):
        real = trial["produce_latency_ms"][entry][name] / 1000
        predicted = [ms / 1000 for seed in seeds if (ms := seed["produce_latency_ms"][entry].get(name)) is not None]
        if len(predicted) < 2:  # the simulated records at that rank were never acknowledged, which is a miss
            found[name] = Rank(real, False, math.inf, math.inf)
        elif max(real, statistics.median(predicted)) >= SHORTEST_LATENCY_S:
            cuts = statistics.quantiles(predicted, n=20, method="inclusive")
            found[name] = Rank(real, False, cuts[0], cuts[-1], LATENCY_WIDENING)
    return found


def _report_gray(scenario: Json, trial: Json, seeds: list[Json], hits: list[bool], latency_hits: list[bool]) -> None:
    for key in trial["stalls"]:
        compared = ranks(trial, seeds, key)
        hits += [rank.is_hit for rank in compared]
        print(f"    {_label(scenario, trial, key):52}", "  ".join(map(str, compared)))
    for entry in trial["produce_latency_ms"]:
        percentiles = latencies(trial, seeds, entry)
        latency_hits += [rank.is_hit for rank in percentiles.values()]
        print(f"    {entry + ' latency':52}", "  ".join(f"{name} {rank}" for name, rank in percentiles.items()))


def stalled_set(run: Json, key: str) -> tuple[int, int]:
    """The numbers of stalled partitions that a failed broker led at time 0, and that another broker led."""
    leaders = [
        leader for leader, length in zip(run["leaders"], run["stalls"][key], strict=True) if length >= SHORTEST_S
    ]
    of_failed = sum(leader in run["failed"] for leader in leaders)
    return of_failed, len(leaders) - of_failed


def _label(scenario: Json, trial: Json, key: str) -> str:
    name, _, role = key.rpartition("/")
    entry = entries(scenario)[name]
    words = [key, f"rack {entry.get('rack', '-')}"]
    if role == "consumers" and name in trial["coordinator_hit"]:
        words += [entry["commit"], *["coordinator hit"] * trial["coordinator_hit"][name]]
    return ", ".join(words)


def report(case: str, measured: dict[str, Json], predictions: dict[str, Json]) -> list[Check]:
    """Prints the comparison."""
    hits: list[bool] = []
    sets: list[bool] = []
    latency_hits: list[bool] = []
    print("Stalls in seconds, longest first: real (predicted 5th-95th percentile). ! is a miss, + is open at the end.")
    print("A set is the stalled partitions of failed + other brokers, with the fraction of seeds that have it.")
    for name, study in measured.items():
        seeds = predictions[name]["seeds"] if study["trials"] else []
        print(f"\n{name}" + ("" if study["trials"] else ": no trials"))
        for number, trial in enumerate(study["trials"], 1):
            print(f"  trial {number}, load average {trial['load']}")
            if is_gray(study["scenario"]):
                _report_gray(study["scenario"], trial, seeds, hits, latency_hits)
                continue
            for key in trial["stalls"]:
                compared, real_set = ranks(trial, seeds, key), stalled_set(trial, key)
                fraction = sum(stalled_set(seed, key) == real_set for seed in seeds) / len(seeds)
                hits += [rank.is_hit for rank in compared]
                sets.append(fraction >= LEAST_SEEDS)
                verdict = f"{' ' if sets[-1] else '!'}set {real_set[0]}+{real_set[1]} {fraction:4.0%}"
                print(f"    {_label(study['scenario'], trial, key):52}{verdict} ", "  ".join(map(str, compared)))
    loads = [trial["load"] for study in measured.values() for trial in study["trials"]]
    print(
        f"\nStalls within the widened range: {sum(hits)} of {len(hits)}"
        + (f" ({sum(hits) / len(hits):.1%})" if hits else "")
    )
    print(f"Right sets of stalled partitions: {sum(sets)} of {len(sets)}")
    if latency_hits:
        print(f"Latency percentiles within the widened range: {sum(latency_hits)} of {len(latency_hits)}")
    if loads:
        print(
            f"Load averages of {len(loads)} trials: {min(loads)} to {max(loads)}, median {statistics.median(loads):.2f}"
        )
    criteria = {
        "Stalls that match": (hits, LEAST_HITS),
        "Right sets of stalled partitions": (sets, 1),
        "Latency percentiles that match": (latency_hits, LEAST_HITS),
    }
    tried = sum(bool(study["trials"]) for study in measured.values())
    return [
        Check(case, "Trials", f"{len(loads)} in {tried} scenarios", criterion="At least one", passed=bool(loads)),
        *(at_least(case, name, sum(each), len(each), least) for name, (each, least) in criteria.items() if each),
    ]
