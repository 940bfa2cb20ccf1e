"""Pictures of runs, with Matplotlib, which is an extra.

What a bar means stands in it, and no two kinds differ by colour alone: a picture can be printed in black and white.
First everything is laid out as plain values, in seconds, then it is drawn.
"""
from __future__ import annotations

import math
import re
from collections import Counter
from collections.abc import Iterable
from functools import lru_cache
from textwrap import shorten
from typing import TYPE_CHECKING, Any, NamedTuple

from .interface import TITLES

if TYPE_CHECKING:
    from .results import Run

TEXT = 7          # points
LANE = 0.18       # inches
FAULT_ROWS = 4    # at most; a fault that finds no room there is a mark without words
MOST_FAULTS = 20  # of which each has words of its own
BROKER_LANES = 6  # at most; the other brokers share one
OUTAGE = "#b8232c"  # as in the HTML reports
OUTAGE_LANES = {"controller": "no active controller", "metadata_writes": "no metadata writes",
                "partitions": "partition outage", "acks_all": "acks=all outage", "produce": "produce outage",
                "consume": "consume outage"}


class Look(NamedTuple):
    """How bars of one kind are painted."""

    fill: str
    hatch: str = ""
    ink: str = "black"


LOOKS = {  # Okabe's and Ito's colours, and shades of them: the colour-blind can tell them apart
    "active": Look("#0072b2", ink="white"),
    "leader": Look("#b3d9ee", "/////"),
    "candidate": Look("#d55e00", ink="white"),
    "prospective": Look("#f7cf9d", "....."),
    "waiting": Look("#ebebeb", ink="#555555"),
    "down": Look("white", "xxxxx"),
    "paused": Look("white", "||||||"),
    "fenced": Look("#f5ec8a", "\\\\\\\\\\"),
    "missing": Look(OUTAGE, ink="white"),
}

def look_of(role: dict[str, Any]) -> str:
    name = {"leading": "leader", "looking": "candidate"}.get(role["role"], role["role"])
    return name if name in LOOKS else "waiting"


class Bar(NamedTuple):
    """A stretch of a lane. `texts`: what it may say, the longest first; it says the first for which it has room."""

    start: float
    end: float
    look: str
    texts: tuple[str, ...] = ()


class Mark(NamedTuple):
    """A fault: when it struck and ended (None: later than what is shown), up to where its line has room, and where its
    text stands. Row 0 is next to the lanes."""

    at: float
    end: float | None
    until: float
    row: int
    text_at: float
    text_end: float
    text: str


def plot_run(run: Run, from_s: float | None, to_s: float | None, width: float) -> Any:
    """See `Run.plot`."""
    plt = pyplot()
    start, end = stretch(run, from_s, to_s)
    nodes, clients = lanes_of(run, start, end), missed_by_clients(run, start, end)
    lanes = {**nodes, **clients}
    operations = [row for row in run.tables.operations.to_dicts() if start <= row["requested_at_ns"] / 1e9 <= end]
    name = "" if run.scenario.name == "unnamed scenario" else f"{run.scenario.name}, "
    title = f"{name}{TITLES[run.coordination]}, seed {run.seed}"
    if run.invariant:
        title += f", {run.invariant} violated"

    left = max(0.7, max(map(text_width, lanes)) / 72 + 0.12)  # inches, as the other measures
    across = width - left - 0.2
    scale = 72 * across / (end - start)                       # points per second
    labels = {name: labelled(bars, scale, end) for name, bars in lanes.items()}
    key = unnamed(nodes, labels, scale)
    key_rows = rows_of_key(key, 72 * across, 1.2 * text_width(title) - 72 * left)
    marks = marks_of(run, start, end, scale)
    above = 1.15 + max((mark.row for mark in marks), default=-1)
    foot = len(lanes) + 0.15
    heights = {"title": 0.22 + 0.15 * key_rows, "lanes": LANE * (above + foot), "operations": 0.9 * bool(operations),
               "clock": 0.36}
    height = sum(heights.values())

    with plt.rc_context({"font.size": TEXT, "axes.linewidth": 0.6, "xtick.major.width": 0.6, "ytick.major.width": 0.6}):
        figure = plt.figure(figsize=(width, height))
        floor = heights["clock"] + heights["operations"]
        axes = figure.add_axes([left / width, floor / height, across / width, heights["lanes"] / height])
        axes.set(xlim=(start, end), ylim=(foot, -above), yticks=[i + 0.5 for i in range(len(lanes))],
                 yticklabels=list(lanes))
        axes.tick_params(axis="y", length=0)
        axes.ticklabel_format(axis="x", useOffset=False)
        axes.set_title(title, loc="left", x=0.05 / across - left / across, fontsize=TEXT + 1,
                       pad=4 + 72 * 0.15 * key_rows)
        for row, (name, bars) in enumerate(lanes.items()):
            draw_lane(axes, name, row, bars, labels[name])
        for mark in marks:
            draw_mark(axes, mark, start, foot if len(marks) <= MOST_FAULTS else None)
        for y in {0, len(nodes)} - {len(lanes)}:
            axes.axhline(y, color="black", linewidth=0.6)
        draw_key(axes, key, key_rows)
        last = axes
        if operations:
            last = figure.add_axes([left / width, heights["clock"] / height, across / width,
                                    (heights["operations"] - 0.06) / height], sharex=axes)
            axes.tick_params(axis="x", labelbottom=False)
            draw_operations(last, operations)
        last.set_xlabel("simulated time (s)")
    return axes


