"""What pictures show, as Matplotlib has it: lanes, bars and texts. No images are compared, but no text may cover
another, or be cut off."""
from __future__ import annotations

import copy
import itertools
import json
import sys
from typing import Any

import pytest

import kraftsim

pytest.importorskip("matplotlib")
import matplotlib  # noqa: E402
import matplotlib.pyplot as plt  # noqa: E402


@pytest.fixture(autouse=True)
def closed():
    yield
    plt.close("all")


def lanes(axes: Any) -> list[str]:
    return [label.get_text() for label in axes.get_yticklabels()]


def texts(axes: Any) -> list[str]:
    return [text.get_text() for text in axes.texts if text.get_text()]


def bars(axes: Any, name: str) -> list[tuple[float, float]]:
    """From when to when; `name`: "controller 1: down"."""
    found = [bars for bars in axes.collections if bars.get_gid() == name]
    return [(path.vertices[:, 0].min(), path.vertices[:, 0].max()) for each in found for path in each.get_paths()]


def test_a_killed_leader(leader_killed):
    run = kraftsim.run(leader_killed, coordination="kraft")
    first, second = run.tables.controllers["controller"]
    missed = {row["type"]: row["to_ns"] / 1e9 for row in run.tables.unavailable.to_dicts()}

    axes = run.plot(0, 25)
    assert lanes(axes) == ["controller 1", "controller 2", "controller 3", "no active controller",
                           "no metadata writes"]
    assert bars(axes, f"{first}: down") == [(4, 22)]
    assert bars(axes, f"{first}: active") == [(0, 4)]
    assert bars(axes, f"{second}: active") == [(missed["controller"], 25)]
    assert bars(axes, "no metadata writes: missing") == [(pytest.approx(4, abs=0.5), missed["metadata_writes"])]
    [outage] = [each for each in axes.collections if each.get_gid() == "no active controller: missing"]
    assert matplotlib.colors.to_hex(outage.get_facecolor()[0]) == "#b8232c"
    assert {"down", "active controller, epoch 2"} < set(texts(axes))
    assert any(text.startswith("crash controller:") for text in texts(axes))
    assert "leader_killed, KRaft, seed 1" in axes.get_title(loc="left")

    operations = axes.figure.axes[1]
    shown = sum(len(line.get_xdata()) for line in operations.lines)
    assert shown == sum(at <= 25e9 for at in run.tables.operations["requested_at_ns"]) > 0


def test_it_shows_the_time_in_which_something_happened(leader_killed):
    run = kraftsim.run(leader_killed, coordination="kraft")
    back = max(run.tables.unavailable["to_ns"]) / 1e9
    start, end = run.plot().get_xlim()
    assert 2 < start < 4 and back < end < 10  # not the quiet time until the restart
    assert run.plot(from_s=18).get_xlim() == (18, 30)
    with pytest.raises(ValueError, match="30 s, got 20 s to 20 s"):
        run.plot(20, 20)
    with pytest.raises(ValueError, match="within the run.s 30 s, got 40 s"):
        run.plot(from_s=40)


def test_many_brokers_share_a_lane(leader_killed):
    leader_killed["cluster"]["brokers"]["count"] = 30
    leader_killed["faults"] = [{"at": "4s", "pause": {"node": "coordinator:leader", "for": "12s"}}]
    run = kraftsim.run(leader_killed, coordination="zookeeper")
    fenced = len(set(run.tables.fencings["broker"]))
    assert fenced > 20
    shown = lanes(run.plot())
    brokers = [name for name in shown if name.startswith("broker ")]
    assert len(brokers) == 5 and set(run.tables.controllers["controller"]) <= set(brokers)
    assert any(name.endswith(" more brokers") and int(name.split()[0]) >= fenced - 5 for name in shown)


def test_a_broken_promise_is_marked(leader_killed):
    run = kraftsim.run(leader_killed, coordination="kraft")
    result = run.to_dict()
    result["runs"][0] |= {"verdict": "failed", "invariant": "LeaderCompleteness", "violated_at_ns": 7_000_000_000}
    run._json = json.dumps(result | {"verdict": "failed"})
    run = copy.copy(run)  # without what it has cached
    axes = run.plot()
    assert "violated" in texts(axes) and axes.get_title(loc="left").endswith("LeaderCompleteness violated")
    assert axes.get_xlim()[1] == 7


def test_a_run_in_which_nothing_happened(leader_killed):
    leader_killed["faults"] = []
    leader_killed["workload"] = []
    axes = kraftsim.run(leader_killed, coordination="kraft").plot()
    assert axes.get_xlim() == (0, 30) and lanes(axes) == ["controller 1", "controller 2", "controller 3"]


@pytest.mark.parametrize("width", [7, 3.4])
@pytest.mark.parametrize("name, coordination", [
    ("demo", "kraft"), ("demo", "zookeeper"), ("zookeeper_session_storm", "zookeeper"),
    ("election_split_vote_r5", "kraft"), ("controller_rolling_restart", "kraft"), ("partition_half_healed_r5", "kraft"),
    ("gc_mixture", "kraft")])
