"""What the results of all functions share, and the one rule by which they pass."""

import csv
import io
import json
import pickle
import warnings
from pathlib import Path
from xml.etree import ElementTree

import incident_logs
import kraftsim
import pytest
from cli_process import kraftsim as cli
from interrupts import interrupt_until_partial_result
from json_results import without

BASE = {
    "version": 1,
    "description": "d",
    "duration": "8s",
    "cluster": {"topics": [{"partitions": 3, "replication": 3}]},
}
FAILOVER = BASE | {"faults": [{"at": "1s", "crash": {"node": "active_controller"}}]}
FAILING = FAILOVER | {"expect": [{"metric": "unavailable_controller_longest", "max": {"below": "1ms"}}]}
# The broker's session outlasts the run, so its partitions are still unavailable at the end.
OPEN = BASE | {
    "workload": [{"clients": {"producers": 1}}],
    "faults": [{"at": "5s", "crash": {"node": "broker:1", "machine": True}}],
}
# The failover takes 1.5 to 4 s, so only some runs see its end.
UNDECIDED = FAILOVER | {"duration": "3s", "expect": [{"metric": "controller_failover", "max": {"below": "9s"}}]}
SEARCHES = {
    "run": kraftsim.run,
    "sweep": lambda scenario: kraftsim.sweep(scenario, "1-2"),
    "compare": lambda scenario: kraftsim.compare(scenario, scenario | {"duration": "9s"}, "1-2"),
    "swarm": lambda scenario: kraftsim.swarm(scenario, "1-2", faults=["pause"], keep_faults=True, settle=10),
    "explore": lambda scenario: kraftsim.explore(scenario, faults=["lost_message"], end="300ms"),
    "replay": kraftsim.replay,
}


def write(folder, scenario):
    (folder / "s.json").write_text(json.dumps(scenario))
    return folder / "s.json"


def assert_presents_itself(result, folder):
    assert isinstance(result, kraftsim.Result) and result.verdict in ("passed", "failed", "inconclusive")
    assert result.passed == (result.verdict == "passed") == (not result.reasons)
    assert result.to_dict()["verdict"] == result.verdict and result.summary
    assert any(line.startswith("kraftsim ") for line in result.command.splitlines())
    junit = ElementTree.fromstring(result.to_junit())
    assert result.passed == (not junit.findall(".//failure") + junit.findall(".//error"))
    assert result.to_csv() in {result.to_csv(name) for name in result.tables}
    assert without(pickle.loads(pickle.dumps(result))) == without(result)
    assert result.tables
    for name, table in result.tables.items():
        assert table.name == name and len(table.to_pandas("seconds")) == table.rows
        header, *rows = csv.reader(io.StringIO(result.to_csv(name)))
        assert (header, len(rows)) == (list(table), table.rows)
    result.save_html(folder / "report.html")
    assert (folder / "report.html").read_text().lower().startswith("<!doctype html>")
    assert result.to_html().lower().startswith("<!doctype html>")
    assert "<iframe" in result.show()._repr_html_()


@pytest.mark.parametrize("function", SEARCHES.values(), ids=SEARCHES)
def test_results_have_one_interface(function, tmp_path):
    good, bad = function(FAILOVER), function(FAILING)
    assert (good.verdict, good.passed, bad.verdict, bad.passed) == ("passed", True, "failed", False)
    assert kraftsim.check(good) is good
    with pytest.raises(kraftsim.CheckFailed):
        kraftsim.check(bad)
    for result in (good, bad):
        assert_presents_itself(result, tmp_path)
    assert any(table.rows for table in bad.tables.values())


def incident(folder):
    return kraftsim.incident(incident_logs.extract(folder) / "4.1.1-combined-pause-active")


def interrupted_tuning(_):
    """A whole one simulates many hours."""
    pauses = [{"at": "1s", "every": "1m", "pause": {"node": "active_controller", "for": "10ms"}}]
    return interrupt_until_partial_result(lambda: kraftsim.tune(BASE | {"duration": "1h", "faults": pauses})).result


