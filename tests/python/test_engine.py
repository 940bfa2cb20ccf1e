"""Selecting the Kafka engine in Python and in the pytest plugin, and its errors. No test here starts a JVM."""

from __future__ import annotations

import json
import os
import pickle
import signal
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import hypothesis
import kraftsim
import pytest
from kraftsim import strategies

pytest_plugins = "pytester"

SMALL: dict[str, Any] = {"version": 1, "description": "d", "duration": "2s", "cluster": {"brokers": {"count": 1}}}
MIXED = SMALL | {"cluster": {"nodes": {"controller:2": {"engine": "kafka-raft"}}}}
PAUSES = [{"at": "1s", "every": "1s", "pause": {"node": "active_controller", "for": "10ms"}}]
CALLS: dict[str, Callable[..., object]] = {
    "run": lambda **options: kraftsim.run(SMALL, **options),
    "sweep": lambda **options: kraftsim.sweep(SMALL, "1-2", jobs=1, **options),
    "compare": lambda **options: kraftsim.compare(SMALL, SMALL, "1-2", jobs=1, **options),
    "swarm": lambda **options: kraftsim.swarm(seeds="1-2", jobs=1, **options),
    "shrink": lambda **options: kraftsim.shrink(SMALL, **options),
    "materialise": lambda **options: kraftsim.materialise(SMALL, **options),
    "replay": lambda **options: kraftsim.replay(SMALL, **options),
    "diff": lambda **options: kraftsim.diff(SMALL, **options),
    "explain": lambda **options: kraftsim.explain(SMALL, jobs=1, **options),
    "explain_sweep": lambda **options: kraftsim.explain_sweep(SMALL, "1-2", jobs=1, **options),
    "tune": lambda **options: kraftsim.tune(SMALL | {"faults": PAUSES}, jobs=1, **options),
    "Simulation": lambda **options: kraftsim.Simulation(SMALL, **options),
}


@pytest.fixture(autouse=True)
def empty_cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("KRAFTSIM_ENGINE_DIR", str(tmp_path / "engines"))
    monkeypatch.delenv("KRAFTSIM_ENGINE_COMMAND", raising=False)


@pytest.fixture
def mock_engine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[str], None]:
    """A function that makes a shell script the engine."""

    def use(script: str) -> None:
        path = tmp_path / "engine.sh"
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)
        monkeypatch.setenv("KRAFTSIM_ENGINE_COMMAND", str(path))

    return use


@pytest.mark.parametrize("name", CALLS)
def test_a_release_that_is_not_installed(name: str) -> None:
    with pytest.raises(kraftsim.EngineError, match="engine install") as raised:
        CALLS[name](engine="kafka")
    assert pickle.loads(pickle.dumps(raised.value)).kind == "unavailable"


@pytest.mark.parametrize("name", CALLS)
def test_an_engine_that_dies_never_gives_a_result(name: str, mock_engine: Callable[[str], None]) -> None:
    mock_engine(r"printf 'out of cheese \377\n' >&2; exit 3")
    with pytest.raises(kraftsim.EngineError, match="out of cheese"):
        CALLS[name](engine="kafka-raft")


@pytest.mark.parametrize("name", CALLS)
def test_invalid_arguments(name: str, tmp_path: Path) -> None:
    with pytest.raises(ValueError, match="engine: expected one of native, kafka, kafka-raft"):
        CALLS[name](engine="java")
    with pytest.raises(ValueError, match="kafka_home: every controller runs the native engine"):
        CALLS[name](kafka_home=tmp_path)
    with pytest.raises(kraftsim.EngineError, match="missing"):
        CALLS[name](engine="kafka", kafka_home=tmp_path / "missing")


def test_zookeeper_mode_has_no_engine() -> None:
    both = SMALL | {"coordination": ["zookeeper", "kraft"]}
    with pytest.raises(ValueError, match='requires the metadata mode "kraft", got "zookeeper"'):
        kraftsim.run(both, engine="kafka")
    on_kafka = kraftsim.load(both).with_engine("kafka", kafka="4.4.0")
    run = kraftsim.run(on_kafka)
    assert (run.engine, run.engine_release, run.known_bugs, run.engine_log) == ("native", None, [], [])
    assert run.digest == kraftsim.run(both).digest
    assert kraftsim.materialise(on_kafka).engine == "native"
    assert str(kraftsim.explain(on_kafka, reruns=4, jobs=1))


