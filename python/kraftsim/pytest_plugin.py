"""The pytest plugin: collects `*.kraftsim.json` files as tests and saves a shrunk scenario for each failure.

pytest loads the plugin wherever kraftsim is installed. A scenario gives one test per metadata mode, regardless of the
number of seeds; `--kraftsim-per-test` splits it. A scenario or test function that fails with CheckFailed is shrunk
once, after the test ends, because Hypothesis calls a failing function hundreds of times.

Supports pytest 7 to 9 and pytest-xdist, whose workers each collect the same tests.
"""
from __future__ import annotations

import functools
import hashlib
import inspect
import json
import os
import re
import shlex
import subprocess
import sys
import warnings
from collections.abc import Callable, Iterator, Sequence
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import pytest

import kraftsim
from kraftsim import _core, engine_choice, kafka_home, saving
from kraftsim.failures import REPLAY_VARIABLE, NotPassed, PropertyFailed
from kraftsim.seeds import stretches
from kraftsim.status import Status

SEEDS = 100  #: the default number of seeds per scenario


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("kraftsim", "kraftsim: simulated clusters")
    group.addoption("--kraftsim-seeds", metavar="A-B", help=(
        f"seeds for each scenario: an inclusive range, a list such as 1,5,9, 'commit' for {SEEDS} seeds derived "
        f"from the commit hash, or 'commit:N' for N such seeds. Default: 1-{SEEDS}, or 'commit' if the "
        "environment variable CI is set"))
    group.addoption("--kraftsim-per-test", metavar="N", type=int, help=(
        "number of seeds per test, for example for pytest-xdist; 1 reports each seed. Default: all seeds"))
    group.addoption("--kraftsim-shard", metavar="I/N", help=(
        "run only shard I of N equal shards of the seeds, for example in a CI matrix"))
    group.addoption("--kraftsim-shrink", metavar="SECONDS", type=float, default=10.0, help=(
        "time limit for shrinking the scenario of each failed test; 0 disables shrinking. Default: 10"))
    group.addoption("--kraftsim-out", metavar="FOLDER", default=".kraftsim", help=(
        "directory for the scenarios and reports of failed tests. Default: .kraftsim in pytest's rootdir"))
    group.addoption("--kraftsim-engine", metavar="NAME", help=(
        "engine for every KRaft scenario that does not specify one, also in test functions: native, kafka, "
        "kafka-raft or kafka-full. A test fails if the engine is unavailable. Default: native"))
    group.addoption("--kraftsim-kafka", metavar="RELEASE", help=(
        "Kafka release for scenarios on the Kafka engine that do not specify one. Default: the newest"))
    group.addoption("--kraftsim-kafka-home", metavar="DIR", help=(
        "unpacked Kafka distribution or built source tree to use instead of an installed release"))


def pytest_configure(config: pytest.Config) -> None:
    config.stash[SESSION] = Session(config)
    before, engine_choice.defaults = engine_choice.defaults, _engine_defaults(config)
    config.add_cleanup(lambda: setattr(engine_choice, "defaults", before))


def pytest_report_header(config: pytest.Config) -> str:
    labels = ("engine", "Kafka", "Kafka home")
    engine = "".join(f", {label} {value}" for label, value in zip(labels, engine_choice.defaults) if value)
    return f"kraftsim: {config.stash[SESSION].described}{engine}"


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> ScenarioFile | None:
    if file_path.name.endswith(".kraftsim.json"):
        return ScenarioFile.from_parent(parent, path=file_path)
    return None


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Iterator[None]:
    """Shows progress while Hypothesis shrinks a failed simulation, which it does silently."""
    handle = getattr(getattr(item, "obj", None), "hypothesis", None)
    test = getattr(handle, "inner_test", None)
    if test is None or inspect.iscoroutinefunction(test):
        yield
        return
    handle.inner_test = _with_status(test, item)
    yield
    handle.inner_test = test


