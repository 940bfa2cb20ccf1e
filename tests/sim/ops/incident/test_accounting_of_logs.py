"""An answer accounts for every error and every process in the logs, in whatever form they were collected."""

import csv
import datetime
import io
import json
import random
import re
import shutil

import pytest
from incident_logs import (
    RECORD,
    command,
    conclusions,
    moment,
    nodes,
    printable_text,
    read,
    records,
    rewrite,
    stamp,
    stock,
)

SAMPLES = [
    "4.1.1-combined-pause-active",
    "3.9.1-zookeeper-pause-ensemble-leader",
    "4.4.0-dedicated-partition-active",
    "4.4.0-dedicated-no-fault",
]
PAUSE, QUIET = SAMPLES[0], SAMPLES[3]


def plain(_, record):
    return stock(*record)


def with_lines(incident, target, draw, lines_at):
    """Inserts `lines_at(time)` after a random record of a random Kafka node."""
    node = draw.choice([node for node in nodes(incident) if "zookeeper" not in node.name])
    chosen = draw.choice(records(node)[20:-20])

    def lines_of(name, record):
        return stock(*record) + (lines_at(record[0]) if (name, record) == (node.name, chosen) else [])

    return rewrite(incident, target, lines_of)


def test_an_error_with_an_unknown_text_appears_in_the_report(incidents, tmp_path):
    for number, incident in enumerate(sorted(incidents.iterdir())[::2]):
        draw = random.Random(incident.name)
        text = printable_text(draw)
        level = draw.choice(["ERROR", "FATAL"])
        logs = with_lines(
            incident,
            tmp_path / str(number),
            draw,
            lambda time, text=text, level=level: stock(time, level, text, "kafka.server.KafkaApis", []),
        )
        result = read(logs)
        assert text in [error["message"] for error in result["errors"]], incident.name
        assert result["finding"] != "all_clear"
        assert text in " ".join(command(logs).stdout.split()), incident.name


@pytest.mark.parametrize(
    "secret",
    [
        'password="PLANTED";',
        "--password PLANTED",
        "-storepass PLANTED",
        r"{\"password\":\"PLANTED\"}",
        "<password>PLANTED</password>",
        "curl -u admin:PLANTED",
        "digest:admin:PLANTED",
    ],
)
def test_a_secret_in_an_error_is_not_printed(secret, incidents, tmp_path):
    message = f"Login failed with {secret}"
    logs = with_lines(incidents / QUIET, tmp_path, random.Random(1), lambda at: stock(at, "ERROR", message, "x.Y", []))
    for options in ([], ["--format", "json"]):
        printed = command(logs, *options).stdout
        assert "Login failed" in printed
        assert "PLANTED" not in printed


def preflight_client(time):
    session = "0x10000aa00bb0000"
    client, connection = "org.apache.zookeeper.ZooKeeper", "org.apache.zookeeper.ClientCnxn"
    initiating = "Initiating client connection, connectString=z:2181 sessionTimeout=40000 watcher=io.confluent.admin"
    established = f"Session establishment complete on server z/10.0.0.1:2181, session id = {session}"
    return [
        *stock(time, "INFO", initiating + ".utils.ZookeeperConnectionWatcher@1", client, []),
        *stock(time, "INFO", established + ", negotiated timeout = 40000", connection, []),
        *stock(time, "INFO", f"Session: {session} closed", client, []),
        *stock(time, "INFO", f"EventThread shut down for session: {session}", connection, []),
    ]


def admin_tool(time):
    refused = "Connection to node 1 (k/10.0.0.1:9092) could not be established. Node may not be available."
    logger = "org.apache.kafka.clients.NetworkClient"
    return [
        *stock(time, "INFO", "Kafka version: 2.8.1", "org.apache.kafka.common.utils.AppInfoParser", []),
        *stock(time, "WARN", f"[AdminClient clientId=adminclient-1] {refused}", logger, []),
        *stock(time, "ERROR", "Error while executing topic command", "org.apache.kafka.tools.TopicCommand", []),
    ]


@pytest.mark.parametrize("process", [preflight_client, admin_tool])
def test_lines_of_another_process_change_no_fault(process, incidents, tmp_path):
    for number, incident in enumerate(sorted(incidents.iterdir())[::3]):
        logs = with_lines(incident, tmp_path / str(number), random.Random(incident.name), process)
        clean = rewrite(incident, tmp_path / f"clean-{number}", plain)
        assert conclusions(read(logs)) == conclusions(read(clean)), incident.name


