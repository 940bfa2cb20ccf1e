"""Each incident among the scenarios shows the outcome that is known of it."""
from __future__ import annotations

import pytest
from seed_search import first_run

import kraftsim

SECOND = 1e9
KNOWN = {
    "incident_honeycomb_2017": lambda run: run.records_lost > 1_000,
    # Not before the quorum is back, though the brokers were started a minute earlier.
    "incident_appoptics_2018": lambda run: run.unavailable_writing_longest > 90 * SECOND,
    "incident_server_density_2016": lambda run: run.unavailable_changes_longest > 40 * SECOND,
    "incident_wikimedia_2016": lambda run: run.connects_per_second > 300,
    # It has stopped working, and nobody takes its place.
    "incident_pagerduty_2015": lambda run: run.unavailable_changes_longest > 55 * SECOND and run.sessions_expired == 0,
    "incident_new_relic_2021": lambda run: run.unavailable_partitions_most > 200,
    "incident_fsync_stall": lambda run: run.commit_latency_during > SECOND,
}


@pytest.mark.parametrize("name", KNOWN)
def test_an_incident_ends_as_it_did(name):
    runs = kraftsim.sweep(name, seeds="1-3", coordination="zookeeper").runs.to_pandas()
    assert all(KNOWN[name](run) for run in runs.itertuples())


def test_a_broker_stays_unregistered():
    def last_change(seed):
        kinds = [entry["kind"] for entry in kraftsim.run("incident_unregistered_broker_2023", seed=seed).timeline]
        return [kind for kind in kinds if kind in ("brokers_fenced", "brokers_unfenced")][-1:]

    first_run(last_change, lambda kinds: kinds == ["brokers_fenced"], 150)  # the network has been well for 50 s
