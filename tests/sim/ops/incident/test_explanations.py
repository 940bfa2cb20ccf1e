"""Replays drop the explanations that the logs contradict, and keep the fault that was injected."""

import datetime
import json
import random
import shutil

import pytest
from incident_logs import GRAY_NAMES, command, moment, read, rewrite, stock

CUT = "replication-cut"
SLACK = datetime.timedelta(seconds=2.5)
TYPES = {"cut": "partition", "slow_disk": "stall_disk", "replace": "crash"}


def truth_of(recording):
    return json.loads((recording / "truth.json").read_text())


def explanations(fault, status):
    return [(each["type"], each["links"]) for each in fault["explanations"] if each["status"] == status]


def test_a_partition_between_brokers_is_not_a_pause(gray_failures):
    result = read(gray_failures / CUT)
    [fault], [injected] = result["faults"], truth_of(gray_failures / CUT)["faults"]
    assert (fault["type"], fault["node_id"]) == ("partition", 102)
    assert explanations(fault, "consistent") == [("partition", "brokers"), ("bad_link", "brokers")]
    assert [(each["links"], each["contradicted_by"]) for each in fault["explanations"][:1]] == [("all", "fenced")]
    assert abs(moment(fault["until"]) - moment(injected["until"])) < SLACK
    assert {each["kind"] for each in result["disruptions"]} == {"under_min_isr", "writes_delayed"}


def test_the_replay_has_the_isr_changes_and_the_stall_of_the_real_producer(gray_failures):
    replay = read(gray_failures / CUT, "--replay", "--seeds", "1-20")["replay"]
    assert [(each["quantity"], each["agrees"]) for each in replay["compared"]] == [
        ("left_isr", True),
        ("peer_left_isr", True),
    ]
    real = max(gap["duration_ms"] for gap in truth_of(gray_failures / CUT)["observed"]["producer_gaps"])
    assert replay["simulated_write_stall_ns"]["p50"] / 1e6 == pytest.approx(real, rel=0.1)
    assert "Simulated, not observed" in command(gray_failures / CUT, "--replay", "--seeds", "1").stdout


def test_an_isr_shrink_rules_out_isolation_without_the_controllers_log(gray_failures):
    [fault] = read(*(gray_failures / CUT).glob("broker-*"))["faults"]
    assert [each["contradicted_by"] for each in fault["explanations"]] == ["left_isr", None, None]


def test_a_missing_fencing_is_no_evidence_without_the_controllers_log(gray_failures):
    before_the_shrink = moment(truth_of(gray_failures / CUT)["faults"][0]["at"]) + datetime.timedelta(seconds=33)
    until = ["--until", before_the_shrink.isoformat()]
    [with_log] = read(gray_failures / CUT, *until)["faults"]
    [without] = read(*(gray_failures / CUT).glob("broker-*"), *until)["faults"]
    assert ("pause", None) in explanations(with_log, "contradicted")
    assert explanations(without, "contradicted") == []


@pytest.mark.parametrize("name", GRAY_NAMES)
def test_no_report_contradicts_the_harness(name, gray_failures):
    result, truth = read(gray_failures / name), truth_of(gray_failures / name)
    injected = [each for each in truth["faults"] if "node_id" in each]
    exits = [each for each in truth["observed"]["processes"] if not each["running"]]
    for fault in result["faults"]:
        earliest, latest = moment(fault["earliest"] or "2000-01-01T00:00Z") - SLACK, moment(fault["latest"]) + SLACK
        is_injected = any(
            each["node_id"] == fault["node_id"]
            and TYPES.get(each["type"], each["type"]) in fault["possible_types"]
            and moment(each["at"]) <= latest
            and earliest <= moment(each.get("until") or each["at"])
            for each in injected
        )
        is_of_repair = {"crash", "stop"} & set(fault["possible_types"]) and any(
            each["name"].endswith(f"-{fault['node_id']}") and earliest <= moment(each["at"]) <= latest + SLACK
            for each in exits
        )
        assert is_injected or is_of_repair, fault["text"]
    gaps = truth["observed"]["producer_gaps"]
    for each in result["disruptions"]:
        if each["kind"] in ("writes_delayed", "under_min_isr") and each["until"]:
            assert any(gap["at"] < each["until"] and each["at"] < (gap["until"] or "9") for gap in gaps), each["text"]
    if any(gap["duration_ms"] > 30_000 for gap in gaps):
        assert result["disruptions"]
    if truth.get("outcome") == "healthy":
        assert result["final_state"] in ("working", "unknown"), result["summary"]
    if not any(gap["open"] for gap in gaps):
        assert result["final_state"] != "broken", result["summary"]


