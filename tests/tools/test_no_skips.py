"""In CI a missing dependency fails the run, whether a test or a whole module asks for it."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

SKIP = 'pytest.importorskip("no_such_module")'


@pytest.mark.parametrize("source", [f"{SKIP}\ndef test(): pass", f"def test(): {SKIP}"])
@pytest.mark.parametrize("ci", ["", "true"])
def test_a_skip_fails_only_in_ci(tmp_path, source, ci):
    shutil.copy(Path(__file__).parents[1] / "conftest.py", tmp_path)
    (tmp_path / "test_missing.py").write_text(f"import pytest\n{source}\n")
    (tmp_path / "test_present.py").write_text("def test(): pass\n")
    done = subprocess.run(
        [sys.executable, "-m", "pytest"], cwd=tmp_path, env=os.environ | {"CI": ci}, capture_output=True, text=True
    )
    assert (done.returncode != 0) == bool(ci), done.stdout
    assert ("CI does not skip tests" in done.stdout) == bool(ci)
