"""A forecast counts the harm without a failure, that of each clients entry, and that of a whole site."""

from __future__ import annotations

import json
import math
import random
import re
from pathlib import Path
from typing import Any

import pytest
from cli_process import kraftsim

Json = dict[str, Any]
HOUR_NS = 3600e9
CRASH = {"each": "brokers", "rate": "4/year", "crash": {"restart_after": "10s"}}
TOPIC = {"partitions": 3, "replication": 3, "min_insync_replicas": 2}
BASE = {
    "version": 1,
    "description": "A test.",
    "duration": "1m",
    "cluster": {"topics": [TOPIC]},
    "workload": [{"clients": {"producers": 1, "every": "1s"}}],
    "failure_rates": [CRASH],
}


class Forecast:
    """Runs the command on BASE with some keys replaced."""

    def __init__(self, folder: Path, changes: Json, *options: str) -> None:
        path = folder / "year.json"
        path.write_text(json.dumps({key: value for key, value in (BASE | changes).items() if value is not None}))
        self.done = kraftsim("forecast", path, "--episodes", "20", "--jobs", "1", "--out", folder / "out", *options)

    def row(self, table: str, metric: str, **keys: str) -> Json:
        wanted = (keys | {"metric": metric}).items()
        [found] = [row for row in json.loads(self.done.stdout)[table] if wanted <= row.items()]
        return dict(found)


def in_racks(count: int) -> Json:
    racks = [f"r{number}" for number in range(count)]
    return {"controllers": {"racks": racks[:3]}, "brokers": {"count": count, "racks": racks}, "topics": [TOPIC]}


@pytest.mark.long
def test_packet_loss_stalls_producers_without_a_failure(tmp_path: Path) -> None:
    """A lost segment stalls a producer for 0.2 s, many times an hour."""
    year = Forecast(tmp_path, {"network": {"loss": 1e-4}}, "--limit=unavailable_writing=10m", "--format=json")
    assert year.done.returncode == 1
    assert year.row("parts", "unavailable_writing", part="background")["low"] > HOUR_NS
    assert year.row("parts", "unavailable_writing", part="other_failures")["high"] < HOUR_NS


@pytest.mark.long
def test_packet_loss_that_the_episodes_miss_withholds_a_pass(tmp_path: Path) -> None:
    year = Forecast(tmp_path, {"network": {"loss": 1e-6}}, "--limit=unavailable_writing=10m")
    assert year.done.returncode in (1, 4)


@pytest.mark.long
def test_short_pauses_make_writes_late(tmp_path: Path) -> None:
    """A write is late in the first 90 ms of a pause of any of its three replicas."""
    changes = {"pauses": {"after": ["10.3s"], "for": ["190ms"]}}
    year = Forecast(tmp_path, changes, "--objective=100ms", "--limit=late_writes_ppm=10", "--format=json")
    assert year.done.returncode == 1
    assert year.row("estimates", "late_writes_ppm")["value"] == pytest.approx(1e6 * 3 * 0.09 / 10.49, rel=0.25)


def test_a_quiet_cluster_has_no_episodes_without_a_failure(tmp_path: Path) -> None:
    year = Forecast(tmp_path, {}, "--limit=unavailable_writing=10m", "--format=json")
    assert year.done.returncode == 0 and json.loads(year.done.stdout)["parts"] == []


@pytest.mark.parametrize("seed", [1, 2])
def test_another_application_does_not_turn_a_failure_into_a_pass(tmp_path: Path, seed: int) -> None:
    rng = random.Random(seed)
    orders = {"clients": {"name": "orders", "producers": 1, "every": "1s"}}
    other = {"clients": {"name": "metrics", "producers": 1, "acks": "1", "rate": f"{rng.randint(1, 4)}MB/s"}}
    changes = {
        "cluster": {"topics": [TOPIC | {"replication": 2}]},
        "failure_rates": [CRASH | {"crash": {"restart_after": "2m"}}],
    }
    options = ["--limit=late_writes_ppm=15", "--format=json"]
    alone = Forecast(tmp_path, changes | {"workload": [orders]}, *options)
    both = Forecast(tmp_path, changes | {"workload": [orders, other][:: (-1) ** seed]}, *options)
    assert alone.done.returncode == both.done.returncode == 1
    late = both.row("clients", "late_writes_ppm", entry="orders")["value"]
    assert late == pytest.approx(alone.row("estimates", "late_writes_ppm")["value"], rel=0.15)
    assert late == both.row("estimates", "late_writes_ppm")["value"]
    verdicts = {row["entry"]: row["verdict"] for row in json.loads(both.done.stdout)["limits"]}
    assert verdicts == {"orders": "failed", "metrics": "passed"}


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
def test_a_failure_of_the_site_has_its_own_row(tmp_path: Path, mode: str) -> None:
    site = {"each": "site", "rate": "0.5/year", "crash": {"machine": True, "restart_after": "4h"}}
    cluster = {"topics": [TOPIC], "supervision": {"manager": "kubernetes"}}
    changes = {"failure_rates": [CRASH, site], "coordination": mode, "cluster": cluster}
    year = Forecast(tmp_path, changes, "--format=json")
    of_site = year.row("parts", "unavailable_acks_all", part="site_failures")["value"]
    others = year.row("parts", "unavailable_acks_all", part="other_failures")["value"]
    assert of_site == pytest.approx(2 * HOUR_NS, rel=0.05) and others < HOUR_NS / 10
    assert year.row("estimates", "unavailable_acks_all")["value"] == pytest.approx(of_site + others)
    assert year.row("estimates", "loss_probability")["value"] == pytest.approx(-math.expm1(-0.5), rel=0.1)


