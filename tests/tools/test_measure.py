"""What tools/real_cluster/measure reads from a cluster's logs. The cluster itself takes a quiet machine and minutes: not here."""
from __future__ import annotations

import importlib.util
import sys
from pathlib import Path

PATH = Path(__file__).resolve().parents[2] / "tools/real_cluster/measure/__main__.py"
spec = importlib.util.spec_from_file_location("measure", PATH)
measure = importlib.util.module_from_spec(spec)
sys.modules["measure"] = measure  # dataclasses look their module up
spec.loader.exec_module(measure)

T0 = 1_797_000_000_000
FOUND = "[broker-{}-to-controller-{}-channel-manager]: Recorded new KRaft controller, from now on will use node x (id: {} rack: null)"


def write(folder: Path, name: str, *lines: tuple[int, str]) -> None:
    (folder / name).write_text("".join(f"{T0 + at} {text}\n" for at, text in lines) + "  at some.java.Frame\n")


def test_numbers_of_a_trial(tmp_path):
    write(tmp_path, "1.log", (-5000, "Completed transition to Leader(epoch=1)"))
    write(tmp_path, "2.log", (2010, "Completed transition to CandidateState(epoch=2)"),
          (3030, "Completed transition to Leader(epoch=2)"), (3040, "Becoming the active controller at epoch 2"))
    write(tmp_path, "3.log", (2012, "Completed transition to CandidateState(epoch=2)"))
    write(tmp_path, "11.log", (50, FOUND.format(11, "heartbeat", 1)), (3055, FOUND.format(11, "forwarding", 2)),
          (4100, FOUND.format(11, "heartbeat", 2)))
    write(tmp_path, "12.log", (21_000, FOUND.format(12, "heartbeat", 2)))  # of the next trial
    (tmp_path / "acknowledged.txt").write_text("".join(f"{T0 + at}\n" for at in (-60, -10, 3090, 3140)))
    trials = [{"at": T0, "leader": 1, "end": T0 + 20_000}]
    assert measure.numbers(tmp_path, range(1, 4), trials) == {
        "elected": [3030], "active": [3040], "write_gap": [3100], "heartbeats_found": [4100, None], "split": [True]}
