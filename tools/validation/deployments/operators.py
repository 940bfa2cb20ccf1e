"""The formats in which an operator configures the nodes and creates the topics."""

from .kubernetes import ZONE, resource, spread
from .model import Cluster, Topic
from .settings import common_settings, confluent_version, typed, version
from .yaml_text import Tree, yaml_text


def declared_topics(c: Cluster) -> list[tuple[Topic, Tree]]:
    """The topics with their configuration. Kafka creates the internal ones itself."""
    topics = [topic for topic in c.topics if not topic.name.startswith("__")]
    return [(t, {"min.insync.replicas": str(t.min_isr)} if t.min_isr else {}) for t in topics]


def strimzi(c: Cluster) -> dict[str, str]:
    api, labels = "kafka.strimzi.io/v1beta2", {"strimzi.io/cluster": "shop"}
    kafka: Tree = {"version": version(c), "config": typed(common_settings(c))}
    kafka["listeners"] = [{"name": "plain", "port": 9092, "type": "internal", "tls": False}]
    kafka["rack"] = {"topologyKey": ZONE} if c.broker_racks else None
    spec, documents = {"kafka": kafka}, []
    for name, nodes in c.pools().items():
        storage = {"type": "ephemeral"} if c.ephemeral(nodes[0]) else {"type": "persistent-claim", "size": "100Gi"}
        selector = {"strimzi.io/name": "shop-zookeeper" if name == "zookeeper" else "shop-kafka"}
        pod = {"terminationGracePeriodSeconds": c.grace, "affinity": spread(nodes, selector)}
        pool: Tree = {"replicas": len(nodes), "storage": storage, "template": {"pod": pod}}
        if c.kraft:
            document = resource(api, "KafkaNodePool", name, pool | {"roles": nodes[0].roles.split(",")}, labels=labels)
            documents.append(document | {"status": {"nodeIds": [node.id for node in nodes]}})
        else:
            spec.setdefault("kafka" if name == "broker" else name, {}).update(pool)
    for topic, config in declared_topics(c):
        size = {"partitions": topic.partitions, "replicas": topic.replication, "config": config}
        documents.append(resource(api, "KafkaTopic", topic.name, size, labels=labels))
    annotations = {"strimzi.io/kraft": "enabled", "strimzi.io/node-pools": "enabled"} if c.kraft else {}
    return {"kafka.yaml": yaml_text(resource(api, "Kafka", "shop", spec, annotations=annotations), *documents)}


def confluent(c: Cluster) -> dict[str, str]:
    api, documents = "platform.confluent.io/v1beta1", []
    for name, nodes in c.pools().items():
        kind = {"zookeeper": "Zookeeper", "controller": "KRaftController", "broker": "Kafka"}[name]
        image = f"confluentinc/cp-{'zookeeper' if name == 'zookeeper' else 'server'}:{confluent_version(c.release)}"
        spec: Tree = {"replicas": len(nodes), "image": {"application": image}, "dataVolumeCapacity": "100Gi"}
        spec["podTemplate"] = {"terminationGracePeriodSeconds": c.grace, "affinity": spread(nodes, {"app": name})}
        if name != "zookeeper":
            spec["configOverrides"] = {"server": [f"{key}={value}" for key, value in common_settings(c).items()]}
        if name == "broker":
            spec["rackAssignment"] = {"nodeLabels": [ZONE]} if c.broker_racks else None
            kraft: Tree = {"kRaftController": {"clusterRef": {"name": "controller"}}}
            spec["dependencies"] = kraft if c.kraft else {"zookeeper": {"endpoint": "zookeeper.kafka.svc:2181"}}
        documents.append(resource(api, kind, name, spec))
    for topic, config in declared_topics(c):
        size = {"partitionCount": topic.partitions, "replicas": topic.replication, "configs": config}
        documents.append(resource(api, "KafkaTopic", topic.name, size))
    return {"kafka.yaml": yaml_text(*documents)}
