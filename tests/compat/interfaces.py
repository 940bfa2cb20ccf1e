"""Lists the public names of a build. As a script, it writes them to released_interfaces.json."""

import inspect
import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import kraftsim

HERE = Path(__file__).resolve().parent
BIN = os.environ.get("KRAFTSIM_BIN", str(HERE.parents[1] / "build/release/sim/cli/kraftsim"))
Scopes = Iterator[tuple[str, set[str]]]


def output(command: str) -> str:
    return subprocess.run([BIN, *command.split()], capture_output=True, text=True, timeout=300, check=True).stdout


def printed(command: str) -> Any:
    return json.loads(output(f"{command} --format json"))


def keys(schema: Any) -> set[str]:
    """The keys that a schema declares, at any depth."""
    if not isinstance(schema, dict):
        return set()
    return set(schema.get("properties", ())).union(*map(keys, schema.values()))


def command_names() -> Scopes:
    commands = [command for group in printed("help")["groups"] for command in group["commands"]]
    yield "commands", {command["name"] for command in commands}
    for command in commands:
        flags = {option[spelling] for option in command["options"] for spelling in ("name", "short")}
        yield f"flags {command['name']}", flags - {"", None}
    schema = json.loads(output("schema result"))
    for result in schema["oneOf"]:
        yield f"json {result['title']}", keys(result) | keys(schema["$defs"])
    for topic in ("scenarios", "faults", "metrics", "tables", "config"):
        yield f"json list {topic}", set(printed(f"list {topic}")[0])
    for command in ("sweep", "compare"):
        yield f"csv {command}", set(output(f"{command} demo --seeds 1 --format csv").splitlines()[0].split(","))
    yield "metrics", {metric["name"] for metric in printed("list metrics")}
    tables = kraftsim.sweep("election_leader_killed", "1", coordination="kraft").tables
    yield "tables", set(tables)
    yield from ((f"table {name}", set(table)) for name, table in tables.items())


def python_names(path: str, found: Any) -> Scopes:
    """The arguments of a function, or the members of a class or module and then their own names."""
    if inspect.isfunction(found):
        yield f"python {path}", set(inspect.signature(found).parameters) - {"self"}
    elif inspect.isclass(found) or inspect.ismodule(found):
        if inspect.ismodule(found):
            own = (name for name, one in vars(found).items() if getattr(one, "__module__", "").startswith("kraftsim"))
            members = {*getattr(found, "__all__", ()), *(own if found is not kraftsim else ())}
        else:
            members = set(dir(found)).union(*(getattr(base, "__annotations__", ()) for base in found.__mro__))
        members = {member for member in members if not member.startswith("_")}
        yield f"python {path}", members
        for member in members:
            yield from python_names(f"{path}.{member}", getattr(found, member, None))


def public_names() -> dict[str, set[str]]:
    """By scope, such as "flags sweep", "json run" or "python kraftsim.Run"."""
    return dict([*command_names(), *python_names("kraftsim", kraftsim)])


def record(release: str, names: dict[str, set[str]]) -> None:
    lines = ",\n".join(f'  "{scope}": {json.dumps(sorted(names[scope]))}' for scope in sorted(names) if names[scope])
    (HERE / "released_interfaces.json").write_text(f'{{"release": "{release}", "names": {{\n{lines}\n}}}}\n')


if __name__ == "__main__":
    record(printed("version")["version"], public_names())
