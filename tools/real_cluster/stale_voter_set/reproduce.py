"""Forwards to `kafka_bugs/reproduce.py stale_voter_set`."""

import os
import sys
from pathlib import Path

if __name__ == "__main__":
    command = Path(__file__).resolve().parents[1] / "kafka_bugs/reproduce.py"
    os.execv(sys.executable, [sys.executable, str(command), "stale_voter_set", *sys.argv[1:]])
