"""Finds the pictures that a page shows, and draws those that have a `picture` marker."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

from .blocks import Failed, Workspace

IMAGE = r"!\[[^]]*\]\((?!\w+:)(?P<target>[^)]+)\)"
MARKER = re.compile(rf"^<!-- picture: (?P<expression>.+) -->\n+(?:\[?{IMAGE})?", re.M)


def marked(text: str) -> list[tuple[str, str]]:
    """The expression of each marker, with the file of the image below it."""
    found = [(marker["expression"], marker["target"]) for marker in MARKER.finditer(text)]
    for expression, target in found:
        if not (target or "").endswith(".png"):
            raise Failed(f"expected a PNG image below the marker 'picture: {expression}'")
    return found


def require(page: Path, text: str) -> None:
    """Fails unless every marker has an image, and every image a file."""
    marked(text)
    if missing := [target for target in re.findall(IMAGE, text) if not (page.parent / target).is_file()]:
        raise Failed(f"missing picture: {', '.join(missing)}")


def draw(page: Path, text: str, workspace: Workspace) -> None:
    """Evaluates each marker among the files and variables that the page's blocks have left."""
    for expression, target in marked(text):
        from . import migration_phases, png, screenshots, sites, votes  # Matplotlib is slow to import

        if "screenshot(" in expression and not shutil.which("chromium"):
            print(f"documents: {target} was not updated: Chromium is not installed")
            continue
        functions = {
            "migration_phases": migration_phases.draw,
            "screenshot": screenshots.take,
            "sites": sites.draw,
            "votes": votes.draw,
        }
        with workspace.entered(expression):
            image = png.image_of(eval(expression, workspace.variables | functions))
        png.save(image, page.parent / target)
