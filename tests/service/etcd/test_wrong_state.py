"""A member whose data differs, or whose log replays otherwise, does not serve it unasked."""

import sys

import pytest

from benchmarks.serve.clusters import IONIAN, Cluster, until
from tests.service.etcd.clients import Client, Watch, refusal
from tests.service.etcd.test_operation import page, saved

pytestmark = pytest.mark.slow

WITH_BUG = """
from ionian.__main__ import main
from ionian.service.etcd.store.store import Store
put = Store._write
def wrong_put(store, request):
    if request.key == b"odd":
        {}
    return put(store, request)
Store._write = wrong_put
main()
"""


def with_bug(statement):
    return [sys.executable, "-c", WITH_BUG.format(statement), "serve"]


def test_a_member_that_differs_answers_only_serializable_reads_until_it_is_released(tmp_path):
    with Cluster(IONIAN, tmp_path, 3, "--election-timeout=300") as cluster:
        first, _, odd = cluster.nodes
        odd.kill()
        cluster.program = with_bug("request.value = b'wrong'")
        cluster.start(odd)
        until(odd.is_healthy)
        with Client(first.client) as right, Client(odd.client) as client, Watch(client) as watch:
            watch.create(key=b"another")
            right.Put(key=b"odd", value=b"right")
            errors = [
                refusal(watch.next),
                refusal(client.Range, key=b"odd"),
                refusal(client.Put, key=b"a"),
                refusal(saved, client),
            ]
            for code, text in errors:
                assert (code, "--on-difference report" in text) == ("UNAVAILABLE", True)
            assert client.Range(key=b"odd", serializable=True).kvs[0].value == b"wrong"
            assert "quarantined" in client.Status().errors[-1]
            check = client.channel.unary_unary("/grpc.health.v1.Health/Check")
            assert check(b"") == b"\x08\x02"  # NOT_SERVING
            assert [page(odd, path)[0] for path in ("/livez", "/readyz")] == [200, 503]
            assert right.Range(key=b"odd").kvs[0].value == b"right"
        until((tmp_path / "m3" / "raft" / "quarantined").exists)
        assert "restart it with --on-difference report" in odd.log.read_text()
        odd.kill()
        cluster.start(odd, "--on-difference=report")
        until(odd.is_healthy)
        with Client(odd.client) as client:
            assert client.Range(key=b"odd").kvs[0].value == b"wrong"