def entries(incident):
    """(time, host, text) of all records, newest first, as a search shows them."""
    found = [(record[0], node.name, "\n".join(stock(*record))) for node in nodes(incident) for record in records(node)]
    return [(time.replace(tzinfo=datetime.UTC), host, text) for time, host, text in sorted(found, key=lambda e: e[0])][
        ::-1
    ]


def as_csv(header, rows):
    text = io.StringIO()
    csv.writer(text).writerows([header, *rows])
    return text.getvalue()


def loki(rows):
    streams = {}
    for time, host, text in rows:
        streams.setdefault(host, []).append([str(round(time.timestamp() * 1000) * 10**6), text])
    result = [{"stream": {"pod": host}, "values": values} for host, values in streams.items()]
    return json.dumps({"status": "success", "data": {"resultType": "streams", "result": result}})


def elastic(rows, **layout):
    hits = [{"_source": {"@timestamp": t.isoformat(), "host": {"name": h}, "message": m}} for t, h, m in rows]
    return json.dumps({"hits": {"total": {"value": len(hits)}, "hits": hits}}, **layout)


def logcli(rows):
    file = "/var/log/pods/" + "x" * 160
    return "".join(f'{t:%Y-%m-%dT%H:%M:%SZ} {{filename="{file}", pod="{h}"}} {m}\n' for t, h, m in rows)


def datadog(rows):
    """Its Kafka integration splits the records that have one line."""

    def attributes(text):
        parts = RECORD.fullmatch(text)
        if not parts:
            return {"status": "info", "message": text}
        return {"status": parts[2].lower(), "message": parts[3], "attributes": {"logger": {"name": parts[4]}}}

    data = [{"attributes": {"host": h, "timestamp": t.isoformat(), **attributes(m)}} for t, h, m in rows]
    return json.dumps({"data": data})


def filebeat(rows):
    """Its Kafka module also removes the prefix that has the node id."""

    def event(time, host, text):
        first, _, trace = text.partition("\n")
        _, level, message, logger = RECORD.fullmatch(first).groups()
        prefix = re.fullmatch(r"\[([^]]*)\][,:.]? +(.*)", message)
        component, message = prefix.groups() if prefix else ("unknown", message)
        kafka = {"component": component, "class": logger}
        if exception := re.match(r"([\w.$]+): (.*)", trace):
            kafka["trace"] = {"class": exception[1], "message": exception[2]}
        fields = {"host": {"name": host}, "log": {"level": level}, "kafka": {"log": kafka}}
        return {"@timestamp": time.isoformat(), "message": message, **fields}

    return "".join(json.dumps(event(*row)) + "\n" for row in rows[::-1])


EXPORTS = {
    "splunk.csv": lambda rows: as_csv(["_time", "host", "_raw"], [(t.isoformat(), h, m) for t, h, m in rows]),
    "cloudwatch.json": lambda rows: json.dumps(
        {"events": [{"logStreamName": h, "timestamp": round(t.timestamp() * 1000), "message": m} for t, h, m in rows]}
    ),
    "loki.json": loki,
    "with_banner.json": lambda rows: "Fetching logs...\n" + loki(rows),
    "elastic.json": lambda rows: elastic(rows, indent=1),
    "elastic_compact.json": lambda rows: elastic(rows, separators=(",", ":")),
    "insights.csv": lambda rows: as_csv(
        ["@timestamp", "@message", "@logStream", "@log"], [(t.isoformat(), m, h, "123:/kafka") for t, h, m in rows]
    ),
    "logcli.txt": logcli,
    "datadog.json": datadog,
    "filebeat.jsonl": filebeat,
}


@pytest.mark.parametrize("name", SAMPLES)
def test_exports_and_archives_give_the_clean_result(name, incidents, tmp_path):
    incident = rewrite(incidents / name, tmp_path / "logs", plain)
    clean = read(incident)
    forms = [shutil.make_archive(str(tmp_path / "bundle"), kind, incident) for kind in ("zip", "tar", "gztar")]
    for file, export in EXPORTS.items():
        (tmp_path / file).write_text(export(entries(incident)))
        forms.append(tmp_path / file)
    for form in forms:
        result = read(form)
        assert (conclusions(result), result["finding"]) == (conclusions(clean), clean["finding"]), form


