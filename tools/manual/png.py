"""Stores a picture as a small PNG file whose bytes depend only on its pixels."""

from __future__ import annotations

import io
from pathlib import Path

import matplotlib.pyplot as plt
from matplotlib.figure import Figure
from PIL import Image

DOTS_PER_INCH = 110


def image_of(picture: Figure | Image.Image | str) -> Image.Image:
    """The pixels of a Matplotlib figure, an image, or the image file with that name."""
    if isinstance(picture, Figure):
        rendered = io.BytesIO()
        picture.savefig(rendered, format="png", dpi=DOTS_PER_INCH)
        plt.close(picture)
        return Image.open(rendered).convert("RGB")
    return (Image.open(picture) if isinstance(picture, str) else picture).convert("RGB")


def save(image: Image.Image, path: Path) -> None:
    """Reduces the image to 256 colours. A file with the same pixels is kept, since encoders differ between versions."""
    reduced = image.quantize(method=Image.Quantize.MAXCOVERAGE, dither=Image.Dither.NONE)
    if path.is_file():
        stored = image_of(str(path))
        if stored.size == reduced.size and stored.tobytes() == reduced.convert("RGB").tobytes():
            return
    path.parent.mkdir(parents=True, exist_ok=True)
    reduced.info.clear()
    reduced.save(path, optimize=True)
