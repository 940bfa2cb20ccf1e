"""Lists the differences between kraftsim's declarations and the jars of a Kafka release (4.0 or later).

Compares records, RPCs, feature levels, and the types, ranges and defaults of server configuration keys. The exit code
is 1 if there is a difference that intended.json does not list. The program is KRAFTSIM_BIN, or that of the ci preset.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
from pathlib import Path

import features
import messages
import settings

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
KRAFTSIM = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))


def output_of(*command: str | Path) -> str:
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        print(f"compare_release: {Path(command[0]).name} failed with exit code {done.returncode}", file=sys.stderr)
        sys.exit(2)
    return done.stdout.strip()


def differences(version: str) -> list[str]:
    jars = Path(output_of(HERE.parent / "kafka_jars", version))
    release = json.loads(output_of("java", "-XX:TieredStopAtLevel=1", "-cp", f"{jars}/*", HERE / "Release.java"))
    found = [
        *messages.differences(ROOT / "core/protocol/messages", jars),
        *features.differences(KRAFTSIM, release),
        *settings.type_differences(ROOT / "sim/ops/config/kafka_keys.cpp", release["keys"]),
        *settings.default_differences(KRAFTSIM, release["keys"]),
    ]
    return list(dict.fromkeys(found))


def main() -> int:
    intended = json.loads((HERE / "intended.json").read_text())
    parser = argparse.ArgumentParser(prog="compare_release", description=__doc__)
    parser.add_argument("release", nargs="?", default=intended["release"], help="default: %(default)s")
    parser.add_argument("--all", action="store_true", help="also print the intended differences, with their reasons")
    arguments = parser.parse_args()

    reasons = {text: group["reason"] for group in intended["groups"] for text in group["differences"]}
    found = differences(arguments.release)
    unexpected = [text for text in found if text not in reasons]
    if arguments.release == intended["release"]:
        unexpected += [f"intended.json has an obsolete entry: {text}" for text in reasons if text not in found]
    expected = [text for text in found if text in reasons]
    for text in unexpected:
        print(text)
    for text in expected if arguments.all else ():
        print(f"intended: {text}\n    {reasons[text]}")
    print(f"Kafka {arguments.release}: {len(unexpected)} unexpected and {len(expected)} intended differences")
    return 1 if unexpected else 0


if __name__ == "__main__":
    sys.exit(main())