def _with_status(test: Callable[..., Any], item: pytest.Item) -> Callable[..., Any]:
    status, examples = _status(item.config), 0  # since the first failure

    @functools.wraps(test)
    def counted(*arguments: Any, **keywords: Any) -> Any:
        __tracebackhide__ = True
        nonlocal examples
        if examples:
            status.update(f"{item.name} failed; Hypothesis is shrinking it, example {examples:,}")
            examples += 1
        try:
            return test(*arguments, **keywords)
        except kraftsim.CheckFailed:
            examples = examples or 1
            raise

    return counted


def _status(config: pytest.Config) -> Status:
    """Progress that reaches the terminal although pytest captures the output."""
    capture = config.pluginmanager.getplugin("capturemanager")

    def write(line: str) -> None:
        with capture.global_and_fixture_disabled() if capture else nullcontext():
            print(line, file=sys.stderr, flush=True)

    return Status(write)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> None:
    """Tells the error what else is known, before pytest reports it."""
    for failure in _failures(call.excinfo.value if call.excinfo else None):
        with warnings.catch_warnings():  # the test itself has issued those of the scenario
            warnings.simplefilter("ignore", kraftsim.KraftsimWarning)
            item.config.stash[SESSION].keep(item, failure)


@pytest.fixture(scope="session", name="kraftsim")
def _kraftsim(pytestconfig: pytest.Config) -> Session:
    """The kraftsim module, bound to the seeds of this pytest session. `kraftsim.sweep(scenario)` uses these seeds by
    default, and `kraftsim.seeds` is their range.
    """
    return pytestconfig.stash[SESSION]


