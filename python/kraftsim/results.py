"""What comes of a run: a plain value that can be pickled, compared and shown."""
from __future__ import annotations

import html
import json
import os
from functools import cached_property
from typing import TYPE_CHECKING, Any, Literal

from . import _core, deprecated
from .arguments import Duration, in_seconds
from .scenarios import Scenario
from .tables import Column, Table, Timeline

if TYPE_CHECKING:
    from matplotlib.axes import Axes


class Interrupted(KeyboardInterrupt):
    """Ctrl-C was pressed. `result` holds what was finished by then; a notebook still has it in `sys.last_value.result`."""

    def __init__(self, text: str, result: Any) -> None:
        super().__init__(text, result)
        self.result = result

    def __str__(self) -> str:
        return f"{self.args[0]} (kept in the exception's .result; later, in a notebook, in sys.last_value.result)"


class Shown:
    """A page in a notebook's cell."""

    def __init__(self, page: str, height: int) -> None:
        self.page, self.height = page, height

    def _repr_html_(self) -> str:
        return (f'<iframe srcdoc="{html.escape(self.page)}" style="width: 100%; height: {self.height}px; border: 0">'
                "</iframe>")


class Run:
    """The result of one run. The same scenario, coordination and seed always give the same result, except for `wall_ns`.

        run.summary                    what clients went through, in one sentence
        print(run)                     what happened, with its times
        run.show()                     the same as a picture, in a notebook
        run.timeline                   what happened to whom, as tables
        run.samples("commit_latency")  every value of a metric
    """

    _shuffle_ties = False  # in a run that an earlier release pickled

    def __init__(self, scenario: Scenario, result: str, reproduce: str, tables: list[tuple[str, str, list[Column]]],
                 told: str, events: str = "", *, shuffle_ties: bool = False) -> None:
        self.scenario = scenario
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
        """The result object of `kraftsim run --format json`, with this run alone in "runs"."""
        return json.loads(self._result)

    @property
    def coordination(self) -> Literal["kraft", "zookeeper", "migration"]:
        """"kraft" or "zookeeper"."""
        return self._facts["coordination"]

    @property
    def seed(self) -> int:
        """The seed of this run."""
        return int(self.to_dict()["seed"])

    @property
    def verdict(self) -> Literal["held", "violated", "inconclusive"]:
        """"held", "violated" or "inconclusive"."""
        return self._facts["verdict"]

    @property
    def invariant(self) -> str | None:
        """The promise that was broken, by name, or None."""
        return self._facts["invariant"]

    @property
    def detail(self) -> str:
        """How the promise was broken, or why the run is inconclusive; otherwise empty."""
        return self._facts["detail"] or ""

    @property
    def digest(self) -> str:
        """16 hex digits computed from every event: equal runs have equal digests."""
        return self._facts["digest"]

    @property
    def events(self) -> int:
        """How many events were simulated."""
        return self._facts["events"]

    @property
    def simulated_ns(self) -> int:
        """How much time was simulated, from the start of the cluster."""
        return self._facts["simulated_ns"]

    @property
    def wall_ns(self) -> int:
        """How long the simulation took on this machine, in real time."""
        return self._facts["wall_ns"]

    @property
    def summary(self) -> str:
        """What clients went through, in one sentence."""
        return self._facts["summary"]

    @property
    def lower_bounds(self) -> dict[str, int]:
        """The metrics that were still growing when the run ended, each with its value so far."""
        return self._facts["lower_bounds"]

    @property
    def not_modelled(self) -> list[dict[str, str]]:
        """Behaviour of Kafka that this run depends on and the simulator lacks, as dicts with mechanism and text."""
        return self._facts["not_modelled"]

    @property
    def story(self) -> list[dict[str, Any]]:
        """What happened, in order of time. Each entry is a dict: at_ns, kind, nodes (their names), text, cause (the index
        of the entry that caused it, or None), duration_ns (or None), open (True: the duration is a lower bound), count,
        total, and reasons (the timeouts and errors behind it, with their configuration keys and error codes)."""
        return self._facts["story"]

    @property
    def failovers(self) -> list[dict[str, Any]]:
        """Each failover as a dict, in order of time: fault, fault_at_ns, cause, epochs, elections (the epochs that had a
        candidate), leader, and phases: nanoseconds from the fault until each phase was reached, or None."""
        return self._facts["failovers"]

    @property
    def unavailable_ns(self) -> dict[str, int]:
        """Outages, in nanoseconds.

        "controller": no controller could commit. "changes": clients asked for metadata changes, and none succeeded.
        "partitions": partitions had no working leader; the sum over all of them. "controller_longest",
        "changes_longest", "partitions_longest": the longest single outage of each kind. "write_gap": the longest time
        between two changes that succeeded. "commits" is a deprecated name of "controller". An outage that had not
        ended counts up to the end of the run; see `lower_bounds`.
        """
        return self._facts["unavailable_ns"]

    def samples(self, metric: str) -> Column:
        """Every value of a metric, in order of time: `kraftsim.metrics` lists the metrics, and says whether one has a
        value per failover, per committed batch, per operation or per run. Raises KeyError for an unknown metric."""
        return self.timeline.samples(metric)

    def column(self, metric: str) -> Column:
        """Deprecated: use `samples`."""
        return deprecated.column(self.timeline, metric)

    @property
    def trace(self) -> Table:
        """Every event, with its cause. Raises AttributeError unless the run was started with `trace=True`."""
        return self.timeline.trace

    def plot(self, from_s: Duration | None = None, to_s: Duration | None = None, *, width: float = 7.0) -> Axes:
        """Draws the run on one time axis: each node's role, when it was down, paused or fenced, the faults, and what
        clients could not do.

        from_s, to_s: the part to show, in seconds or as "11s" or a timedelta; by default from the first fault until
        the cluster works again. width: of the picture in inches; 7 fits two columns of a paper, 3.4 fits one.

        A broker is drawn only if something happened to it. Returns the Matplotlib Axes that show the nodes; its `figure`
        also has the Axes with the clients' operations. Raises ImportError if Matplotlib is not installed; ValueError if
        `to_s` is not after `from_s`.
        """
        from .plots import plot_run
        return plot_run(self, in_seconds("from_s", from_s), in_seconds("to_s", to_s), width)

    def to_html(self) -> str:
        """The run as one HTML page that needs nothing else; `kraftsim run --html` writes the same. With `trace=True` the
        run's events are in it, each with what caused it."""
        return _core.page(self.scenario._checked, self._result, self.reproduce, self._events)

    def to_perfetto(self) -> str:
        """A trace for ui.perfetto.dev, as `kraftsim run --format perfetto` prints it. The run is repeated for it."""
        return _core.export_trace(self.scenario._checked, self.coordination, self.seed, self._shuffle_ties, True)

    def to_openmetrics(self) -> str:
        """Kafka's metrics, as `kraftsim run --format openmetrics` prints them. The run is repeated for them."""
        return _core.export_trace(self.scenario._checked, self.coordination, self.seed, self._shuffle_ties, False)

    def show(self, height: int = 700) -> Shown:
        """The page in a notebook's cell, so many pixels high: the story, and a picture to look around in."""
        return Shown(self.to_html(), height)

    @property
    def reproduce(self) -> str:
        """A shell command that makes this run again."""
        if not os.path.basename(self.scenario.path).startswith("<"):
            return self._reproduce
        ties = " --shuffle-ties" * self._shuffle_ties
        return (f"kraftsim run /dev/stdin --coordination {self.coordination} --seed {self.seed}{ties} <<'END'\n"
                f"{self.scenario.text}END")

    def __str__(self) -> str:
        return f"{self.summary}\n{self._told}".rstrip()

    def __repr__(self) -> str:
        verdict = f"{self.verdict} {self.invariant}" if self.invariant else self.verdict
        return (f"<run {self.scenario.name} {self.coordination} seed {self.seed}: {verdict}, {len(self.failovers)} "
                f"failovers, {self.events} events, digest {self.digest}>")

    def _repr_html_(self) -> str:
        rows = "".join(f"<tr><td>{entry['at_ns'] / 1e9:.1f} s</td><td style='text-align:left'>"
                       f"{html.escape(entry['text'])}</td></tr>" for entry in self.story)
        return f"<p>{html.escape(self.summary)}.</p><table>{rows}</table><p>{html.escape(repr(self)[1:-1])}</p>"
