"""The latency that the hosts of a real trial have, for the prediction of that trial.

In the simulator, `network.latency` replaces the profile's latency. The harness cannot remove the time that a message
takes on the loopback interface and in the JVMs' network threads, so its hosts have the sum of the two.
"""

import json
from pathlib import Path
from typing import Any

PROFILES = Path(__file__).resolve().parents[2] / "scenarios/profiles"


def _milliseconds(duration: str) -> float:
    assert duration.endswith("ms"), duration
    return float(duration.removesuffix("ms"))


def latency_options(scenario: dict[str, Any]) -> list[str]:
    """The options of `kraftsim run` or `sweep` that add the profile's latency to the scenario's, if it has one."""
    if (added := scenario.get("network", {}).get("latency")) is None:
        return []
    own = json.loads((PROFILES / f"{scenario['profile']}.json").read_text())["network"]["latency"]
    total = {quantile: f"{_milliseconds(value) + _milliseconds(added):.3f}ms" for quantile, value in own.items()}
    return ["--set", f"/network/latency={json.dumps(total)}"]