RATES = {"failure_rates": [{"each": "brokers", "rate": "10/year", "pause": {"for": "1s"}}]}
OTHERS = {
    "explain": lambda _: kraftsim.explain(FAILING, reruns=4, forks=0),
    "explain_sweep": lambda _: kraftsim.explain_sweep(FAILOVER, "1-8"),
    "forecast": lambda _: kraftsim.forecast(BASE | RATES, episodes=20),
    "diff": lambda _: kraftsim.diff(FAILOVER, against_seed=2),
    "plan": lambda folder: kraftsim.plan_migration(write(folder, BASE | {"coordination": "zookeeper"}), seeds=None),
    "incident": incident,
    "tune": interrupted_tuning,
}


@pytest.mark.parametrize("function", OTHERS.values(), ids=OTHERS)
def test_every_other_result_has_it_too(function, tmp_path):
    assert_presents_itself(function(tmp_path), tmp_path)


def test_an_explanation_has_the_verdict_of_its_run_beside_its_own():
    found = kraftsim.explain(FAILING, reruns=4, forks=0)
    assert (found.verdict, found.run_verdict) == ("passed", "failed")


WARNED = SEARCHES | {
    "explain": lambda scenario: kraftsim.explain(scenario, reruns=0, forks=0),
    "explain_sweep": lambda scenario: kraftsim.explain_sweep(scenario, "1-2"),
    "forecast": lambda scenario: kraftsim.forecast(scenario | RATES | {"faults": []}, episodes=20),
    "assess": lambda scenario: kraftsim.assess(scenario, only="crash", seeds="1", suggestions=False),
    "diff": kraftsim.diff,
    "materialise": kraftsim.materialise,
    "Simulation": kraftsim.Simulation,
}


@pytest.mark.parametrize("function", WARNED.values(), ids=WARNED)
def test_the_warning_of_a_scenario_is_issued_once_at_the_caller(function):
    key = "unclean.leader.election.enable"  # which KRaft reads only on the controllers
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        function(FAILOVER | {"cluster": BASE["cluster"] | {"brokers": {"config": {key: True}}}})
    found = [(one.category, one.filename) for one in caught if f"{key} has no effect" in str(one.message)]
    assert found == [(kraftsim.KraftsimWarning, __file__)]


def test_an_assessment_has_it_too(tmp_path):
    fragile = BASE | {"cluster": {"topics": [{"partitions": 3, "replication": 1}]}}
    result = kraftsim.assess(fragile, only=["crash"], seeds="1")
    with pytest.raises(kraftsim.CheckFailed, match="^FAIL  topic"):
        kraftsim.check(result)
    assert_presents_itself(result, tmp_path)
    assert list(result.tables["failures"]["id"]) == [row.id for row in result.failures]


def test_a_quorum_is_described_as_by_the_command(tmp_path):
    assert cli("run", write(tmp_path, FAILOVER), "--log-dirs", tmp_path / "disks").returncode == 0
    disks = sorted((tmp_path / "disks").iterdir())
    broken = tmp_path / "server.properties"
    broken.write_text("process.roles=controller\nnode.id=77\ncontroller.quorum.voters=1@a:9093\n")
    for paths, code in ((disks, 0), ([*disks, broken], 1)):
        done, described = cli("quorum", "describe", *paths, "--format", "json"), kraftsim.describe_quorum(*paths)
        assert (done.returncode, described.passed) == (code, code == 0)
        assert without(described) == without(done.stdout)
        assert_presents_itself(described, tmp_path)


