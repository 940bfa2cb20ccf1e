"""Tables and columns speak Arrow's C data interface: read here with ctypes, as a data frame would, and by data frames
where there are any."""
from __future__ import annotations

import ctypes

import numpy as np
import pytest

import kraftsim


class Schema(ctypes.Structure):
    pass


class Array(ctypes.Structure):
    pass


class Stream(ctypes.Structure):
    pass


Schema._fields_ = [("format", ctypes.c_char_p), ("name", ctypes.c_char_p), ("metadata", ctypes.c_char_p),
                   ("flags", ctypes.c_int64), ("n_children", ctypes.c_int64),
                   ("children", ctypes.POINTER(ctypes.POINTER(Schema))), ("dictionary", ctypes.c_void_p),
                   ("release", ctypes.CFUNCTYPE(None, ctypes.POINTER(Schema))), ("private_data", ctypes.c_void_p)]
Array._fields_ = [("length", ctypes.c_int64), ("null_count", ctypes.c_int64), ("offset", ctypes.c_int64),
                  ("n_buffers", ctypes.c_int64), ("n_children", ctypes.c_int64),
                  ("buffers", ctypes.POINTER(ctypes.c_void_p)), ("children", ctypes.POINTER(ctypes.POINTER(Array))),
                  ("dictionary", ctypes.c_void_p), ("release", ctypes.CFUNCTYPE(None, ctypes.POINTER(Array))),
                  ("private_data", ctypes.c_void_p)]
Stream._fields_ = [("get_schema", ctypes.CFUNCTYPE(ctypes.c_int, ctypes.POINTER(Stream), ctypes.POINTER(Schema))),
                   ("get_next", ctypes.CFUNCTYPE(ctypes.c_int, ctypes.POINTER(Stream), ctypes.POINTER(Array))),
                   ("get_last_error", ctypes.c_void_p), ("release", ctypes.CFUNCTYPE(None, ctypes.POINTER(Stream))),
                   ("private_data", ctypes.c_void_p)]


def inside(capsule: object, name: bytes, kind: type) -> ctypes.Structure:
    pointer = ctypes.pythonapi.PyCapsule_GetPointer
    pointer.restype, pointer.argtypes = ctypes.c_void_p, [ctypes.py_object, ctypes.c_char_p]
    return kind.from_address(pointer(capsule, name))


def values(schema: Schema, array: Array) -> list:
    """A column as Python has it."""
    def read(buffer: int, kind: type, count: int) -> list:
        return list((kind * count).from_address(array.buffers[buffer])) if count else []

    if schema.format == b"U":
        offsets = read(1, ctypes.c_int64, array.length + 1)
        return [ctypes.string_at(array.buffers[2] + start, end - start).decode()
                for start, end in zip(offsets, offsets[1:])]
    found = read(1, {b"l": ctypes.c_int64, b"L": ctypes.c_uint64, b"g": ctypes.c_double}[schema.format], array.length)
    if not array.buffers[0]:
        assert array.null_count == 0
        return found
    bits = read(0, ctypes.c_uint8, (array.length + 7) // 8)
    return [value if bits[row // 8] >> row % 8 & 1 else None for row, value in enumerate(found)]


@pytest.fixture(scope="module")
def sweep() -> kraftsim.Sweep:
    return kraftsim.sweep({
        "version": 1, "description": "The active controller is killed.", "duration": "24s",
        "coordination": ["kraft", "zookeeper"], "workload": [{"create_topics": {"every": "500ms"}}],
        "cluster": {"brokers": {"count": 3, "config": {"zookeeper.session.timeout.ms": 6000}}},
        "faults": [{"at": "4s", "crash": {"node": "active_controller"}}]}, seeds="1-5")


def test_a_table_is_a_stream_of_one_batch(sweep):
    for table in sweep.tables.values():
        capsule = table.__arrow_c_stream__()
        stream = inside(capsule, b"arrow_array_stream", Stream)
        schema, array, end = Schema(), Array(), Array()
        assert stream.get_schema(stream, schema) == stream.get_next(stream, array) == stream.get_next(stream, end) == 0
        assert schema.format == b"+s" and array.length == table.rows and not end.release
        names = [schema.children[i].contents.name.decode() for i in range(schema.n_children)]
        assert names == list(table)
        for i, name in enumerate(names):
            assert values(schema.children[i].contents, array.children[i].contents) == list(table[name]), name
        array.release(array)
        schema.release(schema)


def test_numbers_are_not_copied(sweep):
    column = sweep.tables.commits["commit_latency"]
    kept = column.__arrow_c_array__()
    array = inside(kept[1], b"arrow_array", Array)
    assert array.buffers[1] == np.asarray(column).ctypes.data
    assert values(inside(kept[0], b"arrow_schema", Schema), array) == list(column)


def test_data_frames_take_tables_as_they_are(sweep):
    polars = pytest.importorskip("polars")
    frame = polars.DataFrame(sweep.failovers)
    assert frame.columns == list(sweep.failovers)
    assert frame["session_expired"].to_list() == list(sweep.failovers["session_expired"])


def test_a_table_is_a_dict_to_pandas_but_not_to_compiled_code(sweep):
    """DuckDB 2 expects NumPy arrays in a real dict, instead of asking it for its Arrow stream."""
    table = sweep.failovers
    assert isinstance(table, dict) and not issubclass(type(table), dict)
    assert table.copy() == dict(table) == table | {} == {} | table
    assert list(reversed(table)) == list(table)[::-1]
