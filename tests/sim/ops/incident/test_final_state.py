"""An outage lasts to the end of the logs only if no later line contradicts that, and no line was skipped."""

import datetime

import pytest
from incident_logs import moment, nodes, read, records, stock

START = datetime.datetime(2026, 3, 2, 10)
CONTROLLER = "[Controller id=1 epoch=1] "
NOT_ELECTED = CONTROLLER + "Controller 1 epoch 1 failed to change state for partition {} from {} to OnlinePartition"
ELECTED = CONTROLLER + "Changed partition {} from OfflinePartition to OnlinePartition with state LeaderAndIsr(leader=1)"
NOT_FOLLOWED = (
    "[Broker id=1] Received LeaderAndIsrRequest with correlation id 3 from controller 1 epoch 2 for partition {} "
    "(last update controller epoch 2) but cannot become follower since the new leader -1 is unavailable."
)
FOLLOWED = "[Broker id=1] Follower {} starts at leader epoch 2 from offset 143 with partition epoch 2"


def write(path, logger, timed_messages):
    lines = [stock(START + datetime.timedelta(seconds=at), "INFO", text, logger, [])[0] for at, text in timed_messages]
    path.write_text("".join(line + "\n" for line in lines))
    return path


def offline(path, timed_messages):
    result = read(write(path / "state-change.log", "state.change.logger", timed_messages))
    return [each for each in result["disruptions"] if each["kind"] == "partitions_offline"]


@pytest.mark.parametrize(
    ("lost", "regained"), [(NOT_ELECTED.format("{}", "OfflinePartition"), ELECTED), (NOT_FOLLOWED, FOLLOWED)]
)
def test_partitions_are_offline_until_each_has_a_leader(lost, regained, tmp_path):
    failures = [(at, lost.format(f"orders-{index}")) for at in (0, 5) for index in range(3)]
    elections = [(40 + index, regained.format(f"orders-{index}")) for index in range(3)]
    (lasting,) = offline(tmp_path, failures + elections[:2])
    assert lasting["text"].startswith("3 partitions without a leader")
    assert lasting["until"] is None
    (ended,) = offline(tmp_path, failures + elections)
    assert (moment(ended["until"]) - moment(ended["at"])).total_seconds() == 42


def test_a_failed_preferred_election_leaves_the_partition_online(tmp_path):
    assert offline(tmp_path, [(0, NOT_ELECTED.format("orders-0", "OnlinePartition"))]) == []


@pytest.mark.parametrize(
    ("later", "is_broken"), [("Notification time out: 60000", True), ("Established session 0x10 for client", False)]
)
def test_a_zookeeper_server_lacks_a_leader_only_while_it_looks_for_one(later, is_broken, tmp_path):
    messages = [(0, "New election. My id = 1, proposed zxid=0x0"), *((60 * i, later) for i in range(1, 10))]
    result = read(write(tmp_path / "zookeeper.log", "org.apache.zookeeper.server.quorum.QuorumPeer", messages))
    assert result["final_state"] == ("broken" if is_broken else "unknown")


@pytest.mark.parametrize("name", ["3.9.1-zookeeper-kill-controller", "3.9.1-zookeeper-pause-ensemble-leader"])
def test_skipped_lines_rule_out_a_lasting_outage(name, incidents, tmp_path):
    merged = sorted((record for node in nodes(incidents / name) for record in records(node)), key=lambda each: each[0])
    (tmp_path / "all.log").write_text("".join(line + "\n" for record in merged for line in stock(*record)))
    result = read(tmp_path / "all.log")
    assert any("were skipped" in gap for gap in result["gaps"])
    assert result["final_state"] == "unknown"