class Session:
    """The value of the `kraftsim` fixture: the kraftsim module and the plugin's options."""

    def __init__(self, config: pytest.Config) -> None:
        self._shrink_seconds: float = config.getoption("kraftsim_shrink")
        self._out = config.rootpath / config.getoption("kraftsim_out")
        self._jobs = max(1, _processors() // int(os.environ.get("PYTEST_XDIST_WORKER_COUNT", 1)))
        try:
            self.seeds, self.described = _seeds(config.getoption("kraftsim_seeds"), config.rootpath)
            self._all_seeds, self._shard = self.seeds, None
            if shard := config.getoption("kraftsim_shard"):
                self._shard = _shard(shard)
                which, parts = self._shard
                self.seeds = self.seeds[len(self.seeds) * (which - 1) // parts:len(self.seeds) * which // parts]
                self.described += f", shard {shard}: {_text(self.seeds)}"
        except ValueError as error:
            raise pytest.UsageError(str(error)) from None
        self.per_test: int = config.getoption("kraftsim_per_test") or max(1, len(self.seeds))
        if self.per_test < 1:
            raise pytest.UsageError(f"--kraftsim-per-test: expected at least 1, got {self.per_test}")

    def __getattr__(self, name: str) -> Any:
        return getattr(kraftsim, name)

    def sweep(self, scenario: kraftsim.scenarios.Source, seeds: Any = None, **options: Any) -> kraftsim.Sweep:
        """Calls `kraftsim.sweep`, by default with the seeds of this pytest session."""
        scenario = kraftsim.load(scenario)
        if seeds is None and self._shard and any(_is_over_sweep(scenario, mode) for mode in scenario.coordination):
            seeds, options = self._all_seeds, {"shard": self._shard, **options}  # so that it knows that it is incomplete
        return kraftsim.sweep(scenario, self.seeds if seeds is None else seeds, **{"jobs": self._jobs, **options})

    def explore(self, scenario: kraftsim.scenarios.Source, seeds: Any = None, **options: Any) -> kraftsim.Exploration:
        """Calls `kraftsim.explore`, by default with the first seed of this pytest session or shard."""
        chosen = self.seeds[:1] or self._all_seeds[:1] if seeds is None else seeds
        return kraftsim.explore(scenario, chosen, **{"jobs": self._jobs, **options})

    def keep(self, item: pytest.Item, failure: kraftsim.CheckFailed) -> None:
        """Looks for a smaller scenario that fails in the same way, and writes down what there is to see. Of a folder that
        cannot be written the failure itself tells."""
        file = os.path.relpath(item.path, item.config.invocation_params.dir)
        test = shlex.join([sys.executable, "-m", "pytest", f"{file}::{item.nodeid.partition('::')[2]}"])
        if isinstance(failure, NotPassed):  # there is no run to save
            return
        if isinstance(failure, PropertyFailed) and failure.replayed_from:  # keep the files of the original failure
            failure.commands = [f"{REPLAY_VARIABLE}={shlex.quote(failure.replayed_from)} {test}"]
            return
        run = failure.run
        folder = self._out / _file_name(item.nodeid)
        shrunk = self._shrunk(failure, _status(item.config))
        files: dict[Path, str | bytes] = {}
        if not self._out.exists():  # an existing folder may hold files that the user wants in git
            files[self._out / ".gitignore"] = "*\n"
        commands = failure.commands
        if isinstance(failure, PropertyFailed):  # only its test can evaluate it
            saved = {"shrunk.json": shrunk, "failed.json": failure.replay_scenario()}
            failure.commands = [f"{REPLAY_VARIABLE}={_add(files, folder / name, scenario)} {test}"
                                for name, scenario in saved.items() if scenario]
        else:
            if os.path.basename(run.scenario.path).startswith("<"):  # it is in no file yet
                failure.commands = [f"kraftsim run {_add(files, folder / 'failed.json', run.scenario)} "
                                    f"--coordination {run.coordination} --seed {run.seed}"
                                    f"{' --shuffle-ties' * run._shuffle_ties}{run._engine_arguments}"]
            if shrunk:
                home = kafka_home.argument(shrunk._home)  # the file specifies the engine
                failure.commands = [f"kraftsim replay {_add(files, folder / 'shrunk.json', shrunk)}{home}",
                                    *failure.commands]
        files[folder / "result.json"] = json.dumps(run.to_dict(), indent=2) + "\n"
        files[folder / "story.txt"] = f"{failure}\n"
        files[folder / "run.html"] = _traced(run).to_html()
        try:
            saving.write(files)
        except OSError as error:
            failure.commands = [*commands, f"# no files were saved: {error}"]

    def _shrunk(self, failure: kraftsim.CheckFailed, status: Status) -> kraftsim.Scenario | None:
        """The smaller scenario, of which the failure then tells."""
        run, seconds = failure.run, self._shrink_seconds
        predicate = failure.checked.arguments if isinstance(failure, PropertyFailed) else {}
        if (run.verdict != "failed" and not predicate) or seconds <= 0:
            return None
        try:
            found = kraftsim.shrink(run.scenario, None if run._shuffle_ties else run.seed,
                                    coordination=run.coordination, time_limit=seconds, progress=status.shrinking,
                                    **predicate)
        except TimeoutError:
            failure.shrunk = f"No smaller scenario was found within {seconds:g} s; increase --kraftsim-shrink."
            return None
        except Exception as error:  # of the engine, or of a property that cannot handle a smaller run
            if not predicate and not isinstance(error, kraftsim.EngineError):
                raise
            failure.shrunk = f"The scenario was not shrunk: {repr(error) if predicate else error}"
            return None
        hurried = "" if found.minimal else f" It may not be minimal: --kraftsim-shrink timed out after {seconds:g} s."
        faults = "".join(f"\n  {json.dumps(fault)}" for fault in found.scenario.to_dict().get("faults", [])[:3])
        failure.shrunk = f"The shrunk scenario has {found.after} (originally {found.before}).{hurried}{faults}"
        return found.scenario


class ScenarioFile(pytest.File):
    """A scenario; its tests are its coordinations."""

    def collect(self) -> Iterator[ScenarioTest]:
        session = self.config.stash[SESSION]
        try:
            scenario = kraftsim.load(_shown(self.path))
        except kraftsim.ScenarioError as error:
            raise self.CollectError(str(error)) from None
        for coordination in scenario.coordination:
            # An expectation over the sweep needs all seeds in one test.
            per_test = max(1, len(session.seeds)) if _is_over_sweep(scenario, coordination) else session.per_test
            for start in range(0, len(session.seeds), per_test):
                seeds = session.seeds[start:start + per_test]
                name = coordination if len(seeds) == len(session.seeds) else f"{coordination}[{_text(seeds)}]"
                yield ScenarioTest.from_parent(self, name=name, scenario=scenario, coordination=coordination, seeds=seeds)


class ScenarioTest(pytest.Item):
    """A scenario under one coordination, with some seeds."""

    def __init__(self, *, scenario: kraftsim.Scenario, coordination: str, seeds: Sequence[int], **rest: Any) -> None:
        super().__init__(**rest)
        self.scenario, self.coordination, self.seeds = scenario, coordination, seeds
        self.user_properties += [("seeds", _text(seeds)), ("scenario", scenario.hash)]

    def runtest(self) -> None:
        session = self.config.stash[SESSION]
        seeds = None if self.seeds == session.seeds else self.seeds
        for text in self.scenario.warnings:  # their caller is the file, not a line of pytest
            warnings.warn_explicit(text, kraftsim.KraftsimWarning, self.scenario.path, 0)
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", kraftsim.KraftsimWarning)
            sweep = session.sweep(self.scenario, seeds, coordination=self.coordination)
        if (ran := sweep.configurations[0]).engine_release:
            self.user_properties.append(("engine", ran.engine))
        for name in ("engine_release", "known_bugs"):
            if values := sorted({word for text in sweep.runs[name] for word in (text or "").split()}):
                self.user_properties.append((name, " ".join(values)))
        self.user_properties += [("caveat", caveat) for caveat in sweep.caveats]
        kraftsim.check(sweep)

    def repr_failure(self, excinfo: pytest.ExceptionInfo[BaseException], style: Any = None) -> Any:
        ours = kraftsim.CheckFailed, kraftsim.EngineError, kraftsim.ScenarioError, kraftsim.KraftsimWarning
        if not isinstance(excinfo.value, ours):
            return super().repr_failure(excinfo, style)
        # The story alone, since no line of Python is to blame; pytest's summary gets its first line.
        told = super().repr_failure(excinfo, "value")
        place = excinfo.getrepr(style="short").reprcrash
        return type(told)([(told.reprtraceback, type(place)(str(self.path), 1, str(excinfo.value)), None)])

    def reportinfo(self) -> tuple[Path, None, str]:
        return self.path, None, f"{self.path.name}: {self.name}"


SESSION = pytest.StashKey[Session]()


def _failures(error: BaseException | None) -> Iterator[kraftsim.CheckFailed]:
    """What did not hold, also within a group of errors, as Hypothesis raises it."""
    if isinstance(error, kraftsim.CheckFailed):
        yield error
    for inner in getattr(error, "exceptions", ()):
        yield from _failures(inner)


def _traced(run: kraftsim.Run) -> kraftsim.Run:
    """The same run with every event, for its page, unless there are too many of them to look at."""
    if run.events > 1_000_000:
        return run
    try:
        again = kraftsim.run(run.scenario, run.seed, coordination=run.coordination, trace=True)
    except kraftsim.EngineError:  # the test has failed anyway, and its report does not need a trace
        return run
    return again if again.digest == run.digest else run


def _engine_defaults(config: pytest.Config) -> engine_choice.Defaults:
    """The engine options. Raises UsageError."""
    engine, kafka, home = (config.getoption(f"kraftsim_{name}") for name in ("engine", "kafka", "kafka_home"))
    if kafka is not None and home is not None:
        raise pytest.UsageError("expected either --kraftsim-kafka or --kraftsim-kafka-home, got both")
    if engine in (None, "native") and (kafka is not None or home is not None):
        option = "--kraftsim-kafka" if home is None else "--kraftsim-kafka-home"
        raise pytest.UsageError(f"{option} requires --kraftsim-engine kafka, kafka-raft or kafka-full")
    try:
        if engine is not None:
            _core.check_engine(engine)
        if home is not None:
            home = kafka_home.locate(config.invocation_params.dir / home).path
    except ValueError as error:
        raise pytest.UsageError(f"--kraftsim-{error}") from None
    except kraftsim.EngineError as error:
        raise pytest.UsageError(f"--kraftsim-kafka-home: {error}") from None
    return engine_choice.Defaults(engine, kafka, home)


def _seeds(asked: str | None, folder: Path) -> tuple[Sequence[int], str]:
    """The seeds, and a sentence about them. Raises ValueError."""
    if asked and re.fullmatch(r"\d+(-\d+)?(,\d+(-\d+)?)+", asked):
        listed = [seed for first, last in stretches(asked) for seed in range(first, last + 1)]
        return listed, f"seeds {_text(listed)}"
    said = re.fullmatch(r"(\d+)(?:-(\d+))?|commit(?::(\d+))?", asked or "commit")
    if not said or said[2] and int(said[2]) < int(said[1]):
        raise ValueError(f"--kraftsim-seeds: expected a range such as 1-100 or 'commit', got '{asked}'")
    if said[1]:
        seeds = range(int(said[1]), int(said[2] or said[1]) + 1)
        return seeds, f"seeds {_text(seeds)}"
    commit = _commit(folder) if asked or os.environ.get("CI") else ""
    if asked and not commit:
        raise ValueError(f"--kraftsim-seeds {asked}: cannot determine the Git commit; use a range such as 1-100")
    if not commit:
        return range(1, SEEDS + 1), f"seeds 1-{SEEDS}"
    count = int(said[3] or SEEDS)
    first = min(int(commit[:16], 16), 2**64 - count)  # the number that the command `kraftsim` takes a hash for
    seeds = range(first, first + count)
    return seeds, f"seeds {_text(seeds)}, from commit {commit[:12]}"


def _commit(folder: Path) -> str:
    """The hash of the commit that is tested, or ""."""
    try:
        said = subprocess.run(["git", "rev-parse", "HEAD"], cwd=folder, capture_output=True, text=True, check=False).stdout
    except OSError:  # no git
        said = ""
    for commit in (said.strip(), os.environ.get("GITHUB_SHA", ""), os.environ.get("CI_COMMIT_SHA", "")):
        if re.fullmatch("[0-9a-f]{40,64}", commit):
            return commit
    return ""


def _is_over_sweep(scenario: kraftsim.Scenario, coordination: str) -> bool:
    return _core.has_sweep_expectations(scenario._checked, coordination)


def _shard(shard: str) -> tuple[int, int]:
    """I and N of "I/N". Raises ValueError."""
    said = re.fullmatch(r"(\d+)/(\d+)", shard)
    if not said or not 1 <= int(said[1]) <= int(said[2]):
        raise ValueError(f"--kraftsim-shard: expected I/N with I from 1 to N, such as 3/16, got '{shard}'")
    return int(said[1]), int(said[2])


def _text(seeds: Sequence[int]) -> str:
    return ",".join(f"{first}-{last}" if last > first else str(first) for first, last in stretches(seeds)) or "none"


def _processors() -> int:
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


def _shown(path: Path) -> str:
    """As it can be typed where pytest was started."""
    return os.path.relpath(path) if path.is_relative_to(Path.cwd()) else str(path)


def _add(files: dict[Path, str | bytes], path: Path, scenario: kraftsim.Scenario) -> str:
    """Adds a scenario to `files`, with the profile that stood beside it. Returns the path, for a shell."""
    files.update(saving.files_of(scenario, path))
    return shlex.quote(_shown(path))


def _file_name(test: str) -> str:
    """A name for a folder: readable, and another one for another test."""
    name = re.sub(r"[^\w.=-]+", "-", test).strip("-.")
    return name if len(name) <= 100 else f"{name[:90]}-{hashlib.sha256(test.encode()).hexdigest()[:8]}"
