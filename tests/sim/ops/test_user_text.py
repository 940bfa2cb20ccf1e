"""Text from the input stays text in commands, Markdown and CSV, and secrets are never printed."""

import csv
import json
import re
import resource
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from markdown_it import MarkdownIt

INPUTS = Path(__file__).parent / "inputs"
FORMATS = ["text", "markdown", "json"]


@pytest.fixture
def plan(cli):
    def make(path, form="json"):
        done = cli("plan", "migration", path, "--no-runs", "--format", form)
        assert done.stdout, done.stderr
        return json.loads(done.stdout) if form == "json" else done.stdout

    return make


def broker(tmp_path, settings):
    path = tmp_path / "server.properties"
    path.write_text(f"broker.id=1\nzookeeper.connect=zk:2181\n{settings}\n")
    return path


def commands(plan):
    return [command for step in plan["steps"] for command in step["commands"]]


def controller_lines(plan):
    return plan["steps"][1]["files"]["controller.properties"].splitlines()


def test_an_address_is_one_shell_word(plan):
    command = commands(plan(INPUTS / "shell-text.properties"))[0]
    words = subprocess.check_output(["bash", "-c", f"printf '%s\\n' {command}"], text=True).splitlines()
    assert words == ["bin/zookeeper-shell.sh", "zk1:2181/$(echo changed)", "get", "/cluster/id"]


def test_config_providers_are_carried_over_and_commands_name_a_placeholder(plan):
    result = plan(INPUTS / "provider.properties")
    assert "config.providers=env" in controller_lines(result)
    assert any(line.startswith("config.providers.env.class=") for line in controller_lines(result))
    assert shlex.split(commands(result)[0])[1] == "ZOOKEEPER_CONNECT"


def rendered(markdown):
    """The types of all inline tokens, and the displayed prose. The report's own labels are left out."""
    unlabelled = re.sub(r"^( *- )?\*\*[^*\n]+\*\*", "", markdown, flags=re.M)
    tokens = [child for token in MarkdownIt().parse(unlabelled) for child in token.children or []]
    return {token.type for token in tokens}, "".join(token.content for token in tokens)


def test_angle_brackets_are_not_html(plan):
    types, prose = rendered(plan(INPUTS / "markup.properties", "markdown"))
    assert types <= {"text", "softbreak"}
    assert "<your-zookeeper>:2181" in prose


@pytest.mark.parametrize("text", ["[a](b)", "*a*", "_a_", "`a`", "&amp;", "![a](b)", "<http://a>"])
def test_markdown_displays_a_value_literally(plan, tmp_path, text):
    types, prose = rendered(plan(broker(tmp_path, f"authorizer.class.name={text}"), "markdown"))
    assert types <= {"text", "softbreak"}
    assert f"{text} is not part of Kafka" in prose


def test_a_value_cannot_close_a_code_block_or_begin_a_heading(plan, tmp_path):
    markdown = plan(broker(tmp_path, r"zookeeper.connect=zk:2181/a\n```\n# injected"), "markdown")
    tokens = MarkdownIt().parse(markdown)
    assert not [token for token in tokens if token.type == "inline" and token.content.startswith("injected")]


def test_terminal_escapes_are_not_printed(plan, tmp_path):
    assert "\x1b" not in plan(broker(tmp_path, r"authorizer.class.name=a\u001b[2Jb"), "text")


@pytest.mark.parametrize("form", FORMATS)
def test_a_plan_has_no_secrets(plan, form):
    assert "made-up" not in str(plan(INPUTS / "secrets.properties", form))


@pytest.mark.parametrize(
    "settings",
    [
        "ssl.key.password=\nhunter2",
        "ssl.key.password=\nhunter2.x",
        "ssl.key.password=\nhunter2 x",
        'sasl.jaas.config=a.Module required\nusername="a"\npassword="hunter2"\nuser_a="hunter2";',
        "zookeeper.ssl.crl.url=https://a/crl?access_token=hunter2",
        "confluent.basic.auth.user.info=a:hunter2",
        "num.partitions=https://a:hunter2@b",
    ],
)
def test_no_command_prints_a_secret(cli, tmp_path, settings):
    path = broker(tmp_path, settings)
    for command in (["import"], ["import", "--show-deployment"], ["quorum", "describe"], ["plan", "migration"]):
        done = cli(*command, path)
        assert done.returncode in (0, 1), done.stderr
        assert "hunter2" not in done.stdout + done.stderr, command


def test_csv_cells_are_not_formulas(cli):
    options = ["--variant", "=1+1: /duration=6s", "--metric", "unavailable_controller", "--seeds", "1-2"]
    done = cli("compare", INPUTS / "small.json", *options, "--format", "csv")
    cells = [cell for row in csv.reader(done.stdout.splitlines()) for cell in row]
    assert "'=1+1" in cells
    assert not [cell for cell in cells if cell.startswith("=")]


@pytest.mark.parametrize("option", ["--html", "--trace"])
def test_a_run_does_not_replace_its_scenario(cli, tmp_path, option):
    path = Path(shutil.copy(INPUTS / "small.json", tmp_path))
    assert cli("run", path, option, path).returncode != 0
    assert path.read_bytes() == (INPUTS / "small.json").read_bytes()


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux enforces RLIMIT_AS")
def test_running_out_of_memory_has_a_message_and_an_exit_code(cli):
    def limit():
        resource.setrlimit(resource.RLIMIT_AS, (200 << 20, 200 << 20))

    done = cli("run", INPUTS / "large.json", preexec_fn=limit)
    assert done.returncode == 71
    assert "out of memory" in done.stderr
