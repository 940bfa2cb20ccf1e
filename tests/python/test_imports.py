"""The modules of the package import each other without a cycle, including those inside functions."""

from __future__ import annotations

import ast
import graphlib
from collections.abc import Iterator
from pathlib import Path

import kraftsim
import pytest


def imported(node: ast.AST) -> Iterator[str]:
    """The sibling modules that the code imports at run time."""
    if isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING":
        return
    if isinstance(node, ast.ImportFrom) and node.level == 1:
        yield from [node.module] if node.module else [alias.name for alias in node.names]
    for child in ast.iter_child_nodes(node):
        yield from imported(child)


def import_order(sources: dict[str, str]) -> list[str]:
    graph = {name: set(imported(ast.parse(source))) for name, source in sources.items()}
    return list(graphlib.TopologicalSorter(graph).static_order())


def test_the_package_has_no_import_cycle() -> None:
    order = import_order({path.stem: path.read_text() for path in Path(kraftsim.__file__).parent.glob("*.py")})
    assert order.index("sweeps") < order.index("simulate")


def test_a_cycle_through_a_function_is_found() -> None:
    with pytest.raises(graphlib.CycleError):
        import_order({"a": "from . import b", "b": "def f():\n    from .a import g"})