def test_an_engine_replaces_those_of_single_controllers() -> None:
    built = kraftsim.load(SMALL).with_engine(controllers={2: "kafka-raft"})
    for mixed in (kraftsim.load(MIXED), built):
        assert pickle.loads(pickle.dumps(mixed)).engine == "mixed"
        for engine in ("native", "kafka"):
            assert mixed.with_engine(engine).engine == kraftsim.load(mixed.with_engine(engine).text).engine == engine
    assert kraftsim.load(SMALL).with_engine("kafka", controllers={1: "native"}).engine == "mixed"
    assert kraftsim.run(built, engine="native").digest == kraftsim.run(SMALL).digest


@pytest.mark.parametrize("distributed", [False, True])
def test_a_sweep_keeps_its_finished_runs(distributed: bool, mock_engine: Callable[[str], None]) -> None:
    mock_engine("exit 3")
    with ThreadPoolExecutor(1) as executor, pytest.raises(kraftsim.EngineError, match="3 of 6 runs") as raised:
        grid = {"/engine": ["native", "kafka"]}
        kraftsim.sweep(SMALL, "1-3", grid=grid, jobs=1, executor=executor if distributed else None)
    partial, native = raised.value.result, kraftsim.sweep(SMALL, "1-3", jobs=1)
    assert list(partial.runs["digest"]) == list(native.runs["digest"])
    assert list(partial.runs["engine_release"]) == [""] * 3
    assert partial.missing == [({"/engine": "kafka"}, [range(1, 4)])]
    assert [one.engine for one in native.configurations] == ["native"]


@pytest.mark.parametrize("name", ["run", "sweep", "explain", "Simulation"])
def test_ctrl_c_while_the_engine_hangs(name: str, mock_engine: Callable[[str], None], tmp_path: Path) -> None:
    marker = tmp_path / "pid"
    mock_engine(f"echo $$ > {marker}.new; mv {marker}.new {marker}; exec sleep 600")

    def interrupt() -> None:  # this thread can only run if the GIL is released
        while not marker.exists():
            time.sleep(0.01)
        os.kill(os.getpid(), signal.SIGINT)

    threading.Thread(target=interrupt, daemon=True).start()
    began = time.monotonic()
    with pytest.raises(KeyboardInterrupt):
        CALLS[name](engine="kafka")
    assert time.monotonic() - began < 20
    with pytest.raises(ProcessLookupError):
        os.kill(int(marker.read_text()), 0)


def test_the_cache_and_the_log_level() -> None:
    assert kraftsim.engine.installed() == []
    assert kraftsim.engine.remove("4.4.0") is False
    with pytest.raises(kraftsim.EngineError, match=r"2\.8\.0") as raised:
        kraftsim.engine.install("2.8.0")
    assert raised.value.kind == "unsupported"
    with pytest.raises(ValueError, match="engine_log: expected one of OFF, ERROR"):
        kraftsim.run(SMALL, engine_log="verbose")


@pytest.mark.long
@hypothesis.settings(max_examples=30, suppress_health_check=list(hypothesis.HealthCheck))
@hypothesis.given(strategies.scenarios(engine="kafka"))
def test_generated_scenarios_are_supported_by_their_engine(scenario: dict[str, Any]) -> None:
    assert kraftsim.load(scenario).engine == "kafka"


@pytest.mark.long
def test_the_plugin_fails_every_test_that_needs_an_unavailable_engine(pytester: pytest.Pytester) -> None:
    (pytester.path / "any.kraftsim.json").write_text(json.dumps(SMALL | {"coordination": ["kraft", "zookeeper"]}))
    (pytester.path / "native.kraftsim.json").write_text(json.dumps(SMALL | {"engine": "native"}))
    pytester.makepyfile(f"""
        import kraftsim as module
        def test_fixture(kraftsim): kraftsim.sweep({SMALL})
        def test_module(): module.run({SMALL})
        def test_explicit(): module.check(module.sweep({SMALL}, "1", engine="native"))""")
    options = ["-p", "kraftsim.pytest_plugin", "--kraftsim-seeds", "1", "--kraftsim-engine"]
    result = pytester.runpytest_subprocess(*options, "kafka", "--kraftsim-kafka", "4.1.1")
    result.assert_outcomes(passed=3, failed=3)
    result.stdout.fnmatch_lines(["kraftsim: seeds 1, engine kafka, Kafka 4.1.1", "*engine install 4.1.1*"])
    for more, message in [
        (["java"], "*--kraftsim-engine: expected one of*"),
        (["native", "--kraftsim-kafka", "4.1.1"], "*--kraftsim-kafka requires --kraftsim-engine*"),
        (["kafka", "--kraftsim-kafka-home", "missing"], "*--kraftsim-kafka-home: *missing*"),
    ]:
        result = pytester.runpytest_subprocess(*options, *more)
        assert result.ret == pytest.ExitCode.USAGE_ERROR
        result.stderr.fnmatch_lines([message])
