"""KRaft mode follows Kafka's timers and configuration keys, and records why a node waits, is rejected or exits.

The tests read the trace, so they do not depend on the wording of reports.
"""

import pytest
from scenario_cli import NO_DATA
from seed_search import first_run
from traces import fault, trace

CREATE_TOPICS = [{"create_topics": {"every": "1s", "replication": 3}}]
MIN_ISR = "min.insync.replicas"


@pytest.fixture
def run(tmp_path):
    def simulate(seconds, *faults, controllers=None, brokers=None, cluster=None, seed=1, codes=(0,), **rest):
        nodes = {
            "controllers": {"count": 3, "config": controllers or {}},
            "brokers": {"count": 3, "config": brokers or {}},
            "topics": [{"count": 1, "partitions": 3, "replication": 3}],
        }
        return trace(tmp_path, seconds, faults, seed, codes, cluster=nodes | (cluster or {}), **(NO_DATA | rest))

    return simulate


@pytest.mark.parametrize(
    ("kafka", "controllers", "brokers", "rejected"),
    [
        ("4.1", {MIN_ISR: 1}, {MIN_ISR: 3}, False),
        ("4.1", {MIN_ISR: 3}, {MIN_ISR: 1}, True),
        ("4.1", {}, {MIN_ISR: 3}, True),  # the scenario's shorthand for the whole cluster
        ("4.0", {MIN_ISR: 1}, {MIN_ISR: 3}, True),
        ("4.0", {MIN_ISR: 3}, {MIN_ISR: 1}, False),
    ],
)
def test_with_elr_the_min_isr_of_the_controller_overrides_the_brokers(run, kafka, controllers, brokers, rejected):
    load = [{"clients": {"producers": 1}}]
    trace = run(6, fault(1, "stop", "broker:1"), kafka=kafka, controllers=controllers, brokers=brokers, workload=load)
    assert bool(trace.times("NOT_ENOUGH_REPLICAS")) == rejected


@pytest.mark.parametrize("seconds", [3, 20])
def test_controller_socket_timeout_limits_a_forwarded_request(run, seconds):
    crash = fault(5, "crash", "active_controller", machine=True)
    brokers = {"controller.socket.timeout.ms": seconds * 1000}
    timeout = "timeout request=CreateTopics key=controller.socket.timeout.ms"
    trace = first_run(  # the forwarding broker must have connected to the controller before the crash
        lambda seed: run(35, crash, brokers=brokers, workload=CREATE_TOPICS, seed=seed),
        lambda trace: trace.times(timeout),
        seeds=20,
    )
    assert seconds < trace.first(timeout) - 5 < seconds + 3


def test_a_replica_that_missed_an_unclean_leader_is_not_elected_cleanly(run):
    trace = run(
        35,
        fault(1, "stop", "broker:1", restart_after="15s"),
        fault(5, "stop", "broker:2", restart_after="23s"),
        fault(10, "stop", "broker:3"),
        fault(22, "stop", "broker:1"),
        controllers={"unclean.leader.election.enable": 1, MIN_ISR: 2},
    )
    assert len(trace.times("unclean election partitions=3")) == 2


@pytest.mark.parametrize(("kafka", "earliest", "latest"), [("3.9", 50, 51), ("4.0", 30, 40)])
def test_preferred_leader_election_is_periodic_since_4_0(run, kafka, earliest, latest):
    interval = {"leader.imbalance.check.interval.seconds": 40}
    restart = fault(10, "stop", "broker:1", restart_after="2s")
    trace = run(52, restart, kafka=kafka, controllers=interval, warm_up="5s")  # a constant fixes the timer's phase
    assert earliest < trace.first("preferred election partitions=1") < latest


@pytest.mark.parametrize("kafka", ["3.9", "4.1"])
@pytest.mark.parametrize("seconds", [5, 15])
def test_offline_partitions_get_an_unclean_leader_after_the_interval(run, kafka, seconds):
    settings = {"unclean.leader.election.enable": 1, "unclean.leader.election.interval.ms": seconds * 1000}
    trace = run(
        50,
        fault(1, "stop", "broker:1", restart_after="12s"),
        fault(5, "stop", ["broker:2", "broker:3"]),
        fault(20, "restart", "controller:1", config=settings),
        cluster={"controllers": {"count": 1}},
        kafka=kafka,
    )
    assert trace.first("unclean election") - trace.first("note active e") == pytest.approx(seconds, abs=0.2)


