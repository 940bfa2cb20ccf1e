"""A period, or the newest of several clusters, gives the answer of files that have only its lines."""

import json
import random
from pathlib import Path
from typing import Any

import pytest
from incident_logs import NAMES, command, moment, read, rewrite, stock
from server_logs import Server, text_of, time_at, write

NEWEST = "The logs have several cluster ids, and only the newest is analysed."


def essence(result: dict[str, Any]) -> list[Any]:
    faults = [(each["type"], each["node_id"], each["until"]) for each in result["faults"]]
    leaders = [(each["epoch"], each["node_id"]) for each in result["leaders"]]
    lasting = [each["text"] for each in result["disruptions"] if each["until"] is None]
    return [result["finding"], result["final_state"], result["nodes"], faults, leaders, lasting]


@pytest.mark.parametrize("name", NAMES[::3])
def test_a_period_of_a_real_incident_is_like_cut_files(name: str, incidents: Path, tmp_path: Path) -> None:
    whole = rewrite(incidents / name, tmp_path / "whole", lambda _, record: stock(*record))
    result = read(whole)
    first, last = moment(result["from"]), moment(result["to"])
    since = (first + random.Random(name).uniform(0.1, 0.7) * (last - first)).replace(tzinfo=None, microsecond=0)
    cut = rewrite(incidents / name, tmp_path / "cut", lambda _, record: stock(*record) if record[0] >= since else [])
    assert essence(read(whole, "--since", since.isoformat())) == essence(read(cut))


@pytest.mark.parametrize("seed", range(20))
def test_only_the_newest_cluster_is_analysed(seed: int, tmp_path: Path) -> None:
    draw = random.Random(seed)
    gap = draw.choice([100, 4000, 90_000])
    lives = []
    for index in range(draw.randint(2, 4)):
        server = Server(draw.randrange(3), draw.random() < 0.5, cluster=draw.choice("ABCD") * 21 + str(index))
        ending = draw.choice([server.stop(index * gap + 30), server.routine(index * gap + 30)])
        lives.append(server.start(index * gap, epoch=draw.randint(1, 9)) + ending)
    expected = essence(read(write(tmp_path / "alone/server.log", lives[-1])))
    joined = write(tmp_path / "joined/server.log", [record for life in lives for record in life])
    for index, life in enumerate(lives):
        write(tmp_path / "rotated" / ("server.log" if life is lives[-1] else f"server.log.2026-03-0{index + 1}"), life)
    piped = json.loads(command("-", "--format", "json", input=joined.read_text()).stdout)
    for result in (read(joined), read(tmp_path / "rotated"), piped):
        assert essence(result) == expected
        assert NEWEST in result["summary"]
    period = read(tmp_path / "rotated", "--since", time_at((len(lives) - 1) * gap - 30).isoformat())
    assert essence(period) == expected
    assert NEWEST not in period["summary"]
    first = read(joined, "--until", time_at(gap - 1).isoformat())
    assert essence(first) == essence(json.loads(command("-", "--format", "json", input=text_of(lives[0])).stdout))


def test_nodes_that_run_with_different_cluster_ids_are_inconsistent(tmp_path: Path) -> None:
    for number, cluster in enumerate("AAB"):
        server = Server(number, kraft=True, cluster=cluster * 22)
        write(tmp_path / f"{number}/server.log", server.start(10 * number, epoch=None) + server.routine(600))
    result = read(tmp_path)
    assert result["finding"] == "inconsistent"
    assert "different cluster ids" in result["summary"]


@pytest.mark.parametrize("attempts", [1, 5])
def test_an_id_that_a_server_rejects_is_not_the_newest_cluster(attempts: int, tmp_path: Path) -> None:
    for number in range(2):
        server = Server(number, kraft=False)
        write(tmp_path / f"{number}/server.log", server.start(0, epoch=1 - number) + server.routine(90))
    rejection = "kafka.common.InconsistentClusterIdException: The Cluster ID doesn't match stored clusterId"
    misconfigured = Server(2, kraft=False, cluster="B" * 22)
    failures = [
        record for index in range(attempts) for record in misconfigured.failed_start(200 + 20 * index, rejection)
    ]
    write(tmp_path / "2/server.log", Server(2, kraft=False).start(0, epoch=None) + misconfigured.stop(100) + failures)
    result = read(tmp_path)
    assert (len(result["nodes"]), result["final_state"]) == (3, "degraded")
    assert NEWEST not in result["summary"]


def test_a_period_has_the_settings_of_the_last_earlier_start(tmp_path: Path) -> None:
    server = Server(1, kraft=True)
    write(tmp_path / "logs/server.log.1", server.start(0, "broker.session.timeout.ms = 11000") + server.stop(50))
    write(tmp_path / "logs/server.log.2", server.start(100, "broker.session.timeout.ms = 12000", epoch=2))
    write(tmp_path / "logs/server.log", server.routine(5000) + server.stop(5100))
    options = ["--since", time_at(4000).isoformat(), "--out", tmp_path / "out.json", "--seeds", "1"]
    assert read(tmp_path / "logs", *options)["kafka"].startswith("3.8")
    assert '"broker.session.timeout.ms": 12000' in (tmp_path / "out.json").read_text()
