"""Generates the reference in docs/python.md from the signatures and docstrings of python/kraftsim.

tools/schema calls it. It parses the sources, so it does not need the compiled module.
"""

from __future__ import annotations

import ast
import itertools
import re
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent.parent / "python/kraftsim"
CONSTRUCTED = {"Scenario", "Simulation"}  # users call these constructors; functions return the other classes
LISTED_NAMES = re.compile(r"^- \w+(?:, \w+)*: ", re.M)
WIDTH = 100


@dataclass(frozen=True)
class Module:
    """A parsed source file, with its lines for the `#:` comments that document attributes."""

    tree: ast.Module
    lines: list[str]


@dataclass(frozen=True)
class Definition:
    module: Module
    node: ast.FunctionDef | ast.ClassDef


def parse(source: str) -> Module:
    return Module(ast.parse(source), source.splitlines())


@cache
def load(name: str) -> Module:
    return parse((PACKAGE / f"{name}.py").read_text())


def find(module: Module, name: str) -> Definition | None:
    """Follows imports to a function or class. Returns None for an alias, a module, or a name from C++ or a library."""
    for node in reversed(module.tree.body):  # the implementation follows its overloads
        if isinstance(node, ast.FunctionDef | ast.ClassDef) and node.name == name:
            return Definition(module, node)
        if isinstance(node, ast.ImportFrom) and node.level and node.module and node.module != "_core":
            for imported in node.names:
                if (imported.asname or imported.name) == name:
                    return find(load(node.module), imported.name)
    return None


def public(module: Module) -> list[Definition]:
    """The definitions in `__all__`, or without it those that have no leading underscore, in alphabetical order."""
    names = [node.name for node in module.tree.body if isinstance(node, ast.FunctionDef | ast.ClassDef)]
    for node in module.tree.body:
        if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__all__":
            names = ast.literal_eval(node.value)
    found = (find(module, name) for name in sorted(set(names), key=str.lower) if not name.startswith("_"))
    return [definition for definition in found if definition]


def prose(text: str) -> str:
    """Escapes the characters that Markdown would interpret, except in code spans."""
    pieces = re.split(r"(`[^`]*`)", text)
    pieces[::2] = [re.sub(r"([*<]|\b_|(?<=\])\()", r"\\\1", piece) for piece in pieces[::2]]
    return "".join(pieces)


def description(node: ast.Module | ast.ClassDef | ast.FunctionDef) -> str:
    """The docstring as Markdown. It is plain text, with `code` in backticks, indented examples and lists of names."""
    if not (raw := ast.get_docstring(node, clean=False)):
        return ""
    text = textwrap.dedent(" " * node.body[0].col_offset + raw).strip()  # unlike `clean`, keeps an example indented
    blocks = []
    for is_example, paragraphs in itertools.groupby(text.split("\n\n"), key=lambda each: each.startswith("    ")):
        block = "\n\n".join(paragraphs)
        if is_example:
            blocks.append(f"```text\n{textwrap.dedent(block)}\n```")
        else:
            blocks.append(prose(LISTED_NAMES.sub(lambda names: re.sub(r"\w+", r"`\g<0>`", names[0]), block)))
    return "\n\n".join(blocks)


def parameters(function: ast.FunctionDef) -> list[str]:
    """As a caller sees them: without `self` and `cls`, and without the `draw` that Hypothesis supplies."""
    arguments = function.args

    def text(argument: ast.arg, default: ast.expr | None = None, stars: str = "") -> str:
        return stars + ast.unparse(argument) + (f" = {ast.unparse(default)}" if default else "")

    positional = arguments.posonlyargs + arguments.args
    defaults = [None] * (len(positional) - len(arguments.defaults)) + arguments.defaults
    result = [text(each, default) for each, default in zip(positional, defaults, strict=True)]
    if arguments.posonlyargs:
        result.insert(len(arguments.posonlyargs), "/")
    if positional and positional[0].arg in ("self", "cls", "draw"):
        del result[0]
    if arguments.vararg or arguments.kwonlyargs:
        result.append(text(arguments.vararg, stars="*") if arguments.vararg else "*")
    result += [text(each, default) for each, default in zip(arguments.kwonlyargs, arguments.kw_defaults, strict=True)]
    return result + ([text(arguments.kwarg, stars="**")] if arguments.kwarg else [])


def returns(function: ast.FunctionDef) -> str:
    if function.returns is None or function.name == "__init__":
        return ""
    is_strategy = any(ast.unparse(each) == "st.composite" for each in function.decorator_list)
    annotation = ast.unparse(function.returns)
    return f" -> st.SearchStrategy[{annotation}]" if is_strategy else f" -> {annotation}"


def signature(name: str, function: ast.FunctionDef) -> str:
    """A `py` block, because tools/documents runs `python` blocks. Lines break only between parameters."""
    lines = [f"{name}("]
    for parameter in parameters(function):
        if len(lines[-1]) + len(parameter) > WIDTH:
            lines.append("    ")
        lines[-1] += f"{parameter}, "
    text = "\n".join(line.rstrip() for line in lines).removesuffix(",")
    return f"```py\n{text}){returns(function)}\n```"