def pyplot() -> Any:
    """Matplotlib's. Raises ImportError with the command that installs it."""
    try:
        import matplotlib.pyplot
    except ImportError as error:
        raise ImportError("plotting requires Matplotlib; run: pip install matplotlib") from error
    return matplotlib.pyplot


# ---- what to show ----

def seconds(value: int | None, missing: float) -> float:
    return missing if value is None else value / 1e9


def end_of(run: Run) -> float:
    """When the run was over."""
    broken = run._run["violated_at_ns"]
    return seconds(broken, run.scenario.duration_ns / 1e9)


def broke(run: Run) -> bool:
    """Whether something went wrong at the moment when it ended. What was merely expected is judged then, however long
    ago it went wrong."""
    return run.invariant not in (None, "Expectation")


def stretch(run: Run, from_s: float | None, to_s: float | None) -> tuple[float, float]:
    """From when to when: what was asked for; by default from the first fault until clients had all back that they
    missed, and until all was as before if that does not take much longer."""
    over = end_of(run)
    faults, missed = run.tables.faults.to_dicts(), run.tables.unavailable.to_dicts()
    begins = [seconds(row["at_ns"], 0) for row in faults]
    first = min(begins + [seconds(row["from_ns"], 0) for row in missed], default=0)
    last = max(begins + [seconds(row["to_ns"], over) for row in missed], default=over)
    if broke(run):
        last = over
    ends = [seconds(row["to_ns"], over) for row in [*faults, *run.tables.fencings.to_dicts()]]
    for end in sorted(ends):
        if end - first <= 2 * (last - first) or last == first:
            last = max(last, end)
    margin = 0.12 * (last - first)
    start = max(0.0, first - margin) if from_s is None else from_s
    end = min(over, last + margin if to_s is None else to_s)
    if from_s is not None and to_s is None and end <= start:
        end = over
    if not start < end:
        raise ValueError(f"from_s, to_s: expected a non-empty time range within the run's {over:g} s, "
                         f"got {start:g} s to {end:g} s")
    return start, end


