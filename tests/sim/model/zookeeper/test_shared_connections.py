"""Plain ZooKeeper clients share a simulated connection, but recover as fast as with a socket each."""

import random
from pathlib import Path

import pytest
from traces import fault, trace

POWER_LOSS_AT = 10


@pytest.mark.parametrize("seed", range(1, 6))
@pytest.mark.parametrize("new_address", [False, True])
def test_clients_reconnect_soon_after_a_power_loss(tmp_path: Path, new_address: bool, seed: int) -> None:
    rng = random.Random(seed)
    down = rng.randint(15, 70)
    seen = trace(
        tmp_path,
        POWER_LOSS_AT + down + 20,
        [fault(POWER_LOSS_AT, "crash", "zookeeper:1", machine=True, restart_after=f"{down}s")],
        seed,
        (0, 4),
        coordination="zookeeper",
        cluster={
            "zookeeper": {"count": 1, "config": {"tickTime": 500}},
            "brokers": {"count": 1, "config": {"zookeeper.session.timeout.ms": 3000}},
            "supervision": {"manager": "none", "new_address": new_address},
        },
        network={"dns": {"ttl": "1s", "negative_ttl": "1s"}},
        workload=[{"clients": {"zookeeper_sessions": rng.randint(15, 30), "zookeeper_writes_every": "1s"}}],
    )
    restarted = POWER_LOSS_AT + down
    # The DNS cache takes 1 s, an attempt that is under way 3 s, and the sleep before the next one 2.1 s.
    assert [at for at in seen.times("wrote to ZooKeeper") if restarted < at < restarted + 7]
