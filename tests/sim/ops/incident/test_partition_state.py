"""The final state accounts for every partition, and for the logs that would show a fencing."""

import datetime
import json
import random
import shutil

import pytest
from incident_logs import moment, read, records, rewrite, stock


def fault_time(recording, index, seconds):
    fault = json.loads((recording / "truth.json").read_text())["faults"][index]
    return (moment(fault["at"]) + datetime.timedelta(seconds=seconds)).isoformat()


@pytest.mark.parametrize("name", ["repair-start-broker", "repair-unclean-election-zookeeper"])
def test_partitions_that_are_offline_at_the_end_are_an_outage(name, gray_failures):
    result = read(gray_failures / name, "--until", fault_time(gray_failures / name, 1, 35))
    lasting = [each["kind"] for each in result["disruptions"] if each["until"] is None]
    assert (result["final_state"], "partitions_offline" in lasting) == ("broken", True)


@pytest.mark.parametrize("partition", range(6))
def test_one_isr_that_does_not_expand_prevents_a_recovery(partition, gray_failures, tmp_path):
    recording = gray_failures / "replication-cut"
    prefix, repaired = f"[Partition orders-{partition} ", moment(fault_time(recording, 0, 50)).replace(tzinfo=None)
    is_below_minimum = any(
        record[2].startswith(prefix) for record in records(recording / "broker-102") if "(under" in record[2]
    )

    def without_expansion(_, record):
        return [] if f" orders-{partition} " in record[2] and record[0] > repaired else stock(*record)

    result = read(rewrite(recording, tmp_path, without_expansion))
    assert result["final_state"] == ("broken" if is_below_minimum else "degraded")
    assert ("1 partition on broker 102 below" in result["summary"]) == is_below_minimum


def test_a_missing_controller_log_is_a_gap(gray_failures, incidents, tmp_path):
    for recording in (gray_failures / "cut-from-controller", incidents / "3.9.1-zookeeper-pause-broker"):
        logs = shutil.copytree(recording, tmp_path / recording.name, ignore=shutil.ignore_patterns("controller.log"))
        result = read(logs)
        assert result["final_state"] == "unknown"
        assert [gap for gap in result["gaps"] if "controller.log" in gap]


def test_timeouts_of_a_broker_that_was_fenced_before_the_period_prevent_an_all_clear(gray_failures):
    recording = gray_failures / "cut-from-controller"
    result = read(recording, "--since", fault_time(recording, 0, 10), "--until", fault_time(recording, 0, 17))
    assert result["finding"] == "inconclusive"


def test_an_expansion_that_only_the_state_change_log_has(gray_failures, tmp_path):
    recording = gray_failures / "slow-disk"
    assert read(recording)["final_state"] == "working"
    result = read(shutil.copytree(recording, tmp_path / "logs", ignore=shutil.ignore_patterns("state-change.log")))
    assert (result["final_state"], "state-change.log" in result["summary"]) == ("unknown", True)


def test_a_leader_that_is_still_cut_off_rejects_writes(gray_failures):
    recording = gray_failures / "replication-cut"
    assert read(recording, "--until", fault_time(recording, 0, 45))["final_state"] == "broken"


@pytest.mark.parametrize("seed", range(5))
def test_other_isr_changes_do_not_alter_a_period_below_the_minimum(seed, tmp_path):
    draw = random.Random(seed)
    end = draw.randint(700, 3000)
    own = "[Partition orders-0 broker=1]"
    entries = [
        (0, "[KafkaServer id=1] started"),
        (600, f"{own} Shrinking ISR from 1,2,3 to 1. Leader:"),
        (600, f"{own} ISR updated to 1 (under-min-isr) and version"),
        (draw.randint(605, end - 5), "[Partition other-0 broker=1] ISR updated to 1,3  and version"),
        (end, f"{own} ISR updated to 1,2,3  and version"),
        (end + 60, "[Broker id=1] Leader orders-0 with topic id X starts at leader epoch 2, ISR [1,3], adding"),
    ]
    start = datetime.datetime(2026, 3, 2)
    lines = [stock(start + datetime.timedelta(seconds=at), "INFO", text, "kafka.X", [])[0] for at, text in entries]
    (tmp_path / "server.log").write_text("\n".join(lines) + "\n")
    found = {each["kind"]: each for each in read(tmp_path)["disruptions"]}
    assert (moment(found["under_min_isr"]["until"]) - moment(found["under_min_isr"]["at"])).seconds == end - 600
    assert "under_replicated" not in found
