"""Writes Kubernetes resources for tests, and summarises the deployment that kraftsim reads."""

from __future__ import annotations

import json
from collections import Counter
from pathlib import Path

INPUTS = Path(__file__).parent / "ops/inputs"


def write(folder: Path, *documents: object, name: str = "input.yaml") -> Path:
    """Writes each document as JSON, which is also YAML."""
    path = folder / name
    path.write_text("\n---\n".join(json.dumps(document, indent=1) for document in documents))
    return path


def resource(version: str, kind: str, name: str, spec: dict, status: dict | None = None, **metadata: object) -> dict:
    document = {"apiVersion": version, "kind": kind, "metadata": {"name": name, **metadata}, "spec": spec}
    return document | ({"status": status} if status else {})


def values_of(deployment: dict, key: str) -> list[str | None]:
    return [node["settings"].get(key, {}).get("value") for node in deployment["nodes"]]


def shape(deployment: dict) -> dict[str, int]:
    """Counts the nodes by process.roles; "zk-broker" has none, and "zookeeper" is a server of the ensemble."""
    roles = [role or "zk-broker" for role in values_of(deployment, "process.roles")]
    return dict(Counter(roles + ["zookeeper"] * len(deployment["zookeeper"])))


def releases(deployment: dict) -> list[str]:
    return [release["version"] for release in deployment["releases"]]


def topics(deployment: dict) -> list[tuple[str, int, int]]:
    return [(topic["name"], topic["partitions"], topic["replicas"]) for topic in deployment["topics"]]


def notes(deployment: dict, kind: str) -> str:
    return "\n".join(f"{note['text']}: {note['subject']}" for note in deployment["notes"] if note["kind"] == kind)


def refusal(cli, *paths: Path) -> str:
    result = cli("import", *paths)
    assert result.returncode == 3, result.stderr
    return result.stderr