@pytest.mark.parametrize("name", ["replication-cut", "replication-cut-zookeeper", "one-link", "lossy-links"])
def test_a_missing_log_never_rules_out_the_injected_fault(name, gray_failures, tmp_path):
    [injected] = truth_of(gray_failures / name)["faults"]
    for node in (each for each in (gray_failures / name).iterdir() if each.is_dir()):
        logs = shutil.copytree(gray_failures / name, tmp_path / node.name, ignore=shutil.ignore_patterns(node.name))
        for fault in read(logs)["faults"]:
            assert TYPES.get(injected["type"], injected["type"]) in fault["possible_types"], (node.name, fault["text"])


@pytest.mark.parametrize("seed", range(6))
def test_a_cut_between_the_brokers_of_combined_nodes(seed, tmp_path):
    draw = random.Random(seed)
    leader, cut_off = draw.randint(1, 3), draw.randint(1, 3)
    for node in (1, 2, 3):
        peers = [peer for peer in (1, 2, 3) if peer != node and cut_off in (node, peer)]
        kept = ",".join(str(each) for each in (1, 2, 3) if each not in peers)
        cancelled = "Cancelled in-flight FETCH request with correlation id 1 due to node {0} being disconnected "
        cancelled += "(elapsed time since send: 30000ms, request timeout: 30000ms)"
        partition = f"[Partition orders-{node} broker={node}]"
        entries = [
            (0, f"[QuorumController id={node}] In the new epoch 1, the leader is {leader}."),
            (1, f"[KafkaRaftServer nodeId={node}] Kafka Server started"),
            *((630, f"[ReplicaFetcher replicaId={node}, leaderId={p}] " + cancelled.format(p)) for p in peers),
            (638, f"{partition} Shrinking ISR from 1,2,3 to {kept}. Leader:"),
            (638, f"{partition} ISR updated to {kept}  and version updated to 1"),
            (655, f"{partition} ISR updated to 1,2,3  and version updated to 2"),
        ]
        start = datetime.datetime(2026, 3, 2)
        lines = [stock(start + datetime.timedelta(seconds=at), "INFO", text, "kafka.X", [])[0] for at, text in entries]
        (tmp_path / f"node-{node}.log").write_text("\n".join(lines) + "\n")
    [fault] = read(tmp_path)["faults"]
    assert fault["node_id"] == cut_off
    assert ("partition", "brokers") in explanations(fault, "consistent")
    assert explanations(fault, "contradicted") == [("pause", None), ("partition", "all")]


@pytest.mark.parametrize("name", ["repair-start-broker", "repair-unclean-election-zookeeper"])
def test_both_crashes_and_the_offline_partitions_are_found(name, gray_failures):
    result = read(gray_failures / name)
    assert [fault["node_id"] for fault in result["faults"]] == [102, 101]
    offline = [each for each in result["disruptions"] if "without a leader" in each["text"]]
    assert max(moment(each["until"]) - moment(each["at"]) for each in offline) > datetime.timedelta(seconds=15)


def test_a_default_that_rules_out_an_explanation_is_named(gray_failures, tmp_path):
    def without_settings(_, record):
        return [] if "Config values" in record[2] else stock(*record)

    def names_it(logs):
        return any("broker.session.timeout.ms" in note for note in read(logs)["notes"])

    assert names_it(rewrite(gray_failures / CUT, tmp_path, without_settings))
    assert not names_it(gray_failures / CUT)


def test_a_slow_disk_is_one_of_the_explanations_of_its_isr_shrinks(gray_failures):
    [fault] = read(gray_failures / "slow-disk")["faults"]
    assert fault["node_id"] == 102
    assert ("stall_disk", None) in explanations(fault, "consistent")
    assert ("pause", None) in explanations(fault, "contradicted")
