"""Shared by the tests that apply remedies to real Kafka: the client of KafkaHost.java, and kraftsim's output."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
from collections.abc import Callable
from pathlib import Path

from kafka import ROOT, Kafka, eventually

KRAFTSIM = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
TOOLS = {
    "kafka-storage.sh": "kafka.tools.StorageTool",
    "kafka-configs.sh": "kafka.admin.ConfigCommand",
    "kafka-topics.sh": "org.apache.kafka.tools.TopicCommand",
    "kafka-metadata-quorum.sh": "org.apache.kafka.tools.MetadataQuorumCommand",
}


def kraftsim(*arguments: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run([KRAFTSIM, *map(str, arguments)], capture_output=True, text=True, check=False)


def wait_for(what: str, condition: Callable[[], object]) -> None:
    assert eventually(what, condition), what


def write_properties(path: Path, settings: dict[str, object]) -> Path:
    """Omits the keys whose value is None."""
    path.write_text("".join(f"{key}={value}\n" for key, value in settings.items() if value is not None))
    return path


class KafkaHost:
    """The JVM ends with `kafka`."""

    def __init__(self, kafka: Kafka):
        source = ROOT / "tests/interop/KafkaHost.java"
        self.process = kafka.nodes[0] = subprocess.Popen(
            [*kafka.java, "-Xmx1g", f"-Dlog={kafka.folder}/host.log", *kafka.jars, source],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def send(self, *words: object) -> str:
        """Raises RuntimeError if the command fails."""
        print(*words, sep="\t", file=self.process.stdin, flush=True)
        response = ""
        for line in self.process.stdout:
            if line == "=ok\n":
                return response.strip()
            if line == "=failed\n":
                break
            response += line
        raise RuntimeError(f"{words}: {response}")

    def tool(self, command: str) -> str:
        script, *arguments = shlex.split(command)
        return self.send("tool", TOOLS[Path(script).name], *arguments)

    def wait_for_status(self, node: int, status: str) -> None:
        wait_for(f"node {node}: {status}", lambda: re.search(f"(?m)^{status}", self.send("status", node)))

    def check_key_table(self) -> None:
        """sim/ops/config/kafka_keys.cpp has this release's definition of every integer and boolean key."""
        table = (ROOT / "sim/ops/config/kafka_keys.cpp").read_text()
        keys = re.findall(r"(?m)^(\S+) (INT|LONG|SHORT|BOOLEAN) (.*)$", self.send("keys"))
        assert len(keys) > 200
        for name, kind, validator in keys:
            limits = re.findall(r"-?\d+", validator) if validator.endswith("]") else []
            row = "{" + ", ".join([f'"{name}"', f"k{kind.title()}", *limits]) + "}"
            assert row in table or name in ("node.id", "broker.id"), f"kafka_keys.cpp lacks {row}"
