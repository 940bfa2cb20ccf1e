"""kraftsim: a deterministic simulator of Kafka's control plane.

    import kraftsim
    run = kraftsim.run("scenarios/demo.json", seed=7, coordination="kraft")
    run.summary                                     # what clients went through, in one sentence
    run.timeline.roles.to_pandas()                  # who was follower, candidate, leader, and when

    sweep = kraftsim.sweep("scenarios/demo.json", seeds=range(1, 101), coordination="kraft")
    numpy.median(sweep.samples("controller_failover"))
    sweep.failovers.to_pandas()

A run is a function of (scenario, coordination, seed): the same three give the same run, to the byte, here and on the
command line. What a file says under "replay", its seed and shuffled ties, is used by `replay` and `diff`, not by
`run` and `sweep`. All durations are integer nanoseconds of simulated time, and all times count from the scenario's
time 0. Every function releases the GIL while it simulates, and Ctrl-C ends it with KeyboardInterrupt.
"""
from ._core import VERSION as __version__
from ._core import Column
from .commands import (Calibration, ImportedCluster, MigrationPlan, Replay, Report, RunDiff, Tuning, calibrate, diff,
                       explain_sweep, import_cluster, plan_migration, replay, tune)
from .comparison import Comparison, Difference, compare
from .deprecated import module_attribute as __getattr__  # noqa: F401
from .explaining import Explanation, explain
from .results import Interrupted, Run
from .scenarios import Diagnostic, Scenario, ScenarioError, load
from .shrinking import Shrunk, materialise, shrink
from .simulate import Metric, metrics, run, sweep
from .simulation import Node, Simulation
from .swarms import Swarm, swarm
from .sweeps import Sweep, Unfinished, merge
from .tables import Table, Timeline
from .testing import NotHeld, check

__all__ = ["Column", "Comparison", "Diagnostic", "Difference", "Explanation", "Interrupted", "Metric", "Node", "NotHeld",
           "Run", "Scenario", "ScenarioError", "Shrunk", "Simulation", "Swarm", "Sweep", "Table", "Timeline", "Unfinished",
           "check", "compare", "explain", "load", "materialise", "merge", "metrics", "run", "shrink", "swarm", "sweep",
           "Calibration", "ImportedCluster", "MigrationPlan", "Replay", "Report", "RunDiff", "Tuning", "calibrate", "diff",
           "explain_sweep", "import_cluster", "plan_migration", "replay", "tune"]