@pytest.mark.parametrize(("separator", "line_end"), [(", ", "\n"), (",", "\r"), ("; ", "\r\n")])
def test_a_csv_export_with_other_spacing_gives_the_clean_result(separator, line_end, incidents, tmp_path):
    rows = [(t.isoformat(), h, '"' + m.replace('"', '""') + '"') for t, h, m in entries(incidents / PAUSE)]
    text = "".join(separator.join(row) + line_end for row in [("time", "host", "message"), *rows])
    (tmp_path / "export.csv").write_bytes(text.encode())
    result, clean = read(tmp_path / "export.csv"), read(incidents / PAUSE)
    assert (conclusions(result), result["to"]) == (conclusions(clean), clean["to"])


def test_a_zip_file_keeps_names_that_are_not_ascii(incidents, tmp_path):
    rewrite(incidents / PAUSE, tmp_path / "logs/Störung", plain)
    result = read(shutil.make_archive(str(tmp_path / "bundle"), "zip", tmp_path / "logs"))
    assert "Störung/node-1/server.log" in json.dumps(result["faults"], ensure_ascii=False)


def test_an_export_without_levels_gives_no_all_clear(incidents, tmp_path):
    rows = [
        (time.isoformat(), node.name, level.lower(), "\n".join([message, *more]))
        for node in nodes(incidents / QUIET)
        for time, level, message, _, more in records(node)
    ]
    (tmp_path / "with.csv").write_text(as_csv(["Date", "Host", "Status", "Content"], rows))
    (tmp_path / "without.csv").write_text(as_csv(["Date", "Host", "Content"], [row[:2] + row[3:] for row in rows]))
    assert read(tmp_path / "with.csv")["finding"] == "all_clear"
    result = read(tmp_path / "without.csv")
    assert result["finding"] == "inconclusive"
    assert "have no level" in result["gaps"][0]


@pytest.mark.parametrize(("lines", "verdict"), [(20, "all_clear"), (5000, "inconclusive")])
def test_a_file_that_is_mostly_unparsed_gives_no_all_clear(lines, verdict, incidents, tmp_path):
    other_layout = ["27/12/26 00:09 W the disk is slow"] * lines
    logs = with_lines(incidents / QUIET, tmp_path, random.Random(1), lambda _: other_layout)
    assert read(logs)["finding"] == verdict


def test_json_in_a_banner_does_not_make_a_log_an_export(incidents, tmp_path):
    logs = rewrite(incidents / PAUSE, tmp_path, plain)
    for path in logs.glob("*/server.log"):
        path.write_text('Starting\n{\n  "zone": "a"\n}\n' + path.read_text())
    assert conclusions(read(logs)) == conclusions(read(incidents / PAUSE))


def test_an_archive_that_cannot_be_read_is_named(incidents, tmp_path):
    done = command(shutil.make_archive(str(tmp_path / "bundle"), "xztar", incidents / QUIET))
    assert done.returncode == 3
    assert "xz" in done.stderr.replace("bundle.tar.xz", "")


def test_logs_without_info_lines_give_no_all_clear(incidents, tmp_path):
    assert read(incidents / QUIET)["finding"] == "all_clear"
    done = command(rewrite(incidents / QUIET, tmp_path, lambda _, r: stock(*r) if r[1] != "INFO" else []))
    assert done.returncode in (3, 4)
    assert "INFO" in done.stdout + done.stderr


@pytest.mark.parametrize("hours", [2, -5.5])
def test_a_node_in_another_time_zone_changes_no_duration(hours, incidents, tmp_path):
    [clean] = read(incidents / PAUSE)["faults"]
    for node in nodes(incidents / PAUSE):

        def shifted(name, record, node=node):
            return stock(record[0] + datetime.timedelta(hours=hours if name == node.name else 0), *record[1:])

        [fault] = read(rewrite(incidents / PAUSE, tmp_path / node.name, shifted))["faults"]
        assert moment(fault["until"]) - moment(fault["at"]) == moment(clean["until"]) - moment(clean["at"])


def test_a_disruption_that_lasts_to_the_end_leads(incidents):
    incident = incidents / "3.9.1-dedicated-majority-lost"
    whole = read(incident)
    lost = max(
        (each for each in whole["disruptions"] if each["until"]), key=lambda e: moment(e["until"]) - moment(e["at"])
    )
    cut = read(incident, "--until", stamp(moment(lost["until"]) - datetime.timedelta(seconds=4)).replace(",", "."))
    assert (whole["final_state"], cut["final_state"]) == ("working", "broken")
    assert "still broken" in cut["summary"]


