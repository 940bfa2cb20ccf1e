"""The base class of the constructors in `kraftsim.spec`."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator, Mapping
from typing import Any, ClassVar, Self

from .arguments import plain, with_seconds

_CLASSES: dict[str, type[SpecObject]] = {}


@dataclasses.dataclass(frozen=True, repr=False, eq=False)
class SpecObject(Mapping[str, Any]):
    """A part of a scenario. It is a mapping with the keys of the JSON format, so it works wherever a dict does."""

    _keys: ClassVar[Mapping[str, str]] = {}  # the JSON key of each field whose name differs
    _classes: ClassVar[Mapping[str, str]] = {}  # the class of each field that holds objects
    _kind: ClassVar[str] = ""  # of a fault or workload: the key that holds the fields which its base class lacks

    def __init_subclass__(cls) -> None:
        _CLASSES[cls.__name__] = cls

    def to_dict(self) -> dict[str, Any]:
        """Returns the object as it is written in a scenario file."""
        values = {
            each.name: typed_value(each.name, getattr(self, each.name), each.type) for each in dataclasses.fields(self)
        }
        outer: dict[str, Any] = {}
        inner = outer.setdefault(self._kind, {}) if self._kind else outer
        shared = self._shared_fields()
        for name, value in values.items():
            if value is not None:
                (outer if name in shared else inner)[self._keys.get(name, name)] = plain(value)
        return dict(sorted(outer.items(), key=lambda item: item[0] == self._kind))

    @classmethod
    def from_dict(cls, values: Mapping[str, Any]) -> Self:
        """The inverse of `to_dict`. `Fault` and `Workload` return the matching subclass. Raises TypeError for an
        unknown key."""
        for subclass in cls.__subclasses__():
            if subclass._kind in values:
                return subclass.from_dict(values)
        flat = {**{key: value for key, value in values.items() if key != cls._kind}, **values.get(cls._kind, {})}
        return cls(**arguments_of(flat, cls._keys, cls._classes))

    @classmethod
    def _shared_fields(cls) -> set[str]:
        generated = [base for base in cls.__mro__ if issubclass(base, SpecObject) and not base._kind]
        return {field.name for field in dataclasses.fields(generated[0])}

    def __getitem__(self, key: str) -> Any:
        return self.to_dict()[key]

    def items(self) -> Any:
        return self.to_dict().items()

    def __iter__(self) -> Iterator[str]:
        return iter(self.to_dict())

    def __len__(self) -> int:
        return len(self.to_dict())

    def __repr__(self) -> str:
        values = ((field.name, getattr(self, field.name)) for field in dataclasses.fields(self))
        arguments = ", ".join(f"{name}={value!r}" for name, value in values if value is not None)
        return f"{type(self).__name__}({arguments})"


def typed_value(name: str, value: Any, annotation: object) -> Any:
    """An argument with this annotation in `kraftsim.spec`. In one that consists of durations, numbers are seconds."""
    return with_seconds(name, value) if re.search(r"\b(Duration|Latency|Service)\b", str(annotation)) else value


def arguments_of(values: Mapping[str, Any], keys: Mapping[str, str], classes: Mapping[str, str]) -> dict[str, Any]:
    """The keyword arguments for an object in JSON. `keys` and `classes` are as in SpecObject."""
    names = {key: name for name, key in keys.items()}
    arguments = {names.get(key, key): value for key, value in values.items()}
    for name in classes.keys() & arguments.keys():
        value, convert = arguments[name], _CLASSES[classes[name].removeprefix("*")].from_dict
        if classes[name].startswith("*"):  # objects by name
            arguments[name] = {key: convert(item) for key, item in value.items()}
        else:
            arguments[name] = [convert(item) for item in value] if isinstance(value, list) else convert(value)
    return arguments
