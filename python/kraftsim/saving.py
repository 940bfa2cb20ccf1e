"""The files that a scenario needs when it is saved in another directory."""

from __future__ import annotations

import json
import os
from pathlib import Path

from . import _core
from .scenarios import Scenario


def files_of(scenario: Scenario, path: Path) -> dict[Path, str | bytes]:
    """The scenario at `path`, referring to its checkpoint where that is, and a copy of its own profile."""
    files: dict[Path, str | bytes] = {path: scenario.text}
    document, folder = scenario.to_dict(), Path(scenario.path).parent
    if checkpoint := document.get("cluster", {}).get("checkpoint"):
        document["cluster"]["checkpoint"] = os.path.relpath((folder / checkpoint).resolve(), path.parent.resolve())
        files[path] = json.dumps(document, indent=2) + "\n"
    profile = Path("profiles", f"{document.get('profile')}.json")
    if (folder / profile).is_file() and folder.resolve() != path.parent.resolve():
        files[path.parent / profile] = _core.text_of(str(folder / profile))
    return files


def write(files: dict[Path, str | bytes]) -> None:
    """Writes all of them or none. Raises OSError."""
    _core.write_files([(str(path), content) for path, content in files.items()])