def test_a_recovery_that_the_logs_cannot_show_is_unknown(incidents, tmp_path):
    roll = rewrite(incidents / "4.1.1-combined-roll", tmp_path / "a", lambda _, r: stock(*r) if r[1] != "INFO" else [])
    assert read(roll)["final_state"] == "unknown"
    without_node = shutil.copytree(incidents / "4.4.0-dedicated-partition-active", tmp_path / "b")
    shutil.rmtree(without_node / "controller-1")
    assert read(without_node)["final_state"] == "unknown"


def test_logs_that_end_with_a_fetch_timeout_give_no_all_clear(tmp_path):
    line = "[RaftManager id=1] Transitioning to Prospective state due to fetch timeout"
    (tmp_path / "server.log").write_text(f"[2026-12-27 00:09:01,247] INFO {line} (org.apache.kafka.raft.X)\n")
    assert read(tmp_path)["finding"] == "inconclusive"


def test_an_unreachable_node_that_keeps_logging_has_not_crashed(incidents, tmp_path):
    logs = rewrite(incidents / QUIET, tmp_path, plain)
    end = records(logs / "broker-101")[-1][0]
    failure = "[ReplicaFetcher replicaId=101, leaderId=102, fetcherId=0] "
    failure += "Error connecting to node kafka-2:9092 (id: 102 rack: null)"
    trace = ["java.net.UnknownHostException: kafka-2"]
    added = {
        "broker-101": [
            (second, "WARN", failure, "org.apache.kafka.clients.NetworkClient", trace) for second in range(5, 25)
        ],
        "broker-102": [(60, "INFO", "Rolled new log segment at offset 9 in 1 ms.", "kafka.log.LocalLog", [])],
    }
    for node, entries_of_node in added.items():
        with (logs / node / "server.log").open("a") as log:
            for second, *record in entries_of_node:
                log.writelines(line + "\n" for line in stock(end + datetime.timedelta(seconds=second), *record))
    result = read(logs)
    assert result["faults"] == []
    assert result["finding"] != "all_clear"


def test_an_exit_names_its_logged_cause(tmp_path):
    start = datetime.datetime(2026, 5, 4, 10)
    trace = ["java.io.IOException: No space left on device", "\tat sun.nio.ch.FileDispatcherImpl.write0(Native Method)"]
    lines = [
        *stock(start, "INFO", "[KafkaServer id=0] started", "kafka.server.KafkaServer", []),
        *stock(start + datetime.timedelta(hours=1), "ERROR", "Error while appending records", "kafka.server.X", trace),
        *stock(
            start + datetime.timedelta(hours=1, milliseconds=90),
            "ERROR",
            "Shutdown broker because all log dirs in /data have failed",
            "kafka.log.LogManager",
            [],
        ),
    ]
    (tmp_path / "server.log").write_text("\n".join(lines) + "\n")
    [fault] = read(tmp_path / "server.log")["faults"]
    assert fault["cause"] == "IOException: No space left on device"


def test_times_in_whole_seconds_with_the_thread_first(incidents, tmp_path):
    """The layout of recent Strimzi releases."""

    def strimzi(_, record):
        time, level, message, logger, more = record
        return [f"{time:%Y-%m-%d %H:%M:%S} {level:5} [thread-0] {logger.rsplit('.')[-1]}:1 - {message}", *more]

    incident = incidents / "4.1.1-combined-kill-active"
    assert conclusions(read(rewrite(incident, tmp_path, strimzi))) == conclusions(read(incident))


def replayed_faults(incident, tmp_path):
    out = tmp_path / f"{incident.name}.json"
    assert command(incident, "--out", out, "--seeds", "1").returncode == 0
    return [
        next(value for key, value in fault.items() if key != "at") for fault in json.loads(out.read_text())["faults"]
    ]


def test_a_replay_has_distinct_nodes_in_the_same_roles(incidents, tmp_path):
    targets = [fault["node"] for fault in replayed_faults(incidents / "4.1.1-combined-roll", tmp_path)]
    assert len({re.sub(r".* as ", "", target) for target in targets}) == len(targets) == 3
    [pause] = replayed_faults(incidents / "3.9.1-zookeeper-pause-controller", tmp_path)
    assert pause["node"].startswith("active_controller")
