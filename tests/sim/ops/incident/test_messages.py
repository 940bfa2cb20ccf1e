"""Whether a message matters depends on its template and on how long it persists. Its text stays text."""

import datetime
import random
import string
import unicodedata

import pytest
from incident_logs import command, printable_text, read, stock

START = datetime.datetime(2026, 3, 2, 10)
STARTED = ("INFO", "[KafkaRaftServer nodeId=1] Kafka Server started", "kafka.server.KafkaRaftServer", [])
APIS = "kafka.server.KafkaApis"


def log_with(folder, timed_records):
    """The log of a server that starts, and then has these records at these seconds after the first hour."""
    lines = stock(START, *STARTED)
    for seconds, record in timed_records:
        lines += stock(START + datetime.timedelta(hours=1, seconds=seconds), *record)
    path = folder / "server.log"
    path.write_text("".join(line + "\n" for line in lines))
    return path


def random_text(draw):
    return " ".join("".join(draw.choices("ghijklmnopqrstuvwxyz", k=6)) for _ in range(4))


@pytest.mark.parametrize("seed", range(10))
def test_a_warning_prevents_an_all_clear_only_if_it_persists(seed, tmp_path):
    draw = random.Random(seed)
    text = printable_text(draw)
    count, interval = draw.randint(5, 300), draw.uniform(3, 100)

    def result_at(times):
        return read(
            log_with(tmp_path, [(at, ("WARN", f"{text} after {i} ms", APIS, [])) for i, at in enumerate(times)])
        )

    persistent = result_at([i * interval for i in range(count)])
    assert persistent["finding"] == "inconclusive"
    assert [(each["status"], each["count"]) for each in persistent["errors"]] == [("unexplained", count)]
    assert text in persistent["summary"]
    assert result_at([i * 3600 for i in range(count + 5)])["finding"] == "inconclusive"
    for times in ([0], [0] * count, [i * 3600 for i in range(9)]):
        result = result_at(times)
        assert (result["finding"], result["errors"]) == ("all_clear", [])


@pytest.mark.parametrize("word", ["Failed to", "unable to", "Could not", "timed out.", "Error", "rejected"])
def test_an_info_line_that_reports_a_failure_prevents_an_all_clear_if_it_persists(word, tmp_path):
    text = random_text(random.Random(word))

    def verdict(message, count):
        return read(log_with(tmp_path, [(5 * i, ("INFO", message, APIS, [])) for i in range(count)]))["finding"]

    assert verdict(f"{word} {text}", 300) == "inconclusive"
    assert verdict(f"{word} {text}", 10) == "all_clear"
    assert verdict(f"{text} (reason: {word})", 300) == "all_clear"


def test_one_serious_warning_prevents_an_all_clear(tmp_path):
    logs = log_with(tmp_path, [(0, ("WARN", "Cannot accept: Too many open files", APIS, []))])
    assert read(logs)["finding"] == "inconclusive"


@pytest.mark.parametrize(
    ("level", "exception"),
    [
        ("INFO", "java.io.IOException: Client was shutdown before response was read"),
        ("WARN", "java.net.SocketTimeoutException: Failed to connect"),
        ("ERROR", "org.apache.kafka.common.errors.InvalidRequestException: Error parsing request header."),
    ],
)
def test_a_routine_exception_is_listed_and_matters_only_if_it_persists(level, exception, tmp_path):
    for count, expected in ((1, ("all_clear", "isolated")), (20, ("inconclusive", "unexplained"))):
        result = read(log_with(tmp_path, [(600 * i, (level, "Failed", APIS, [exception])) for i in range(count)]))
        assert (result["finding"], *(each["status"] for each in result["errors"])) == expected


@pytest.mark.parametrize("level", ["INFO", "WARN", "ERROR"])
def test_one_unknown_or_uncaught_exception_prevents_an_all_clear(level, tmp_path):
    name = random_text(random.Random(level)).title().replace(" ", "")
    for message, exception in (("Failed", f"a.{name}Exception"), ("Uncaught exception", "a.TimeoutException")):
        assert read(log_with(tmp_path, [(0, (level, message, APIS, [exception]))]))["finding"] == "inconclusive"


def test_error_codes_form_separate_groups(tmp_path):
    codes = ["NONE", "INCONSISTENT_CLUSTER_ID"]
    logs = log_with(tmp_path, [(0, ("WARN", f"Response has error={code}", APIS, [])) for code in codes])
    assert [each["message"] for each in read(logs)["errors"]] == ["Response has error=INCONSISTENT_CLUSTER_ID"]


@pytest.mark.parametrize("form", ["from clientId={},", "for topic {} again", "of '{} x'", "by User:{}"])
def test_errors_that_differ_in_a_name_form_one_group(form, tmp_path):
    names = random_text(random.Random(form)).split()
    logs = log_with(tmp_path, [(0, ("ERROR", "Bad request " + form.format(name), APIS, [])) for name in names])
    assert [each["count"] for each in read(logs)["errors"]] == [len(names)]


@pytest.mark.parametrize("seed", range(5))
def test_no_planted_token_is_printed(seed, tmp_path):
    draw = random.Random(seed)
    as_value = ["rejected ({}) here", "with x={}, y=1", "got '{}'", 'response {{"a" : "{}"}}', "-----BEGIN KEY----- {}"]
    planted = [(form, random_text(draw).replace(" ", draw.choice(["", "-", "_"]))) for form in as_value]
    for form in [*as_value, "rejected {} here"]:
        planted.append((form, "".join(draw.choices(string.ascii_letters + string.digits, k=32))))
        planted.append((form, draw.randbytes(16).hex()))
    errors = [
        ("ERROR", f"{random_text(draw)} {form.format(token)}", APIS, ["a.BException: " + form.format(token)])
        for form, token in planted
    ]
    logs = log_with(tmp_path, enumerate(errors))
    assert len(read(logs)["errors"]) == len(planted)
    printed = command(logs, "--verbose").stdout + command(logs, "--format", "json").stdout
    assert [token for _, token in planted if token in printed] == []


def test_a_fault_ends_when_the_follower_returns_to_the_isr(tmp_path):
    def change(text):
        return "INFO", f"[Partition orders-0 broker=1] {text}", "kafka.cluster.Partition", []

    shrink = [(0, change("Shrinking ISR from 1,2,3 to 1,3. Leader:")), (0, change("ISR updated to 1,3 and version"))]
    for isr, has_ended in (("1,3,2", True), ("1,3,4", False)):
        (fault,) = read(log_with(tmp_path, [*shrink, (5, change(f"ISR updated to {isr} and version"))]))["faults"]
        assert (fault["node_id"], fault["until"] is not None) == (2, has_ended)


@pytest.mark.parametrize("control", "\x07\x1b\x7f\x85\x9b\u061c\u200f\u2028\u202e\u2066")
def test_no_control_character_reaches_the_output(control, tmp_path):
    logs = log_with(tmp_path, [(0, ("ERROR", f"before {control}after", APIS, []))])
    page = tmp_path / "report.html"
    outputs = [command(logs, "--html", page).stdout, page.read_text(), command(logs, "--format", "json").stdout]
    outputs.append(command(tmp_path / f"before{control}after").stderr)
    for text in outputs:
        assert "before" in text
        assert [c for c in text if unicodedata.category(c) in ("Cc", "Cf", "Zl") and c not in "\n\t"] == []
