"""The settings that all benchmarks share, and the programs that they measure."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from . import programs
from .output import show
from .process import BenchError
from .programs import Program


class ProgramError(BenchError):
    """A program is missing or does not build, so the remaining benchmarks are not attempted."""


@dataclass(frozen=True)
class Options:
    """A program is built when a benchmark first needs it."""

    program_names: Sequence[str]
    base_commit: str
    base_program: str | None
    pairs: int
    scale: float
    update: bool
    used: list[Program] = field(default_factory=list)

    @cached_property
    def programs(self) -> list[Program]:
        if not self.program_names:
            return [self.obtain(programs.of_checkout)]
        return [self.obtain(programs.find, name, f"#{index}") for index, name in enumerate(self.program_names, 1)]

    @cached_property
    def base(self) -> Program:
        if self.base_program is None:
            return self.obtain(programs.of_commit, self.base_commit)
        return self.obtain(programs.find, self.base_program, "base")

    def obtain(self, source: Callable[..., Program], *arguments: str) -> Program:
        try:
            program = source(*arguments)
        except (BenchError, OSError) as error:
            raise ProgramError(error) from None
        self.used.append(program)
        show(f"{program.label}: {program.path}, {program.version}")
        return program

    def scaled(self, amount: int) -> int:
        return max(1, round(amount * self.scale))