def test_a_comparison_is_the_json_of_the_command(tmp_path):
    path = write(tmp_path, FAILOVER)
    options = [
        "--seeds",
        "1-3",
        "--variant",
        "v: /duration=9s",
        "--limit",
        "failovers=0",
        "--junit",
        tmp_path / "j.xml",
    ]
    done = cli("compare", path, *options, "--format", "json")
    ours = kraftsim.compare(path, {"v": kraftsim.load(path).with_(duration="9s")}, "1-3", limits="failovers=0")
    assert without(ours, "hash", "command") == without(done.stdout, "hash", "command")
    assert (done.returncode, [reason.code for reason in ours.reasons]) == (4, ["too_few_seeds"])
    assert ElementTree.parse(tmp_path / "j.xml").find(".//error") is not None
    with pytest.raises(kraftsim.CheckFailed, match="more seeds are needed"):
        kraftsim.check(ours)


@pytest.mark.parametrize("verb", ["sweep", "swarm"])
def test_undecided_runs_pass_only_within_the_tolerated_fraction(verb, tmp_path):
    path = write(tmp_path, UNDECIDED if verb == "sweep" else UNDECIDED | {"faults": []})
    options = [verb, path, "--seeds", "1-20", "--format", "json", *["--faults", "crash"] * (verb == "swarm")]
    done = cli(*options)
    undecided = sum(reason["runs"] for reason in json.loads(done.stdout)["reasons"])
    assert done.returncode == 4 and 0 < undecided < 20
    search = {"sweep": kraftsim.sweep, "swarm": lambda *given, **more: kraftsim.swarm(*given, faults="crash", **more)}[
        verb
    ]
    for tolerated, code in ((undecided - 1, 4), (undecided, 0)):
        assert cli(*options, "--max-inconclusive", f"{5 * tolerated}%").returncode == code
        assert search(path, "1-20", max_inconclusive=tolerated / 20).passed == (code == 0)
    kraftsim.check(search(path, "1-20", max_inconclusive=1))
    with pytest.raises(kraftsim.CheckFailed, match="Inconclusive"):
        kraftsim.check(search(path, "1-20"))


def test_no_fraction_tolerates_a_search_without_a_pass():
    assert kraftsim.sweep(UNDECIDED | {"duration": "1500ms"}, "1-3", max_inconclusive=1).verdict == "inconclusive"


@pytest.mark.parametrize(
    "search", [lambda **more: kraftsim.sweep(BASE, "1-4", **more), lambda **more: kraftsim.swarm(seeds="1-4", **more)]
)
def test_check_accepts_a_shard_but_not_an_incomplete_merge(search):
    shard = kraftsim.check(search(shard=(1, 2)))
    assert shard.passed and shard.missing
    with pytest.raises(kraftsim.CheckFailed, match="Seeds are missing"):
        kraftsim.check(kraftsim.merge([shard]))


@pytest.mark.filterwarnings("ignore:.*only lower bounds")
@pytest.mark.parametrize(
    "holds",
    [
        lambda run: max(run.samples("unavailable_writing_longest")) < 5e9,
        lambda run: run.metrics["unavailable_partitions_longest"] < 5e9,
        lambda run: run.tables.runs.to_pandas("seconds")["unavailable_acks_all_longest"].max() < 5,
        lambda run: all(stall < 5e9 for stall in run.tables.client_stalls["duration_ns"]),
        lambda run: all((entry["duration_ns"] or 0) < 5e9 for entry in run.timeline),
        lambda run: run.to_dict()["runs"][0]["metrics"]["records_failed"] == 0,
        lambda run: run.data_loss is None,
        lambda run: bool((run.tables.unavailable.to_pandas().pipe(lambda d: d.to_ns - d.from_ns).dropna() < 5e9).all()),
        lambda run: all((to or run.ended_ns) < run.ended_ns + 5e9 for to in run.tables.unavailable["to_ns"]),
    ],
)
def test_a_property_does_not_pass_on_a_lower_bound(holds):
    run = kraftsim.run(OPEN)
    assert holds(run)
    for result in (run, kraftsim.sweep(OPEN, "1")):
        with pytest.raises(kraftsim.CheckFailed, match="Inconclusive: .* passes only if values that are lower bounds"):
            kraftsim.check(result, holds)


