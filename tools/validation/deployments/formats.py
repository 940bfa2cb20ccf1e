"""Each input format is a function from a cluster to the texts of its files, by name."""

import json

from .kubernetes import pod_probes, resource, spread
from .model import Cluster, Node, zone
from .operators import confluent, strimzi
from .settings import confluent_version, node_settings, peer_address, typed, version
from .yaml_text import Tree, yaml_text

ZOOKEEPER = {"tickTime": "2000", "initLimit": "10", "syncLimit": "5"}
# A scenario accepts each key only for the roles that read it. These are prefixes.
CONTROLLER_ONLY = ("eligible.", "controller.quorum.auto.", "metadata.max.idle.", "unclean.leader.election.interval.")
CONTROLLER_KEYS = (*CONTROLLER_ONLY, "controller.quorum.", "broker.", "metadata.", "min.", "unclean.", "auto.leader.")


def described_topics(c: Cluster) -> dict[str, str]:
    text = ""
    for t in (topic for topic in c.topics if topic.replicas):
        configs = f"min.insync.replicas={t.min_isr}" if t.min_isr else ""
        text += f"Topic: {t.name}\tPartitionCount: {t.partitions}\t"
        text += f"ReplicationFactor: {t.replication}\tConfigs: {configs}\n"
        for number, replicas in enumerate(t.replicas):
            ids = ",".join(map(str, replicas))
            text += f"\tTopic: {t.name}\tPartition: {number}\tLeader: {replicas[0]}\tReplicas: {ids}\tIsr: {ids}\n"
    return {"topics.txt": text}


def properties(c: Cluster) -> dict[str, str]:
    files = {f"{n.pool}-{n.ordinal}.properties": node_settings(c, n) for n in c.nodes() if n.pool != "zookeeper"}
    if not c.kraft:
        servers = {f"server.{n.id}": peer_address(c, n) for n in c.running("zookeeper")}
        files["zoo.cfg"] = ZOOKEEPER | {"dataDir": "/var/lib/zookeeper/data", "clientPort": "2181"} | servers
    texts = {name: "".join(f"{k}={v}\n" for k, v in keys.items() if k != "cluster.id") for name, keys in files.items()}
    return texts | described_topics(c)


def environment(c: Cluster, node: Node) -> dict[str, str]:
    if node.pool == "zookeeper":
        servers = ";".join(peer_address(c, server) for server in c.running("zookeeper"))
        return {"ZOOKEEPER_SERVER_ID": str(node.id), "ZOOKEEPER_CLIENT_PORT": "2181", "ZOOKEEPER_SERVERS": servers}
    names = {key: key.upper().replace(".", "_") for key in node_settings(c, node)}
    return {("" if k == "cluster.id" else "KAFKA_") + names[k]: v for k, v in node_settings(c, node).items()}


def image(c: Cluster, node: Node) -> tuple[str, str, str]:
    """The image, its start script and its data directory."""
    if node.pool == "zookeeper":
        name = f"confluentinc/cp-zookeeper:{confluent_version(min(c.release, (3, 9)))}"
        return name, "/etc/confluent/docker/run", "/var/lib/zookeeper"
    if c.kraft and c.release >= (3, 7):
        return f"apache/kafka:{version(c)}", "/etc/kafka/docker/run", "/var/lib/kafka/data"
    return f"confluentinc/cp-kafka:{confluent_version(c.release)}", "/etc/confluent/docker/run", "/var/lib/kafka/data"


def compose(c: Cluster) -> dict[str, str]:
    services: Tree = {}
    for node in c.nodes():
        name, (tag, _, data) = f"{node.pool}-{node.ordinal}", image(c, node)
        services[name] = {"image": tag, "restart": "unless-stopped", "stop_grace_period": f"{c.grace}s"}
        storage = {"tmpfs": [data]} if c.ephemeral(node) else {"volumes": [f"{name}:{data}"]}
        services[name] |= {"environment": environment(c, node)} | storage
    document = {"services": services, "volumes": {name: {} for name in services}}
    return {"compose.yaml": yaml_text(document)} | described_topics(c)


