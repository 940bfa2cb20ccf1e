"""Tests the static evaluation of the shell scripts that start containers."""

from __future__ import annotations

import json
import os
import shutil
import subprocess

import pytest

KRAFT = {
    "KAFKA_PROCESS_ROLES": "broker,controller",
    "KAFKA_CONTROLLER_QUORUM_VOTERS": "0@k-0.k:9093,1@k-1.k:9093,2@k-2.k:9093",
}
RUN = "exec /etc/kafka/docker/run"

# Each script prints its result in a shell whose HOSTNAME is "kafka-broker-12".
SCRIPTS = [
    ("echo ${HOSTNAME##*-} ${HOSTNAME%-*} ${HOSTNAME#*-} ${HOSTNAME%%-*}", "12 kafka-broker broker-12 kafka"),
    (
        "echo ${HOSTNAME:6:2} ${HOSTNAME: -1} ${#HOSTNAME} ${HOSTNAME//-/_} ${HOSTNAME//[!0-9]/}",
        "br 2 15 kafka_broker_12 12",
    ),
    ('A=; echo ${A:-x}${A-y}${B:=z}$B${B:+w}; N=B; echo "${!N}"', "xzzw z"),
    ("echo $(( (${HOSTNAME##*-} + 1) * 2 % 7 )) `expr 1 + 2`; i=1; ((i++)); let i+=2; echo $i", "5 3 4"),
    ("echo $HOSTNAME | awk -F- '{print $NF}'; echo $HOSTNAME | awk -F'-' '{ print $3+1 }'", "12 13"),
    ("echo $HOSTNAME | rev | cut -d- -f1 | rev; cut -d '-' -f 1-2 <<< $HOSTNAME", "12 kafka-broker"),
    (
        r"echo $HOSTNAME | sed 's/.*-\([0-9]*\)$/\1/'; echo $HOSTNAME | sed -E 's/(a|e)+/<&>/g'",
        "12 k<a>fk<a>-brok<e>r-12",
    ),
    ("echo $HOSTNAME | grep -o '[0-9]*$'; echo $HOSTNAME | tr -dc 0-9; echo ab | tr a-z A-Z", "12 12AB"),
    ("[[ $HOSTNAME =~ (.*)-([0-9]+)$ ]] || exit 1; echo ${BASH_REMATCH[2]} ${BASH_REMATCH[1]}", "12 kafka-broker"),
    (
        'if [ "${HOSTNAME##*-}" -lt 3 ]; then echo a; elif [[ $HOSTNAME == *broker* ]]; then echo b; else echo c; fi',
        "b",
    ),
    ("case $HOSTNAME in *-0|*-1) echo a;; *-1?) echo b;; *) echo c;; esac", "b"),
    ('for i in $(seq 0 2); do V="${V:+$V,}$i@k-$i"; done; echo $V', "0@k-0,1@k-1,2@k-2"),
    ('for ((i = 0; i < 4; i++)); do [ $i = 1 ] && continue; L+=($i); done; IFS=,; echo "${L[*]}" ${#L[@]}', "0,2,3 3"),
    ("i=0; while [ $i -lt 2 ]; do echo $i; i=$((i+1)); done; for x in {1..2}; do echo $x; done", "0 1 1 2"),
    ('IFS=- read -r -a P <<< "$HOSTNAME"; echo ${P[-1]} ${P[0]}', "12 kafka"),
    ('f() { local x=$1; shift; echo "$x:$*"; }; x=o; f a b c; echo $x', "a:b c o"),
    ("cat > f.txt <<EOF\na=$HOSTNAME\nb=1\nEOF\nsed -i -e '/^a=/d' -e '$a c=2' f.txt; cat f.txt", "b=1 c=2"),
    ("export Q_A=1 Q_B=2; env | grep ^Q_A | while read l; do echo $l | cut -d= -f2; done; echo ${!Q_@}", "1 Q_A Q_B"),
    (r"""d=$'\001'; echo ab | sed "s${d}a${d}/${d}g" """, "/b"),
    ("echo $HOSTNAME | sed -E 's/(k|kafka)//'; echo $HOSTNAME | grep -oE 'kafka|kafka-b'", "-broker-12 kafka-b"),
    ("[[ $HOSTNAME =~ (1|12) ]] && echo ${BASH_REMATCH[1]}; [[ aa =~ ^a{1,3}$ ]] && echo y", "12 y"),
    (r"printf 'a\tt\n' | sed 's/[ \t]/-/g'; echo a-b | sed 's/-/\t/' | cut -f2", "a-t b"),
    (r"echo 10.0.0.12 | sed -E 's/^([0-9]{1,3}\.){3}//'; echo '[a' | sed 's/\[\w\+/x/'", "12 x"),
    ("x='[a'; echo ${x#[} r{a} '{a,b}'; [[ a1 == [[:alpha:]][[:xdigit:]] ]] && echo y", "a r{a} {a,b} y"),
    ("seq 3 | while read l; do echo $l | rev; done", "1 2 3"),
    ("x=1; (x=2); y=3 sh -c 'echo $x$y'; printf '%s-%d\\n' a $x \"b c\" 2 # comment", "3 a-1 b c-2"),
]


