"""The result of a run, a plain value that can be pickled, compared and displayed."""
from __future__ import annotations

import json
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, Literal

from . import _core, kafka_home
from ._core import Column
from .arguments import Duration, in_seconds
from .engine import KnownBug, LogLine
from .engine_choice import engine_for, one_mode
from .interface import Result
from .request import is_in_file
from .scenarios import Scenario
from .tables import Table, Tables

if TYPE_CHECKING:
    from matplotlib.axes import Axes


class Interrupted(KeyboardInterrupt):
    """Raised on Ctrl-C. `result` holds the partial result; in a notebook it remains available afterwards as
    `sys.last_value.result`.
    """

    def __init__(self, text: str, result: Any) -> None:
        super().__init__(text, result)
        self.result = result

    def __str__(self) -> str:
        return f"{self.args[0]} (the partial result is the exception's .result; in a notebook, sys.last_value.result)"


class Run(Result):
    """The result of one run. Except for `wall_ns`, it depends only on the scenario, the metadata mode and the seed.

        print(run)                     the report that `kraftsim run` prints
        run.summary                    the client-visible impact in one line
        run.impact                     the rows of the impact table
        run.show()                     the HTML report, in a notebook
        run.tables                     the events as tables
        run.samples("commit_latency")  every value of a metric

    Each key of the run in `to_dict()["runs"]` is also an attribute, with the same dicts and lists.
    """

    coordination: Literal["kraft", "zookeeper", "migration"]  #: the metadata mode
    engine: str  #: that of the controllers: "native", "kafka", "kafka-raft", "kafka-full", or "mixed" if they differ
    engine_release: str | None  #: the release of the Kafka jars that ran, such as "4.4.0"; None for the native engine
    invariant: str | None  #: the name of the violated invariant
    digest: str  #: a hash of all events, as 16 hex digits. Identical runs have the same digest.
    events: int  #: the number of simulated events
    simulated_ns: int  #: the simulated time since the cluster started
    ended_ns: int  #: the end of the run, on the clock of the timeline, which starts when the cluster is ready
    summary: str  #: the client-visible impact in one line
    #: the impact table, with one row per area of the cluster: area, label, status and text. The status is "ok",
    #: "affected" or "not_simulated", which also covers an impact that the run could not rule out.
    impact: list[dict[str, str]]
    #: whether records or metadata were lost, which can happen in a run that passed. "possible" concerns records that
    #: the run does not simulate. With None, the data loss row of `impact` says whether the run could rule a loss out.
    data_loss: Literal["observed", "possible"] | None
    #: the metrics that have one value per run, such as "unavailable_controller". An unfinished outage is counted up to
    #: the end of the run.
    metrics: dict[str, int]
    lower_bounds: dict[str, int]  #: the metrics that were still growing when the run ended, each with its value so far
    latencies: dict[str, dict[str, int | None]]  #: the count, p50, p90, p99 and max of each latency
    not_modelled: list[dict[str, str]]  #: Kafka behaviour that this run depends on and lacks: mechanism and text
    #: what happened, in order: at_ns, kind, nodes, text, cause (the index of an earlier entry), faults, duration_ns,
    #: lower_bound, count, total and timeouts
    timeline: list[dict[str, Any]]
    #: the failovers in order: fault, fault_at_ns, faults, cause, epochs, elections, previous_leader, leader, epoch,
    #: rounds (each attempt to be elected) and phases (the nanoseconds from the fault to each, or None)
    failovers: list[dict[str, Any]]

    def __init__(self, scenario: Scenario, data: _core.RunData, shuffle_ties: bool = False) -> None:
        rendered, frames, self._events, self._engine = data
        super().__init__(rendered, None if is_in_file(scenario.path) else (scenario.path, ""))
        self.scenario = scenario  #: the scenario that ran
        self._shuffle_ties = shuffle_ties
        self._catalogue = {frame[0]: Table(*frame) for frame in frames}

    @cached_property
    def _facts(self) -> dict[str, Any]:
        return json.loads(self._json)  # not `to_dict`, whose command depends on them

    @property
    def _run(self) -> dict[str, Any]:
        return self._facts["runs"][0]

    def _member(self, name: str) -> Any:
        if name == "command" and self._input:
            return self._runnable("")
        is_own = not name.startswith("_") and name in self._run
        return self._run[name] if is_own else super()._member(name)

    def __dir__(self) -> list[str]:
        return list({*super().__dir__(), *self._run})

    @cached_property
    def tables(self) -> Tables:
        """The events of the run as tables, followed by the other tables of its JSON."""
        return Tables(self._kind, partial(str, self._json), self._catalogue)

    @property
    def known_bugs(self) -> list[KnownBug]:
        """The known Kafka bugs that the run triggered, in order of first occurrence. A run that passed can have some."""
        return [KnownBug(*bug) for bug in self._engine[1]]

    @property
    def engine_log(self) -> list[LogLine]:
        """Kafka's own log lines. Empty unless the run was started with a level, such as `engine_log="INFO"`."""
        return [LogLine(*line) for line in self._engine[2]]

    @property
    def seed(self) -> int:
        """The seed of this run."""
        return int(self._facts["seeds"])

    @property
    def detail(self) -> str:
        """A description of the violation, or the reason why the run is inconclusive. Empty if the run passed."""
        return self._run["detail"] or ""

    @property
    def assumptions(self) -> list[str]:
        """The sizes and rates that the recovery model assumed, as sentences."""
        return list(self._facts["scenario"]["assumptions"])

    @property
    def degraded(self) -> list[dict[str, Any]]:
        """What is still degraded when the run ends, as the rows of `tables.degraded`. Empty for a healthy cluster."""
        return self._run["tables"]["degraded"]

    def samples(self, metric: str) -> Column:
        """Returns every value of a metric in chronological order.

        `kraftsim.metrics` lists the metrics and whether each has one value per failover, committed batch, operation or
        run. Raises KeyError for an unknown metric.
        """
        return self.tables.samples(metric)

    @property
    def trace(self) -> Table:
        """Every event, with its cause. Raises AttributeError unless the run was started with `trace=True`."""
        return self.tables.trace

    def plot(self, from_s: Duration | None = None, to_s: Duration | None = None, *, width: float = 7.0) -> Axes:
        """Plots the run's timeline: node roles, downtime, pauses, fencing, faults and client-visible outages.

        - from_s, to_s: the time range, in seconds, as a string such as "11s" or as a timedelta. Default: from the first
          fault until the cluster has recovered.
        - width: the figure's width in inches. 7 fits two columns of a paper, and 3.4 fits one.

        Unaffected brokers are omitted. Returns the Matplotlib Axes with the nodes; its `figure` also contains the Axes
        with the latency of metadata operations. Raises ImportError if Matplotlib is not installed, and ValueError if
        `to_s` is not after `from_s`.
        """
        from .plots import plot_run
        return plot_run(self, in_seconds("from_s", from_s), in_seconds("to_s", to_s), width)

    def plot_latency(self, *, width: float = 7.0) -> Axes:
        """Plots `produce_latency` and `end_to_end_latency` of each clients entry over time, with the faults shaded.

        - width: the figure's width in inches.

        Returns the first Matplotlib Axes; the data are in `tables.client_latency`. Raises ImportError if Matplotlib is
        not installed, and ValueError if the run measured no latency.
        """
        from .latency_plot import plot_latency
        return plot_latency(self, width)

    def to_html(self) -> str:
        """Returns the self-contained HTML report that `kraftsim run --html` writes. If the run was started with
        `trace=True`, the report includes every event and its cause.
        """
        return self._pages.html(_core.chart_data(self.scenario._checked, self.seed, json.dumps(self._run), self._events))

    def to_perfetto(self) -> str:
        """Repeats the run and returns a trace for ui.perfetto.dev, as `kraftsim run --format perfetto` does."""
        return self._export(perfetto=True)

    def to_openmetrics(self) -> str:
        """Repeats the run and returns Kafka's metrics, as `kraftsim run --format openmetrics` does."""
        return self._export(perfetto=False)

    def _export(self, perfetto: bool) -> str:
        with engine_for(one_mode(self.scenario, self.coordination)):
            return _core.export_trace(self.scenario._checked, self.coordination, self.seed, self._shuffle_ties, perfetto)

    def _runnable(self, command: str) -> str:
        options = " --shuffle-ties" * self._shuffle_ties + self._engine_arguments
        return (f"kraftsim run /dev/stdin --coordination {self.coordination} --seed {self.seed}{options} <<'END'\n"
                f"{self.scenario.text}END")

    @property
    def _engine_arguments(self) -> str:
        """The options for a command that reads `scenario.text`. Only that text can express a mixed quorum."""
        if not self.engine_release:
            return ""
        return f" --engine {self.engine}" * (self.engine != "mixed") + kafka_home.argument(self.scenario._home)

    def __repr__(self) -> str:
        loss = {None: "", "observed": " with data loss", "possible": " with possible data loss"}[self.data_loss]
        verdict = f"{self.verdict} {self.invariant}" if self.invariant else self.verdict + loss * self.passed
        return (f"<run {self.scenario.name} {self.coordination} seed {self.seed}: {verdict}, {len(self.failovers)} "
                f"failover{'s' * (len(self.failovers) != 1)}, {self.events} events, digest {self.digest}>")
