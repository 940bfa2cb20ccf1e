"""A simulation with buttons in a notebook's cell. JupyterLab and marimo show it through anywidget, which this
module needs; `Simulation.show` is how one gets there."""
from __future__ import annotations

import json
from pathlib import Path
from typing import TYPE_CHECKING, Any

import anywidget
import traitlets

from . import _core

if TYPE_CHECKING:
    from .simulation import Simulation

DEEDS = {"crash": "kills it", "pause": "pauses it", "partition": "isolates it"}


class Panel(anywidget.AnyWidget):
    """Buttons for one simulation, and below them the viewer of `Run.show`.

    What a button wants arrives in `asked`, what there is to see leaves in `told`: values that any notebook passes on.
    """

    _esm = Path(__file__).with_name("panel.js")
    page = traitlets.Unicode().tag(sync=True)
    height = traitlets.Int().tag(sync=True)
    deeds = traitlets.Dict().tag(sync=True)
    told = traitlets.Dict().tag(sync=True)
    asked = traitlets.Dict().tag(sync=True)  #: {"do": "step"}, {"do": "go", "to_s"}, {"do": a deed, "node", "for"}

    def __init__(self, simulation: Simulation, height: int) -> None:
        self._simulation = simulation
        super().__init__(page=_core.viewer_page(), height=height, deeds=DEEDS)
        self.tell()
        self.observe(self._answer, "asked")

    def tell(self, said: str = "") -> None:
        """Shows how the simulation stands now. The simulation calls this whenever it has gone on."""
        sim = self._simulation
        self.told = {"said": said, "finished": sim.finished, "active": sim.active_controller, "time_ns": sim.time_ns,
                     "timeline": json.loads(sim._live.so_far(sim.scenario._checked)),
                     "nodes": {name: [node.process, node.role, node.epoch] for name, node in sim.nodes.items()}}

    def _answer(self, change: dict[str, Any]) -> None:
        """Does what a button asks for. What goes wrong is said in the cell, where its user looks."""
        asked, sim = change["new"], self._simulation
        try:
            if asked["do"] == "step":
                sim.step()
            elif asked["do"] == "go":
                sim.run_until(asked["to_s"])
            else:
                sim.inject(fault(asked["do"], asked["node"], asked["for"], sim))
        except (ValueError, RuntimeError) as error:  # ScenarioError is a ValueError
            self.tell(str(error))


def fault(deed: str, name: str, long: str, sim: Simulation) -> dict[str, Any]:
    """What a click does to a node, "ZooKeeper server 3", as a scenario has it. Who is down is started."""
    kind, number = name.lower().replace(" server", "").rsplit(" ", 1)
    node = f"{kind}:id={number}"
    if sim.nodes[name].process == "down":
        return {"start": {"node": node}}
    if deed == "crash":
        return {"crash": {"node": node}}
    return {deed: {"isolate" if deed == "partition" else "node": node, "for": long}}