def lanes_of(run: Run, start: float, end: float) -> dict[str, list[Bar]]:
    """Every controller and ZooKeeper server, and the brokers to which something happened."""
    tables, over = run.tables, end_of(run)
    roles, terms = tables.roles.to_dicts(), tables.controllers.to_dicts()

    def bars(rows: Iterable[dict[str, Any]], node: str, look: Any, texts: Any) -> dict[str, list[Bar]]:
        found: dict[str, list[Bar]] = {}
        for row in rows:
            began, ended = seconds(row["from_ns"], 0), seconds(row["to_ns"], over)
            bar = Bar(max(start, began), min(end, ended), look(row), texts(row))
            if bar.start < bar.end:
                found.setdefault(row[node], []).append(bar)
        return found

    def active(term: dict[str, Any]) -> tuple[str, ...]:
        for role in roles:
            if role["node"] == term["controller"] and role["from_ns"] <= term["from_ns"] < (role["to_ns"] or 2**63):
                epoch = f"epoch {role['epoch']}"
                return f"active controller, {epoch}", f"active, {epoch}", epoch, epoch.split()[1]
        return "active controller", "active"

    lanes = {node: [] for node in sorted({row["node"] for row in roles}, key=by_number)}
    lanes |= bars(roles, "node", look_of, lambda row: (
        f"{row['role']}, epoch {row['epoch']}", *[row["role"]] * (look_of(row) in ("candidate", "prospective")),
        f"epoch {row['epoch']}", f"{row['epoch']}"))
    brokers: dict[str, list[Bar]] = {}
    fenced = "deregistered" if run.coordination == "zookeeper" else "fenced"
    for layer in (bars(terms, "controller", lambda row: "active", active),
                  bars(tables.fencings.to_dicts(), "broker", lambda row: "fenced", lambda row: (fenced,)),
                  bars(tables.processes.to_dicts(), "node", lambda row: row["state"], lambda row: (row["state"],))):
        for node, over_it in layer.items():
            lane = lanes if node in lanes else brokers
            lane[node] = covered(lane.get(node, [Bar(start, end, "waiting")]), over_it)

    for row in tables.faults.to_dicts():  # a slow link or disk changes no state, but its broker is of interest
        if row["at_ns"] / 1e9 <= end and seconds(row["to_ns"], over) >= start:
            for node in re.findall(r"broker \d+", row["nodes"] or ""):
                if node not in lanes:
                    brokers.setdefault(node, [Bar(start, end, "waiting")])

    def least_to_tell(node: str) -> tuple[bool, float]:
        looks = [bar.look for bar in brokers[node]]
        return "active" not in looks, -sum(bar.end - bar.start for bar in brokers[node] if bar.look != "waiting")

    kept = sorted(brokers, key=least_to_tell)
    if len(kept) > BROKER_LANES:
        kept = kept[:BROKER_LANES - 1]
    for node in sorted(kept, key=by_number):
        lanes[node] = brokers.pop(node)
    if brokers:
        lanes[f"{len(brokers)} more brokers"] = together(brokers.values(), start, end, fenced)
    return lanes


def missed_by_clients(run: Run, start: float, end: float) -> dict[str, list[Bar]]:
    """What clients could not have, and when."""
    lanes: dict[str, list[Bar]] = {name: [] for name in OUTAGE_LANES.values()}
    for row in sorted(run.tables.unavailable.to_dicts(), key=lambda row: row["partitions"] or 0):  # the most on top
        began, ended = seconds(row["from_ns"], 0), seconds(row["to_ns"], end_of(run))
        texts: tuple[str, ...] = (duration(ended - began),)
        if row["partitions"]:
            many = f"{row['partitions']:,} partition{'s' * (row['partitions'] > 1)}"
            texts = f"{many}, {texts[0]}", many, many.split()[0]
        if began < end and ended > start:
            lane = OUTAGE_LANES[row["type"]]
            lanes[lane] = covered(lanes[lane], [Bar(max(start, began), min(end, ended), "missing", texts)])
    return {name: bars for name, bars in lanes.items() if bars}


def marks_of(run: Run, start: float, end: float, scale: float) -> list[Mark]:
    """The faults, and the promise that was broken, each with as much of its text as there is room for."""
    faults = [(seconds(row["at_ns"], 0), seconds(row["to_ns"], end + 1), row["fault"])
              for row in run.tables.faults.to_dicts()]
    faults = [fault for fault in faults if fault[0] <= end and fault[1] >= start]
    if len(faults) > MOST_FAULTS:
        kinds = Counter(text.split()[0] for *_, text in faults)
        faults = [(at, to, "") for at, to, _ in faults]
        faults[0] = *faults[0][:2], ", ".join(f"{kind} {count} times" for kind, count in kinds.items())
    if broke(run) and end_of(run) <= end:
        faults.append((end_of(run), end + 1, "violated"))
    free = [start] * FAULT_ROWS  # from when on
    marks = []
    for at, to, whole in faults:
        brief = re.sub(r" (for|restart after) \S+$", "", whole)
        briefer = [shorten(brief, most, placeholder=" ...") for most in (60, 45, 30)]
        for text in [whole, brief, *briefer, *brief.split()[:1], ""]:
            wide = (text_width(text) + 8) / scale if text else 0
            text_at = max(start, min(at, end - wide))
            text_end = text_at + wide
            row = next((row for row, until in enumerate(free) if until <= text_at), 0)
            if not text or free[row] <= text_at and 2 * wide <= end - start:
                break
        if text:
            free[row] = max(text_end, to if to <= end else 0)
        marks.append(Mark(at, to if to <= end else None, end, row if text else 0, text_at, text_end, text))
    return [mark._replace(until=min([mark.end or end, *(max(mark.text_end, other.text_at) for other in marks[i + 1:]
                                                        if other.row == mark.row and other.text)]))
            for i, mark in enumerate(marks)]


