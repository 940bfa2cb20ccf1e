#!/usr/bin/env python3
"""Runs validation studies, saves their results in data/results, and generates the manual's tables from them.

tools/python tools/validation/evidence run STUDY...   exits with 1 if a check fails that is not a known miss
tools/python tools/validation/evidence tables         rewrites the tables; --check only reports differences
"""

from __future__ import annotations

import argparse
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from evidence import studies, tables
from evidence.checks import regressions


def run(names: list[str]) -> int:
    status = 0
    for name in names:
        try:
            result = studies.run(name)
        except (studies.StudyError, subprocess.CalledProcessError) as error:
            print(f"evidence: {name}: {error}", file=sys.stderr)
            return 2
        studies.save(name, result)
        failed = regressions(result.checks)
        print(f"evidence: {name}: saved {len(result.checks)} checks, with {len(failed)} regressions", file=sys.stderr)
        status |= bool(failed)
    return status


def write_tables(only_check: bool) -> int:
    try:
        renewed = {page: tables.renewed(page.read_text()) for page in tables.PAGES}
    except studies.StudyError as error:
        print(f"evidence: {error}", file=sys.stderr)
        return 2
    outdated = {page: text for page, text in renewed.items() if text != page.read_text()}
    for page, text in outdated.items():
        if only_check:
            print(f"{page}: its tables differ from the saved results; run `make documents`")
        else:
            page.write_text(text)
    return int(only_check and bool(outdated))


def main() -> int:
    parser = argparse.ArgumentParser(
        prog="tools/validation/evidence", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("run").add_argument("study", nargs="+", choices=studies.STUDIES)
    commands.add_parser("tables").add_argument("--check", action="store_true")
    arguments = parser.parse_args()
    return run(arguments.study) if arguments.command == "run" else write_tables(arguments.check)


if __name__ == "__main__":
    sys.exit(main())
