"""A user's own property of a run, given as a predicate."""

from __future__ import annotations

import contextlib
import dis
import functools
import inspect
import reprlib
from collections.abc import Awaitable, Callable, Iterator, Set, ValuesView
from itertools import pairwise
from typing import Any

from . import _core
from .kafka_home import KafkaHome
from .results import Run
from .scenarios import Scenario
from .worst_case import worst_case

Predicate = Callable[[Run], object]


class Property:
    """A predicate that is true of a good run, or with `detects_failure` of a bad one."""

    def __init__(self, predicate: Predicate, detects_failure: bool) -> None:
        if not callable(predicate):
            raise TypeError(f"expected a function that takes a Run, got {predicate!r}")
        function = predicate.func if isinstance(predicate, functools.partial) else predicate
        code = getattr(function, "__code__", None)
        self._predicate, self._detects_failure = predicate, detects_failure
        self._only_asserts = code is not None and not _returns_a_value(code)
        #: identifies the property in replay files
        self.name: str = getattr(function, "__qualname__", type(function).__qualname__).replace(".<locals>", "")
        if code is not None and code.co_name == "<lambda>":
            self.name += f":{code.co_firstlineno}"

    @staticmethod
    def of(holds: Predicate | None, fails: Predicate | None) -> Property | None:
        """From the arguments of `check`, `swarm` and `shrink`."""
        if holds is not None and fails is not None:
            raise TypeError("expected either holds or fails, got both")
        if fails is not None:
            return Property(fails, detects_failure=True)
        return None if holds is None else Property(holds, detects_failure=False)

    def failure(self, run: Run) -> str | None:
        """Describes the failure, or returns None if the run has the property."""
        try:
            result = self._predicate(run)
        except AssertionError as error:
            return f"{self.name}: {str(error) or 'an assertion failed'}"
        if _is_always_true(result):
            found = f"the {type(result).__name__} {reprlib.repr(result)}"
            raise TypeError(f"{self.name}: expected a truth value, got {found}, which is always true")
        if self._only_asserts or bool(result) != self._detects_failure:
            return None
        return f"{self.name} returned {result}"

    def doubt(self, run: Run) -> str | None:
        """For a run that has the property: why that is inconclusive, or None if no lower bound decides it."""
        if (worst := worst_case(run)) is None:
            return None
        with contextlib.suppress(Exception):  # the predicate has accepted the real values
            if self.failure(worst) is None:
                return None
        names = f" ({', '.join(run.lower_bounds)})" * bool(run.lower_bounds)
        return f"{self.name} passes only if values that are lower bounds are exact{names}"

    @property
    def arguments(self) -> dict[str, Predicate]:
        """The inverse of `of`."""
        return {"fails" if self._detects_failure else "holds": self._predicate}

    def for_core(self, home: KafkaHome | None) -> _core.Property:
        """As the compiled module calls it."""

        def evaluate(text: str, path: str, data: _core.RunData) -> tuple[bool | None, str]:
            run = _run_of(text, path, data, home)
            if (detail := self.failure(run)) is not None:
                return False, detail
            return (True, "") if (doubt := self.doubt(run)) is None else (None, doubt)

        return self.name, evaluate

    def for_shrinking(self, home: KafkaHome | None) -> _core.Property:
        """The same, but a smaller run on which the predicate raises an exception does not have the failure."""
        is_original = True

        def evaluate(text: str, path: str, data: _core.RunData) -> tuple[bool | None, str]:
            nonlocal is_original
            detail, was_original, is_original = None, is_original, False
            with contextlib.suppress(*[Exception] * (not was_original)):
                detail = self.failure(_run_of(text, path, data, home))
            return detail is None, detail or ""

        return self.name, evaluate

    def __getstate__(self) -> dict[str, Any]:
        """A result that refers to its property can be pickled, which a lambda cannot."""
        return {"name": self.name}


def _run_of(text: str, path: str, data: _core.RunData, home: KafkaHome | None) -> Run:
    scenario = Scenario(text, path, home=home)
    return Run(scenario, data, scenario._checked.replay_shuffles_ties)


def _is_always_true(result: object) -> bool:
    """Detects a missing `all`, `any` or call. A collection of findings, such as `run.failovers`, is a valid result."""
    if isinstance(result, (tuple, list, Set, ValuesView, dict)):
        elements = result.values() if isinstance(result, dict) else result
        return any(
            _is_always_true(each) if isinstance(each, list) else type(each).__name__ in ("bool", "bool_")  # NumPy's too
            for each in elements
        )
    return isinstance(result, (Iterator, Awaitable)) or inspect.isroutine(result)


def _returns_a_value(code: Any) -> bool:
    """False for a function like a test, whose result is always None and says nothing."""
    for previous, instruction in pairwise(dis.get_instructions(code)):
        loads_none = previous.opname in ("LOAD_CONST", "LOAD_COMMON_CONSTANT") and previous.argval is None
        if instruction.opname == "RETURN_VALUE" and (instruction.is_jump_target or not loads_none):
            return True
    return False