def workload(
    script, environment=None, replicas=3, image="apache/kafka:3.9.0", name="k", kind="StatefulSet", mounts=(), **pod
):
    container = {
        "name": "main",
        "image": image,
        "env": [{"name": key, "value": value} for key, value in (environment or {}).items()],
        "volumeMounts": list(mounts),
    }
    if script:
        container["command"] = ["bash", "-ec", script.replace("$", "$$")]
    spec = {"replicas": replicas, "serviceName": name, "template": {"spec": {"containers": [container], **pod}}}
    return {"apiVersion": "apps/v1", "kind": kind, "metadata": {"name": name}, "spec": spec}


def values(result, key):
    return [node["settings"].get(key, {}).get("value") for node in result["nodes"]]


@pytest.fixture
def manifest(tmp_path):
    def write(*resources):
        (tmp_path / "all.json").write_text(
            json.dumps({"apiVersion": "v1", "kind": "List", "items": resources}, indent=1)
        )
        return "all.json"

    return write


@pytest.mark.parametrize(("script", "expected"), SCRIPTS, ids=range(len(SCRIPTS)))
def test_script_gives_the_result_of_bash(manifest, deployment, tmp_path, script, expected):
    variables = KRAFT | {"HOSTNAME": "kafka-broker-12", "KAFKA_NODE_ID": "0"}
    wrapped = f"main() {{\n{script}\n}}\nexport KAFKA_BROKER_RACK=$(main | xargs); {RUN}"
    assert values(deployment(manifest(workload(wrapped, variables, replicas=1))), "broker.rack") == [expected]
    if all(map(shutil.which, ["bash", "rev", "awk"])) and os.uname().sysname == "Linux":
        command = ["bash", "-c", f"HOSTNAME=kafka-broker-12\n{script}"]
        real = subprocess.run(
            command, cwd=tmp_path, env={"PATH": os.environ["PATH"]}, capture_output=True, text=True, check=True
        )
        assert real.stdout.split() == expected.split()


@pytest.mark.parametrize(
    "script",
    [
        "echo r{1,2}",
        "echo r{1..3}",
        "x=1; echo r{$x,{2,3}}s",
        r"echo ab | sed 's/a/\U&/'",
        r"echo aab | sed 's/\(a\)\1/x/'",
        "echo ab | grep -oP 'a|ab'",
        "echo aab | grep -oP 'a+?'",
        "echo a | sed -E 's/((a{200}){200}){200}/x/'",
        "echo a | sed -E 's/(^|$){40}/x/'",
    ],
)
def test_what_is_not_evaluated_exactly_is_a_placeholder(manifest, deployment, script):
    wrapped = f'export KAFKA_BROKER_RACK="$( {script} )"; {RUN}'
    [rack] = values(deployment(manifest(workload(wrapped, KRAFT | {"KAFKA_NODE_ID": "0"}, replicas=1))), "broker.rack")
    assert "${" in rack


def test_ordinal_selects_id_and_roles(manifest, deployment):
    script = (
        f"export KAFKA_NODE_ID=$(hostname | cut -d- -f2)\n[ $KAFKA_NODE_ID -lt 3 ] || KAFKA_PROCESS_ROLES=broker\n{RUN}"
    )
    result = deployment(manifest(workload(script, KRAFT, replicas=4)))
    assert values(result, "node.id") == ["0", "1", "2", "3"]
    assert values(result, "process.roles") == ["broker,controller"] * 3 + ["broker"]


