"""Faults and leaders inferred from real logs are those that were injected and observed."""

import datetime
import json
import random

import pytest
from incident_logs import NAMES, OVERLAPPING, command, conclusions, moment, nodes, read, rewrite, stock


def truth_of(incident):
    truth = json.loads((incident / "truth.json").read_text())
    for fault in truth["faults"]:  # TCP stalls in both directions, so a one-way cut looks like a partition
        fault["type"] = fault["type"].replace("cut", "partition")
    return truth


def texts(result, kind):
    return [entry["text"] for entry in result["timeline"] if entry["kind"] == kind]


@pytest.mark.parametrize("name", NAMES)
def test_the_faults_are_those_injected(incidents, name):
    found, injected = read(incidents / name)["faults"], truth_of(incidents / name)["faults"]
    assert [(f["type"], f["node_id"], f["wipe"]) for f in found] == [
        (f["type"], f["node_id"], f["wipe"]) for f in injected
    ]
    signal_delay = datetime.timedelta(milliseconds=400)  # until a killed process has closed its sockets
    for fault, real in zip(found, injected, strict=True):
        assert moment(fault["earliest"]) - signal_delay <= moment(real["at"]) <= moment(fault["latest"])
        assert fault["earliest"] <= fault["at"] <= fault["latest"]


@pytest.mark.parametrize("name", NAMES)
def test_the_leaders_are_those_observed(incidents, name):
    result, truth = read(incidents / name), truth_of(incidents / name)
    for own, real in (("leader", "quorum_leaders"), ("ensemble_leader", "ensemble_leaders")):
        expected = sorted({(each["epoch"], each["leader"]) for each in truth[real]})
        if not expected:
            continue
        changes = [(each["epoch"], each["node_id"]) for each in result[own + "s"] if each["epoch"] > expected[0][0]]
        assert changes == expected[1:]
        first = [each for each in result[own + "s"] if each["epoch"] == expected[0][0]] or [result["initial_" + own]]
        assert first[0] is None or first[0]["node_id"] == expected[0][1]
    assert result["clock_skew"] == []


@pytest.mark.parametrize("name", NAMES)
def test_every_entry_cites_a_line_of_its_time(incidents, name):
    result = read(incidents / name)
    cited = [each for fault in result["faults"] for each in fault["evidence"]]
    cited += [entry for entry in result["timeline"] if entry["kind"] not in ("fault", "fault_ended")]
    cited += [each for failover in result["failovers"] for each in failover["rounds"]]
    files = {name: (incidents / name).read_text().splitlines() for name in result["files"]}
    for each in cited:
        lines = files[each["source"]["file"]][: each["source"]["line"]]
        record = next(line for line in reversed(lines) if line.startswith("[20"))
        assert moment(record[1:24] + "Z") == moment(each["at"]), each


@pytest.mark.parametrize("name", NAMES)
def test_missing_logs_lead_to_no_wrong_fault(incidents, name):
    injected = {(fault["type"], fault["node_id"]) for fault in truth_of(incidents / name)["faults"]}
    every = nodes(incidents / name)
    generator = random.Random(name)
    subsets = [[node for node in every if node != absent] for absent in every]
    subsets += [generator.sample(every, generator.randint(2, len(every) - 1)) for _ in range(4)]
    for kept in subsets:
        for fault in read(*kept)["faults"]:
            assert injected & {(kind, fault["node_id"]) for kind in fault["possible_types"]}, (kept, fault["text"])


def partial_copies(incident, target):
    """The logs as people cut, filter and join them."""
    generator = random.Random(incident.name)
    cuts = {f"tail {count}": lambda lines, count=count: lines[-count:] for count in generator.sample(range(30, 600), 3)}
    cuts["warnings"] = lambda lines: [line for line in lines if " WARN " in line or " ERROR " in line]
    for label, cut in cuts.items():
        for path in incident.glob("*/*.log"):
            copy = target / label / path.parent.name / path.name
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text("".join(cut(path.read_text().splitlines(keepends=True))))
        yield [target / label]
    (target / "all.log").write_text("".join(path.read_text() for path in sorted(incident.glob("*/server.log"))))
    yield [target / "all.log"]
    yield sorted(incident.glob("*/controller.log")) or [incident]
    whole = read(incident)
    for _ in range(4):
        time = moment(whole["from"]) + generator.random() * (moment(whole["to"]) - moment(whole["from"]))
        yield [incident, generator.choice(["--since", "--until"]), time.isoformat()]