def by_number(name: str) -> tuple[str, int]:
    """Sorts "controller 10" behind "controller 9"."""
    kind, _, number = name.rpartition(" ")
    return kind, int(number)


def covered(below: Iterable[Bar], above: Iterable[Bar]) -> list[Bar]:
    """What is seen of bars when others are painted over them, in order of time."""
    def part(of: Bar, start: float, end: float) -> Bar:
        """A sliver says nothing."""
        return Bar(start, end, of.look, of.texts if end - start > 0.01 * (of.end - of.start) else ())

    seen, above = list(below), list(above)
    for bar in above:
        halves = ((part(old, old.start, min(old.end, bar.start)), part(old, max(old.start, bar.end), old.end))
                  for old in seen)
        seen = [piece for pair in halves for piece in pair if piece.start < piece.end]
    return sorted(seen + above)


def together(lanes: Iterable[list[Bar]], start: float, end: float, fenced: str = "fenced") -> list[Bar]:
    """One lane for many: when any of them was not as usual, and how many at once."""
    result = [Bar(start, end, "waiting")]
    apart = sorted(bar for lane in lanes for bar in lane if bar.look != "waiting")
    for look in dict.fromkeys(bar.look for bar in apart):
        groups: list[list[Bar]] = []
        for bar in apart:
            if bar.look != look:
                continue
            if groups and bar.start <= max(other.end for other in groups[-1]):
                groups[-1].append(bar)
            else:
                groups.append([bar])
        merged = []
        for group in groups:
            most = max(sum(other.start <= bar.start < other.end for other in group) for bar in group)
            state = fenced if look == "fenced" else look
            merged.append(Bar(group[0].start, max(bar.end for bar in group), look, (f"{most} {state}", f"{most}")))
        result = covered(result, merged)
    return result


# ---- what it says ----

class Label(NamedTuple):
    bar: Bar
    text: str
    inside: bool  # or beside it


def labelled(bars: list[Bar], scale: float, end: float) -> list[Label]:
    """What is written into the bars of a lane, or beside them, where nothing else is said."""
    said = [bar for bar in bars if bar.texts]
    labels, epoch = [], ""
    for bar, after in zip(said, [*(bar.start for bar in said[1:]), end]):
        inside, beside = scale * (bar.end - bar.start) - 3, scale * (after - bar.end) - 6
        text = next((text for text in bar.texts if text_width(text) <= max(inside, beside)), "")
        if text and text != epoch:  # a number alone need not be repeated
            labels.append(Label(bar, text, text_width(text) <= inside))
            epoch = text.split()[-1]
    return labels


def unnamed(lanes: dict[str, list[Bar]], labels: dict[str, list[Label]], scale: float) -> dict[str, str]:
    """By look, the names of what can be seen but had no room for its name."""
    named = {bar.look for name in lanes for bar, text, _ in labels[name]
             if re.search("[a-z]", text.replace("epoch", ""))}
    names: dict[str, dict[str, None]] = {}  # several roles may look the same
    for bar in (bar for bars in lanes.values() for bar in bars):
        if bar.texts and bar.look not in named and scale * (bar.end - bar.start) > 2.5:
            names.setdefault(bar.look, {})[bar.texts[0].split(",")[0]] = None
    return {look: " or ".join(sorted(these)) for look, these in names.items()}


def rows_of_key(names: dict[str, str], across: float, title: float) -> int:
    """How many the key needs above the lanes, beside the title's. `across`, `title`: how much room there is, and how
    much of it the title takes, in points."""
    wide = sum(text_width(name) + 26 for name in names.values())
    return 0 if wide + title < across else 1 if wide < across else 2


# ---- drawing it ----

