"""npm's etcd3 runs an election and a lock. Its protobuf.js decodes unlike Go and Python."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from benchmarks.serve.clusters import ETCD, IONIAN, PATIENCE, Cluster, environment
from tests.service.etcd.clients import needs_etcd

pytestmark = pytest.mark.slow

SCRIPT = Path(__file__).with_name("node_client.js")
NO_NODE = "node is missing; on Debian: apt-get install nodejs npm"
NO_ETCD3 = "etcd3 is missing: npm install --prefix DIR etcd3@1.1.2; set NODE_PATH=DIR/node_modules"


def missing():
    """What to install; empty if the client can run."""
    if not shutil.which("node"):
        return NO_NODE
    command = ["node", "--eval", "require.resolve('etcd3')"]
    found = subprocess.run(
        command, cwd=SCRIPT.parent, capture_output=True, timeout=PATIENCE, check=False
    )
    return NO_ETCD3 if found.returncode else ""


@pytest.fixture(scope="module", autouse=True)
def installed():
    if advice := missing():
        if os.environ.get("IONIAN_NEEDS_NODE"):  # `.ci/run` sets it, so that no skip passes there
            pytest.fail(advice)
        pytest.skip(advice)


# etcd is the control: it shows that the expected logs are right.
@pytest.fixture(params=[pytest.param(ETCD, marks=needs_etcd), IONIAN], ids=["etcd", "ionian"])
def address(request, tmp_path):
    with Cluster(request.param, tmp_path, 1) as cluster:
        yield cluster.nodes[0].client


def run(address, scenario):
    command = ["node", SCRIPT, address, scenario]
    return json.loads(subprocess.check_output(command, env=environment(), timeout=PATIENCE))


def test_an_election_has_one_leader_at_a_time(address):
    assert run(address, "election") == [
        *("a leads", "b waits", "c waits"),
        *("a resigns", "b leads"),
        *("b resigns", "c leads"),
        "c resigns",
    ]


def test_a_lock_has_one_holder_and_growing_tokens(address):
    assert run(address, "lock") == [
        "a holds at revision 2",
        "b is refused",
        "b holds at revision 4",
    ]
