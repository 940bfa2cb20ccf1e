"""Takes a screenshot of an HTML report with headless Chromium."""

from __future__ import annotations

import json
import os
import subprocess
import tempfile
from pathlib import Path

from PIL import Image, ImageChops

MARGIN = 12  # pixels below the content
WINDOW_FRAME = 200  # at most this many pixels of the window are not part of the viewport
OPTIONS = (
    "--headless=new",
    "--disable-gpu",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-lcd-text",
    "--no-first-run",
    "--hide-scrollbars",
    "--virtual-time-budget=2000",
)
# Leaves the page empty if no section has the heading.
KEEP_SECTION = """<script>addEventListener("load", () => {
  const heading = [...document.querySelectorAll("section h2")].find((each) => each.textContent === %s);
  const section = heading?.closest("section");
  if (section) section.parentNode.replaceChildren(section);
  for (const each of document.querySelectorAll("body *")) {
    if (!section || !(each.contains(section) || section.contains(each))) each.style.display = "none";
  }
});</script>"""


def take(report: str | Path, *, height: int = 2000, width: int = 1000, section: str | None = None) -> Image.Image:
    """The top of the report, or of the section with that heading, down to `height` pixels or the end of the content."""
    with tempfile.TemporaryDirectory() as directory:
        page, shot = Path(directory, "report.html"), Path(directory, "report.png")
        page.write_text(Path(report).read_text() + (KEEP_SECTION % json.dumps(section) if section else ""))
        command = ["chromium", *OPTIONS, f"--user-data-dir={directory}/profile", f"--screenshot={shot}"]
        command += [f"--window-size={width},{height + WINDOW_FRAME}"]
        command += ["--no-sandbox"] if os.geteuid() == 0 else []  # Chromium's sandbox does not start as root
        subprocess.run([*command, page.as_uri()], check=True, capture_output=True)
        image = Image.open(shot).convert("RGB").crop((0, 0, width, height))
    content = ImageChops.difference(image, Image.new("RGB", image.size, image.getpixel((0, 0)))).getbbox()
    if content is None:
        raise ValueError(f"{report} has no section '{section}'" if section else f"{report} shows nothing")
    return image.crop((0, 0, width, min(height, content[3] + MARGIN)))
