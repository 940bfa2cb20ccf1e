"""Sphinx: the pages of this folder, and the Python reference from the docstrings. `make docs` builds build/docs."""
import re

import kraftsim

project = "kraftsim"
author = "the kraftsim authors"
version = release = kraftsim.__version__
extensions = ["myst_parser", "sphinx.ext.autodoc"]
exclude_patterns = ["figures"]
html_theme = "furo"
html_title = f"kraftsim {release}"
html_show_copyright = False
myst_heading_anchors = 3  # sections can be linked as in any Markdown: page.md#section
autodoc_member_order = "bysource"
autodoc_typehints = "signature"
autodoc_preserve_defaults = True
default_role = "code"


def from_plain_text(app, what, name, obj, options, lines):  # the signature is Sphinx's
    """Docstrings are plain text: `code` in backticks, examples indented. Sphinx reads reStructuredText."""
    out = []
    for line in lines:
        if line.startswith("    ") and (not out or not out[-1].strip()) and "::" not in out[-2:-1]:
            out += ["::", ""] if not any(previous.startswith("    ") for previous in out[-2:-1]) else []
        pieces = re.split(r"(`[^`]*`)", line)
        if not line.startswith("    "):
            pieces[::2] = [re.sub(r"([*|]|_\b)", r"\\\1", piece) for piece in pieces[::2]]
        out.append("".join(pieces))
    lines[:] = out


def add_navigation(app, name, source):  # the signature is Sphinx's
    """The index lists the pages as links, which a git host can show. Sphinx needs the same lists as toctrees."""
    if name != "index":
        return
    for caption, links in re.findall(r"^## (.+)\n\n((?:- .+\n)+)", source[0], re.M):
        pages = "\n".join(re.findall(r"\((\w+)\.md\)", links))
        source[0] += f"\n```{{toctree}}\n:hidden:\n:caption: {caption}\n\n{pages}\n```\n"


def setup(app):
    app.connect("source-read", add_navigation)
    app.connect("autodoc-process-docstring", from_plain_text)