def test_edited_copy_of_the_shipped_file(manifest, deployment):
    script = """cp /opt/kafka/config/kraft/server.properties /tmp/s.properties
        sed -i "s/^node.id=.*/node.id=${HOSTNAME##*-}/; s|=1@localhost:9093|=$V|" /tmp/s.properties
        [ -f /var/lib/kafka/meta.properties ] || kafka-storage.sh format -t 5L6g3nShT-eMCtK--X86sw -c /tmp/s.properties
        exec /opt/kafka/bin/kafka-server-start.sh /tmp/s.properties --override num.partitions=6"""
    result = deployment(manifest(workload(script, {"V": KRAFT["KAFKA_CONTROLLER_QUORUM_VOTERS"]})))
    assert values(result, "node.id") == ["0", "1", "2"]
    assert values(result, "num.partitions") == ["6"] * 3
    assert values(result, "cluster.id") == ["5L6g3nShT-eMCtK--X86sw"] * 3


def test_init_container_writes_the_configuration(manifest, deployment):
    data = {"server.properties": "process.roles=broker,controller\ncontroller.quorum.voters=0@HOST:9093\n"}
    script = """. /opt/bitnami/scripts/libkafka.sh
        KAFKA_CONF_FILE=/out/server.properties
        cp /in/* /out/
        kafka_server_conf_set node.id ${HOSTNAME##*-}
        replace_in_file $KAFKA_CONF_FILE HOST $HOSTNAME"""
    init = {
        "name": "prepare",
        "image": "bitnami/kafka:3.9.0",
        "command": ["bash", "-ec", script],
        "volumeMounts": [{"name": "in", "mountPath": "/in"}, {"name": "out", "mountPath": "/out"}],
    }
    mount = {"name": "out", "mountPath": "/opt/bitnami/kafka/config/server.properties", "subPath": "server.properties"}
    volumes = [{"name": "in", "configMap": {"name": "conf"}}, {"name": "out", "emptyDir": {}}]
    pods = workload(
        None, replicas=1, image="bitnami/kafka:3.9.0", mounts=[mount], initContainers=[init], volumes=volumes
    )
    result = deployment(
        manifest(pods, {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "conf"}, "data": data})
    )
    assert values(result, "node.id") == ["0"]
    assert values(result, "controller.quorum.voters") == ["0@k-0:9093"]


def test_kubernetes_zookeeper(manifest, deployment):
    servers = workload(
        "start-zookeeper --servers=3 --tick_time=3000", image="registry.example/kubernetes-zookeeper:1.0", name="zk"
    )
    brokers = workload(None, {"KAFKA_ZOOKEEPER_CONNECT": "zk:2181"}, image="confluentinc/cp-kafka:7.6.0")
    result = deployment(manifest(servers, brokers))
    assert [each["settings"]["tickTime"]["value"] for each in result["zookeeper"]] == ["3000"] * 3


def test_unknown_ids_are_assumed_from_the_voters(manifest, deployment):
    result = deployment(manifest(workload(f"export KAFKA_NODE_ID=$(lookup-id); {RUN}", KRAFT)))
    assert values(result, "node.id") == ["0", "1", "2"]
    assert all(node["settings"]["node.id"]["origin"].startswith("assumed") for node in result["nodes"])


@pytest.mark.parametrize(
    ("script", "cause"),
    [
        (f"if lookup-role; then KAFKA_PROCESS_ROLES=broker; fi; {RUN}", "process.roles"),
        (f"KAFKA_CONTROLLER_QUORUM_VOTERS=$(discover hunter2); {RUN}", "controller.quorum.voters"),
        ("render hunter2 > /tmp/s.properties; kafka-server-start.sh /tmp/s.properties", "cannot be evaluated"),
        ("kafka-server-start.sh /absent/s.properties", "/absent/s.properties"),
        (f"exit 1; {RUN}", "exits before"),
        (f"echo 'hunter2; {RUN}", "closing '"),
        (f"kafka-storage.sh format --standalone -t x; unset KAFKA_CONTROLLER_QUORUM_VOTERS; {RUN}", "--standalone"),
        ("f() { f; }; f", "nested"),
        ("echo " + "$(" * 500, "nested"),
        ("x=a; while true; do x=$x$x; done", "too many steps"),
    ],
)
def test_refusal_names_the_cause_and_no_secret(manifest, cli, script, cause):
    result = cli("import", manifest(workload(script, KRAFT)))
    assert result.returncode == 3
    assert cause in result.stderr
    assert "hunter2" not in result.stderr