@lru_cache(maxsize=4096)
def text_width(text: str) -> float:
    """In points."""
    from matplotlib.font_manager import FontProperties
    from matplotlib.textpath import text_to_path
    return text_to_path.get_text_width_height_descent(text, FontProperties(size=TEXT), ismath=False)[0]


def duration(length: float) -> str:
    """"29.1 ms", "2.26 s", "1,200 s"."""
    if 0 < length < 0.9995:
        return f"{1000 * length:.3g} ms"
    return f"{length:.3g} s" if length < 999.5 else f"{length:,.0f} s"


def draw_lane(axes: Any, name: str, row: int, bars: list[Bar], labels: list[Label]) -> None:
    for look in dict.fromkeys(bar.look for bar in bars):
        paint = LOOKS[look]
        axes.broken_barh([(bar.start, bar.end - bar.start) for bar in bars if bar.look == look], (row + 0.1, 0.8),
                         facecolor=paint.fill, edgecolor="#555555" if paint.hatch else paint.fill, hatch=paint.hatch,
                         linewidth=0.4, gid=f"{name}: {look}")
    for bar, text, inside in labels:
        paint = LOOKS[bar.look]
        if inside:
            ground = {"facecolor": paint.fill, "edgecolor": "none", "pad": 0.6} if paint.hatch else None
            axes.text((bar.start + bar.end) / 2, row + 0.52, text, ha="center", va="center", color=paint.ink,
                      clip_on=True, bbox=ground)
        else:
            axes.annotate(text, (bar.end, row + 0.52), (2, 0), textcoords="offset points", ha="left", va="center")


def draw_mark(axes: Any, mark: Mark, start: float, foot: float | None) -> None:
    """`foot`: where the line ends that it sends down; None: it has none."""
    y = -mark.row - 0.18
    axes.plot([max(start, mark.at), mark.end or mark.until], [y, y], color="black", linewidth=0.8,
              solid_capstyle="butt")
    if mark.end is None and mark.text:
        axes.plot(mark.until, y, marker=">", markersize=2.5, color="black", clip_on=False)  # it goes on
    if mark.at >= start:
        axes.plot(mark.at, y, marker="v", markersize=3.5, color="black")
        if foot is not None:
            axes.plot([mark.at, mark.at], [y, foot], color="black", linewidth=0.6, linestyle=":", zorder=0.5)
    axes.text(mark.text_at, y - 0.15, mark.text, va="bottom", ha="left")


def draw_key(axes: Any, names: dict[str, str], rows: int) -> None:
    from matplotlib.patches import Patch
    if names:
        patches = [Patch(facecolor=LOOKS[look].fill, edgecolor="#555555", hatch=LOOKS[look].hatch, linewidth=0.4,
                         label=name) for look, name in names.items()]
        axes.legend(handles=patches, loc="lower right", bbox_to_anchor=(1, 1), ncol=-(-len(names) // max(1, rows)),
                    frameon=False,
                    borderaxespad=0.1, columnspacing=1, handlelength=1.6, handletextpad=0.5, labelspacing=0.3)


def draw_operations(axes: Any, operations: list[dict[str, Any]]) -> None:
    for failed, style in ((False, {"marker": ".", "color": "#0072b2"}), (True, {"marker": "x", "color": "#d55e00"})):
        rows = [row for row in operations if bool(row["error"]) == failed]
        axes.plot([row["requested_at_ns"] / 1e9 for row in rows], [row["duration_ns"] / 1e9 for row in rows],
                  linestyle="none", markersize=3, gid="failed" if failed else "succeeded", **style)
    took = [row["duration_ns"] / 1e9 for row in operations if row["duration_ns"]]
    if took:  # whole decades, so that there are always two of them to read by
        low, high = math.floor(math.log10(min(took)) - 0.05), math.ceil(math.log10(max(took)) + 0.05)
        axes.set(yscale="log", ylim=(10**low, 10**high))
    axes.yaxis.set_major_formatter(lambda value, _: f"{value:g} s" if value >= 1 else f"{1000 * value:g} ms")
    axes.minorticks_off()
    axes.set_ylabel("operation\nlatency", labelpad=2)
    if any(row["error"] for row in operations):
        axes.legend(handles=[axes.lines[-1]], labels=["failed"], borderpad=0.3, handlelength=1, handletextpad=0.3)
