"""Files that are built once and shared by all trials: compiled programs, a Python environment and a class archive."""

import hashlib
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable
from pathlib import Path

from .node import HERE

CONFLUENT_KAFKA = "confluent-kafka==2.16.2"


def _folder(kind: str, *inputs: object) -> Path:
    root = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "kraftsim")
    return root / f"{kind}-{hashlib.sha256(repr(inputs).encode()).hexdigest()[:12]}"


def _build(folder: Path, command: Callable[[Path], list[str | Path]]) -> Path:
    """The folder appears complete or not at all, even if another trial builds it at the same time."""
    if not folder.exists():
        folder.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=folder.parent) as work:
            (result := Path(work, "result")).mkdir()
            if (done := subprocess.run(command(result), capture_output=True, text=True)).returncode != 0:
                raise RuntimeError(f"cannot build {folder}: {(done.stderr or done.stdout).strip()[-1000:]}")
            try:
                result.rename(folder)
            except OSError:
                if not folder.exists():
                    raise
    return folder


def _jdk() -> tuple[Path, float]:
    java = Path(shutil.which("java") or "java").resolve()
    return java, java.stat().st_mtime


def java_classes(jars: str) -> Path:
    """The harness's Java programs, compiled for one release."""
    sources = sorted(HERE.glob("*.java"))
    folder = _folder("harness", jars, _jdk(), [source.read_text() for source in sources])
    return _build(folder, lambda result: ["javac", "-proc:none", "-cp", f"{jars}/*", "-d", result, *sources])


def slow_disk_library() -> Path:
    source, name = HERE / "slow_disk.c", "slow_disk.so"
    folder = _folder("slow-disk", source.read_text())
    return _build(folder, lambda result: ["cc", "-shared", "-fPIC", "-O2", "-o", result / name, source, "-ldl"]) / name


def librdkafka_packages() -> Path:
    """A folder for PYTHONPATH. May download, so it must be called before the sandbox is entered."""

    def install(result: Path) -> list[str | Path]:
        subprocess.check_call([sys.executable, "-m", "venv", venv := result.parent / "venv"])
        return [venv / "bin/pip", "install", "--only-binary", ":all:", "--target", result, CONFLUENT_KAFKA]

    return _build(_folder("librdkafka", CONFLUENT_KAFKA, sys.version_info[:2]), install)


class ClassArchive:
    """Class data sharing. The first trial of a release lists the classes that it loads, and later trials map them."""

    def __init__(self, jars: str, scratch: Path) -> None:
        self._jars, self._scratch = jars, scratch
        self._folder = _folder("classes", jars, _jdk())

    def options(self, name: str) -> list[str]:
        """For the JVMs of one host. Warnings about the archive must stay out of a client's output."""
        if self._folder.exists():
            return [f"-XX:SharedArchiveFile={self._folder}/kafka.jsa", "-Xlog:disable", "-Xlog:all=warning:stderr"]
        self._scratch.mkdir(parents=True, exist_ok=True)
        return [f"-XX:DumpLoadedClassList={self._scratch}/{name}-%p.classes"]

    def _listed(self) -> Iterable[str]:
        for file in sorted(self._scratch.glob("*.classes")):
            lines = file.read_text().split("\n")[:-1]  # a killed process leaves its last line incomplete
            yield from (line.partition(" id: ")[0] for line in lines if " source: " not in line)

    def save(self) -> None:
        """Call it after the JVMs have exited."""

        def dump(result: Path) -> list[str | Path]:
            (classes := result / "classes.txt").write_text("\n".join(dict.fromkeys(self._listed())) + "\n")
            files = f"-XX:SharedClassListFile={classes}", f"-XX:SharedArchiveFile={result}/kafka.jsa"
            return ["java", "-Xshare:dump", "-XX:+UseSerialGC", *files, "-cp", f"{self._jars}/*"]

        _build(self._folder, dump)
