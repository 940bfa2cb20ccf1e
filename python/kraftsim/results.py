"""The result of a run, a plain value that can be pickled, compared and displayed."""
from __future__ import annotations

import html
import json
import os
import textwrap
from functools import cached_property
from typing import TYPE_CHECKING, Any, Literal

from . import _core, deprecated, kafka_home
from .arguments import Duration, in_seconds
from .engine import KnownBug, LogLine
from .engine_choice import engine_for, one_mode
from .interface import Concluded
from .scenarios import Scenario
from .tables import Column, Table, Timeline

if TYPE_CHECKING:
    from matplotlib.axes import Axes

_MODE_TITLES = {"kraft": "KRaft", "zookeeper": "ZooKeeper", "migration": "from ZooKeeper to KRaft"}
_REPORT_WIDTH = 100  # as in the command line's reports


def _paragraph(text: str, prefix: str) -> list[str]:
    """Wraps `text` into lines that follow `prefix` and are aligned with its end."""
    return textwrap.wrap(text, _REPORT_WIDTH, initial_indent=prefix, subsequent_indent=" " * len(prefix),
                         break_long_words=False, break_on_hyphens=False)


def _html_table(rows: list[tuple[str, str]]) -> str:
    cells = "".join(f"<tr><td>{html.escape(label)}</td><td style='text-align:left'>{html.escape(text)}</td></tr>"
                    for label, text in rows)
    return f"<table>{cells}</table>"


class Interrupted(KeyboardInterrupt):
    """Raised on Ctrl-C. `result` holds the partial result; in a notebook it remains available afterwards as
    `sys.last_value.result`.
    """

    def __init__(self, text: str, result: Any) -> None:
        super().__init__(text, result)
        self.result = result

    def __str__(self) -> str:
        return f"{self.args[0]} (the partial result is the exception's .result; in a notebook, sys.last_value.result)"