@pytest.mark.parametrize("fault", ["partition", "cut", "block_port"])
def test_a_network_failure_of_the_site_stalls_its_clients(tmp_path: Path, fault: str) -> None:
    rate = {"each": "site", "rate": "1/year", fault: {"for": "2m"}}
    stalled = Forecast(tmp_path, {"failure_rates": [rate]}, "--format=json").row("estimates", "unavailable_writing")
    assert 110e9 < stalled["value"] < 180e9


@pytest.mark.parametrize(("racks", "together"), [(3, 1), (3, 2), (5, 2), (3, 3)])
def test_several_racks_fail_together(tmp_path: Path, racks: int, together: int) -> None:
    """The first three racks have the controllers, so the quorum is lost with two of those."""
    rate = {"each": "site", "racks": together, "rate": "1/year", "crash": {"restart_after": "1h"}}
    year = Forecast(tmp_path, {"failure_rates": [rate], "cluster": in_racks(racks)}, "--format=json")
    expected = 0 if together == 1 else min(1, 3 / math.comb(racks, 2))
    downtime = year.row("estimates", "unavailable_controller")["value"]
    assert downtime == pytest.approx(expected * HOUR_NS, abs=HOUR_NS / 20)


def test_all_racks_fail_as_the_site_does_and_more_are_refused(tmp_path: Path) -> None:
    def forecast(**racks: int) -> Forecast:
        rate = {"each": "site", "rate": "1/year", "partition": {"for": "2m"}} | racks
        return Forecast(tmp_path, {"failure_rates": [rate], "cluster": in_racks(3)}, "--format=json")

    assert forecast(racks=3).row("estimates", "unavailable_writing") == forecast().row(
        "estimates", "unavailable_writing"
    )
    assert "expected at most the cluster's 3 racks" in forecast(racks=4).done.stderr


@pytest.mark.parametrize("kilobytes", [285, 298])
def test_a_growing_backlog_passes_no_limit(tmp_path: Path, kilobytes: int) -> None:
    """The link to the only broker is a little too slow for the records and their headers."""
    changes = {
        "cluster": {"brokers": {"count": 1}, "topics": [{"partitions": 1, "replication": 1}]},
        "network": {"links": [{"from": "clients", "to": "brokers", "bandwidth": "300kB/s"}]},
        "workload": [{"clients": {"producers": 1, "every": "1s", "rate": f"{kilobytes}kB/s"}}],
    }
    done = Forecast(tmp_path, changes, "--objective=30s", "--limit=late_writes_ppm=1000").done
    assert done.returncode != 0 and re.search(r"keeps\s+rising", done.stdout + done.stderr)


@pytest.mark.parametrize(
    ("changes", "message"),
    [({"racks": 2}, '"each": "site"'), ({"each": "site", "racks": 2}, "expected a cluster with racks")],
)
def test_a_number_of_racks_needs_a_site_with_racks(tmp_path: Path, changes: Json, message: str) -> None:
    assert message in Forecast(tmp_path, {"failure_rates": [CRASH | changes]}).done.stderr


@pytest.mark.long
def test_the_default_rates_include_the_failures_of_the_site(tmp_path: Path) -> None:
    """Overheating takes 36 h every other year, and a PDU failure 6 h in 7 % of the years."""
    limits = ["--limit=unavailable_acks_all=1h", "--limit=loss_probability=1%"]
    year = Forecast(tmp_path, {"failure_rates": None}, *limits, "--format=json")
    assert [row["verdict"] for row in json.loads(year.done.stdout)["limits"]] == ["failed", "failed"]
    of_site = year.row("parts", "unavailable_acks_all", part="site_failures")
    assert of_site["low"] < (0.5 * 36 + 0.07 * 6) * HOUR_NS < of_site["high"] < 30 * HOUR_NS
    assert year.row("parts", "unavailable_acks_all", part="other_failures")["value"] < HOUR_NS


@pytest.mark.parametrize("exponent", [320, 308, 200, 16, 14])
def test_a_tiny_rate_adds_nothing(tmp_path: Path, exponent: int) -> None:
    tiny = CRASH | {"rate": f"1e-{exponent}/year"}
    assert Forecast(tmp_path, {"failure_rates": [CRASH, tiny]}, "--limit=unavailable_acks_all=5m").done.returncode == 0
    alone = Forecast(tmp_path, {"failure_rates": [tiny]}).done
    assert alone.returncode == 0 if exponent < 15 else "expected a rate of at least 1e-15/year" in alone.stderr


def test_a_limit_in_ppm_is_answered_in_ppm(tmp_path: Path) -> None:
    text = Forecast(tmp_path, {}, "--limit=late_writes_ppm=25").done.stdout
    assert re.search(r"PASS  late_writes_ppm=25.*[\d.]+ ppm \([\d.]+ to [\d.]+\)", text)


@pytest.mark.parametrize(
    ("replication", "weakness"), [(3, ""), (2, "topic payments has replication factor 2 with min.insync.replicas 2")]
)
def test_the_plan_has_the_weakness_that_assess_names(tmp_path: Path, replication: int, weakness: str) -> None:
    topics = [TOPIC | {"names": ["payments"], "replication": replication}]
    saved = tmp_path / "year.runs"
    Forecast(tmp_path, {"cluster": {"topics": topics}}, "--shard", "1/10", "--save", str(saved))
    header = json.loads(saved.read_text().partition("\n")[0])
    assert [each["weakness"] for each in header["plan"]["configurations"]] == [weakness]
    assessed = kraftsim("assess", tmp_path / "year.json", "--seeds", "1", "--only", "power_loss", "--format", "json")
    assert weakness in json.loads(assessed.stdout)["summary"]
