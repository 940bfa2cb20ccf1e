"""A user who upgrades from the last release finds each name that is gone in the changelog."""

from __future__ import annotations

import json
import re
import runpy
from pathlib import Path

HERE = Path(__file__).resolve().parent


def noted_names(release: str) -> set[str]:
    """The texts and words in backticks in the upgrade notes of everything after this release."""
    later, found, _ = (HERE.parents[1] / "CHANGELOG.md").read_text().partition(f"\n## {release} ")
    assert found, f"the changelog has no section for {release}"
    notes = "".join(re.findall(r"^### Upgrade notes\n(.*?)(?=^###? |\Z)", later, re.M | re.S))
    spans = re.findall(r"`([^`]+)`", notes)
    return {*spans, *re.findall(r"[\w-]+", " ".join(spans))}


def test_each_released_name_exists_or_has_an_upgrade_note() -> None:
    released = json.loads((HERE / "released_interfaces.json").read_text())
    current = runpy.run_path(str(HERE / "interfaces.py"))["public_names"]()
    noted = noted_names(released["release"])
    lost = {}
    for scope, names in released["names"].items():
        if scope not in current and noted & set(re.split(r"[ .]", scope)[1:]) - {"kraftsim"}:
            continue  # the note on a table, class or function covers its members
        if missing := set(names) - current.get(scope, set()) - noted:
            lost[scope] = sorted(missing)
    assert lost == {}