@pytest.mark.long
def test_every_text_can_be_read(repository, name, coordination, width):
    run = kraftsim.run(repository / f"scenarios/{name}.json", seed=7, coordination=coordination)
    axes = run.plot(width=width)
    figure = axes.figure
    figure.canvas.draw()
    written = [axes.title, axes._left_title]
    for part in figure.axes:
        low, high = sorted(part.get_ylim())
        written += [*part.texts, part.xaxis.label, part.yaxis.label]
        written += part.get_legend().get_texts() if part.get_legend() else []
        written += [label for label in part.get_yticklabels() if low <= label.get_position()[1] <= high]
    boxes = [(text.get_text(), text.get_window_extent().shrunk(0.98, 0.8)) for text in written if text.get_text()]
    for text, box in boxes:
        assert figure.bbox.x0 <= box.x0 and box.x1 <= figure.bbox.x1, f"'{text}' is cut off"
        assert box.y1 <= figure.bbox.y1, f"'{text}' is cut off"
    for (text, box), (other, beside) in itertools.combinations(boxes, 2):
        assert not box.overlaps(beside), f"'{text}' covers '{other}'"


def test_a_sweep(leader_killed):
    sweep = kraftsim.sweep(leader_killed, seeds="1-12")
    axes = sweep.plot("controller_failover")
    assert axes.get_ylabel() == "fraction of failovers in 12 runs"
    for name, coordination in (("KRaft", "kraft"), ("ZooKeeper", "zookeeper")):
        values = sorted(row["controller_failover"] / 1e9 for row in sweep.failovers.to_dicts()
                        if row["coordination"] == coordination)
        [line] = [line for line in axes.lines if line.get_label() == name]
        assert list(line.get_xdata())[1:-1] == values
        assert list(line.get_ydata())[1:] == pytest.approx([*(i / 12 for i in range(1, 13)), 1])
        assert [values[5], 0.5] in [[*line.get_xydata()[0]] for line in axes.lines]  # the median is marked
        assert any(text.startswith(f"{name}\nmedian ") for text in texts(axes))
    assert axes.get_legend() is None

    ours = plt.figure().add_subplot()
    assert sweep.plot("controller_failover", ax=ours, coordination="kraft") is ours
    assert all(text.startswith("median ") for text in texts(ours))  # one line needs no name
    with pytest.raises(KeyError, match="no_metric"):
        sweep.plot("no_metric")
    with pytest.raises(KeyError, match="coordination, got 'colour'"):
        sweep.plot("elected", colour="red")
    with pytest.raises(ValueError, match="no values of session_expired"):
        sweep.plot("session_expired", coordination="kraft")


def test_a_line_ends_where_the_others_never_got(leader_killed):
    leader_killed["cluster"]["brokers"]["config"] = {}
    leader_killed["duration"] = "22800ms"  # 18.8 s after the fault
    sweep = kraftsim.sweep(leader_killed, seeds="1-20", coordination="zookeeper")
    there = len(sweep.failovers["controller_failover"].drop_missing())
    assert 0 < there < 20
    axes = sweep.plot("controller_failover")
    assert max(axes.lines[0].get_ydata()) == there / 20
    assert any(f"{20 - there} unfinished" in text for text in texts(axes))


def test_lines_of_a_grid_are_named_by_its_values():
    def outage(seconds: int) -> kraftsim.Scenario:
        """Without a quorum, the outage lasts until the end."""
        return kraftsim.Scenario(duration=f"{seconds}s", faults=[{"at": "0s", "crash": {"node": "coordinators"}}])

    sweep = kraftsim.sweep(outage, "1-3", grid={"seconds": [2, 5, 8, 11]})
    axes = sweep.plot_distributions("unavailable_controller")
    assert axes.get_title(loc="left") == "no active controller\nby seconds"
    assert texts(axes) == [f"{seconds}\n> {seconds} s, 3 runs, 3 unfinished" for seconds in (2, 5, 8, 11)]
    [alone] = texts(sweep.plot("unavailable_controller", seconds=8))
    assert alone.startswith("median > 8 s, max > 8 s")
    with pytest.raises(ValueError, match="lines, got 20; select fewer"):
        kraftsim.sweep(outage, "1", grid={"seconds": range(1, 21)}).plot_distributions("unavailable_controller")


def test_without_matplotlib(leader_killed, monkeypatch):
    run = kraftsim.run(leader_killed, coordination="kraft")
    monkeypatch.setitem(sys.modules, "matplotlib.pyplot", None)
    with pytest.raises(ImportError, match="pip install matplotlib"):
        run.plot()


def test_a_scenario_without_a_name_has_none_in_the_title():
    figure = kraftsim.run(kraftsim.Scenario(duration="2s")).plot().figure
    titles = [text.get_text() for text in figure.findobj(matplotlib.text.Text) if "seed 1" in text.get_text()]
    assert titles == ["KRaft, seed 1"]


def test_few_runs_have_a_bar_for_the_median_instead_of_a_band():
    scenario = kraftsim.Scenario(duration="6s", faults=[{"at": "1s", "crash": {"node": "active_controller"}}])
    few = kraftsim.sweep(scenario, "1-10")
    [bar] = few.plot("unavailable_controller").collections
    median = few.interval("unavailable_controller")
    assert bar.get_segments()[0].tolist() == [[median.low / 1e9, 0.5], [median.high / 1e9, 0.5]]
    [band] = kraftsim.sweep(scenario, "1-50", resume=few).plot("unavailable_controller").collections
    assert isinstance(band, matplotlib.collections.PolyCollection)
