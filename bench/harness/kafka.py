"""Compares kraftsim with Kafka's RaftEventSimulationTest, both with their invariants checked.

The two simulators model different things, so each row pairs the workloads that are most alike. An event of Kafka's
simulation is a poll of one node, a delivery of all queued messages, or an append.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace

from . import kafka_jvm
from .kafka_jvm import Simulation
from .options import Options
from .output import Record, progress, show
from .pairs import EVENT_RATE, Comparison, Metric, Side, alternate
from .programs import Program
from .workloads import Sample, seed_block, sweep

FAILOVER_RATE = Metric("failovers/CPU s", lambda sample: sample.runs)
SIMULATED_TIME_RATE = Metric("simulated s/CPU s", lambda sample: sample.simulated_seconds or 0)
WARM_UP_ROUNDS = 6


@dataclass(frozen=True)
class Row:
    scenario: str
    duration_seconds: int
    seeds: int
    kafka: Callable[[Simulation, Options], Sample]
    metrics: tuple[Metric, ...]

    def kraftsim_side(self, program: Program, options: Options) -> Side:
        workload = sweep(self.scenario, overrides={"/duration": f"{self.duration_seconds}s"})
        seeds = seed_block(0, options.scaled(self.seeds))
        return lambda _: replace(workload.run(program, seeds), simulated_seconds=len(seeds) * self.duration_seconds)

    def kafka_side(self, simulation: Simulation, options: Options) -> Side:
        return lambda _: self.kafka(simulation, options)


ROWS = {
    "failover": Row(
        "scenarios/crash_leader_60s_r3.json",
        duration_seconds=60,
        seeds=500,
        kafka=lambda simulation, options: simulation.failovers(options.scaled(60), observers=0),
        metrics=(FAILOVER_RATE,),
    ),
    "failover_under_writes": Row(
        "bench/failover_under_writes.json",
        duration_seconds=60,
        seeds=12,
        kafka=lambda simulation, options: simulation.failovers(options.scaled(5), observers=5),
        metrics=(FAILOVER_RATE, EVENT_RATE),
    ),
    "idle": Row(
        "bench/idle_quorum.json",
        duration_seconds=6 * 3600,
        seeds=2,
        kafka=lambda simulation, options: simulation.idle(options.scaled(800)),
        metrics=(SIMULATED_TIME_RATE,),
    ),
}


def warm_up(simulation: Simulation, options: Options) -> None:
    """Runs every workload whichever rows are selected, so that the selection does not affect the JIT compiler."""
    for index in range(WARM_UP_ROUNDS):
        progress(f"warming up the JVM: round {index + 1} of {WARM_UP_ROUNDS}")
        ROWS["failover"].kafka(simulation, options)
        ROWS["failover_under_writes"].kafka(simulation, options)
    ROWS["idle"].kafka(simulation, options)


def run(options: Options, rows: Sequence[str]) -> Iterator[Record]:
    with kafka_jvm.start() as simulation:
        programs = options.programs
        show(f"== kafka: against RaftEventSimulationTest {kafka_jvm.release()}, {options.pairs} alternating pairs")
        if options.scale < 1:
            show("   --scale shortens the JVM's warm-up, so the ratios may be too high")
        warm_up(simulation, options)
        Comparison.show_heading("Kafka")
        for name in rows:
            row = ROWS[name]
            sides = [row.kraftsim_side(program, options) for program in programs]
            *ours, theirs = alternate(name, [*sides, row.kafka_side(simulation, options)], options.pairs)
            for metric in row.metrics:
                for program, samples in zip(programs, ours, strict=True):
                    yield Comparison(name, program.label, metric, samples, theirs).report()
