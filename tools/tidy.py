#!/usr/bin/env python3
"""The project's own linter: the layering, the determinism bans and the form of files.

    tools/tidy.py [--root DIR] [--list-rules]

Prints `file:line: rule: message`, sorted; exits with 1 if there is anything to print. A line of C++ may be excused, on
the line itself or in a comment directly above it, by `// tidy: allow(<rule>) because <reason>`. The reason is
mandatory, and an excuse that excuses nothing is reported as well.
"""
from __future__ import annotations

import argparse
import json
import re
import sys
from dataclasses import dataclass, field
from pathlib import Path
from typing import Callable, Iterable, Iterator, NamedTuple

# ---- The architecture: module -> the modules it may include, besides itself ------------------------------------------
# sim/model/zookeeper is the control group of every comparison: it shares the world with KRaft and none of its code.
MODULE_TABLE = "cmake/modules.json"
MAY_INCLUDE: dict[str, list[str]] = json.loads((Path(__file__).resolve().parent.parent / MODULE_TABLE).read_text())
_ALL = tuple(MAY_INCLUDE)
VERSION_HEADER = "kraftsim_version.hpp"
MAY_INCLUDE_VERSION = ("sim/support",)

# An edit of these headers recompiles every unit that reaches them, so only the code that simulates or steps a run may.
WORLD_HEADERS = ("sim/model/world/world.hpp", "sim/model/world/queue.hpp")
MAY_REACH_WORLD = ("sim/model/", "sim/observe/check/", "sim/run/", "sim/analysis/explore/", "sim/analysis/explain/",
                   "sim/analysis/assess/", "sim/analysis/forecast/", "sim/web/", "sim/report/detail/html/series.cpp")

# ---- The determinism bans --------------------------------------------------------------------------------------------
CORE = tuple(room for room in _ALL if room.startswith("core/"))
DECIDES_TIMES = CORE + tuple(room for room in _ALL if room.startswith("sim/model") and "kafka_engine" not in room)

# ---- The fault types, and their base classes -------------------------------------------------------------------------
FAULT_FOLDER = "sim/model/faults/"
FAULT_TYPES = sorted(name for path in (Path(__file__).resolve().parent.parent / FAULT_FOLDER).glob("*.hpp")
                     for name in re.findall(r"^struct (\w+Fault)\b", path.read_text(encoding="utf-8"), re.M))


@dataclass(frozen=True)
class Ban:
    rule: str
    pattern: re.Pattern[str]
    reason: str
    instead: str
    rooms: tuple[str, ...] = _ALL
    exceptions: dict[str, str] = field(default_factory=dict)  # file or folder -> why it may

    def applies_to(self, file: str) -> bool:
        return room_of(file) in self.rooms and not file.startswith(tuple(self.exceptions))


def _ban(rule: str, pattern: str, reason: str, instead: str, rooms: tuple[str, ...] = _ALL,
         exceptions: dict[str, str] | None = None) -> Ban:
    return Ban(rule, re.compile(pattern), reason, instead, rooms, exceptions or {})


