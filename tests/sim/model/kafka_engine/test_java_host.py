"""The Java host on its own: its build, its start-up checks, its failure reports, and its log against Kafka's."""

import os
import struct
import subprocess
from pathlib import Path

import pytest
from cli_process import ROOT

SOURCES = ROOT / "engines/kafka"
RELEASE = "4.4.0"
HELLO, START, POLL, RESIGN = 1, 2, 3, 8
ROLE, RAFT_STATE, FAULT = 11, 13, 16
LEADER = 3


def jdk_tool(name, *arguments, stdin=b""):
    home = os.environ.get("JAVA_HOME")
    command = [Path(home, "bin", name) if home else name, *arguments]
    return subprocess.run(command, input=stdin, capture_output=True, timeout=300, check=False)


@pytest.fixture
def class_path(kafka_engine):
    kafka_engine(RELEASE)
    installation = Path(os.environ["KRAFTSIM_ENGINE_DIR"], f"engine-{RELEASE}")
    classes = max(installation.glob("host-*/classes"), key=lambda path: path.stat().st_mtime)
    return f"{classes}:{installation}/jars/*"


def sized(payload):
    return struct.pack(">i", len(payload)) + payload


def request(operation, fields=b""):
    return sized(struct.pack(">bbiq", operation, 0, 1, 1_700_000_000 * 10**9) + fields)


def start_single_voter():
    identity = struct.pack(">q", 7) + sized(b"AAAAAAAAAAcAAAAAAAAABw") + struct.pack(">qq?", 1, 1, False)
    settings_voters_and_bootstrap_servers = struct.pack(">iiii", 0, 1, 1, 0)
    empty_disk = struct.pack(">iii16xqiii", 0, -1, -1, 0, 0, 0, 0)
    return request(START, identity + settings_voters_and_bootstrap_servers + empty_disk)


def responses(output):
    """Each response as a dictionary from the kind of an effect to the fields of its last occurrence."""
    while output:
        end = 4 + struct.unpack_from(">i", output)[0]
        body, output, effects = output[4:end], output[end:], {}
        while body:
            kind, size = struct.unpack_from(">bi", body)
            effects[kind], body = body[5 : 5 + size], body[5 + size :]
        yield effects


def run_host(class_path, requests, *options):
    arguments = [f"@{SOURCES}/jvm.options", *options, "-cp", class_path, "org.kraftsim.engine.Main"]
    return jdk_tool("java", *arguments, stdin=b"".join(requests))


@pytest.mark.engine
def test_an_exception_of_kafka_is_a_fault_and_a_protocol_error_ends_the_process(class_path):
    resign_from_future_epoch = request(RESIGN, struct.pack(">i", 9))
    hello = request(HELLO, struct.pack(">h", 1))
    done = run_host(class_path, [hello, start_single_voter(), request(POLL), resign_from_future_epoch, request(POLL)])

    greeting, started, polled, resigned = responses(done.stdout)
    assert greeting[HELLO].startswith(struct.pack(">h", 1) + sized(RELEASE.encode()))
    assert struct.unpack(">bii", started[ROLE]) == (LEADER, 1, 1)
    assert struct.unpack_from(">q", polled[RAFT_STATE]) == (1,)
    assert b"IllegalArgumentException" in resigned[FAULT]
    assert b"(at KafkaRaftClient.resign)" in resigned[FAULT]
    assert (done.returncode, done.stderr) == (1, b"Kafka engine: received POLL for node 1, which is down\n")


@pytest.mark.engine
def test_the_host_refuses_to_start_without_constant_identity_hashes(class_path):
    done = run_host(class_path, [], "-XX:hashCode=5")
    assert (done.returncode, done.stdout) == (1, b"")
    assert b"identity hash codes are not constant" in done.stderr


@pytest.mark.parametrize(
    "seeds", [pytest.param(40, marks=pytest.mark.engine), pytest.param(1000, marks=pytest.mark.nightly)]
)
def test_the_log_behaves_like_the_log_of_kafka(class_path, tmp_path, seeds):
    source = Path(__file__).with_name("LogComparison.java")
    built = jdk_tool("javac", "-J-XX:TieredStopAtLevel=1", "-cp", class_path, "-d", tmp_path, source)
    assert built.returncode == 0, built.stderr.decode()

    program = ["org.kraftsim.engine.LogComparison", tmp_path / "logs", str(seeds)]
    done = jdk_tool("java", "-XX:TieredStopAtLevel=1", "-cp", f"{tmp_path}:{class_path}", *program)
    assert done.returncode == 0, done.stderr.decode()
    successes = dict(line.split() for line in done.stdout.decode().splitlines())
    assert len(successes) == 8, successes
    assert min(map(int, successes.values())) >= 10, successes


@pytest.mark.nightly
@pytest.mark.usefixtures("kafka_engine")
def test_the_build_names_a_class_that_the_jars_lack(tmp_path):
    done = jdk_tool("java", SOURCES / "Build.java", SOURCES, tmp_path / "out", tmp_path)
    assert done.returncode == 1
    assert b"expected the jars of Kafka 3.9 or later, but none has org.apache.kafka.common.Uuid" in done.stderr
