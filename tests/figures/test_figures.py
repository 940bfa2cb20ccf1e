"""The figures with fewer seeds, bounds widened by sampling error alone; `make figures` holds them as they stand."""
from __future__ import annotations

import json
import lzma
import sys
from pathlib import Path

import numpy as np
import pytest

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools/validation"))
from figures import admin_latency, ensemble_pause, kafka_data, kafka_loopback, kafka_zookeeper, outcome_matrix, published, raft_paper_lan, raft_refloated, thesis_wan  # noqa: E402  found only after the line above
from figures.judge import Judge, ks_distance, quantile  # noqa: E402

THESIS_SEEDS = 1_000
PAPER_SEEDS = 300
MATRIX_SEEDS = 100
LOOPBACK_SEEDS = 200
DATA_SEEDS = 60
ZOOKEEPER_SEEDS = 60
ENSEMBLE_PAUSE_SEEDS = 100


def missed(judge: Judge) -> str:
    return "\n".join(map(str, judge.missed))


@pytest.mark.long
def test_thesis_wan(tmp_path):
    judge = Judge(reduced=True)
    curves = thesis_wan.run(judge, THESIS_SEEDS, jobs=2)
    assert len(curves) == 6
    assert missed(judge) == ""
    thesis_wan.plot(curves, tmp_path / "thesis_wan.png")


@pytest.mark.long
def test_raft_paper_lan(tmp_path):
    judge = Judge(reduced=True)
    curves = raft_paper_lan.run(judge, PAPER_SEEDS, jobs=2)
    assert {curve.label for curve in curves} == set(raft_paper_lan.HELD) | set(raft_paper_lan.SHOWN)
    assert missed(judge) == ""
    raft_paper_lan.plot(curves, tmp_path / "raft_paper_lan.png")


@pytest.mark.long
def test_raft_refloated(tmp_path):
    judge = Judge(reduced=True)
    curves = raft_refloated.run(judge, PAPER_SEEDS, jobs=2)
    assert missed(judge) == ""
    means = {(curve.variant, curve.label): curve.ours.mean() for curve in curves}
    assert means["fixed", "150-155"] < means["org", "150-155"] / 2  # the paper's point
    raft_refloated.plot(curves, tmp_path / "raft_refloated.png")


def test_admin_latency(tmp_path):
    judge = Judge()
    found = admin_latency.run(judge, admin_latency.SEEDS, jobs=2)
    assert len(found) == 4
    assert missed(judge) == ""
    admin_latency.plot(found, tmp_path / "admin_latency.png")


@pytest.mark.nightly
def test_kafka_loopback(tmp_path):
    judge = Judge(reduced=True)
    cases = kafka_loopback.run(judge, LOOPBACK_SEEDS, jobs=2)
    assert set(cases) == set(kafka_loopback.CASES)
    assert missed(judge) == ""
    kafka_loopback.plot(cases, tmp_path / "kafka_loopback.png")


@pytest.mark.nightly
def test_kafka_data(tmp_path):
    judge = Judge(reduced=True)
    pairs = kafka_data.run(judge, DATA_SEEDS, jobs=2)
    assert len(pairs) == 2 * len(kafka_data.FAULTS)
    assert missed(judge) == ""
    kafka_data.plot(pairs, tmp_path / "kafka_data.png")


@pytest.mark.nightly
def test_kafka_zookeeper(tmp_path):
    judge = Judge(reduced=True)
    pairs = kafka_zookeeper.run(judge, ZOOKEEPER_SEEDS, jobs=2)
    assert missed(judge) == ""
    kafka_zookeeper.plot(pairs, tmp_path / "kafka_zookeeper.png")


@pytest.mark.long
def test_ensemble_pause(tmp_path):
    judge = Judge(reduced=True)
    cases = ensemble_pause.run(judge, ENSEMBLE_PAUSE_SEEDS, jobs=2)
    assert len(cases) == 4
    assert missed(judge) == ""
    ensemble_pause.plot(cases, tmp_path / "ensemble_pause.png")


@pytest.mark.long
def test_published(tmp_path):
    judge = Judge(reduced=True)
    pairs = published.run(judge, 1, jobs=2)
    assert missed(judge) == ""
    published.plot(pairs, tmp_path / "published.png")


@pytest.mark.nightly
def test_outcome_matrix(tmp_path):
    cells = outcome_matrix.run(Judge(reduced=True), MATRIX_SEEDS, jobs=2)
    outcome = {(cell.case, cell.policy): cell.outcome for cell in cells}
    assert len(outcome) == len(outcome_matrix.CASES) * len(outcome_matrix.POLICIES)
    for case in outcome_matrix.CASES:
        stuck = case == "S3 hub with stale log"  # who could win may not: only a repaired network helps
        for policy in ("+ check-quorum", "Kafka"):
            assert outcome[case, policy] == ("stuck" if stuck else "stable"), case
    assert outcome["S2 hub only", "+ pre-vote"] == "stuck"  # the live leader without a majority keeps all others quiet
    assert outcome["S2 hub only", "plain Raft"] == "recovers"
    outcome_matrix.plot(cells, tmp_path / "outcome_matrix.png")


def test_the_project_carries_what_was_measured():
    source = json.loads(lzma.decompress(kafka_loopback.SOURCE.read_bytes()))
    assert json.loads(kafka_loopback.MEASURED.read_text()) == kafka_loopback.extract(source)


def outcome(*, reduced: bool, call) -> bool:
    judge = Judge(reduced=reduced)
    call(judge)
    return judge.missed == []


def test_bounds_can_be_missed():
    samples = np.linspace(90, 110, 10_001)
    for off, holds in ((1.029, True), (1.031, False)):
        assert outcome(reduced=False, call=lambda judge: judge.mean("", "", 100 / off, samples, 3)) == holds
        assert outcome(reduced=False, call=lambda judge: judge.quantile("", "", 100 / off, samples, 0.5, 3)) == holds
    splits = np.arange(100) < 40
    assert outcome(reduced=False, call=lambda judge: judge.share("", "", 0.29, splits, 12))
    assert not outcome(reduced=False, call=lambda judge: judge.share("", "", 0.27, splits, 12))
    assert outcome(reduced=False, call=lambda judge: judge.distance("", "", samples, samples + 4, 0.25))
    assert not outcome(reduced=False, call=lambda judge: judge.distance("", "", samples, samples + 6, 0.25))
    assert not outcome(reduced=False, call=lambda judge: judge.quantile("", "", 100, samples[:0], 0.5, 3))


def test_reduced_bounds_widen_with_the_sampling_error_only():
    rng = np.random.default_rng(1)
    for size, holds in ((100, True), (100_000, False)):  # 8 % off: within the error of few samples, not of many
        samples = rng.normal(108, 30, size)
        assert outcome(reduced=True, call=lambda judge: judge.mean("", "", 100, samples, 3)) == holds
        assert outcome(reduced=True, call=lambda judge: judge.quantile("", "", 100, samples, 0.5, 3)) == holds
        assert not outcome(reduced=False, call=lambda judge: judge.mean("", "", 100, samples, 3))


def test_statistics():
    assert quantile(np.array([1.0, 2.0, 3.0, 4.0]), 0.5) == 2.0
    assert ks_distance(np.array([1.0, 2.0]), np.array([1.0, 2.0])) == 0
    assert ks_distance(np.array([1.0, 2.0]), np.array([3.0, 4.0])) == 1
    assert ks_distance(np.array([1.0, 2.0, 3.0, 4.0]), np.array([2.0, 2.0, 3.0, 4.0])) == 0.25