@pytest.mark.parametrize("seed", [1, 2, 3])
def test_3_9_fences_a_broker_as_its_session_expires(run, seed):
    trace = run(15, fault(3, "crash", "broker:1"), kafka="3.9", seed=seed)
    heartbeat = trace.times("message 101->.* BrokerHeartbeat")[-1]
    assert trace.first("fenced 101 session expired") - heartbeat == pytest.approx(9, abs=0.01)


@pytest.mark.parametrize(("kafka", "backs_off"), [("3.6", True), ("3.7", False)])
def test_a_producer_retries_at_once_at_the_new_leader_since_3_7(run, kafka, backs_off):
    load = [{"clients": {"producers": 1, "acks": "1", "every": "1s"}}]
    settings = {"leader.imbalance.check.interval.seconds": 10}
    restart = fault(1, "stop", "broker:1", restart_after="2s")
    trace = run(25, restart, controllers=settings, workload=load, kafka=kafka)
    rejected = trace.times(r"message 10.->\d+ Produce .*NOT_LEADER_OR_FOLLOWER")[-1]  # after the preferred election
    retried = min(time for time in trace.times(r"message \d+->101 Produce") if time > rejected)
    assert (retried - rejected >= 0.1) == backs_off


def test_begin_quorum_epoch_goes_to_fetching_voters_before_4_2(run):
    assert run(3, kafka="4.1").times("BeginQuorumEpoch")
    assert not run(3, kafka="4.2").times("BeginQuorumEpoch")


@pytest.mark.parametrize("key", ["metadata.max.retention.bytes", "metadata.max.retention.ms"])
def test_a_retention_of_minus_one_is_unlimited(run, key):
    snapshots = {"metadata.log.max.snapshot.interval.ms": 1000, "metadata.log.clean.interval.ms": 1000}
    assert run(4, controllers=snapshots | {key: 0}).times("trim")
    assert not run(4, controllers=snapshots | {key: -1}).times("trim")


@pytest.mark.parametrize(("enabled", "earliest", "latest"), [(True, 1, 2), (False, 8, 12)])
def test_without_controlled_shutdown_leaders_move_when_the_session_expires(run, enabled, earliest, latest):
    trace = run(13, fault(1, "stop", "broker:1"), brokers={"controlled.shutdown.enable": enabled})
    assert earliest < trace.first("n101 note isr left partitions=3") < latest


@pytest.mark.parametrize(("role", "node"), [("controllers", r"n\d"), ("brokers", r"n10\d")])
def test_connection_setup_timeout_applies_to_the_node_that_sets_it(run, role, node):
    crash = fault(1, "crash", "coordinators" if role == "brokers" else "majority", machine=True)
    trace = run(10, crash, **{role: {"socket.connection.setup.timeout.ms": 500}})
    reason = r" note reason: unreachable .* key=socket.connection.setup.timeout.ms after=[45]\d\d[.\d]*ms"  # jitter
    assert trace.times(node + reason) == trace.times(reason) != []


@pytest.mark.parametrize(("kafka", "deposes"), [("3.9", True), ("4.1", False)])
def test_a_paused_follower_times_out_before_it_reads_the_queued_response(run, kafka, deposes):
    trace = run(10, fault(1, "pause", "follower:any", **{"for": "3s"}), kafka=kafka)
    assert trace.first("fetch timeout") == pytest.approx(4, abs=0.01)
    assert bool(trace.times("renounced")) == deposes  # pre-vote protects the leader


def test_a_pause_within_the_fetch_timeout_records_no_reason(run):
    assert not run(5, fault(1, "pause", "follower:any", **{"for": "1s"})).times("reason:")


