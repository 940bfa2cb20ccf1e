"""No remedy is based on another quorum's files or an outdated voter set, or discards the last copy of metadata."""

from __future__ import annotations

import json
import re
import shutil
import struct
from pathlib import Path

import pytest

LOG = "__cluster_metadata-0"
CONFLICT = "conflicting voter set"


@pytest.fixture
def nodes(unpack):
    """The logs end at offset 5261 in epoch 7, and node 3 leads. Its disk was replaced before offset 5073."""
    return unpack("kafka_metadata", "controller-1", "controller-2", "controller-3")


def table(done) -> dict[str, str]:
    return {row.split()[0]: row.split()[-1] for row in done.stdout.split("Status")[1].strip().splitlines()}


def edit(path: Path, pattern: str, replacement: str) -> None:
    path.write_text(re.sub(pattern, replacement, path.read_text()))


def cluster_id(node: Path) -> str:
    return re.search("cluster.id=(.*)", (node / "meta.properties").read_text())[1]


def reformat(cli, node: Path, *options: str) -> None:
    cluster, config = cluster_id(node), node.parent / "format.properties"
    config.write_text(f"{(node / 'server.properties').read_text()}\nlog.dirs={node}\nmetadata.log.dir={node}\n")
    shutil.rmtree(node)
    assert cli("storage", "format", "-c", config, "-t", cluster, *options).returncode == 0


def truncate(node: Path, offset: int) -> None:
    """Removes the snapshots behind the offset, and cuts the log there."""
    for file in (node / LOG).glob("0*"):
        if int(file.name[:20]) >= offset:
            file.unlink()
    segment = max((node / LOG).glob("*.log"))
    content, at = segment.read_bytes(), 0
    while at < len(content) and struct.unpack_from(">q", content, at)[0] < offset:
        at += 12 + struct.unpack_from(">i", content, at + 8)[0]
    segment.write_bytes(content[:at])


def corrupt(node: Path, position: int = 70) -> None:
    """In the first batch of the last segment: 70 is in its records, and 8 in its length."""
    segment = max((node / LOG).glob("*.log"))
    content = bytearray(segment.read_bytes())
    content[position] ^= 0x80
    segment.write_bytes(content)


@pytest.mark.parametrize("option", ["--standalone", f"--initial-controllers=3@c:1:{'Q' * 22},4@d:1:{'g' * 22}"])
def test_a_reformatted_voter_with_its_own_voter_set_must_not_start(cli, nodes, option):
    reformat(cli, nodes[2], option)
    (nodes[2] / "server.properties").write_text("process.roles=controller\nnode.id=3\n")
    done = cli("quorum", "describe", *nodes)
    assert re.search(rf"node 3 .*{CONFLICT}: \[3.*\[1, 2, 3\].*must not start on this directory", done.stderr)
    assert done.returncode == 1 and "fix:" not in done.stderr and list(table(done)) == ["1", "2"]


def test_a_voter_that_was_formatted_to_join_is_replaced_and_does_not_lead(cli, nodes):
    reformat(cli, nodes[2], "--no-initial-controllers")
    done = cli("quorum", "describe", *nodes)
    assert "[replace-voter]" in done.stderr and CONFLICT not in done.stderr and table(done)["3"] == "Observer"


def test_the_first_voter_would_lead_alone_again_without_its_log(cli, nodes):
    for file in (nodes[0] / LOG).iterdir():
        if file.name != f"{0:020}-{0:010}.checkpoint":
            file.unlink()
    assert re.search(rf"node 1 .*{CONFLICT}: \[1\]", cli("quorum", "describe", *nodes).stderr)


def test_a_second_quorum_with_a_later_epoch_is_not_taken_for_the_cluster(cli, nodes, tmp_path):
    cluster = {"controllers": {"count": 1, "kraft_version": 1}, "brokers": {"count": 0}}
    faults = [{"at": "1s", "every": "5s", "times": 9, "crash": {"node": "controller:1", "restart_after": "1s"}}]
    scenario = {"version": 1, "description": "d", "duration": "50s", "cluster": cluster, "faults": faults}
    (tmp_path / "s.json").write_text(json.dumps(scenario))
    assert cli("run", "s.json", "--log-dirs", "alone").returncode == 0
    alone = tmp_path / "alone/controller-1"
    assert json.loads((alone / LOG / "quorum-state").read_text())["leaderEpoch"] > 7
    edit(alone / "meta.properties", "cluster.id=.*", f"cluster.id={cluster_id(nodes[1])}")
    done = cli("quorum", "describe", alone, *nodes[1:])
    assert re.findall(rf"node (\d) .*{CONFLICT}", done.stderr) == ["1"] and "fix:" not in done.stderr
    assert table(done) == {"3": "Leader", "2": "Follower"}