def attribute_comment(module: Module, node: ast.stmt) -> str:
    """The `#:` comment at the end of an assignment, or on the lines above it."""
    if comment := module.lines[(node.end_lineno or node.lineno) - 1].partition("#: ")[2]:
        return prose(comment)
    above: list[str] = []
    for line in reversed(module.lines[: node.lineno - 1]):
        if not line.lstrip().startswith("#: "):
            break
        above.insert(0, line.lstrip().removeprefix("#: "))
    return prose(" ".join(above))


def own_members(definition: Definition) -> Iterator[tuple[str, str, str]]:
    """The name, declaration and description of each method, property and attribute."""
    for node in definition.node.body:
        if isinstance(node, ast.AnnAssign):
            name = ast.unparse(node.target)
            yield name, f"{name}: {ast.unparse(node.annotation)}", attribute_comment(definition.module, node)
        elif isinstance(node, ast.FunctionDef) and node.name == "__init__":
            for statement in node.body:
                assigned = re.match(r"self\.(\w+)(: .+?)? = ", ast.unparse(statement))
                if assigned and (comment := attribute_comment(definition.module, statement)):
                    yield assigned[1], assigned[1] + (assigned[2] or ""), comment
        elif isinstance(node, ast.FunctionDef):
            if any(ast.unparse(each).endswith("property") for each in node.decorator_list):
                declaration = node.name + returns(node).replace(" ->", ":", 1)
            else:
                declaration = f"{node.name}({', '.join(parameters(node))}){returns(node)}"
            yield node.name, declaration, description(node)


def ancestors(definition: Definition) -> list[Definition]:
    """The class's bases in this package, the nearest first."""
    assert isinstance(definition.node, ast.ClassDef)
    bases = (find(definition.module, ast.unparse(base)) for base in definition.node.bases)
    return [each for base in bases if base for each in (base, *ancestors(base))]


def members(classes: list[Definition]) -> str:
    """A list of the public members of a class and its bases. An override without a docstring inherits it."""
    found: dict[str, tuple[str, str]] = {}
    for definition in classes:
        own = {name: (declaration, text) for name, declaration, text in own_members(definition)}
        for name, (declaration, text) in own.items():
            if name not in found or not found[name][1]:
                found[name] = declaration, text
    return "\n".join(
        f"- `{declaration}`" + (f": {textwrap.indent(text, '  ').lstrip()}" if text else "")
        for name, (declaration, text) in found.items()
        if not name.startswith("_")
    )


def function_section(function: ast.FunctionDef, prefix: str) -> list[str]:
    name = prefix + function.name
    return [f"### {name}", signature(f"kraftsim.{name}", function), description(function)]


def class_section(definition: Definition, prefix: str) -> list[str]:
    """A public base class is linked, and the members of the other bases are listed as the class's own."""
    node = definition.node
    blocks = [f"### class {prefix}{node.name}", description(node)]
    if node.name in CONSTRUCTED:  # of several overloads, the first is the public one
        init = next(each for each in node.body if isinstance(each, ast.FunctionDef) and each.name == "__init__")
        blocks.insert(1, signature(f"kraftsim.{node.name}", init))
    exported = public(load("__init__"))
    bases = ancestors(definition)
    linked = [f"[`{base.node.name}`](#class-{base.node.name.lower()})" for base in bases if base in exported]
    blocks.append(members([definition, *(base for base in bases if base not in exported)]))
    return blocks + ([f"It also has the members of {' and '.join(linked)}."] if linked else [])


def sections(definitions: list[Definition], prefix: str = "") -> list[str]:
    blocks = []
    for each in definitions:
        if isinstance(each.node, ast.FunctionDef):
            blocks += function_section(each.node, prefix)
        else:
            blocks += class_section(each, prefix)
    return blocks


def constructors(spec: Module) -> str:
    """One row for each class of kraftsim.spec. The scenario reference describes their arguments."""
    rows = ["| Constructor | Base class | Arguments |", "|---|---|---|"]
    for definition in public(spec):
        bases = "".join(f"`{base.node.name}`" for base in ancestors(definition) if base.module is spec)
        names = ", ".join(f"`{name}`" for name, _, _ in own_members(definition) if not name.startswith("_"))
        rows.append(f"| `{definition.node.name}` | {bases} | {names} |")
    return "\n".join(rows)


def python_reference(spec_source: str) -> str:
    """The reference as Markdown. `spec_source` is the text of kraftsim/spec.py, which is generated too."""
    package, spec = load("__init__"), parse(spec_source)
    blocks = ["## The kraftsim module", description(package.tree)]
    for title, kind in (("Functions", ast.FunctionDef), ("Classes", ast.ClassDef)):
        blocks += [f"## {title}", *sections([each for each in public(package) if isinstance(each.node, kind)])]
    for name in ("engine", "strategies"):
        others = [each for each in public(load(name)) if each not in public(package)]
        blocks += [f"## kraftsim.{name}", description(load(name).tree), *sections(others, f"{name}.")]
    blocks += [
        "## kraftsim.spec",
        description(spec.tree),
        "A constructor also takes the arguments of its base class. [Scenario format](scenarios.md) and\n"
        "[Fault injection](faults.md) describe each argument, and so does `help` in Python.",
        constructors(spec),
    ]
    return "\n\n".join(block for block in blocks if block) + "\n"
