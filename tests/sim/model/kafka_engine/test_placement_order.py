"""The order in which `explore` tries its placements on the Kafka engine."""

import json

import pytest
from cli_process import kraftsim
from seed_search import first_run

# Frequent appends let a voter receive the change while the new one is still writing the previous batch.
CONFIG = {"metadata.max.idle.interval.ms": 30, "controller.quorum.append.linger.ms": 0}
ADD_VOTER = {
    "version": 1,
    "description": "A fourth voter is added.",
    "duration": "3s",
    "warm_up": "1s",
    "cluster": {
        "controllers": {"count": 3, "observers": 1, "kraft_version": 1, "config": CONFIG},
        "brokers": {"count": 0},
    },
    "network": {"latency": {"p50": "4ms", "p99": "15ms"}},
    "workload": [{"add_voter": {"at": "1s", "controller": 4}}],
    "liveness": {"core": "majority"},
}


@pytest.mark.nightly
def test_the_placements_after_a_change_of_voters_come_first(kafka_engine, tmp_path):
    kafka_engine("4.4.0")
    scenario = tmp_path / "add_voter.json"
    scenario.write_text(json.dumps(ADD_VOTER))
    options = ("--engine", "kafka", "--faults", "crash", "--from", "1s", "--to", "1200ms", "--fail-fast")

    def first_placements(seed):
        shard = ("--seeds", str(seed), "--shard", "1/100", "--jobs", "1", "--out", tmp_path, "--format", "json")
        done = kraftsim("explore", scenario, *options, *shard)
        assert done.stdout, done.stderr
        return json.loads(done.stdout)["failures"]

    [failure] = first_run(first_placements, bool, 12)
    assert failure["known_bug"] == "new_voter_rejects_pre_votes"