BANS: tuple[Ban, ...] = (
    _ban("unordered", r"\bunordered_(?:multi)?(?:map|set)\b|\babsl::(?:flat|node)_hash_",
         "the order of iteration differs between libraries and runs", "std::map, flat_map or a sorted vector"),
    _ban("std-distribution", r"\b(?:std|boost)::(?:random::)?\w+_distribution\b",
         "the numbers drawn differ between libraries and versions", "the integer samplers of core/base/rng.hpp"),
    _ban("std-shuffle", r"\bstd::(?:ranges::)?(?:shuffle|sample|random_shuffle)\b",
         "the permutation drawn differs between libraries", "the shuffle of core/base/rng.hpp"),
    _ban("random-device", r"\brandom_device\b",
         "a run is a function of its seed", "a named stream of core/base/rng.hpp"),
    _ban("std-engine", r"\b(?:mt19937(?:_64)?|minstd_rand0?|default_random_engine|ranlux\d+\w*|knuth_b"
         r"|(?:mersenne_twister|linear_congruential|subtract_with_carry)_engine)\b",
         "there is one generator, split into named streams", "a named stream of core/base/rng.hpp"),
    _ban("c-rand", r"(?<![\w.>:])(?:std::|::)?s?rand\s*\(|\b[dlm]rand48\b",
         "hidden state shared by the whole process", "a named stream of core/base/rng.hpp"),
    _ban("std-hash", r"\bstd::hash\b",
         "hash values differ between libraries", "core/base/digest.hpp, or an ordered container"),
    _ban("wall-clock",
         r"\b(?:system_clock|steady_clock|high_resolution_clock|clock_gettime|gettimeofday|timespec_get)\b"
         r"|(?<![\w.>])time\s*\(\s*(?:nullptr|NULL|0|&)|\bstd::clock\s*\(|__(?:DATE|TIME|TIMESTAMP)__",
         "real time is not part of a run", "the `now` that is passed in",
         exceptions={"sim/cli/progress.hpp": "shows progress",
                     "sim/cli/commands/shrink.cpp": "enforces a time limit",
                     "sim/cli/commands/explore.cpp": "enforces a time limit",
                     "sim/cli/commands/forecast.cpp": "reports its running time",
                     "sim/cli/commands/swarm.cpp": "enforces a time limit",
                     "sim/cli/commands/storage.cpp": "dates the files of a real node",
                     "sim/model/kafka_engine/detail/machine/child_process.cpp": "waits for a process to exit",
                     "sim/model/kafka_engine/machine/environment.cpp": "limits the wait for an engine",
                     "sim/model/kafka_engine/machine/environment.hpp": "limits the wait for an engine",
                     "sim/run/run.cpp": "reports wall_ns",
                     "sim/run/simulation.cpp": "reports wall_ns"}),
    _ban("getenv", r"\b(?:secure_)?getenv\b", "the environment is not part of a run", "a flag or a scenario key",
         exceptions={"sim/cli/common.cpp": "decides about colour and annotations",
                     "sim/model/kafka_engine/machine/environment.cpp": "finds Java and the engine's cache",
                     "sim/ops/incident/logs/time_zone.cpp": "restores TZ"}),
    _ban("threads",
         r"\bstd::(?:jthread|thread|async|this_thread|(?:\w+_)?mutex|condition_variable\w*|future|promise)\b",
         "one run is one thread", "sim/support/threads.hpp",
         exceptions={"sim/support/machine/threads.cpp": "runs seeds in parallel",
                     "sim/model/kafka_engine/detail/machine/child_process.cpp": "is called from parallel runs",
                     "sim/model/kafka_engine/detail/machine/launch.cpp": "is called from parallel runs",
                     "sim/model/kafka_engine/machine/pool.cpp": "is called from parallel runs",
                     "sim/support/machine/input_registry.cpp": "is called from parallel runs",
                     "sim/support/machine/output_file.cpp": "is called from parallel runs",
                     "sim/cli/progress.hpp": "is updated by parallel runs",
                     "sim/cli/many.cpp": "counts the progress of parallel runs"}),
    _ban("thread-local", r"\bthread_local\b", "state outside the copyable simulation", "a member"),
    _ban("pointer-cast", r"\breinterpret_cast\b|\bu?intptr_t\b", "addresses differ between runs; casts read padding",
         "std::bit_cast, std::byte spans, or an id"),
    _ban("pointer-key", r"\b(?:flat_)?(?:multi)?(?:map|set)\s*<\s*(?:(?:const\s+)?[\w:]+(?:<[^<>]*>)?(?:\s+const)?\s*\*"
         r"|std::(?:shared|unique)_ptr\b)", "ordered by address, which differs between runs", "an id as the key"),
    _ban("floating-point", r"\b(?:double|float)\b", "rounding must never decide what happens when",
         "integers: nanoseconds, counts, ratios of two integers", rooms=DECIDES_TIMES),
    _ban("switch-default", r"\bdefault\s*:", "it silences -Wswitch when an enumerator is added",
         "one case per enumerator", rooms=CORE),
    # Every test for a type names it as a template argument. Constructing a fault, or passing or storing one, does not.
    _ban("fault-type", rf"(?:(?<!optional)(?<!vector)<|,)\s*(?:\w+::)*(?:{'|'.join(FAULT_TYPES)})\s*[,>]",
         "a test for a fault type overlooks the types that are added later", "cluster::traits(action)",
         exceptions={FAULT_FOLDER: "declares the types"}),
)

# ---- File access -----------------------------------------------------------------------------------------------------
class FileAccess(NamedTuple):
    rule: str
    cpp: re.Pattern[str]
    python: re.Pattern[str]
    only_in: tuple[str, ...]
    instead: str


