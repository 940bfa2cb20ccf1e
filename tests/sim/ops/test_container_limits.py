"""A cluster does not pass if its heap exceeds the memory limit, or if it cannot write to its log directories."""

import pytest
from sound_deployments import DATA, Compose, Confluent, Manifests, Strimzi


def limits(memory):
    return {"limits": {"memory": memory}}


def compose(heap, **attributes):
    files = Compose()
    files.services["kafka-1"] |= attributes
    if heap:
        files.services["kafka-1"]["environment"]["KAFKA_HEAP_OPTS"] = heap
    return files


def stateful_set(heap):
    files = Manifests()
    files.container["env"].append({"name": "KAFKA_HEAP_OPTS", "value": heap})
    files.container["resources"] = limits("2Gi")
    return files


def strimzi(kafka, pool):
    files = Strimzi()
    files.kafka |= kafka
    files.pool |= pool
    return files


def confluent(heap):
    files = Confluent()
    files.kafka |= {"configOverrides": {"jvm": [heap]}, "podTemplate": {"resources": limits("2Gi")}}
    return files


WITH_HEAP = {
    "mem_limit": lambda size: compose(f"-Xmx{size}", mem_limit="2g"),
    "deploy": lambda size: compose(f"-Xmx8g -XX:MaxHeapSize={size}", deploy={"resources": limits("1.5GB")}),
    "StatefulSet": lambda size: stateful_set(f"-Xms{size}"),
    "Strimzi": lambda size: strimzi({"jvmOptions": {"-Xmx": size}}, {"resources": limits("2Gi")}),
    "node pool": lambda size: strimzi(
        {"jvmOptions": {"-Xmx": "8g"}, "resources": limits("2G")}, {"jvmOptions": {"-Xmx": size}}
    ),
    "Confluent": lambda size: confluent(f"-Xmx{size}"),
}


@pytest.fixture
def weaknesses(imported, write):
    return lambda files: str(imported(write("kafka.yaml", files.text()))[0]["deployment"].get("weaknesses"))


@pytest.mark.parametrize("place", WITH_HEAP)
@pytest.mark.parametrize(("size", "fits"), [("1024m", True), ("2G", False)])
def test_the_heap_must_fit_in_the_memory_limit(place, size, fits, weaknesses):
    assert ("memory limit" not in weaknesses(WITH_HEAP[place](size))) == fits


@pytest.mark.parametrize(("limit", "fits"), [("512m", False), ("2g", True), (0, True), ("${LIMIT:?}", True)])
def test_the_default_heap_counts(limit, fits, weaknesses):
    assert ("memory limit" not in weaknesses(compose(None, mem_limit=limit))) == fits


def test_a_heap_above_the_limit_is_inconclusive(cli, write):
    path = write("kafka.yaml", stateful_set("-Xmx4g").text())
    done = cli("assess", path, "--seeds", 1, "--no-suggestions", "--only", "crash")
    assert (done.returncode, "heap of 4096 MiB" in done.stdout) == (4, True)


@pytest.mark.parametrize("spelling", ["true", "True", "yes"])
def test_every_spelling_of_read_only_counts(spelling, weaknesses):
    files = Manifests()
    files.mount["readOnly"] = True
    text = files.text().replace("readOnly: true", f"readOnly: {spelling}")
    files.text = lambda: text
    assert "read-only volume" in weaknesses(files)


@pytest.mark.parametrize("modes", [["ReadOnlyMany"], ["ReadOnlyMany", "ReadWriteOnce"]])
def test_a_claim_must_allow_writes(modes, weaknesses):
    files = Manifests()
    files.spec["volumeClaimTemplates"][0]["spec"] = {"accessModes": modes}
    assert ("read-only volume" in weaknesses(files)) == (len(modes) == 1)


@pytest.mark.parametrize("has_volume", [True, False])
def test_a_read_only_root_needs_a_volume(has_volume, weaknesses):
    path = DATA if has_volume else "/other"
    pods = Manifests()
    pods.container["securityContext"] = {"readOnlyRootFilesystem": True}
    pods.mount["mountPath"] = path
    for files in (pods, compose(None, read_only=True, volumes=[f"data1:{path}"])):
        assert ("read-only root" not in weaknesses(files)) == has_volume
