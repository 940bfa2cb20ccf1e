"""A report prints only the parts of a message that are known not to be secret, in every format."""

import base64
import random
import string
import uuid
from pathlib import Path

import pytest
from incident_logs import command, read
from server_logs import Server, at, write

WORDS = ["login", "failed", "for", "user", "with", "using", "as", "rejected", "the", "value", "session", "number", "to"]
PASSWORDS = ["Sunshine", "dragonfly", "changeit", "letmein", "MONKEY", "trustno", "Passwort", "qwertz", "contraseña"]
FORMS = ["{}", "{}.", "'{}'", '"{}"', "({})", "[{}]", "x={}", "x: {},", "admin/{}", "admin:{}@db", "/var/{}/log"]
FORMS += ["https://example.com/{}?a=1", "ldap://admin:{}@ldap:389", "-p{}", '{{"a":"{}"}}', "<a>{}</a>", "{}:{}"]


def random_secret(draw: random.Random) -> str:
    word = draw.choice(PASSWORDS)
    return draw.choice(
        [
            word,
            word + str(draw.randint(1, 2030)),
            f"{word}-{draw.randint(1, 99)}",
            f"{word}.{draw.choice(PASSWORDS)}",
            f"{word}_{draw.choice(PASSWORDS)}!",
            str(draw.randint(10**5, 10**16)),
            "-".join(str(draw.randint(1000, 9999)) for _ in range(4)),
            "0x" + draw.randbytes(20).hex(),
            draw.randbytes(16).hex(),
            str(uuid.UUID(bytes=draw.randbytes(16))),
            base64.b64encode(draw.randbytes(18)).decode(),
            "".join(draw.choices(string.ascii_lowercase, k=9)),
            "".join(draw.choices(string.ascii_letters + string.digits + "!#$%*+-_.,;=()", k=14)),
        ]
    )


def all_outputs(logs: Path, folder: Path) -> str:
    page, scenario = folder / "report.html", folder / "scenario.json"
    runs = [command(logs, "--verbose", "--html", page, "--out", scenario, "--seeds", "1")]
    runs += [command(logs), command(logs, "--format", "json")]
    return "".join([page.read_text(), scenario.read_text(), *(done.stdout + done.stderr for done in runs)])


@pytest.mark.parametrize("seed", range(8))
def test_no_secret_in_a_random_message_is_printed(seed: int, tmp_path: Path) -> None:
    draw = random.Random(seed)
    secrets = []

    def text() -> str:
        secrets.append(random_secret(draw))
        planted = draw.choice(FORMS).replace("{}", "{0}").format(secrets[-1])
        return " ".join([*draw.choices(WORDS, k=draw.randint(0, 6)), planted, *draw.choices(WORDS, k=2)])

    server = Server(1, kraft=seed % 2 == 0)
    records = server.start(0)
    for seconds in range(100, 250):
        trace = draw.choice([[], [f"a.BException: {text()}"], ["a.BException", f"Caused by: a.CException: {text()}"]])
        records.append(at(seconds, "WARN" if trace else "ERROR", text(), "com.example.LdapHandler", *trace))
    records += [at(seconds, "WARN", message) for message in [text()] for seconds in range(300, 360)]
    records.append(at(400, "ERROR", f"Halting because {text()}", "kafka.Kafka$", f"a.DException: {text()}"))
    logs = write(tmp_path / "server.log", records)
    assert len(read(logs)["errors"]) > 100
    printed = all_outputs(logs, tmp_path)
    assert [secret for secret in secrets + PASSWORDS if secret in printed] == []


@pytest.mark.parametrize(
    ("message", "shown"),
    [
        (
            "Login failed for user admin with password Sunshine2024",
            "Login failed for user <hidden> with password <hidden>",
        ),
        ("Login failed with passphrase open the lock", "Login failed with passphrase <hidden>"),
        ("Login failed using 'broker' and confluent", "Login failed using '<hidden>' and <hidden>"),
        ("Login failed using correct horse battery staple", "Login failed using correct <hidden>"),
        (
            "Invalid value cluster for configuration ssl.key.password: bad",
            "Invalid value <hidden> for configuration ssl.key.password: <hidden>",
        ),
    ],
)
def test_a_known_word_is_hidden_where_it_can_be_a_password(message: str, shown: str, tmp_path: Path) -> None:
    logs = write(tmp_path / "server.log", [*Server(1, kraft=True).start(0), at(100, "ERROR", message)])
    assert [each["message"] for each in read(logs)["errors"]] == [shown]


@pytest.mark.parametrize(
    "message",
    [
        "The broker's log (orders-0) in dir='/var/lib/kafka' of kafka-1.example.com:9092 can't use \"log.dirs\"",
        "Failed after 9000ms: error=NOT_LEADER_OR_FOLLOWER, session=0x10a3, 2 partition(s), KafkaStorageException",
        "Error while appending to orders-0 in dir /mnt/fast1/orders-0/00000000000000001234.log at offset 123456",
        "Connection to node 1001 (/10.0.0.1:9092) failed in /opt/bitnami/kafka",
    ],
)
def test_names_that_the_servers_state_and_quantities_are_printed(message: str, tmp_path: Path) -> None:
    loaded = at(2, "INFO", "[Partition orders-0 broker=1] Log loaded for partition orders-0")
    records = [*Server(1, kraft=True).start(0, "log.dirs = /mnt/fast1"), loaded, at(100, "ERROR", message)]
    assert [each["message"] for each in read(write(tmp_path / "server.log", records))["errors"]] == [message]
