"""SIGTERM never stops the controller of a combined node without its broker."""

from scenario_cli import run


def test_a_signal_at_the_instant_of_a_start_does_not_stop_only_the_controller():
    scenario = {
        "duration": "5s",
        "cluster": {"controllers": {"count": 3}, "brokers": {"count": 3}, "combined": True},
        "faults": [
            {"at": "1s", "crash": {"node": "controller:1"}},
            {"at": "2s", "start": {"node": "controller:1"}},
            {"at": "2s", "stop": {"node": "controller:1"}},
        ],
        "liveness": {"core": "all"},
    }
    for seed in range(1, 81):  # shuffled ties put the signal between the starts of the two roles in some seeds
        result = run(scenario, "--seed", str(seed), "--shuffle-ties")
        assert result["verdict"] == "held", (seed, result["detail"])
