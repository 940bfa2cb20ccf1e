"""No secret and no control character of a deployment reaches an output of `import` or `assess`."""

import json
import random
import re

import pytest
from sound_deployments import Compose, Manifests

CONTROLS = ["\x1b[31m", "\x07", "\x7f", "\x9b", "\u202e", "\u2066", "\r"]
ASSESS = ["assess", "--seeds", "1", "--only", "crash", "--no-suggestions"]
COMMANDS = [
    ["import"],
    ["import", "--show-deployment"],
    [*ASSESS, "--verbose", "--html", "out.html", "--junit", "out.xml"],
    [*ASSESS, "--format", "json", "--save-scenario", "out.json"],
]
SECRET_VARIABLES = ["KAFKA_SSL_KEY_PASSWORD", "KAFKA_VENDOR_PIN", "KAFKA_SASL_JAAS_CONFIG", "API_TOKEN"]
SECRET_FORMS = ["{}", "ab${}", "ab${{{}}}", "https://a:{}@b", 'a.Module required username="{0}" password="{0}";']


def plant_in_compose(draw, token):
    files = Compose()
    for service in files.services.values():
        variables = service["environment"]
        variables[draw.choice(SECRET_VARIABLES)] = draw.choice(SECRET_FORMS).format(token)
        variables["KAFKA_AUTHORIZER_CLASS_NAME"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
        variables["KAFKA_SUPER_USERS"] = "User:admin"
        variables["KAFKA_LISTENER_SECURITY_PROTOCOL_MAP"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT"
        variables["KAFKA_SASL_MECHANISM_CONTROLLER_PROTOCOL"] = "PLAIN"
        variables["KAFKA_LISTENER_NAME_CONTROLLER_PLAIN_SASL_JAAS_CONFIG"] = SECRET_FORMS[-1].format(token)
        for name in draw.sample(["KAFKA_BROKER_RACK", "KAFKA_LOG_DIRS", "KAFKA_NUM_PARTITIONS", "KAFKA_X"], 2):
            variables[name] = f"a{draw.choice(CONTROLS)}b"
        service["ports"] = ["9092:9092"]
        service["deploy"] = {"placement": {"constraints": [f"node.hostname==a{CONTROLS[len(token) % 7]}"]}}
    files.services[f"kafka-1{draw.choice(CONTROLS)}"] = files.services.pop("kafka-1")
    files.services["job"] = {"image": "alpine", "command": f"tool{draw.choice(CONTROLS[:-1])} --token {token}"}
    return files.text()


def plant_in_manifests(draw, token):
    files = Manifests()
    files.container["env"] += [
        {"name": draw.choice(SECRET_VARIABLES), "value": draw.choice(SECRET_FORMS).format(token)},
        {"name": "KAFKA_OPTS", "value": f"-Dvendor{draw.choice(CONTROLS[:-1])}.flag={token}"},
        {"name": "KAFKA_BROKER_RACK", "value": f"a{draw.choice(CONTROLS)}b"},
    ]
    files.documents[0]["metadata"]["namespace"] = f"a{draw.choice(CONTROLS)}"
    files.pod["nodeName"] = f"a{draw.choice(CONTROLS)}"
    files.run("initContainers", f"curl -u a:{token} https://example.org")
    return files.text()


@pytest.mark.parametrize("plant", [plant_in_compose, plant_in_manifests])
@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 6))])
def test_no_planted_token_and_no_control_character_is_printed(plant, seed, cli, write, tmp_path):
    draw = random.Random(seed)
    token = "".join(draw.choices("GHJKLMNPQRSTUVWXYZ", k=draw.randrange(10, 17)))
    write("kafka.yaml", plant(draw, token))
    outputs = []
    for command in COMMANDS:
        done = cli(*command, "kafka.yaml")
        assert done.returncode in (0, 1, 4), done.stderr
        outputs += [done.stdout, done.stderr]
    outputs += [(tmp_path / name).read_text() for name in ("out.html", "out.xml", "out.json")]
    for output in outputs:
        assert token.lower() not in output.lower()
        assert not re.search("[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]", output), json.dumps(output)