FILE_ACCESS: tuple[FileAccess, ...] = (
    FileAccess("file-write",
               re.compile(r"\b(?:w?o?fstream|basic_o?fstream|filebuf)\b(?!>)|\bfmt::output_file\b"
                          r"|(?<![\w.>])(?:f(?:re|d)?open|creat|openat|mko?stemp|unlink|ftruncate)\s*\("
                          r"|(?<!\w)::(?:open|rename|truncate)\s*\(|\bstd::rename\s*\("
                          r"|\b(?:fs|filesystem)::(?:rename|remove|remove_all|resize_file|copy|copy_file)\s*\("),
               re.compile(r"\.(?:write_text|write_bytes|unlink|rename|touch|savefig|to_csv)\(|\bshutil\b"
                          r"|\bos\.(?:open|remove|replace|truncate)\(|\bopen\(.*[\"'][rbt]*[wax+][bt+]*[\"']"),
               ("sim/support/machine/output_file.cpp", "sim/model/kafka_engine/machine/cache.cpp"),
               "OutputFile, or _core.write_files in Python"),
    FileAccess("file-read", re.compile(r"\b(?:basic_|w)?ifstream\b"), re.compile(r"\.read_bytes\("),
               ("sim/support/machine/text_file.cpp",), "sim/support/text_file.hpp, or _core.text_of in Python"),
)

KEY_FOLDER = "sim/model/spec/keys"
KAFKA_KEY_TABLE = "sim/ops/config/kafka_keys.cpp"  # a copy of Kafka's own definitions, simulated or not

OTHER_RULES: dict[str, str] = {
    "file-write": "only OutputFile refuses to replace an input, and writes atomically",
    "file-read": "only a file that is read through text_file.hpp is protected from being overwritten",
    "layers": f"a file may include its own module and those that {MODULE_TABLE} lists for it",
    "detail": "the headers in a module's detail/ are included only by that module and by tests",
    "world-include": "descriptions of scenarios and results include neither the world nor the event queue",
    "static": "a variable outside the copyable simulation survives a fork and leaks between runs; constexpr may stay",
    "config-key": f"a configuration key is declared once, in {KEY_FOLDER}, and listed in its catalog",
    "header-comment": "every file opens with what it is, why it has this shape, and what it must not know",
    "pragma-once": "every header opens with it",
    "fmt-ranges": "since fmt 11, only <fmt/ranges.h> declares fmt::join",
    "leftover": "FIXME, XXX and HACK are notes to finish before a change goes in",
    "line-length": "120 columns are the end of the page",
    "scenario-json": "every .json below scenarios/ must parse",
    "scenario-listed": "scenarios/README.md tells what each scenario is for",
    "test-registered": "a *_test.cpp in a folder without kraftsim_tests() in CMakeLists.txt would never run",
    "allow": "an excuse names a rule, gives a reason after `because`, and excuses something",
}
RULES: dict[str, str] = {**{ban.rule: ban.reason for ban in BANS}, **OTHER_RULES}


class Finding(NamedTuple):
    file: str
    line: int
    rule: str
    message: str


# ---- Reading C++ -----------------------------------------------------------------------------------------------------
_TOKEN = re.compile(
    r"""(?P<comment>//(?:[^\\\n]|\\.)*|/\*.*?(?:\*/|\Z))
      |(?P<literal>(?<!\w)(?:u8|[uUL])?R"(?P<end>[^()\\\s]{0,16})\(.*?\)(?P=end)"
                  |"(?:[^"\\\n]|\\.)*"
                  |(?<!\w)(?:u8|[uUL])?'(?:[^'\\\n]|\\.)+')""", re.S | re.X)
_INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*(["<])([^">]+)[">]', re.M)


def _blank(text: str) -> str:
    return re.sub(r"[^\n]", " ", text)


def strip_comments(text: str) -> str:
    """The code with comments blanked; every line and column stays where it was."""
    return _TOKEN.sub(lambda m: _blank(m[0]) if m["comment"] else m[0], text)


def strip_literals(text: str) -> str:
    """The code with comments and the insides of string and character literals blanked."""
    return _TOKEN.sub(lambda m: _blank(m[0]), text)


_DECLARATION = re.compile(r"(?:\bconstexpr\s+)?\b(?:static|inline)\b|^(?=[A-Za-z_])", re.M)
_NO_VARIABLE = re.compile(
    r"(?:inline\s+)?(?:using|namespace|struct|class|enum|union|template|concept|requires|typedef|friend|extern|"
    r"static_assert|__extension__)\b|.*\b(?:constexpr|operator)\b", re.S)
_INTEGRAL = re.compile(r"(?:\w+\s+)?const\s+(?:std::)?(?:u?int\d+_t|size_t|unsigned|int|bool|char)\s+\w+\s*[={]\s*-?\d")


def static_variables(code: str) -> Iterator[int]:
    """Offsets of variables that live outside every object and are not constexpr: local, class and namespace scope.

    A declaration starts at `static` or `inline`, or at column 0 (namespaces are not indented here). It is a function
    if, template arguments aside, a parenthesis comes before the first `;`, `{` or `=`. Integral constants may stay.
    """
    code = re.sub(r"^[ \t]*#(?:[^\n]*\\\n)*[^\n]*", lambda m: _blank(m[0]), code, flags=re.M)
    head_end = 0
    for start in _DECLARATION.finditer(code):
        if start.start() < head_end:
            continue  # `static inline` is one declaration
        text, found = code[start.start():start.start() + 1000], 1
        while found:
            text, found = re.subn(r"<[^<>;{}]*>", lambda m: _blank(m[0]), text)
        head = re.match(r"[^;({=]*", text)[0]
        head_end = start.start() + max(len(head), 1)
        is_function = text[len(head):].startswith("(") and not re.match(r"\(\s*\d", text[len(head):])
        if not (is_function or _NO_VARIABLE.match(head) or _INTEGRAL.match(text) or len(head.split()) < 2):
            yield start.start()


_ALLOW = re.compile(r"//\s*tidy:\s*allow\b(?:\(([\w-]*)\))?\s*(?:because\s+(\S.*))?")


class Excuses:
    """The `tidy: allow` comments of one file."""

    def __init__(self, file: str, lines: list[str]) -> None:
        self.problems: list[Finding] = []
        self._covers: dict[tuple[int, str], int] = {}  # (excused line, rule) -> line of the comment
        self._written: dict[int, str] = {}
        self._file = file
        for number, line in enumerate(lines, 1):
            if not (match := _ALLOW.search(line)):
                continue
            rule, reason = match[1], match[2]
            if rule not in RULES:
                self._complain(number, f"no rule is called '{rule or ''}'; see --list-rules")
            elif not reason:
                self._complain(number, "say why: // tidy: allow(rule) because <reason>")
            else:
                self._written[number] = rule
                covered = number
                while covered <= len(lines) and lines[covered - 1].lstrip().startswith("//"):
                    covered += 1  # a comment of its own excuses the first line of code below it
                self._covers[covered, rule] = self._covers[number, rule] = number

    def _complain(self, line: int, message: str) -> None:
        self.problems.append(Finding(self._file, line, "allow", message))

    def filter(self, findings: Iterable[Finding]) -> list[Finding]:
        kept, used = list(self.problems), set()
        for finding in findings:
            comment = self._covers.get((finding.line, finding.rule))
            used.add(comment)
            if comment is None:
                kept.append(finding)
        kept += [Finding(self._file, number, "allow", f"excuses nothing: no '{rule}' here; remove it")
                 for number, rule in self._written.items() if number not in used]
        return kept


# ---- The checks ------------------------------------------------------------------------------------------------------
def room_of(path: str) -> str:
    """The innermost module that holds the path, or else its first two folders."""
    return max((room for room in _ALL if path.startswith(f"{room}/")), key=len, default="/".join(path.split("/")[:2]))


def _line_of(text: str, offset: int) -> int:
    return text.count("\n", 0, offset) + 1


def check_layers(file: str, text: str) -> Iterator[Finding]:
    room = room_of(file)
    if room not in MAY_INCLUDE:
        yield Finding(file, 1, "layers", f"'{room}' is not a module in {MODULE_TABLE}")
        return
    code = strip_comments(text)
    for match in _INCLUDE.finditer(code):
        quote, target, line = match[1], match[2], _line_of(code, match.start())
        if target.endswith(VERSION_HEADER):
            if room not in MAY_INCLUDE_VERSION:
                yield Finding(file, line, "layers", f"only {' and '.join(MAY_INCLUDE_VERSION)} include this header")
        elif target.startswith(("core/", "sim/")):
            if room_of(target) != room and room_of(target) not in MAY_INCLUDE[room]:
                allowed = ", ".join(MAY_INCLUDE[room]) or "nothing"
                yield Finding(file, line, "layers",
                              f"{room} may not include {room_of(target)}; besides itself: {allowed}")
        elif quote == '"':
            yield Finding(file, line, "layers",
                          f'write "{target}" from the root ("core/…", "sim/…"), or in <> if it is a library\'s')


def check_bans(file: str, text: str) -> Iterator[Finding]:
    code = strip_literals(text)
    for ban in BANS:
        if ban.applies_to(file):
            for line in sorted({_line_of(code, match.start()) for match in ban.pattern.finditer(code)}):
                yield Finding(file, line, ban.rule, f"{ban.reason}; use {ban.instead}")
    for line in sorted({_line_of(code, offset) for offset in static_variables(code)}):
        yield Finding(file, line, "static", "a variable that every run shares; make it constexpr or a member")


def check_no_detail(file: str, text: str) -> Iterator[Finding]:
    for match in _INCLUDE.finditer(strip_comments(text)):
        owner = room_of(match[2])
        if match[2].startswith(f"{owner}/detail/") and owner in MAY_INCLUDE and owner != room_of(file):
            yield Finding(file, _line_of(text, match.start()), "detail", f"{match[2]} is private to {owner}")


def check_file_access(file: str, text: str) -> Iterator[Finding]:
    is_python = file.endswith(".py")
    code = re.sub(r"#.*", "", text) if is_python else strip_literals(text)
    for access in FILE_ACCESS:
        if file not in access.only_in:
            pattern = access.python if is_python else access.cpp
            for line in sorted({_line_of(code, match.start()) for match in pattern.finditer(code)}):
                yield Finding(file, line, access.rule, f"{RULES[access.rule]}; use {access.instead}")


def check_form(file: str, text: str) -> Iterator[Finding]:
    wanted = 2 if file.endswith(".hpp") else 1  # a .cpp has its header's comment to lean on
    leading = [line.strip() for line in text.lstrip().splitlines()[:wanted]]
    if len(leading) < wanted or not all(line.startswith("//") for line in leading):
        yield Finding(file, 1, "header-comment",
                      f"open with at least {wanted} // lines: what this is, why so, what it must not know")
    if file.endswith(".hpp") and not re.search(r"^#pragma once$", text, re.M):
        yield Finding(file, 1, "pragma-once", "a header needs #pragma once")


def check_lines(file: str, text: str) -> Iterator[Finding]:
    if "fmt::join(" in text and "#include <fmt/ranges.h>" not in text:
        yield Finding(file, _line_of(text, text.index("fmt::join(")), "fmt-ranges", "include <fmt/ranges.h>")
    for number, line in enumerate(text.splitlines(), 1):
        if match := re.search(r"\b(?:FIXME|XXX|HACK)\b", line):
            yield Finding(file, number, "leftover", f"finish what '{match[0]}' marks, or write it as an issue")
        if len(line) > 120:
            yield Finding(file, number, "line-length", f"{len(line)} columns; 120 at most")


def declared_keys(root: Path) -> dict[str, str]:
    """The constant of each configuration key, by its string literal."""
    text = "".join(path.read_text(encoding="utf-8") for path in sorted((root / KEY_FOLDER).glob("*.hpp")))
    return {name: constant for constant, name in re.findall(r'Declaration (k\w+)\{\s*\.name = ("[^"]+")', text)}


def check_keys(root: Path, file: str, text: str, keys: dict[str, str]) -> Iterator[Finding]:
    if file == f"{KEY_FOLDER}/catalog.cpp":
        clients = root / KEY_FOLDER / "client_libraries.cpp"
        listed = text + (clients.read_text(encoding="utf-8") if clients.exists() else "")
        for constant in set(keys.values()) - set(re.findall(r"&(?:keys::)?(k\w+)", listed)):
            yield Finding(file, 1, "config-key", f"{constant} is declared but not listed")
    if file.startswith("sim/") and not file.startswith((f"{KEY_FOLDER}/", KAFKA_KEY_TABLE)):
        for token in _TOKEN.finditer(text):
            if token[0] in keys:
                yield Finding(file, _line_of(text, token.start()), "config-key", f"use keys::{keys[token[0]]}")


def check_world_includes(root: Path) -> Iterator[Finding]:
    """Reports each include by which other code enters MAY_REACH_WORLD and then reaches one of WORLD_HEADERS."""
    includes: dict[str, list[tuple[int, str]]] = {}
    for path in sorted((root / "sim").rglob("*.[ch]pp")):
        text = path.read_text(encoding="utf-8")
        includes[path.relative_to(root).as_posix()] = [
            (_line_of(text, match.start()), match[2]) for match in _INCLUDE.finditer(text)]
    chains = {header: [header] for header in WORLD_HEADERS}
    while found := {file: [file, *chains[target]] for file, targets in includes.items() for _, target in targets
                    if target in chains and file not in chains and file.startswith(MAY_REACH_WORLD)}:
        chains |= found
    for file, targets in includes.items():
        for line, target in targets:
            if target in chains and not file.startswith(MAY_REACH_WORLD):
                yield Finding(file, line, "world-include",
                              f"{RULES['world-include']}; found {' -> '.join(chains[target])}")


def check_scenarios(root: Path) -> Iterator[Finding]:
    folder = root / "scenarios"
    readme = folder / "README.md"
    listed = readme.read_text(encoding="utf-8") if readme.exists() else ""
    for path in sorted(folder.rglob("*.json")):
        name = path.relative_to(root).as_posix()
        try:
            json.loads(path.read_text(encoding="utf-8"))
        except ValueError as error:  # JSON and UTF-8 errors alike
            yield Finding(name, getattr(error, "lineno", 1), "scenario-json", str(error))
        if path.parent == folder and not re.search(rf"(?<![\w-]){re.escape(path.stem)}(?![\w-])", listed):
            yield Finding(name, 1, "scenario-listed", "say in scenarios/README.md what it is for")


def check_tests(root: Path) -> Iterator[Finding]:
    cmake = root / "CMakeLists.txt"
    text = re.sub(r"#.*", "", cmake.read_text(encoding="utf-8")) if cmake.exists() else ""
    registered = set(re.findall(r"\bkraftsim_tests\(\s*([\w/-]+)", text))
    for path in sorted((root / "tests").rglob("*_test.cpp")):
        folder = path.parent.relative_to(root / "tests").as_posix()
        if folder not in registered:
            yield Finding(path.relative_to(root).as_posix(), 1, "test-registered",
                          f"add kraftsim_tests({folder} …) to CMakeLists.txt")


Check = Callable[[str, str], Iterator[Finding]]
ROOM_CHECKS: tuple[Check, ...] = (check_layers, check_no_detail, check_bans, check_file_access, check_form, check_lines)
CHECKS: dict[str, tuple[Check, ...]] = {"core": ROOM_CHECKS, "sim": ROOM_CHECKS, "tests": (check_lines,),
                                        "bench": (check_no_detail, check_lines),
                                        "python": (check_no_detail, check_file_access, check_lines)}


def check_tree(root: Path) -> list[Finding]:
    findings: list[Finding] = []
    keys = declared_keys(root)
    for top, checks in CHECKS.items():
        for path in sorted((root / top).rglob("*")):
            if path.suffix not in (".hpp", ".cpp") or not path.is_file():
                continue
            name, text = path.relative_to(root).as_posix(), path.read_text(encoding="utf-8")
            found = [finding for check in checks for finding in check(name, text)]
            found += check_keys(root, name, text, keys)
            findings += Excuses(name, text.splitlines()).filter(found)
    for path in sorted((root / "python" / "kraftsim").rglob("*.py")):
        findings += check_file_access(path.relative_to(root).as_posix(), path.read_text(encoding="utf-8"))
    return sorted([*findings, *check_world_includes(root), *check_scenarios(root), *check_tests(root)])


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--root", type=Path, default=Path(__file__).resolve().parent.parent, help="the tree to check")
    parser.add_argument("--list-rules", action="store_true", help="print every rule with its reason")
    args = parser.parse_args(arguments)
    if args.list_rules:
        for rule, reason in RULES.items():
            print(f"{rule:17} {reason}")
            for room, why in next((ban.exceptions for ban in BANS if ban.rule == rule), {}).items():
                print(f"{'':17}   except {room}: {why}")
        return 0
    findings = check_tree(args.root)
    for finding in findings:
        print(f"{finding.file}:{finding.line}: {finding.rule}: {finding.message}")
    if findings:
        print(f"tidy: {len(findings)} to fix", file=sys.stderr)
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