@pytest.mark.filterwarnings("ignore:.*only lower bounds")
def test_a_property_that_no_lower_bound_can_change_passes():
    run = kraftsim.run(OPEN)
    kraftsim.check(run, lambda run: run.metrics["unavailable_controller"] == 0 and not run.failovers)
    kraftsim.check(run, lambda run: max(run.samples("unavailable_writing_longest")) > 1e9)


@pytest.mark.filterwarnings("ignore:.*only lower bounds")
def test_a_swarm_is_inconclusive_if_its_property_needs_a_lower_bound():
    untracked = BASE | {"workload": [{"clients": {"producers": 1, "acks": "0"}}]}
    swarm = kraftsim.swarm(untracked, "1-2", faults="pause", holds=lambda run: sum(run.samples("records_lost")) == 0)
    assert (swarm.verdict, swarm.reasons[0].code, swarm.reasons[0].runs) == (
        "inconclusive",
        "property_on_lower_bound",
        2,
    )


def test_shrinking_skips_a_scenario_on_which_the_property_raises():
    scenario = FAILOVER | {"faults": [*FAILOVER["faults"], {"at": "6s", "pause": {"node": "broker:1", "for": "1ms"}}]}
    shrunk = kraftsim.shrink(scenario, 1, holds=lambda run: max(run.samples("active")) < 1e6)
    assert (shrunk.before.faults, shrunk.after.faults) == (2, 1)
    with pytest.raises(ValueError, match="empty"):
        kraftsim.shrink(BASE, 1, holds=lambda run: max(run.samples("active")) < 1e6)


def test_the_default_plot_shows_a_metric_that_varies():
    scenario = OPEN | {"duration": "20s", "workload": []}
    assert "partition outage" in kraftsim.sweep(scenario, "1-3").plot().get_xlabel()
    assert "partition outage" in kraftsim.compare(scenario, scenario | {"duration": "21s"}, "1-3").plot().get_xlabel()


def test_many_lines_have_a_legend_outside_the_axes():
    sweep = kraftsim.sweep(FAILOVER, "1-2", grid={"controller.quorum.fetch.timeout.ms": range(1000, 1800, 100)})
    axes = sweep.plot_distributions()
    axes.figure.draw_without_rendering()
    assert len(axes.get_legend().get_texts()) == 8 and not axes.texts
    assert axes.get_legend().get_window_extent().x0 >= axes.get_window_extent().x1


def test_a_plot_has_a_lane_for_a_broker_with_a_lossy_link():
    lossy = {"at": "1s", "bad_link": {"from": "broker:1", "to": "broker:2", "loss": 0.1, "for": "3s"}}
    axes = kraftsim.run(BASE | {"faults": [lossy]}).plot()
    assert "broker 1" in [label.get_text() for label in axes.get_yticklabels()]
    assert any("10 % lost" in text.get_text() for text in axes.texts)


@pytest.mark.parametrize("verb", ["sweep", "swarm", "explore"])
def test_each_search_can_stop_at_the_first_failure(verb, tmp_path):
    path = write(tmp_path, FAILING | {"faults": [], "expect": [{"metric": "commit_latency", "p50": {"below": "1ns"}}]})
    options = [verb, path, "--seeds", "1-3", "--format", "json", *["--out", tmp_path] * (verb != "sweep")]
    options += {"sweep": [], "swarm": ["--no-shrink"], "explore": ["--to", "1ms"]}[verb]
    digests = [json.loads(cli(*options, *flag).stdout)["digest"] for flag in (["--fail-fast"], [])]
    assert digests[0] != digests[1]


def test_replay_prints_json(tmp_path):
    done = cli("replay", write(tmp_path, FAILING), Path(tmp_path, "absent.json"), "--format", "json")
    result = json.loads(done.stdout)
    assert (done.returncode, result["verdict"]) == (1, "failed")
    assert result["files"][0]["run"]["invariant"] == "Expectation"
    assert "no such file" in result["files"][1]["error"]
