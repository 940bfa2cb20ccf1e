"""The nodes of a scenario's cluster, with their addresses and settings."""

from pathlib import Path

from .network import address
from .node import Node
from .probes import BROKER_PORT, CONTROLLER_PORT, ZOOKEEPER_PORT, Json
from .scenario import Refused

ZOOKEEPER_DEFAULTS = {"tickTime": 3000, "initLimit": 10, "syncLimit": 5}  # the simulator's


def _ids(role: Json, first: int) -> list[int]:
    stated = role.get("ids", [])
    following = max(stated, default=first - 1) + 1
    return [*stated, *range(following, following + 9)][: role.get("count", 3)]


def _rack(role: Json, number: int) -> str | None:
    racks: list[str] = role.get("racks", [])
    return racks[(number - 1) % len(racks)] if racks else None


def nodes_of(scenario: Json, directory: Path) -> list[Node]:
    """The controllers or ZooKeeper servers come first. Address 0 is left for the admin client."""
    cluster, kraft = scenario["cluster"], scenario["coordination"] == "kraft"
    kind = "controller" if kraft else "zookeeper"
    role, broker_role = cluster.get("controllers" if kraft else "zookeeper", {}), cluster.get("brokers", {})
    nodes = [Node(f"{kind}-{id}", id, directory, address=address(i)) for i, id in enumerate(_ids(role, 1), 1)]
    if not kraft:
        shared = {"zookeeper.connect": ",".join(f"{node.address}:{ZOOKEEPER_PORT}" for node in nodes)}
    elif role.get("kraft_version"):
        shared = {"controller.quorum.bootstrap.servers": ",".join(f"{n.address}:{CONTROLLER_PORT}" for n in nodes)}
    else:
        shared = {"controller.quorum.voters": ",".join(f"{n.id}@{n.address}:{CONTROLLER_PORT}" for n in nodes)}
    if kraft:
        shared["controller.listener.names"] = "CONTROLLER"
    for number, node in enumerate(nodes, 1):
        node.targets = {f"{kind}:{number}", f"{kind}:id={node.id}", f"coordinator:{number}", "coordinators"}
        if rack := _rack(role, number):
            node.targets.add(f"rack:{rack}")
        if kraft:
            listener = f"CONTROLLER://{node.address}:{CONTROLLER_PORT}"
            node.settings |= {"process.roles": "controller", "node.id": node.id, "listeners": listener, **shared}
        else:
            node.settings |= {"clientPort": ZOOKEEPER_PORT, "admin.enableServer": "false", **ZOOKEEPER_DEFAULTS}
            node.settings |= {f"server.{server.id}": f"{server.address}:2888:3888" for server in nodes}
        # ZooKeeper turns an unknown key of its file into a system property with this prefix.
        node.settings |= {key.removeprefix("zookeeper."): value for key, value in role.get("config", {}).items()}
    combined = len(nodes) if kraft and cluster.get("combined") else 0
    for number, id in enumerate(_ids(broker_role, 101), 1):
        if number > combined:
            nodes.append(Node(f"broker-{id}", id, directory, address=address(len(nodes) + 1)))
        node = nodes[number - 1 if number <= combined else -1]
        node.targets |= {f"broker:{number}", f"broker:id={id}", "brokers"}
        own: Json = {"process.roles": "broker", "node.id": id} if kraft else {"broker.id": id}
        own["listeners"] = own["advertised.listeners"] = f"PLAINTEXT://{node.address}:{BROKER_PORT}"
        own["log.cleaner.dedupe.buffer.size"] = 4 << 20  # the default takes a third of the heap
        if rack := _rack(broker_role, number):
            node.targets.add(f"rack:{rack}")
            own["broker.rack"] = rack
        if sum(target.startswith("rack:") for target in node.targets) > 1:
            raise Refused(f"/cluster/combined: expected one rack for both roles of node {number}, found two")
        config = broker_role.get("config", {})
        if conflicts := [key for key in config if node.settings.get(key, config[key]) != config[key]]:
            raise Refused(f"/cluster/combined: expected one value of {conflicts[0]} for both roles, found two")
        if number <= combined:
            node.name = f"node-{node.id}"
            node.settings["process.roles"] = "broker,controller"
            node.settings["listeners"] = f"{own['listeners']},{node.settings['listeners']}"
        node.settings = own | shared | config | node.settings
    if kraft and len({node.id for node in nodes}) < len(nodes):
        raise Refused("/cluster: expected a different id for each KRaft node, found a duplicate")
    return nodes
