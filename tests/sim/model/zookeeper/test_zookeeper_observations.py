"""ZooKeeper mode and migrations record reasons, topic counts and ISR changes, as KRaft mode does."""

import pytest
from traces import fault

SESSION = "zookeeper.session.timeout.ms"


@pytest.mark.parametrize(
    ("servers", "key", "granted"),
    [
        ({}, SESSION, 18),
        ({"maxSessionTimeout": 8000}, "maxSessionTimeout", 8),
        ({"tickTime": 10000}, "minSessionTimeout", 20),
    ],
)
def test_an_expired_session_names_the_key_that_set_its_timeout(run, servers, key, granted):
    seen = run(45, fault(1, "crash", "broker:2"), servers=servers)
    assert seen.first(rf"n102 .*reason: timeout key={key} after={granted}s") <= seen.first(r"n102 .*fenced")


def test_a_broker_exits_while_its_previous_session_owns_the_registration(run):
    seen = run(30, fault(1, "crash", "broker:2", restart_after="2s"))
    assert seen.first(rf"n102 .*reason: exit .*key={SESSION} error=NODEEXISTS") == pytest.approx(3, abs=0.5)


def test_a_broker_exits_if_it_cannot_connect_at_startup(run):
    faults = fault(1, "crash", "coordinators"), fault(2, "crash", "broker:2", restart_after="1s")
    seen = run(10, *faults, brokers={"zookeeper.connection.timeout.ms": 4000})
    assert seen.first(r"n102 .*reason: exit key=zookeeper.connection.timeout.ms after=4s") == pytest.approx(7, abs=0.1)


def test_followers_leave_a_silent_leader_after_sync_limit(run):
    seen = run(30, fault(1, "pause", "zookeeper:leader", **{"for": "20s"}))
    times = seen.times(r"reason: timeout key=syncLimit after=15s peer=")
    assert len(times) == 2
    assert all(14.5 <= time <= 16 for time in times)


def test_a_client_leaves_a_silent_server_after_two_thirds_of_its_session_timeout(run):
    seen = run(15, fault(1, "pause", "coordinators", **{"for": "14s"}))
    assert seen.times(rf"n10\d .*reason: unreachable key={SESSION} error=CONNECTIONLOSS after=12s")


def test_a_stalled_synchronization_ends_after_init_limit(run):
    faults = fault(1, "stall_disk", "coordinators", **{"for": "20s"}), fault(2, "crash", "zookeeper:leader")
    assert run(15, *faults, servers={"initLimit": 2}).first("reason: timeout key=initLimit after=6s") > 8


def test_a_disk_error_is_the_reason_for_an_exit(run):
    seen = run(10, fault(1, "fail_disk", "zookeeper:1", error="full"), workload=[{"create_topics": {"every": "1s"}}])
    assert seen.times(r"n1 .*reason: exit error=UNEXPECTED_ERROR")


def test_the_admin_client_and_followers_record_reasons(run):
    load = [{"create_topics": {"every": "1s"}}, {"clients": {"producers": 1}}]
    seen = run(
        50,
        fault(1, "pause", "active_controller", **{"for": "45s"}),
        workload=load,
        brokers={"request.timeout.ms": 3000},
    )
    assert seen.times(r"n100 .*reason: timeout request=CreateTopics key=request.timeout.ms")
    assert seen.times(r"n10[1-3] .*reason: timeout request=Fetch key=request.timeout.ms after=3s")


def test_topics_are_counted(run):
    seen = run(5, workload=[{"create_topics": {"every": "1s", "partitions": 2}}])
    assert seen.first("topics 3 partitions=8") < seen.first("topics 4 partitions=10")


@pytest.mark.parametrize("node", ["broker:1", "broker:2", "broker:3"])  # one of them is the controller
def test_a_broker_leaves_and_joins_each_isr_once(run, node):
    seen = run(40, fault(1, "crash", node, restart_after="30s"))
    own = f"n10{node[-1]} .*"
    for change in ("left", "joined"):
        assert seen.total(own + rf"isr {change} partitions=(\d+) last=0") == 6
        assert seen.total(rf"isr {change} partitions=(\d+)") == 6


def test_the_last_in_sync_replica_is_counted(run):
    faults = (
        fault(1, "stop", "broker:1", restart_after="40s"),
        fault(5, "stop", "broker:2"),
        fault(9, "crash", "broker:3"),
    )
    assert run(50, *faults).total(r"n103 .*isr left partitions=\d+ last=(\d+)") == 6


def test_a_migrating_broker_reports_that_it_cannot_register_with_kraft(run):
    controllers = ["controller:1", "controller:2", "controller:3"]
    cut = {"at": "0s", "bad_link": {"from": "brokers", "to": controllers, "unreachable": True}}
    assert run(120, cut, coordination="migration").times(r"n101 .*reason: unreachable request=BrokerRegistration")


def test_a_rollback_reports_the_topics_that_zookeeper_never_received(run):
    servers = ["zookeeper:1", "zookeeper:2", "zookeeper:3"]
    cut = {"at": "70s", "cut": {"from": ["controller:1", "controller:2", "controller:3"], "to": servers}}
    plan = {"last_step": "migrating_brokers", "roll_back": "60s"}
    seen = run(160, cut, coordination="migration", migration=plan, workload=[{"create_topics": {"every": "5s"}}])
    assert seen.first("DUAL_WRITE") < 70
    rolled_back = seen.first("metadata lost")
    created = [time for time in seen.times(r"topics \d+ partitions") if 70 < time < rolled_back]
    assert seen.total(r"metadata lost records=\d+ topics=(\d+)") == len(created) > 0
