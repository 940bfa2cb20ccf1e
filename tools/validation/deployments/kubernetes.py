"""The parts of Kubernetes resources that several formats share."""

from .model import Cluster, Node, Probe, zone
from .settings import PORTS
from .yaml_text import Tree

ZONE = "topology.kubernetes.io/zone"
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"


def resource(api: str, kind: str, name: str, spec: Tree, **metadata: Tree) -> Tree:
    return {"apiVersion": api, "kind": kind, "metadata": {"name": name, "namespace": "kafka", **metadata}, "spec": spec}


def spread(nodes: list[Node], labels: Tree) -> Tree:
    """An affinity that gives each pod its own host, in the zones of their pool."""
    apart = {"labelSelector": {"matchLabels": labels}, "topologyKey": "kubernetes.io/hostname"}
    zones = {"key": ZONE, "operator": "In", "values": [zone(index, nodes[0].racks) for index in range(nodes[0].racks)]}
    within = {REQUIRED: {"nodeSelectorTerms": [{"matchExpressions": [zones]}]}} if nodes[0].rack else None
    return {"podAntiAffinity": {REQUIRED: [apart]}, "nodeAffinity": within}


def pod_probes(c: Cluster, node: Node) -> Tree:
    def tcp(p: Probe) -> Tree:
        timing = {"initialDelaySeconds": p.delay, "periodSeconds": p.period, "failureThreshold": p.failures}
        return {"tcpSocket": {"port": p.port or PORTS[node.roles.split(",")[0]]}, **timing}

    probes = {
        "readiness": Probe(c.ready_delay, 10, 3) if c.readiness else None,
        "liveness": c.liveness,
        "startup": c.startup,
    }
    return {f"{name}Probe": tcp(probe) for name, probe in probes.items() if probe}
