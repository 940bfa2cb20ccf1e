"""Reads the parts of an HTML report that tests compare."""

from __future__ import annotations

import html
import json
import re
from urllib.parse import unquote_to_bytes


def charts(page: str) -> list[dict]:
    """The data of its interactive charts, in the order of the page."""
    return json.loads(re.search(r'id="charts">(.*?)</script>', page, re.S)[1])


def headline(page: str) -> str:
    """The verdict and the answer."""
    found = re.search(r'<b class="badge">(.*?)</b> (.*?)</p>', page, re.S)
    return html.unescape(f"{found[1]} {found[2]}")


def commands(page: str) -> list[str]:
    return [html.unescape(one) for one in re.findall(r'<code class="command">(.*?)</code>', page, re.S)]


def embedded_files(page: str) -> dict[str, bytes]:
    links = re.findall(r'href="data:application/octet-stream,([^"]*)">(.*?)</a>', page)
    return {html.unescape(name): unquote_to_bytes(content) for content, name in links}


def prose(page: str) -> str:
    """The text that a reader sees, with single spaces."""
    body = re.search(r"<main.*</main>", page, re.S)[0]
    return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", body)).split())
