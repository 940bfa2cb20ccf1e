"""The plot and the HTML charts of the latency of records."""

import kraftsim
import pytest
from report_pages import charts

pytest.importorskip("matplotlib")

SLOW_LINK = {
    "version": 1,
    "description": "A slow link.",
    "duration": "20s",
    "cluster": {"topics": [{"partitions": 3, "replication": 3}]},
    "workload": [{"clients": {"name": "_$shop^$", "producers": 1, "consumers": 1}}],
    "faults": [{"at": "5s", "bad_link": {"from": "brokers", "to": "broker:1", "latency": "400ms", "for": "5s"}}],
}


def test_the_plot_shows_the_latency_under_the_fault():
    axes = kraftsim.run(SLOW_LINK).plot_latency()
    axes.figure.canvas.draw()
    assert [each.get_ylabel() for each in axes.figure.axes] == ["produce latency", "end-to-end latency"]
    assert len([patch for patch in axes.patches if patch.get_gid() == "fault"]) == 1
    slow = [at for at, mean in axes.lines[0].get_xydata() if mean > 0.2]
    assert 4.5 < min(slow) < 5.5 and 9 < max(slow) < 11.5


def test_a_run_without_clients_has_no_latency_to_plot():
    with pytest.raises(ValueError, match="expected a run with consumers"):
        kraftsim.run(SLOW_LINK | {"workload": []}).plot_latency()


def test_the_html_report_has_the_same_series():
    series = charts(kraftsim.run(SLOW_LINK).to_html())[0]["series"]
    for name in ("produce_latency", "end_to_end_latency"):
        slow = [at for at, mean, _, _ in series[name]["points"] if mean > 2e8]
        assert 4.5e9 < min(slow) < 5.5e9 and 9e9 < max(slow) < 11.5e9
