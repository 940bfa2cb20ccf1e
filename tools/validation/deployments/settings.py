"""The release, the addresses and the configuration of each node."""

from .model import CLUSTER_ID, OFFSETS, TRANSACTIONS, Cluster, Node

PORTS = {"broker": 9092, "controller": 9093, "zookeeper": 2181}


def version(c: Cluster) -> str:
    return ".".join(map(str, c.release))


def confluent_version(release: tuple[int, ...]) -> str:
    return "6.2.0" if release < (3, 0) else f"{release[0] + 4}.{release[1]}.0"


def typed(settings: dict[str, str]) -> dict[str, object]:
    booleans = {"true": True, "false": False}
    return {key: int(value) if value.isdigit() else booleans.get(value, value) for key, value in settings.items()}


def address(c: Cluster, node: Node, port: int) -> str:
    domain = {"properties": ".example.com", "statefulset": f".{node.pool}.kafka.svc.cluster.local"}.get(c.format, "")
    if c.shares_host(node):
        return f"{node.pool}-0{domain}:{port + 10 * node.ordinal}"
    return f"{node.pool}-{node.ordinal}{domain}:{port}"


def peer_address(c: Cluster, node: Node) -> str:
    """A ZooKeeper server's host, quorum port and election port."""
    return f"{address(c, node, 2888)}:{address(c, node, 3888).split(':')[1]}"


def common_settings(c: Cluster) -> dict[str, str]:
    """The settings that do not depend on the node, which an operator leaves to its user."""
    topics = {topic.name: topic for topic in c.topics}
    result = {"default.replication.factor": str(min(3, c.brokers))}
    for prefix, name in ("offsets.topic", OFFSETS), ("transaction.state.log", TRANSACTIONS):
        result[f"{prefix}.replication.factor"] = str(topics[name].replication)
        result[f"{prefix}.num.partitions"] = str(topics[name].partitions)
    return result | {"transaction.state.log.min.isr": str(topics[TRANSACTIONS].min_isr)} | c.settings


def node_settings(c: Cluster, node: Node) -> dict[str, str]:
    """A Kafka node's complete configuration. `cluster.id` is the one with which its storage is formatted."""
    names = {"broker": "INTERNAL", "controller": "CONTROLLER"}
    own = {names[role]: address(c, node, PORTS[role]) for role in node.roles.split(",")}
    result = {"node.id" if c.kraft else "broker.id": str(node.id), "broker.rack": node.rack}
    result["listeners"] = ",".join(f"{name}://:{own[name].split(':')[1]}" for name in own)
    result["listener.security.protocol.map"] = "INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT"
    result["log.dirs"] = "/var/lib/kafka/data"
    advertised = [name for name in own if name == "INTERNAL" or c.dynamic]
    result["advertised.listeners"] = ",".join(f"{name}://{own[name]}" for name in advertised)
    result["inter.broker.listener.name"] = "INTERNAL" if "INTERNAL" in own else ""
    voters = {v.id: address(c, v, PORTS["controller" if c.kraft else "zookeeper"]) for v in c.nodes()[: c.voters]}
    if c.kraft:
        result |= {"process.roles": node.roles, "controller.listener.names": "CONTROLLER", "cluster.id": CLUSTER_ID}
    if c.has("static"):
        result["controller.quorum.voters"] = ",".join(f"{number}@{voter}" for number, voter in voters.items())
    else:
        result["controller.quorum.bootstrap.servers" if c.kraft else "zookeeper.connect"] = ",".join(voters.values())
    result |= common_settings(c) | c.overrides.get((node.pool, node.ordinal), {})
    return {key: value for key, value in result.items() if value}
