"""Several nodes' server.properties in one file, and one file that overrides its own id."""

from __future__ import annotations

import pytest

SAMPLE = "broker.id=0\nnum.io.threads=8\nlog.dirs=/tmp/k\nnum.partitions=1\nzookeeper.connect=localhost:2181\n"


def broker(number: int) -> str:
    return (
        f"broker.id={number}\nlisteners=PLAINTEXT://k{number}:9092\nzookeeper.connect=z:2181\nbroker.rack=r{number}\n"
    )


def column(result: dict, key: str, field: str = "value") -> list[str | None]:
    return [node["settings"].get(key, {}).get(field) for node in result["nodes"]]


@pytest.fixture
def read(deployment, tmp_path):
    def run(text: str) -> dict:
        (tmp_path / "input").write_text(text)
        return deployment("input")

    return run


@pytest.mark.parametrize(
    "header",
    [
        "",
        "# Licensed\n",
        "=== k{} ===\n",
        "\n==> k{}/server.properties <==\n",
        "k{} | CHANGED | rc=0 >>\n",
        "::::::::::::::\nk{}.properties\n::::::::::::::\n",
        "[1] 10:00:00 [SUCCESS] k{}\n",
    ],
)
@pytest.mark.parametrize("count", [2, 4])
def test_concatenated_files_are_separate_nodes(read, header, count):
    text = "".join(header.format(i) + broker(i) for i in range(count))
    result = read(text)
    assert column(result, "broker.rack") == [f"r{i}" for i in range(count)]
    assert column(result, "broker.id", "origin")[1] == f"input:{text.splitlines().index('broker.id=1') + 1}"
    if not header:
        assert any(note["kind"] == "assumed" and "concatenation" in note["text"] for note in result["notes"])


def test_unreachable_host_is_reported(read):
    failure = 'k2 | UNREACHABLE! => {\n    "changed": false,\n    "unreachable": true\n}\n'
    result = read("k1 | CHANGED | rc=0 >>\n" + broker(1) + failure)
    assert column(result, "broker.id") == ["1"]
    assert [note["origin"] for note in result["notes"] if note["kind"] == "ignored"] == ["input:6"]


def test_controller_and_broker_keep_their_own_settings(read):
    voters = "controller.quorum.voters=1@c1:9093\n"
    result = read(f"process.roles=controller\nnode.id=1\n{voters}log.dir=c\nprocess.roles=broker\nnode.id=11\n{voters}")
    assert column(result, "node.id") == ["1", "11"]
    assert column(result, "log.dir") == ["c", None]


@pytest.mark.parametrize("prefix", ["k{}/server.properties:", "k{}/server.properties:12:", "k{}: "])
def test_interleaved_lines_are_grouped_by_prefix(read, prefix):
    text = "".join(prefix.format(i) + broker(i).splitlines(True)[line] for line in range(4) for i in (1, 2))
    result = read(text)
    assert column(result, "broker.rack") == ["r1", "r2"]
    assert column(result, "broker.rack", "origin") == ["input:7", "input:8"]


@pytest.mark.parametrize("override", ["broker.id=7\n", "broker.id=7\nlog.dirs=/d\n", broker(7)])
def test_later_id_overrides_that_of_the_sample(read, override):
    result = read(SAMPLE + override)
    assert column(result, "broker.id") == ["7"]
    assert [(note["origin"], note["subject"]) for note in result["notes"]] == [
        ("input:1", "broker.id, set again on line 6")
    ]


@pytest.mark.parametrize(
    "text",
    [
        broker(1) + "log.dirs=/d\nzookeeper.connect=z:2181\nbroker.id=2\n",
        broker(1) + "node.id=2\nprocess.roles=broker\ncontroller.quorum.voters=1@c1:9093\n",
        broker(1) + "broker.id=2\nbroker.id=3\n",
        broker(1).strip() + broker(2),
        "".join(f"zookeeper.connect=z:2181\nadvertised.listeners=PLAINTEXT://k{i}:9092\n" for i in (1, 2)),
    ],
)
def test_nodes_that_cannot_be_separated_are_refused(cli, tmp_path, text):
    (tmp_path / "input").write_text(text)
    result = cli("import", "input")
    assert result.returncode == 3
    assert "as a separate file" in result.stderr