@pytest.mark.parametrize("name", NAMES)
def test_partial_logs_lead_to_no_wrong_fault(incidents, tmp_path, name):
    injected = {(fault["type"], fault["node_id"]) for fault in truth_of(incidents / name)["faults"]}
    for arguments in partial_copies(incidents / name, tmp_path):
        done = command(*arguments, "--format", "json")
        assert done.returncode in (0, 3, 4), done.stderr
        result = json.loads(done.stdout) if done.returncode != 3 else {"faults": []}
        for fault in result["faults"]:
            if "ensemble" in name and fault["type"] == "unknown" and "attributed to a broker" in str(result["notes"]):
                continue  # the broker did lose its session, and no ZooKeeper log shows why
            assert injected & {(kind, fault["node_id"]) for kind in fault["possible_types"]}, (
                arguments[-2:],
                fault["text"],
            )


def test_refused_connections_at_start_up_are_not_part_of_a_later_crash(incidents):
    incident = incidents / "4.1.1-combined-kill-active"
    [fault] = read(incident / "node-1", incident / "node-2")["faults"]
    assert (fault["type"], fault["at"][:21]) == ("crash", "2026-12-27T00:07:34.0")


def test_a_pause_is_unknown_without_the_nodes_own_log(incidents):
    incident = incidents / "4.1.1-combined-pause-active"
    result = read(incident / "node-1", incident / "node-3")
    [fault] = result["faults"]
    assert (fault["type"], fault["node_id"]) == ("unknown", 2)
    assert {"pause", "partition"} <= set(fault["possible_types"])
    assert "no log: node 2" in result["notes"][0]


def test_a_deposed_leader_is_not_believed(incidents):
    assert texts(read(incidents / "4.1.1-combined-pause-active"), "brokers_fenced") == [
        "broker 2 is fenced: its session has expired"
    ]
    expiries = texts(read(incidents / "3.9.1-zookeeper-pause-ensemble-leader"), "sessions_expired")
    assert not [text for text in expiries if text.startswith("ZooKeeper server 3")]
    assert texts(read(incidents / "4.1.1-combined-kill-active"), "leader_resigned") == []


def test_an_election_has_its_rounds_and_phases(incidents):
    failover = read(incidents / "3.9.1-dedicated-kill-active")["failovers"][-1]
    assert (failover["previous_leader"], failover["leader"], failover["elections"]) == (
        "controller 2",
        "controller 3",
        2,
    )
    assert [(each["epoch"], each["won"]) for each in failover["rounds"]] == [(5, False), (5, False), (6, True)]
    assert {vote["result"] for vote in failover["rounds"][0]["votes"]} == {"refused", "unknown"}
    [failover] = read(incidents / "3.9.1-dedicated-majority-lost")["failovers"]
    assert failover["faults"] == [0, 1]
    assert failover["rounds"][0]["epoch"] == 9


def test_the_timeline_has_the_effects_on_partitions(incidents):
    assert texts(read(incidents / "4.1.1-fragile-wipe"), "unclean_election") == [
        "controller 2 makes 2 unclean leader elections"
    ]
    assert texts(read(incidents / "4.1.1-fragile-min-isr"), "producers_stalled")


@pytest.mark.parametrize("seconds", [-7200, -4, 4, 3600])
@pytest.mark.parametrize("skewed", [1, 2, 3])
def test_clock_skew_is_reported_and_corrected(incidents, tmp_path, skewed, seconds):
    incident = incidents / "4.1.1-combined-kill-active"

    def shifted(node, record):
        return stock(record[0] + datetime.timedelta(seconds=seconds * (node == f"node-{skewed}")), *record[1:])

    result = read(rewrite(incident, tmp_path, shifted))
    [offset] = result["clock_skew"]
    assert offset["node_id"] == skewed
    assert offset["correction_ns"] / 1e9 == pytest.approx(-seconds, abs=0.3)
    assert conclusions(result) == conclusions(read(incident))


