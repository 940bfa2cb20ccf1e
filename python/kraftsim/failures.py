"""The exceptions of `check`, and the commands that reproduce the failure of a user's property."""

from __future__ import annotations

import atexit
import os
import shlex
import sys
from typing import Any

from .commands import replay_loaded
from .interface import Result
from .properties import Property
from .records import Record
from .results import Run
from .scenarios import Scenario, load

REPLAY_VARIABLE = "KRAFTSIM_REPLAY"
_EXIT_INCONCLUSIVE = 4


class CheckFailed(AssertionError):
    """Raised by `check` for an invariant violation, a failed expectation or property, or an inconclusive run.

    `run` is the failing run. `str()` gives the failure, its cause, the timeline and a command that reproduces the run.
    """

    __module__ = "kraftsim"

    def __init__(self, run: Run, others: str = "") -> None:
        super().__init__(run, others)
        self.run = run
        self.others = others  #: for a sweep, text that gives the number of failed runs
        self.shrunk = ""  #: the result of shrinking, as text
        self.commands: list[str] = [run.command]

    def _headline(self) -> str:
        run = self.run
        if run.verdict == "inconclusive":
            return f"Inconclusive: {run.detail}"
        if run.invariant == "Expectation":
            return f"Expectation failed: {run.detail}"
        return f"Invariant violated: {run.invariant}: {run.detail}"

    def __str__(self) -> str:
        run = self.run
        lines = [self._headline(), f"in {run.scenario.name}, {run.coordination}, seed {run.seed}{self.others}"]
        lines += [*run.scenario.warnings, "", f"Impact: {run.summary}", run._pages.form("excerpt").rstrip()]
        if self.shrunk:
            lines += ["", self.shrunk]
        return "\n".join([*lines, "", "To reproduce:", *(f"  {command}" for command in self.commands)])


class NotPassed(CheckFailed):
    """A result did not pass, and no single run shows why. `result` is that result, and `run` is None."""

    def __init__(self, result: Result, text: str) -> None:
        AssertionError.__init__(self, result, text)
        self.result, self.text = result, text
        self.run = None  # type: ignore[assignment]

    def __str__(self) -> str:
        return self.text


class PropertyUndecided(CheckFailed):
    """A run has a user's property only if its lower bounds are exact."""

    def __init__(self, run: Run, detail: str, others: str = "") -> None:
        super().__init__(run, others)
        self.args = run, detail, others
        self.detail = detail

    def _headline(self) -> str:
        return f"Inconclusive: {self.detail}"


class SweepFailed(CheckFailed):
    """An expectation over a sweep failed or is inconclusive. `run` is the run with the largest sample."""

    def __init__(self, run: Run, expectation: Record) -> None:
        super().__init__(run)
        self.args = run, expectation
        self.expectation = expectation

    def _headline(self) -> str:
        return f"{'Inconclusive' if self.expectation.passed is None else 'Expectation failed'}: {self.expectation.text}"


class PropertyFailed(CheckFailed):
    """A run lacks a user's property."""

    def __init__(self, run: Run, checked: Property, detail: str, others: str = "") -> None:
        super().__init__(run, others)
        self.args = run, checked, detail, others
        self.checked, self.detail = checked, detail
        self.replayed_from = ""  #: the file that KRAFTSIM_REPLAY named, if the run is that of the file
        self.commands = [_this_program() or "# run this code again; the same seed gives the same run"]

    def _headline(self) -> str:
        replayed = f"\nThis is the run saved in {self.replayed_from}, whatever the test's own arguments are."
        return f"Property failed: {self.detail}" + replayed * bool(self.replayed_from)

    def add_note(self, note: str) -> None:
        """Ignores the "Falsifying example" that Hypothesis adds to a replay, which fails with every example."""
        if not self.replayed_from:
            super().add_note(note)

    def replay_scenario(self) -> Scenario:
        """The run's scenario, with everything that a replay needs."""
        run = self.run
        modes = [run.coordination, *(mode for mode in run.scenario.coordination if mode != run.coordination)]
        saved = {"seed": str(run.seed), "shuffle_ties": run._shuffle_ties, "property": self.checked.name}
        phase = run.scenario._checked.timer_phase  # a "replay" section changes its default
        return run.scenario.with_({"/coordination": modes, "/timer_phase": phase, "/replay": saved})


def _this_program() -> str:
    """The command that started this process; empty in a notebook or at an interactive prompt."""
    is_interactive = hasattr(sys, "ps1") or "IPython" in sys.modules and sys.modules["IPython"].get_ipython()
    return "" if is_interactive or sys.argv[0] in ("", "-") else shlex.join(sys.orig_argv)


def replay_command(path: str, name: str) -> str:
    """Evaluates the property with this name on a saved run: a shell command, or a line of Python in a notebook."""
    if program := _this_program():
        return f"{REPLAY_VARIABLE}={shlex.quote(path)} {program}"
    return f"kraftsim.check(kraftsim.replay({path!r}).run, ...)  # with the holds= or fails= argument for {name}"


def is_failed_check(info: Any) -> bool:
    """A value for `__tracebackhide__`: pytest hides the frame from a failed check, but not from an error."""
    return isinstance(getattr(info, "value", None), CheckFailed)


class _RequestedReplay:
    """The file that KRAFTSIM_REPLAY names. A file cannot contain a predicate, so the program has to supply it."""

    def __init__(self) -> None:
        self._was_evaluated = False

    def check(self, checked: Property | None) -> None:
        """Raises PropertyFailed if the file was saved for this property, and its run still lacks it."""
        __tracebackhide__ = True
        if checked is None or not (path := os.environ.get(REPLAY_VARIABLE)):
            return
        scenario = load(path)
        atexit.unregister(self._fail_at_exit)
        if scenario._checked.replay_property != checked.name:
            atexit.register(self._fail_at_exit, path, scenario._checked.replay_property)
            return
        self._was_evaluated = True
        run = replay_loaded(scenario).run
        if detail := checked.failure(run):
            failure = PropertyFailed(run, checked, detail)
            failure.commands, failure.replayed_from = [replay_command(path, checked.name)], path
            raise failure

    def _fail_at_exit(self, path: str, name: str) -> None:
        if not self._was_evaluated:
            print(f"kraftsim: {path} was not replayed: no checked property is named '{name}'", file=sys.stderr)
            sys.stdout.flush()
            sys.stderr.flush()
            os._exit(_EXIT_INCONCLUSIVE)  # sys.exit has no effect in an exit handler


requested_replay = _RequestedReplay()
