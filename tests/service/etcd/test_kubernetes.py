"""Kubernetes' API server keeps its objects on three members.

The test runs this file as a program, in namespaces of its own. Their only network is loopback, and
all their processes end with it.

It needs conda-forge's `kubernetes-server` and `kubernetes-client`. It tries `kubectl apply`,
paginated lists, consistent lists from the watch cache, streamed lists, watches, a custom resource,
an object of 900 kB, compaction, a killed leader, and a restart of everything.
"""

import json
import os
import re
import secrets
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import trustme

from benchmarks.serve.clusters import IONIAN, PATIENCE, Cluster, environment, until

PROGRAMS = os.environ.get("IONIAN_KUBERNETES")
API_SERVER = shutil.which("kube-apiserver", path=PROGRAMS)
KUBECTL = shutil.which("kubectl", path=PROGRAMS)
NO_KUBERNETES = (
    "Kubernetes is missing: micromamba create -p DIR -c conda-forge kubernetes-server "
    "kubernetes-client; set IONIAN_KUBERNETES=DIR/bin"
)
ISOLATED = [
    *("unshare", "--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child"),
    *("sh", "-c", 'ip link set lo up && exec "$@"', "sh"),
]
SPACE = "/api/v1/namespaces/trial"
KINDS = {"configmaps": "ConfigMap", "secrets": "Secret"}
"""The API server caches the first. Each list and watch of the second reaches a member."""
NAMES = [f"object-{number:03}" for number in range(120)]
WIDGETS = {
    "group": "ionian.test",
    "scope": "Namespaced",
    "names": {"plural": "widgets", "kind": "Widget"},
    "versions": [
        {
            "name": "v1",
            "served": True,
            "storage": True,
            "schema": {
                "openAPIV3Schema": {"type": "object", "properties": {"size": {"type": "integer"}}}
            },
        }
    ],
}


@pytest.mark.long
@pytest.mark.skipif(not (API_SERVER and KUBECTL), reason=NO_KUBERNETES)
def test_kubernetes(tmp_path):
    if not shutil.which("unshare") or subprocess.call([*ISOLATED, "true"]):
        pytest.skip("it needs unshare, ip, and the right to make namespaces")
    subprocess.run(
        [*ISOLATED, sys.executable, "-m", "tests.service.etcd.test_kubernetes"],
        cwd=tmp_path,
        env=environment() | {"HOME": str(tmp_path), "KUBECONFIG": os.devnull},
        timeout=10 * PATIENCE,
        check=True,
    )


def thing(kind, name, version="v1", **fields):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **fields}


def names(objects):
    return [each["metadata"]["name"] for each in objects]


class Kubernetes:
    def __init__(self, cluster):
        self.cluster = cluster
        authority = trustme.CA()
        issued = authority.issue_cert("127.0.0.1")
        authority.cert_pem.write_to_path("ca.pem")
        issued.cert_chain_pems[0].write_to_path("cert.pem")
        issued.private_key_pem.write_to_path("key.pem")
        token = secrets.token_hex()
        Path("tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
        self.command = [
            *(KUBECTL, "--server=https://127.0.0.1:6443", "--certificate-authority=ca.pem"),
            *(f"--token={token}", "--namespace=trial"),
        ]

    def start(self, compaction):
        flags = {
            "etcd-servers": ",".join(f"http://{node.client}" for node in self.cluster.nodes),
            "etcd-compaction-interval": compaction,
            "watch-cache-sizes": "secrets#0",
            "bind-address": "127.0.0.1",
            "advertise-address": "127.0.0.1",
            "endpoint-reconciler-type": "none",
            "tls-cert-file": "cert.pem",
            "tls-private-key-file": "key.pem",
            "token-auth-file": "tokens.csv",
            "authorization-mode": "RBAC",
            "service-account-issuer": "https://127.0.0.1:6443",
            "service-account-key-file": "key.pem",
            "service-account-signing-key-file": "key.pem",
        }
        command = [API_SERVER, *(f"--{name}={value}" for name, value in flags.items())]
        with open("apiserver.log", "ab") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log)
        until(self.is_ready)

    def is_ready(self):
        with pytest.raises(subprocess.TimeoutExpired):  # else see apiserver.log
            self.process.wait(1)
        return self.kubectl("get", "--raw=/readyz") == "ok"

    def kubectl(self, *words, typed=None):
        command = [*self.command, *words]
        done = subprocess.run(command, input=typed, capture_output=True, text=True, check=False)
        if done.returncode:
            raise OSError(done.stderr)
        return done.stdout

    def apply(self, *items):
        listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        return self.kubectl("apply", "--server-side", "--validate=false", "-f-", typed=listed)

    def get(self, path):
        return json.loads(self.kubectl("get", f"--raw={SPACE}/{path}"))

    def watch(self, kind, query):
        command = [*self.command, "get", f"--raw={SPACE}/{kind}?watch=1&{query}"]
        return map(json.loads, subprocess.Popen(command, stdout=subprocess.PIPE).stdout)

    def everything(self):
        return json.loads(self.kubectl("get", "configmaps,secrets,widgets", "-ojson"))["items"]


