"""Runs `explain` on scenarios that tests build as dictionaries, and finds the rows of its result."""

import json
import re

from scenario_cli import on_scenario

SECOND = 1_000_000_000
TOPICS = [{"partitions": 3, "replication": 3, "min_insync_replicas": 2}]


def explain(scenario, *options):
    return json.loads(on_scenario("explain", scenario, "--format", "json", "--quiet", *options))


def candidates(explanation):
    return explanation["candidates"]


def candidate(explanation, text):
    (found,) = [each for each in candidates(explanation) if re.search(text, each["text"])]
    return found


def set_options(values):
    return [word for value in values for word in ("--set", value)]
