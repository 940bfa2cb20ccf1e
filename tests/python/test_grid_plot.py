"""`Sweep.plot` draws the median of a metric against a parameter of the grid."""

import kraftsim
import matplotlib.pyplot as plt
import pytest

METRIC = "unavailable_controller"


@pytest.fixture(autouse=True)
def closed():
    yield
    plt.close("all")


def paused(pause, node="active_controller", modes=("kraft", "zookeeper")):
    faults = [{"at": "1s", "pause": {"node": node, "for": pause}}]
    return kraftsim.Scenario(duration="8s", coordination=modes, faults=faults)


def lines(axes):
    return {line.get_label(): line for line in axes.lines if not line.get_label().startswith("_")}


def test_each_mode_has_a_line_of_medians_with_intervals_and_lower_bounds():
    sweep = kraftsim.sweep(paused, "1-8", grid={"pause": ["3s", "500ms", "12s"]})
    axes = sweep.plot(METRIC)
    assert list(lines(axes)) == ["KRaft", "ZooKeeper", "lower bound"]
    assert (axes.get_xlabel(), axes.get_ylabel()) == ("pause (s)", "no active controller (s)")
    assert axes.get_title(loc="left").startswith("no active controller")
    bars = [each.get_segments()[0].tolist() for each in axes.collections]
    marked = [line.get_xydata()[0].tolist() for line in axes.lines if line.get_gid() == "lower bound"]
    for name in ("KRaft", "ZooKeeper"):
        points = lines(axes)[name].get_xydata().tolist()
        for (x, y), pause, seconds in zip(points, ("500ms", "3s", "12s"), (0.5, 3, 12), strict=True):
            median = sweep.interval(METRIC, coordination=name.lower(), pause=pause)
            assert (x, y) == (seconds, median.value / 1e9) and ([x, y] in marked) == median.lower_bound
            assert median.lower_bound or [[x, median.low / 1e9], [x, median.high / 1e9]] in bars
    assert len(marked) == 1
    assert sweep.plot(METRIC, pause="3s").get_ylabel().startswith("fraction of runs")


def test_other_parameters_add_lines_or_are_fixed():
    grid = {"node": ["active_controller", "coordinators"], "pause": ["200ms", "400ms"]}
    sweep = kraftsim.sweep(lambda node, pause: paused(pause, node, ["kraft"]), "1", grid=grid)
    axes = sweep.plot(METRIC)
    assert list(lines(axes)) == ["KRaft, node = active_controller", "KRaft, node = coordinators"]
    assert axes.get_ylabel().endswith("(ms)")
    for axes in (sweep.plot(METRIC, node=...), sweep.plot(METRIC, pause="200ms")):
        assert [label.get_text() for label in axes.get_xticklabels()] == grid["node"]
    with pytest.raises(ValueError, match=r"one of the parameters \['node', 'pause'\] for the x axis, got \['x'\]"):
        sweep.plot(METRIC, x=...)
    with pytest.raises(ValueError, match="no values of session_expired"):
        sweep.plot("session_expired")
