"""The latency of producers and consumers over the time of a run, under its faults."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from .interface import TITLES as MODES
from .plots import duration, end_of, pyplot, seconds

if TYPE_CHECKING:
    from .results import Run

COLOURS = ("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9")
TITLES = {"producers": "produce latency", "consumers": "end-to-end latency"}


def plot_latency(run: Run, width: float) -> Any:
    """See `Run.plot_latency`."""
    rows = run.tables.client_latency.to_dicts()
    if not rows:
        raise ValueError("expected a run with consumers, or with producers that wait for acknowledgements, found none")
    roles = [role for role in TITLES if any(row["role"] == role for row in rows)]
    entries = list(dict.fromkeys(row["entry"] for row in rows))
    figure, grid = pyplot().subplots(
        len(roles), sharex=True, squeeze=False, figsize=(width, 0.9 + 1.7 * len(roles)), layout="constrained"
    )
    for role, (axes,) in zip(roles, grid, strict=True):
        _draw_faults(axes, run, labelled=role == roles[0])
        for index, entry in enumerate(entries):
            own = [row for row in rows if (row["role"], row["entry"]) == (role, entry)]
            if own:
                _draw_entry(axes, own, COLOURS[index % len(COLOURS)])
        axes.set(yscale="log", ylabel=TITLES[role], xlim=(0, end_of(run)))
        axes.yaxis.set_major_formatter(lambda value, _: duration(value))
        axes.minorticks_off()
        axes.legend(loc="upper left", bbox_to_anchor=(1, 1), frameon=False, fontsize="small")
    figure.suptitle(f"{MODES[run.coordination]}, seed {run.seed}: mean (line) and maximum (dots)", fontsize="medium")
    grid[-1][0].set_xlabel("time of writing (s)")
    return grid[0][0]


def _plain(text: str) -> str:
    """Matplotlib would read dollar signs as mathematics."""
    return text.replace("$", r"\$")


def _draw_faults(axes: Any, run: Run, labelled: bool) -> None:
    faults = run.tables.faults.to_dicts()
    for row in faults:
        axes.axvspan(row["at_ns"] / 1e9, seconds(row["to_ns"], end_of(run)), color="#e3e3e3", zorder=0, gid="fault")
    if faults and labelled:
        more = f" and {len(faults) - 1} more" if len(faults) > 1 else ""
        axes.set_title(_plain(f"shaded: {faults[0]['fault']}{more}"), loc="left", fontsize="small")


def _draw_entry(axes: Any, rows: list[dict[str, Any]], colour: str) -> None:
    def middle(row: dict[str, Any]) -> float:
        return float(row["from_ns"] + row["to_ns"]) / 2e9

    def draw(column: str, selected: list[dict[str, Any]], **style: Any) -> None:
        values = [seconds(row[column], float("nan")) for row in selected]
        axes.plot([middle(row) for row in selected], values, color=colour, **style)

    name = _plain(f"entry {rows[0]['entry']}")
    draw("mean_ns", rows, linewidth=1.2, label=name)
    draw("max_ns", [row for row in rows if not row["pending"]], linestyle="none", marker=".", markersize=2)
    if pending := [row for row in rows if row["pending"]]:
        draw("max_ns", pending, linestyle="none", marker="^", markersize=3, label=f"{name}, at least")
    if failed := [middle(row) for row in rows if row["failed"]]:
        top = axes.get_xaxis_transform()
        axes.plot(failed, [0.97] * len(failed), "x", color=colour, markersize=3, transform=top, label=f"{name}, failed")