def test_a_voter_that_only_lags_has_no_conflicting_voter_set(cli, nodes):
    truncate(nodes[0], 1984)
    assert cli("quorum", "describe", *nodes).returncode == 0


@pytest.mark.parametrize("position", [70, 8])
@pytest.mark.parametrize(("behind", "offset"), [((0, 1), 1984), ((0, 1), 5200), ((1,), 5200)])
def test_a_corrupt_log_that_reaches_beyond_a_majority_is_kept(cli, nodes, behind, offset, position):
    for index in behind:
        truncate(nodes[index], offset)
    corrupt(nodes[2], position)
    printed = cli("quorum", "describe", *nodes).stderr
    assert "offset 5261 and epoch 7" in printed and "last copy" in printed
    assert "fix:" not in printed and "new disk" not in printed
    assert ("unknown: the current voter set" in printed) == (len(behind) == 2)


def test_a_corrupt_log_is_refetched_unless_the_node_is_in_a_later_epoch(cli, nodes):
    corrupt(nodes[2])
    assert "[refetch-metadata]" in cli("quorum", "describe", *nodes).stderr
    edit(nodes[2] / LOG / "quorum-state", '"leaderEpoch":7', '"leaderEpoch":8')
    assert "fix:" not in cli("quorum", "describe", *nodes).stderr


def test_a_directory_of_another_cluster_is_neither_voter_nor_observer(cli, nodes):
    edit(nodes[2] / "meta.properties", "cluster.id=.*", "cluster.id=other")
    edit(nodes[2] / "meta.properties", "directory.id=.*", "directory.id=" + "Q" * 22)
    edit(nodes[2] / "server.properties", "node.id=3", "node.id=1")
    edit(nodes[2] / LOG / "quorum-state", '"leaderEpoch":7', '"leaderEpoch":90')
    done = cli("quorum", "describe", *nodes)
    assert "different clusters" in done.stderr and not re.search("new disk|restore-node-id", done.stderr)
    assert list(table(done)) == ["1", "2"] and re.search(
        r"LeaderEpoch: +7\n(.*\n)*CurrentObservers: +\[\]", done.stdout
    )


def test_a_dynamic_voter_needs_its_directory_id(cli, nodes):
    edit(nodes[2] / "meta.properties", "directory.id=.*", "")
    done = cli("quorum", "describe", *nodes)
    assert done.returncode == 1 and re.search("node 3 .* has no directory.id", done.stderr)


@pytest.mark.parametrize("command", [("quorum", "describe"), ("import",)])
def test_the_configuration_beside_meta_properties_is_read(cli, nodes, tmp_path, command):
    inside = nodes[2] / "server.properties"
    shutil.copy(inside, tmp_path / "right.properties")
    edit(inside, "node.id=3", "node.id=1")
    for explicit in ((), (inside,)):
        printed = cli(*command, *nodes, *explicit).stderr
        assert "[restore-node-id]" in printed and printed.count("problem:") == 1
    assert "problem:" not in cli(*command, *nodes, "right.properties").stderr
    shutil.copy(inside.rename(nodes[2] / "a.properties"), nodes[2] / "b.properties")
    printed = cli(*command, *nodes).stderr
    assert "found but not read" in printed and "b.properties" in printed and "problem:" not in printed


def test_formatting_keeps_the_files_of_a_directory_without_meta_properties(cli, nodes, tmp_path):
    def contents() -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in node.rglob("*") if path.is_file()}

    node = nodes[0]
    (tmp_path / "c.properties").write_text(
        f"{(node / 'server.properties').read_text()}\nlog.dirs={node}\nmetadata.log.dir={node}\n"
    )
    (node / "meta.properties").unlink()
    for file in node.rglob("*.checkpoint"):
        file.chmod(0o644)
    before, command = (contents(), ("storage", "format", "-c", "c.properties", "-t", "x", "--standalone"))
    done = cli(*command)
    assert done.returncode != 0 and "has a metadata log and no meta.properties" in done.stderr and contents() == before
    for file in (node / LOG).iterdir():
        if file.name != f"{0:020}-{0:010}.checkpoint":
            file.unlink()
    before = contents()
    done = cli(*command)
    assert done.returncode == 0 and done.stderr.count(".checkpoint.1.bak") == 2
    assert set(before.values()) <= set(contents().values())