def test_of_two_clusters_the_newer_is_analysed(incidents, tmp_path):
    both = [incidents / "4.4.0-dedicated-no-fault", incidents / "4.4.0-dedicated-partition-active"]
    result, newer = read(*both), max(map(read, both), key=lambda each: each["from"])
    assert (result["finding"], conclusions(result)) == (newer["finding"], conclusions(newer))
    assert "several cluster ids" in result["summary"]


def test_a_storage_tool_before_the_server_is_not_a_crash(incidents, tmp_path):
    def with_tool(_, record):
        is_start = "Log4jController" in record[2]
        return (stock(record[0] - datetime.timedelta(seconds=5), *record[1:]) if is_start else []) + stock(*record)

    assert read(rewrite(incidents / "4.4.0-dedicated-no-fault", tmp_path, with_tool))["faults"] == []


def test_a_timeout_that_is_shorter_than_its_period(tmp_path):
    line = "WARN Client session timed out, have not heard from server in 5ms for session id 0x1"
    lines = ["INFO [KafkaServer id=1] started", line]
    (tmp_path / "server.log").write_text("".join(f"[2026-12-27 00:00:00,000] {each}\n" for each in lines))
    assert read(tmp_path)["faults"] == []


def test_a_deregistration_alone_may_be_a_clean_stop(incidents):
    result = read(incidents / "3.9.1-zookeeper-pause-broker/broker-103/controller.log")
    [fault] = result["faults"]
    assert {"pause", "stop"} <= set(fault["possible_types"])
    assert texts(result, "brokers_fenced") == ["broker 101 is deregistered"]


@pytest.mark.parametrize("name", NAMES)
def test_a_missing_log_does_not_move_a_fault_to_the_time_of_another(incidents, name):
    injected, every = truth_of(incidents / name)["faults"], nodes(incidents / name)
    margin = datetime.timedelta(seconds=2.5)
    for kept in [[node for node in every if node != absent] for absent in every] + [[node] for node in every]:
        done = command(*kept, "--format", "json")
        for fault in json.loads(done.stdout)["faults"] if done.returncode == 0 else []:
            starts = [moment(each["at"]) for each in injected if each["node_id"] == fault["node_id"]]
            earliest = moment(fault["earliest"] or "2000-01-01T00:00Z") - margin
            assert not starts or any(earliest <= at <= moment(fault["latest"]) + margin for at in starts), (
                kept,
                fault["text"],
            )


def test_a_fault_has_no_end_without_a_sign_of_recovery(incidents):
    [fault] = read(incidents / "4.1.1-dedicated-pause-then-crash/broker-102")["faults"]
    assert (fault["node_id"], fault["until"]) == (101, None)


def test_a_leader_elected_before_the_period_is_not_elected_again_when_a_broker_finds_it(incidents):
    result = read(incidents / "4.1.1-dedicated-pause-then-crash", "--since", "2026-12-29 07:04:36")
    assert (result["initial_leader"]["node_id"], result["leaders"]) == (2, [])


def test_a_pause_does_not_begin_with_the_timeouts_of_a_broker_that_was_isolated_earlier(incidents):
    incident = incidents / OVERLAPPING
    injected = truth_of(incident)["faults"]
    found = read(incident)["faults"]
    assert len(found) >= 3
    for fault in found:
        [real] = [each for each in injected if (each["type"], each["node_id"]) == (fault["type"], fault["node_id"])]
        assert moment(fault["earliest"]) <= moment(real["at"]) <= moment(fault["latest"])


def test_a_paused_follower_disrupts_the_quorum_only_when_it_resumes(incidents):
    incident = incidents / "3.9.1-five-voters-two-partitions-and-a-pause"
    resumed = moment(truth_of(incident)["faults"][-1]["until"])
    outage = [each for each in read(incident)["disruptions"] if each["kind"] == "no_controller"][-1]
    assert abs(moment(outage["at"]) - resumed) < datetime.timedelta(seconds=0.5)