def statefulset(c: Cluster) -> dict[str, str]:
    documents = []
    for pool, nodes in c.pools().items():
        (tag, start, data), labels = image(c, nodes[0]), {"app": pool}
        variables = [environment(c, node) for node in nodes]
        shared = {k: v for k, v in variables[0].items() if all(other.get(k) == v for other in variables)}
        own = [" ".join(f"{k}='{v}'" for k, v in each.items() if k not in shared) for each in variables]
        cases = "".join(f"  {ordinal}) export {words} ;;\n" for ordinal, words in enumerate(own) if words)
        script = f'case "${{HOSTNAME##*-}}" in\n{cases}esac\nexec {start}\n'
        container: Tree = {"name": pool, "image": tag, "command": ["bash", "-c", script], **pod_probes(c, nodes[0])}
        container["env"] = [{"name": name, "value": value} for name, value in shared.items()]
        container["volumeMounts"] = [{"name": "data", "mountPath": data}]
        pod = {"terminationGracePeriodSeconds": c.grace, "affinity": spread(nodes, labels), "containers": [container]}
        spec: Tree = {"serviceName": pool, "replicas": len(nodes), "selector": {"matchLabels": labels}}
        spec |= {"podManagementPolicy": c.pod_management, "minReadySeconds": c.min_ready}
        if c.max_unavailable > 1:
            spec["updateStrategy"] = {"type": "RollingUpdate", "rollingUpdate": {"maxUnavailable": c.max_unavailable}}
        if c.ephemeral(nodes[0]):
            pod["volumes"] = [{"name": "data", "emptyDir": {}}]
        else:
            claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "100Gi"}}}
            spec["volumeClaimTemplates"] = [{"metadata": {"name": "data"}, "spec": claim}]
        spec["template"] = {"metadata": {"labels": labels}, "spec": pod}
        service = {"clusterIP": "None", "publishNotReadyAddresses": c.publish_not_ready, "selector": labels}
        documents += [resource("v1", "Service", pool, service), resource("apps/v1", "StatefulSet", pool, spec)]
    return {"kafka.yaml": yaml_text(*documents)} | described_topics(c)


def scenario(c: Cluster) -> dict[str, str]:
    def target(node: Node) -> str:
        return f"{node.pool}:{node.ordinal + 1}"

    def group(count: int, racks: int) -> Tree:
        return {"count": count} | ({"racks": [zone(i, racks) for i in range(racks)]} if racks else {})

    supervision: Tree = {"manager": c.supervisor, "grace": f"{c.grace}s"}
    for name, p in ("liveness_probe", c.liveness), ("startup_probe", c.startup):
        if p:
            supervision[name] = dict(initial_delay=f"{p.delay}s", period=f"{p.period}s", failure_threshold=p.failures)
    voters, brokers = group(c.voters, c.voter_racks), group(c.brokers, c.broker_racks)
    brokers["config"] = typed({key: value for key, value in c.settings.items() if not key.startswith(CONTROLLER_ONLY)})
    if c.kraft:
        config = {key: value for key, value in c.settings.items() if key.startswith(CONTROLLER_KEYS)}
        voters |= {"kraft_version": int(c.dynamic), "config": typed(config)}
    cluster: Tree = {"controllers" if c.kraft else "zookeeper": voters, "brokers": brokers}
    cluster["combined"] = c.mode == "combined"
    cluster["topics"] = [
        {"partitions": t.partitions, "replication": t.replication, "min_insync_replicas": t.min_isr} for t in c.topics
    ]
    cluster["nodes"] = {f"{pool}:{i + 1}": {"cluster_id": own["cluster.id"]} for (pool, i), own in c.overrides.items()}
    if c.supervisor != "none":
        cluster["supervision"] = supervision
    if c.shared_host:
        cluster["machines"] = [{"nodes": [target(node) for node in c.nodes() if c.shares_host(node)], "cores": 16}]
    if c.ephemeral_voters:
        cluster["ephemeral"] = "coordinators"
    document: Tree = {"version": 1, "description": "A generated cluster.", "duration": "60s", "cluster": cluster}
    document["coordination"] = "kraft" if c.kraft else "zookeeper"
    document["workload"] = [{"clients": {"producers": 1, "consumers": 1, "acks": c.acks}}]
    return {"cluster.json": json.dumps(document | {"kafka": version(c)}, indent=1) + "\n"}


FORMATS = {write.__name__: write for write in (properties, compose, statefulset, strimzi, confluent, scenario)}


def options(c: Cluster) -> list[str]:
    """The options of `kraftsim assess` for the parts of the cluster that its files do not state."""
    values = {"/profile": c.profile}
    if c.format == "properties":
        values["/kafka"] = version(c)
        if c.supervisor != "none":
            values["/cluster/supervision/manager"] = c.supervisor
    return [word for pointer, value in values.items() for word in ("--set", f"{pointer}={value}")]
