"""Deployments that pass an assessment, in several formats, for tests to add something to."""

import yaml

DATA = "/var/lib/kafka/data"
START = "export KAFKA_NODE_ID=${HOSTNAME##*-} KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://$HOSTNAME.kafka:9092\n"
RUN = "exec /etc/kafka/docker/run\n"


def variables(suffix=""):
    return {
        "CLUSTER_ID": "q1Sh-9_ISia_zwGINzRvyQ",
        "KAFKA_PROCESS_ROLES": "broker,controller",
        "KAFKA_CONTROLLER_QUORUM_VOTERS": ",".join(f"{i}@kafka-{i}{suffix}:9093" for i in range(3)),
        "KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://:9093",
        "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
        "KAFKA_LOG_DIRS": DATA,
        "KAFKA_DEFAULT_REPLICATION_FACTOR": "3",
        "KAFKA_MIN_INSYNC_REPLICAS": "2",
    }


class Manifests:
    """A sound StatefulSet, and the places at which something can be added to it."""

    def __init__(self):
        self.mount = {"name": "data", "mountPath": DATA}
        self.container = {
            "name": "kafka",
            "image": "apache/kafka:4.1.1",
            "command": ["bash", "-c", START + RUN],
            "env": [{"name": name, "value": value} for name, value in variables(".kafka").items()],
            "readinessProbe": {"tcpSocket": {"port": 9092}, "initialDelaySeconds": 120},
            "volumeMounts": [self.mount],
        }
        self.pod = {"containers": [self.container]}
        self.spec = {"serviceName": "kafka", "replicas": 3, "podManagementPolicy": "Parallel"}
        self.spec |= {"template": {"spec": self.pod}, "volumeClaimTemplates": [{"metadata": {"name": "data"}}]}
        self.documents = [{"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "kafka"}}]
        self.documents[0]["spec"] = self.spec

    def run(self, place, script):
        command = ["sh", "-c", script]
        other = {"name": "extra", "image": "busybox", "command": command, "volumeMounts": [dict(self.mount)]}
        claim = {"name": "data", "persistentVolumeClaim": {"claimName": "data-kafka-1"}}
        job = {"template": {"spec": {"containers": [other], "volumes": [claim]}}}
        if place == "start":
            self.container["command"][2] = f"{START}{script}\n{RUN}"
        elif place in ("initContainers", "containers"):
            self.pod.setdefault(place, []).append(other)
        elif place in ("postStart", "preStop"):
            self.container["lifecycle"] = {place: {"exec": {"command": command}}}
        else:
            spec = job if place == "Job" else {"jobTemplate": {"spec": job}}
            self.documents.append({"apiVersion": "batch/v1", "kind": place, "metadata": {"name": "x"}, "spec": spec})

    def replace_volume(self, source):
        del self.spec["volumeClaimTemplates"]
        self.pod["volumes"] = [{"name": "data"} | source]

    def text(self):
        return yaml.safe_dump_all(self.documents)

    PLACES = ("start", "initContainers", "containers", "postStart", "preStop", "Job", "CronJob")


class Compose:
    def __init__(self):
        self.services = {
            f"kafka-{i}": {
                "image": "apache/kafka:4.1.1",
                "volumes": [f"data{i}:{DATA}"],
                "environment": variables()
                | {"KAFKA_NODE_ID": str(i), "KAFKA_ADVERTISED_LISTENERS": f"PLAINTEXT://kafka-{i}:9092"},
            }
            for i in range(3)
        }
        self.volumes = {f"data{i}": {} for i in range(3)}

    def run(self, place, script):
        script = script.replace("$", "$$")
        node, command = self.services["kafka-1"], ["sh", "-c", script]
        if place == "start":
            node["command"] = ["sh", "-c", f"{script}\n{RUN}"]
        elif place == "healthcheck":
            node[place] = {"test": ["CMD-SHELL", script]}
        elif place in ("post_start", "pre_stop"):
            node[place] = [{"command": command}]
        else:
            shared = {"volumes": [f"data1:{DATA}"], "volumes_from": ["kafka-1"]}
            self.services["extra"] = {"image": "alpine", "command": command, place: shared[place]}

    def text(self):
        return yaml.safe_dump({"services": self.services, "volumes": self.volumes})

    PLACES = ("start", "healthcheck", "post_start", "pre_stop", "volumes", "volumes_from")


class Strimzi:
    def __init__(self):
        self.kafka = {"version": "4.1.1", "config": {"default.replication.factor": 3, "min.insync.replicas": 2}}
        self.pool = {"replicas": 3, "roles": ["controller", "broker"], "storage": {"type": "persistent-claim"}}
        self.documents = []
        self.add("Kafka", "shop", {"kafka": self.kafka})
        self.add("KafkaNodePool", "nodes", self.pool)
        self.add("KafkaTopic", "orders", {"partitions": 3, "replicas": 3})

    def add(self, kind, name, spec):
        metadata = {"name": name, "labels": {"strimzi.io/cluster": "shop"}}
        self.documents.append(
            {"apiVersion": "kafka.strimzi.io/v1beta2", "kind": kind, "metadata": metadata, "spec": spec}
        )

    def text(self):
        return yaml.safe_dump_all(self.documents)


class Confluent:
    """Confluent for Kubernetes."""

    def __init__(self):
        self.controller = {"replicas": 3, "oneReplicaPerNode": True}
        self.kafka = {"replicas": 3, "dependencies": {"kRaftController": {"clusterRef": {"name": "quorum"}}}}

    def text(self):
        return yaml.safe_dump_all(
            {"apiVersion": "platform.confluent.io/v1beta1", "kind": kind, "metadata": {"name": name}, "spec": spec}
            for kind, name, spec in [("KRaftController", "quorum", self.controller), ("Kafka", "shop", self.kafka)]
        )
