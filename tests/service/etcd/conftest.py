"""One member for the tests that need no fresh one."""

import pytest

from benchmarks.serve.clusters import IONIAN, Cluster
from tests.service.etcd.clients import EVERYTHING, Client


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Cluster(IONIAN, tmp_path_factory.mktemp("serve"), 1) as cluster:
        yield cluster.nodes[0]
        assert "Traceback" not in cluster.nodes[0].log.read_text()


@pytest.fixture
def client(node):
    with Client(node.client) as client:
        client.DeleteRange(**EVERYTHING)
        yield client