def test_a_failover_names_the_quorum_timeouts(run):
    trace = run(8, {"at": "1s", "partition": {"isolate": ["active_controller"]}})
    assert trace.times("timeout request=Fetch key=controller.quorum.fetch.timeout.ms after=2s peer=")
    assert trace.times("timeout key=controller.quorum.fetch.timeout.ms after=3s")
    assert trace.times("timeout request=Vote key=controller.quorum.election.timeout.ms")
    assert trace.times("timeout request=Fetch key=controller.quorum.request.timeout.ms")
    assert trace.times("timeout request=BrokerHeartbeat key=broker.heartbeat.interval.ms")


def test_a_restarted_broker_waits_for_its_previous_session(run):
    trace = run(16, fault(1, "crash", "broker:1", restart_after="1s"), fault(1, "crash", "broker:2"))
    assert trace.times("n101 .* key=broker.session.timeout.ms error=DUPLICATE_BROKER_REGISTRATION")
    assert trace.times("n102 .* timeout request=BrokerHeartbeat key=broker.session.timeout.ms after=9s")
    assert trace.times("n101 note isr joined")


def test_a_broker_without_a_quorum_exits_after_the_registration_timeout(run):
    faults = fault(1, "crash", "coordinators"), fault(1, "crash", "broker:1", restart_after="1s", wipe=True)
    trace = run(13, *faults, brokers={"initial.broker.registration.timeout.ms": 10_000})
    assert trace.times("n101 .* exit .* key=initial.broker.registration.timeout.ms") == [pytest.approx(12, abs=0.1)]
    assert 1 < len(trace.times("n101 .* unreachable request=BrokerRegistration$")) <= 10


def test_controlled_shutdown_without_a_controller_takes_five_minutes(run):
    trace = run(305, fault(1, "crash", "coordinators", machine=True), fault(2, "stop", "broker:1"))
    assert trace.times("n101 .* exit .* key=controlled.shutdown.enable") == [pytest.approx(302, abs=0.5)]


def test_the_admin_client_names_its_timeouts(run):
    trace = run(66, fault(1, "crash", "coordinators", machine=True), workload=CREATE_TOPICS)
    assert trace.times("n100 .* timeout request=CreateTopics key=request.timeout.ms")
    assert trace.times("n100 .* timeout request=CreateTopics key=default.api.timeout.ms")


def test_a_disk_error_is_the_reason_for_an_exit(run):
    trace = run(3, fault(1, "fail_disk", "controller:1", error="full"))
    assert len(trace.times("n1 .* exit error=KAFKA_STORAGE_ERROR")) == 1


@pytest.mark.parametrize("kafka", ["3.9", "4.1"])
def test_the_last_in_sync_replica_is_identified(run, kafka):
    trace = run(8, fault(1, "stop", ["broker:1", "broker:2"]), fault(5, "stop", "broker:3"), kafka=kafka)
    assert trace.times("n101 note isr left partitions=3 last=0")
    assert trace.times("n103 note isr left partitions=3 last=3")
    assert not trace.times("election partitions")


def test_created_topics_are_counted(run):
    assert run(8, workload=CREATE_TOPICS).times("note topics 3 partitions=5")


@pytest.mark.parametrize("count", [1, 3])
@pytest.mark.parametrize("kraft_version", [0, 1])
def test_wiping_every_controller_loses_the_metadata(run, count, kraft_version):
    wipe = fault(1, "crash", "coordinators", wipe=True, restart_after="1s")
    trace = run(8, wipe, cluster={"controllers": {"count": count, "kraft_version": kraft_version}}, codes=(0, 4))
    assert len(trace.times(r"metadata lost records=\d+ topics=1")) == 1


def test_a_wiped_majority_elects_a_leader_without_the_metadata(run):
    wipe = fault(1, "crash", ["controller:1", "controller:2"], wipe=True, restart_after="1s")
    for seed in range(1, 7):
        trace = run(10, wipe, fault(1, "crash", "controller:3"), seed=seed, codes=(4,))
        assert trace.times(r"metadata lost records=\d+ topics=1"), seed


def test_wiping_one_of_three_controllers_loses_nothing(run):
    assert not run(8, fault(1, "crash", "follower:any", wipe=True, restart_after="1s")).times("metadata lost")