class Run(Concluded):
    """The result of one run. Except for `wall_ns`, it depends only on the scenario, the metadata mode and the seed.

        print(run)                     the verdict, the impact table and the event narrative
        run.summary                    the client-visible impact in one line
        run.impact                     the rows of the impact table
        run.show()                     the HTML report, in a notebook
        run.timeline                   the events as tables
        run.samples("commit_latency")  every value of a metric
    """

    _shuffle_ties = False  # in a run that an earlier release pickled
    _engine: _core.EngineFacts = ("", [], [])  # likewise

    def __init__(self, scenario: Scenario, result: str, reproduce: str, tables: list[tuple[str, str, list[Column]]],
                 told: str | tuple[str, str, str], events: str = "", engine: _core.EngineFacts = _engine, *,
                 shuffle_ties: bool = False) -> None:
        self.scenario = scenario
        self._engine = engine
        self._shuffle_ties = shuffle_ties
        self._result = result
        self._reproduce = reproduce
        self._told = told
        self._events = events
        self.timeline = Timeline(Table(*table) for table in tables)

    @cached_property
    def _facts(self) -> dict[str, Any]:
        return self.to_dict()["runs"][0]

    def to_dict(self) -> dict[str, Any]:
        """Returns the output of `kraftsim run --format json`, with only this run in "runs"."""
        return json.loads(self._result)

    @property
    def coordination(self) -> Literal["kraft", "zookeeper", "migration"]:
        """The metadata mode: "kraft", "zookeeper" or "migration"."""
        return self._facts["coordination"]

    @property
    def engine(self) -> str:
        """The engine that the controllers ran: "native", "kafka", "kafka-raft", "kafka-full", or "mixed" if they differ."""
        return self.scenario.engine if self.coordination == "kraft" else "native"

    @property
    def engine_release(self) -> str | None:
        """The release of the Kafka jars that ran, such as "4.4.0", or None for the native engine."""
        return self._engine[0] or None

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
        return int(self.to_dict()["seed"])

    @property
    def _conclusion(self) -> dict[str, Any]:
        code = self._facts.get("reason")
        reasons = [{"code": code, "subject": "", "runs": 1, "text": self.detail}] if code else []
        return {"verdict": self._facts["verdict"], "reasons": reasons}

    @property
    def tables(self) -> Timeline:
        """The same as `timeline`."""
        return self.timeline

    @property
    def invariant(self) -> str | None:
        """The name of the violated invariant, or None."""
        return self._facts["invariant"]

    @property
    def detail(self) -> str:
        """A description of the violation, or the reason why the run is inconclusive. Empty if the run passed."""
        return self._facts["detail"] or ""

    @property
    def digest(self) -> str:
        """A hash of all events, as 16 hex digits. Identical runs have the same digest."""
        return self._facts["digest"]

    @property
    def events(self) -> int:
        """The number of simulated events."""
        return self._facts["events"]

    @property
    def simulated_ns(self) -> int:
        """The simulated time since the cluster started."""
        return self._facts["simulated_ns"]

    @property
    def ended_ns(self) -> int:
        """The end of the run, on the clock of the timeline, which starts when the cluster is ready."""
        return self._facts["ended_ns"]

    @property
    def wall_ns(self) -> int:
        """The wall-clock time that the simulation took."""
        return self._facts["wall_ns"]

    @property
    def summary(self) -> str:
        """A one-line summary of the client-visible impact."""
        return self._facts["summary"]

    @property
    def impact(self) -> list[dict[str, str]]:
        """The impact table, with one row per area of the cluster. Each row is a dict with these keys:

        - area: "controller", "metadata_operations", "brokers", "partitions", "producers", "consumers", "data_loss" or
          "migration". Metadata operations and brokers have a row only if they were affected, and migration only if the
          run has one.
        - status: "ok", "affected" or "not_simulated". The last also covers an impact that the run could not rule out.
        - label, text: the row as it is printed.

        Empty for a run that an earlier release pickled.
        """
        return self._facts.get("impact", [])

    @property
    def data_loss(self) -> Literal["observed", "possible"] | None:
        """Whether records or metadata were lost, which can happen in a run that passed.

        "possible" concerns records that the run does not simulate. None means that no loss was found; the data loss row
        of `impact` says whether the run could rule one out. Also None for a run that an earlier release pickled.
        """
        return self._facts.get("data_loss")

    @property
    def lower_bounds(self) -> dict[str, int]:
        """The metrics that were still growing when the run ended, each with its value so far."""
        return self._facts["lower_bounds"]

    @property
    def assumptions(self) -> list[str]:
        """The sizes and rates that the recovery model assumed, as sentences. Empty if the model is off."""
        return list(self.to_dict()["scenario"].get("assumptions", []))

    @property
    def not_modelled(self) -> list[dict[str, str]]:
        """Kafka behaviour that this run depends on but is not modelled, as dicts with the keys mechanism and text."""
        return self._facts["not_modelled"]

    @property
    def degraded(self) -> list[dict[str, Any]]:
        """What is still degraded when the run ends, as the rows of `timeline.degraded`. Empty for a healthy cluster."""
        return self._facts["timeline"].get("degraded", [])

    @property
    def story(self) -> list[dict[str, Any]]:
        """The event narrative in chronological order. Each entry is a dict with these keys:

        - at_ns, kind, text, count, total.
        - nodes: the names of the nodes involved.
        - cause: the index of the entry that caused this one, or None.
        - duration_ns: the duration, or None.
        - open: True if the duration is a lower bound.
        - reasons: the timeouts and errors involved, with their configuration keys and error codes.
        """
        return self._facts["story"]

    @property
    def narrative(self) -> list[dict[str, Any]]:
        """An alias of `story`."""
        return self.story

    @property
    def failovers(self) -> list[dict[str, Any]]:
        """The failovers in chronological order. Each is a dict with these keys:

        - fault, fault_at_ns, cause, epochs, previous_leader, leader, epoch.
        - faults: its recorded causes, as rows of `timeline.faults`.
        - rounds: each attempt to be elected, with at_ns, type, candidate, epoch, trigger, won, votes and text.
        - elections: the epochs that had a candidate.
        - phases: for each phase, the nanoseconds from the fault until it was reached, or None.
        """
        return self._facts["failovers"]

    @property
    def unavailable_ns(self) -> dict[str, int]:
        """Outage durations in nanoseconds, with these keys:

        - controller: the time in which no controller could commit.
        - changes: the time in which clients requested metadata operations and none succeeded.
        - partitions: the time without an available leader, summed over all partitions.
        - controller_longest, changes_longest, partitions_longest: the longest single outage of each type.
        - write_gap: the longest time between two successful metadata operations.
        - commits: a deprecated name for controller.

        An unfinished outage is counted up to the end of the run; see `lower_bounds`.
        """
        return self._facts["unavailable_ns"]

    def samples(self, metric: str) -> Column:
        """Returns every value of a metric in chronological order.

        `kraftsim.metrics` lists the metrics and whether each has one value per failover, committed batch, operation or
        run. Raises KeyError for an unknown metric.
        """
        return self.timeline.samples(metric)

    def column(self, metric: str) -> Column:
        """Deprecated: use `samples`."""
        return deprecated.column(self.timeline, metric)

    @property
    def trace(self) -> Table:
        """Every event, with its cause. Raises AttributeError unless the run was started with `trace=True`."""
        return self.timeline.trace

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
        return _core.page(self.scenario._checked, self._result, self.reproduce, self._events)

    def to_perfetto(self) -> str:
        """Repeats the run and returns a trace for ui.perfetto.dev, as `kraftsim run --format perfetto` does."""
        return self._export(perfetto=True)

    def to_openmetrics(self) -> str:
        """Repeats the run and returns Kafka's metrics, as `kraftsim run --format openmetrics` does."""
        return self._export(perfetto=False)

    def _export(self, perfetto: bool) -> str:
        with engine_for(one_mode(self.scenario, self.coordination)):
            return _core.export_trace(self.scenario._checked, self.coordination, self.seed, self._shuffle_ties, perfetto)

    @property
    def reproduce(self) -> str:
        """A shell command that reproduces this run."""
        if not os.path.basename(self.scenario.path).startswith("<"):
            return self._reproduce
        options = " --shuffle-ties" * self._shuffle_ties + self._engine_arguments
        return (f"kraftsim run /dev/stdin --coordination {self.coordination} --seed {self.seed}{options} <<'END'\n"
                f"{self.scenario.text}END")

    @property
    def _engine_arguments(self) -> str:
        """The options for a command that reads `scenario.text`. Only that text can express a mixed quorum."""
        if self.engine == "native":
            return ""
        return f" --engine {self.engine}" * (self.engine != "mixed") + kafka_home.argument(self.scenario._home)

    @property
    def _engine_text(self) -> str:
        return f"engine {self.engine}, Kafka {self.engine_release}" if self.engine_release else ""

    @property
    def _known_bug_texts(self) -> list[str]:
        return [f"Known Kafka bug {bug.name}{'' if bug.affects_safety else ' (the run continued)'}: {bug.summary}"
                for bug in self.known_bugs]

    @property
    def _verdict_text(self) -> str:
        losses = {None: "", "observed": " with data loss", "possible": " with possible data loss"}
        return "passed" + losses[self.data_loss] if self.passed else self.verdict

    @property
    def _headline(self) -> str:
        invariant = f" ({self.invariant})" if self.invariant else ""
        engine = f" ({self._engine_text})" if self.engine_release else ""
        return f"{_MODE_TITLES[self.coordination]}{engine}: {self._verdict_text}{invariant}"

    @property
    def _impact_rows(self) -> list[tuple[str, str]]:
        return [(row["label"], row["text"]) for row in self.impact] or [("Summary", self.summary)]

    @property
    def _sections(self) -> tuple[str, ...]:
        """The caveats, timeline, elections and expectations. A run that an earlier release pickled has fewer."""
        return ("", self._told, "") if isinstance(self._told, str) else self._told

    @property
    def _brief(self) -> str:
        """The summary, the caveats and the event narrative, for a message that already states the verdict."""
        caveats, timeline, *_ = self._sections
        return f"{self.summary}\n{caveats}{timeline}".rstrip()

    def __str__(self) -> str:
        width = max(len(label) for label, _ in self._impact_rows)
        impact = [line for label, text in self._impact_rows for line in _paragraph(text, f"  {label:{width}}  ")]
        caveats, timeline, elections = (text.splitlines() for text in self._sections[:3])
        expectations = "".join(self._sections[3:]).splitlines()
        bugs = [line for text in self._known_bug_texts for line in _paragraph(text, "")]
        sections = [[self._headline, *_paragraph(self.detail, "  "), *expectations], bugs, ["Impact", *impact],
                    caveats, ["Timeline", *timeline] if timeline else [], ["Elections", *elections] if elections else []]
        return "\n\n".join("\n".join(section) for section in sections if section)

    def __repr__(self) -> str:
        verdict = f"{self.verdict} {self.invariant}" if self.invariant else self._verdict_text
        return (f"<run {self.scenario.name} {self.coordination} seed {self.seed}: {verdict}, {len(self.failovers)} "
                f"failover{'s' * (len(self.failovers) != 1)}, {self.events} events, digest {self.digest}>")

    def _repr_html_(self) -> str:
        parts = [f"<p><b>{html.escape(self._headline)}</b></p>"]
        if self.detail:
            parts.append(f"<p>{html.escape(self.detail)}</p>")
        parts += [f"<p>{html.escape(text)}</p>" for text in self._known_bug_texts]
        parts += ["<p><b>Impact</b></p>", _html_table(self._impact_rows)]
        if self.assumptions:
            parts.append(f"<p>Assumed: {html.escape(' '.join(self.assumptions))}</p>")
        parts += [f"<p>Not modelled: {html.escape(gap['text'])}</p>" for gap in self.not_modelled]
        if self.story:
            parts += ["<p><b>Timeline</b></p>",
                      _html_table([(f"{entry['at_ns'] / 1e9:.1f} s", entry["text"]) for entry in self.story])]
        return "".join([*parts, f"<p>{html.escape(repr(self)[1:-1])}</p>"])
