"""Generates production clusters that follow the recommendations of Kafka's and Strimzi's documentation."""

from random import Random

from .model import OFFSETS, TRANSACTIONS, Cluster, Probe, Topic

RELEASES = [(2, 8, 2), (3, 0, 2), (3, 2, 3), (3, 3, 2), (3, 4, 1), (3, 5, 2), (3, 6, 2), (3, 7, 2), (3, 8, 1)]
RELEASES += [(3, 9, 1), (4, 0, 0), (4, 1, 1), (4, 2, 0), (4, 3, 0), (4, 4, 0)]
FIRST_KRAFT = {"strimzi": (3, 7)}  # otherwise 3.3, the first for production
FIRST_KRAFT |= dict.fromkeys(["confluent", "compose", "statefulset"], (3, 4))  # in Confluent's images
SUPERVISORS = {"properties": ["systemd", "none"], "compose": ["docker"]}
SUPERVISORS["scenario"] = ["kubernetes", "systemd", "docker", "none"]


def sound_cluster(form: str, random: Random) -> Cluster:
    mode = random.choice(["zookeeper", "dedicated", "dedicated" if form == "confluent" else "combined"])
    oldest, beyond = ((2, 8), (4, 0)) if mode == "zookeeper" else (FIRST_KRAFT.get(form, (3, 3)), (5, 0))
    release = random.choice([release for release in RELEASES if oldest <= release < beyond])
    voters = random.choice([3, 3, 5])
    c = Cluster(form, release, mode, voters, brokers=random.randint(voters if mode == "combined" else 3, 6))
    if mode == "combined" and c.has("roll"):  # an update would restart brokers of two StatefulSets at the same time
        c.brokers = voters
    c.first_id = random.choice([0, 1, 1, 11, 201]) if c.has("config") or form == "strimzi" else 0
    c.dynamic = c.kraft and release >= (3, 9) and form in ("properties", "scenario") and random.random() < 0.5
    c.broker_racks = c.voter_racks = random.choice([0, 3]) if c.has("racks") else 0
    c.profile = random.choice(["lan", "spinning_disks", "three_zones" if c.broker_racks else "small_vms"])
    c.supervisor = random.choice(SUPERVISORS.get(form, ["kubernetes"]))
    c.grace, c.min_ready = random.choice([30, 60, 120, 300]), random.choice([60, 90, 120])
    if c.has("probes") and c.supervisor == "kubernetes" and random.random() < 0.5:
        c.liveness, c.startup = Probe(0, 10, 6), Probe(0, 10, 60)
    c.settings = {"min.insync.replicas": "2"}
    for index, name in enumerate(["orders", "payments", "audit"][: random.randint(2, 3)]):
        replication = min(c.brokers, random.choice([3, 3, 4]) if index else 3)
        known_as = f"t{index}-0" if form == "scenario" else name
        c.topics.append(Topic(known_as, random.choice([6, 8, 12]), replication, random.choice([0, 2]) if index else 0))
    if c.has("internal_topics"):
        c.topics += [Topic(OFFSETS, 6, 3), Topic(TRANSACTIONS, 6, 3, 2)]
    c.place_all()
    return c
