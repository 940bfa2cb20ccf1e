"""Fixtures that assess a scenario."""

import json

import pytest
from scenario_cli import kraftsim


@pytest.fixture
def write(tmp_path):
    def written(scenario):
        path = tmp_path / "cluster.json"
        path.write_text(json.dumps({"version": 1, "description": "test", "duration": "10s"} | scenario))
        return str(path)

    return written


@pytest.fixture
def assess(write):
    """The only configuration of an assessment, with the reasons for its verdict."""

    def assessed(scenario, *kinds, options=(), seeds="1", suggest=False, jobs=1):
        arguments = ["--format", "json", "--seeds", seeds, "--jobs", str(jobs), *options]
        arguments += [word for kind in kinds for word in ("--only", kind)] + ([] if suggest else ["--no-suggestions"])
        result = json.loads(kraftsim("assess", write(scenario), *arguments))
        [mode] = result["configurations"]
        assert mode["verdict"] == result["verdict"]
        return mode | {"reasons": result["reasons"]}

    return assessed