def pages_keep_their_revision(kubernetes):
    for plural, kind in KINDS.items():
        kubernetes.apply(*(thing(kind, name) for name in NAMES))
        page = kubernetes.get(f"{plural}?limit=50")
        assert page["metadata"]["remainingItemCount"] == 70
        kubernetes.kubectl("delete", plural, NAMES[-1])
        kubernetes.apply(thing(kind, "very-late"))
        found = names(page["items"])
        while token := page["metadata"].get("continue"):
            page = kubernetes.get(f"{plural}?limit=50&continue={token}")
            found += names(page["items"])
        assert found == NAMES


def lists_come_from_the_cache(kubernetes):
    """After an unrelated write, only a progress notification tells the cache that it is fresh."""

    def served_by_cache():
        labels = 'fallback="false",.*resource="configmaps",success="true"'
        pattern = rf"apiserver_watch_cache_consistent_read_total{{{labels}}} (\d+)"
        return sum(map(int, re.findall(pattern, kubernetes.kubectl("get", "--raw=/metrics"))))

    def lists_consistently():  # on a busy machine, the API server may give up waiting
        before = served_by_cache()
        kubernetes.apply(thing("Secret", secrets.token_hex(4)))
        assert names(kubernetes.get("configmaps")["items"]) == expected
        return served_by_cache() > before

    expected = [*NAMES[:-1], "very-late"]
    until(lists_consistently)
    kubernetes.apply(thing("Secret", "another"))
    query = "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"
    stream = kubernetes.watch("configmaps", query)
    assert sorted(names(next(stream)["object"] for _ in expected)) == expected
    assert next(stream)["object"]["metadata"]["annotations"]["k8s.io/initial-events-end"] == "true"


def custom_and_large_objects_are_kept(kubernetes):
    kind, version = "CustomResourceDefinition", "apiextensions.k8s.io/v1"
    kubernetes.apply(thing(kind, "widgets.ionian.test", version, spec=WIDGETS))
    until(lambda: kubernetes.apply(thing("Widget", "one", "ionian.test/v1", size=1)))
    kubernetes.apply(thing("Widget", "one", "ionian.test/v1", size=2))
    assert kubernetes.kubectl("get", "widget", "one", "-ojsonpath={.size}") == "2"
    data = {"text": "x" * 900_000}
    kubernetes.apply(thing("ConfigMap", "large", data=data))
    assert kubernetes.get("configmaps/large")["data"] == data


def watches_outlive_the_leader(kubernetes):
    revision = kubernetes.get("secrets?limit=1")["metadata"]["resourceVersion"]
    watches = [kubernetes.watch(plural, f"resourceVersion={revision}") for plural in KINDS]

    def write(name):
        until(lambda: kubernetes.apply(*(thing(kind, name) for kind in KINDS.values())))
        for watch in watches:
            event = next(watch)
            assert (event["type"], event["object"]["metadata"].get("name")) == ("ADDED", name)

    write("before")
    kubernetes.cluster.leader().kill()
    write("after")


def everything_restarts(kubernetes):
    cluster = kubernetes.cluster
    before = kubernetes.everything()
    kubernetes.process.kill()
    kubernetes.process.wait()
    for node in cluster.nodes:
        node.kill()
    for node in cluster.nodes:
        cluster.start(node)
    for node in cluster.nodes:
        until(node.is_healthy)
    kubernetes.start(compaction="3s")
    assert until(kubernetes.everything) == before


def a_compaction_ends_old_pages(kubernetes):
    page = kubernetes.get("secrets?limit=1")["metadata"]
    nodes = kubernetes.cluster.nodes
    compacted = "etcd_debugging_mvcc_compact_revision"
    until(lambda: all(node.metric(compacted) > int(page["resourceVersion"]) for node in nodes))
    with pytest.raises(OSError, match="Expired"):
        kubernetes.get(f"secrets?limit=1&continue={page['continue']}")


def main():
    # Watches end after three election timeouts without a leader, and a busy machine elects slowly.
    with Cluster(IONIAN, Path.cwd(), 3, "--election-timeout=2000") as cluster:
        kubernetes = Kubernetes(cluster)
        kubernetes.start(compaction="0")
        kubernetes.apply(thing("Namespace", "trial"))
        pages_keep_their_revision(kubernetes)
        lists_come_from_the_cache(kubernetes)
        custom_and_large_objects_are_kept(kubernetes)
        watches_outlive_the_leader(kubernetes)
        everything_restarts(kubernetes)
        a_compaction_ends_old_pages(kubernetes)
        assert not any("Traceback" in node.log.read_text() for node in cluster.nodes)


if __name__ == "__main__":
    main()
