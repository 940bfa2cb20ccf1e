"""A Helm chart is read as `helm template` renders it, and its values are refused with that command."""

import pytest
import yaml
from kubernetes_files import notes, refusal, resource, shape, write
from sound_deployments import Compose, Manifests

COMMAND = "`helm template NAME CHART --values FILE`"
VALUES = {"controller": {"replicaCount": 5}, "overrideConfiguration": {"min.insync.replicas": 2}}
ARGO = {"chart": "kafka", "repoURL": "https://charts.example", "helm": {"valuesObject": VALUES}}
RELEASES = [
    resource("argoproj.io/v1alpha1", "Application", "log", {"source": ARGO}),
    resource("argoproj.io/v1alpha1", "Application", "log", {"sources": [{"ref": "values"}, ARGO]}),
    resource("helm.toolkit.fluxcd.io/v2", "HelmRelease", "log", {"chart": {"spec": {"chart": "kafka"}}}),
    resource("source.toolkit.fluxcd.io/v1", "OCIRepository", "log", {"url": "oci://charts.example/kafka"}),
    resource("helm.cattle.io/v1", "HelmChart", "log", {"chart": "kafka"}),
]
VALUES_FILES = [VALUES, {"kafka": {"broker": {"replicaCount": 4}}}, {"cp-kafka": {"brokers": 3}}, {"kraft": {"a": 1}}]


@pytest.fixture
def assess(cli):
    return lambda *paths: cli("assess", *paths, "--only", "crash", "--seeds", 1, "--no-suggestions")


def saved(folder, files):
    path = folder / "kafka.yaml"
    path.write_text(files.text())
    return path


@pytest.mark.parametrize(
    "document", [*VALUES_FILES, *RELEASES, {"apiVersion": "v2", "name": "log", "version": "1.0.0"}]
)
def test_what_is_not_rendered_is_refused_with_the_command(cli, tmp_path, document):
    for path in (write(tmp_path, document), tmp_path):
        assert COMMAND in refusal(cli, path)


def test_values_do_not_complete_the_output_of_a_tool(cli, tmp_path):
    topics = tmp_path / "topics.txt"
    topics.write_text(
        "Topic: logs\tPartitionCount: 1\tReplicationFactor: 2\tConfigs:\n"
        "\tTopic: logs\tPartition: 0\tLeader: 4\tReplicas: 4,5\tIsr: 4,5\n"
    )
    assert COMMAND in refusal(cli, topics, write(tmp_path, VALUES))


@pytest.mark.parametrize("document", [VALUES, *RELEASES])
def test_the_sources_of_a_rendered_chart_may_lie_beside_it(assess, deployment, tmp_path, document):
    paths = saved(tmp_path, Manifests()), write(tmp_path, document)
    for inputs in (paths, [tmp_path]):
        assert shape(deployment(*inputs)) == {"broker,controller": 3}
        done = assess(*inputs)
        assert (done.returncode, "Helm values" in " ".join(done.stdout.split())) == (0, document is VALUES)


def test_values_beside_another_kind_of_deployment_withhold_a_pass(assess, tmp_path):
    assert assess(saved(tmp_path, Compose())).returncode == 0
    write(tmp_path, VALUES)
    done = assess(tmp_path)
    assert (done.returncode, "Helm values" in done.stdout) == (4, True)


@pytest.mark.parametrize(
    ("events", "is_created"),
    [("test", False), ("test-success", False), ("post-install,post-upgrade", True), ("test, post-install", True)],
)
def test_test_hooks_are_no_part_of_the_cluster(assess, deployment, tmp_path, events, is_created):
    files = Manifests()
    files.run("Job", "kafka-topics.sh --bootstrap-server kafka:9092 --create --topic smoke --replication-factor 1")
    files.documents[-1]["metadata"]["annotations"] = {"helm.sh/hook": events}
    path = saved(tmp_path, files)
    assert assess(path).returncode == (1 if is_created else 0)
    assert ("test hooks" in notes(deployment(path), "ignored")) != is_created


@pytest.mark.parametrize(("near_miss", "code"), [("KAFKA_LOGS_DIRS", 0), ("KAFKA_BROKER_SESSION_TIMEOUTS_MS", 4)])
def test_a_near_miss_is_harmless_beside_the_key_that_it_resembles(assess, tmp_path, near_miss, code):
    files = Manifests()
    files.container["env"].append({"name": near_miss, "value": "9000"})
    assert assess(saved(tmp_path, files)).returncode == code


@pytest.mark.parametrize("is_rendered", [True, False])
def test_a_migration_plan_refers_to_the_chart(cli, tmp_path, is_rendered):
    variables = {"KAFKA_BROKER_ID": "1", "KAFKA_ZOOKEEPER_CONNECT": "zk:2181"}
    container = {"image": "confluentinc/cp-kafka:7.9.1", "env": [{"name": k, "value": v} for k, v in variables.items()]}
    labels = {"app.kubernetes.io/managed-by": "Helm"} if is_rendered else {}
    spec = {"replicas": 1, "template": {"spec": {"containers": [container]}}}
    path = tmp_path / "kafka.yaml"
    path.write_text(yaml.safe_dump(resource("apps/v1", "StatefulSet", "kafka", spec, labels=labels)))
    done = cli("plan", "migration", path, "--no-runs", "--verbose")
    assert ("through the Helm chart" in " ".join(done.stdout.split())) == is_rendered, done.stderr
