"""Clients behind real HAProxy and nginx, which run as child processes on loopback."""

import csv
import json
import os
import shutil
import subprocess
from contextlib import ExitStack
from dataclasses import replace

import pytest

from benchmarks.serve.clusters import PATIENCE, fetch, until
from ionian.service.replica.testing.ports import reserve_address
from tests.service.etcd.clients import Client, Watch, etcdctl, needs_etcd, refusal
from tests.service.etcd.raw import WATCHERS

pytestmark = pytest.mark.slow

HAPROXY = """
global
    maxconn 100
    nbthread 1
defaults
    mode http
    option abortonclose
    timeout connect 2m
    timeout client 2m
    timeout server 2m
listen grpc
    bind {grpc} proto h2
    option httpchk GET /readyz
    server member {member} proto h2 check check-proto h2
listen json
    bind {http}
    stats uri /stats
    option httpchk GET /health
    server member {member} check
backend default-probe
    option httpchk
    server member {member} check
"""
NGINX = """
daemon off;
master_process off;
pid nginx.pid;
events {{ }}
http {{
    access_log off;
    client_body_temp_path body;
    proxy_temp_path proxy;
    fastcgi_temp_path fastcgi;
    uwsgi_temp_path uwsgi;
    scgi_temp_path scgi;
    client_max_body_size 0;
    upstream the_members {{ server {member}; keepalive 4; }}
    server {{
        listen {grpc} http2;
        location / {{ grpc_pass grpc://the_members; }}
    }}
    server {{
        listen {http};
        location / {{ proxy_pass http://{member}; proxy_buffering off; }}
    }}
}}
"""
PROXIES = {
    "haproxy": (HAPROXY, ["-db", "-f", "config"]),
    "nginx": (NGINX, ["-p", ".", "-e", "stderr", "-c", "config"]),
}


@pytest.fixture(scope="module", params=PROXIES)
def proxy(request, node, tmp_path_factory):
    """The member, with the addresses of its proxy."""
    name = request.param
    program = shutil.which(name, path=f"{os.environ['PATH']}:/usr/sbin")
    if program is None:
        pytest.skip(f"{name} is missing; on Debian: apt-get install {name}")
    config, flags = PROXIES[name]
    root = tmp_path_factory.mktemp(name)
    with ExitStack() as opened:
        grpc, http = reserve_address(opened), reserve_address(opened)
        (root / "config").write_text(config.format(grpc=grpc, http=http, member=node.client))
        process = opened.enter_context(subprocess.Popen([program, *flags], cwd=root))
        opened.callback(process.kill)
        proxy = replace(node, name=name, client=grpc, http=http, process=process)
        until(proxy.is_healthy)
        yield proxy


def test_grpc(proxy, node):
    value = bytes(range(251)) * 4000
    with Client(proxy.client) as client, Watch(client) as lasting:
        lasting.create(key=b"a")
        for _ in range(250):
            with Watch(client) as short:
                short.create(key=b"b")
        client.Put(key=b"a", value=value)
        assert lasting.events(1)[0].kv.value == client.Range(key=b"a").kvs[0].value == value
        assert refusal(client.Put) == ("INVALID_ARGUMENT", "etcdserver: key is not provided")
        assert client.renew(client.LeaseGrant(TTL=500).ID)[0].TTL == 500
        check = client.channel.unary_unary("/grpc.health.v1.Health/Check")
        assert check(b"", timeout=PATIENCE) == b"\x08\x01"
    until(lambda: node.metric(WATCHERS) == 0)


def test_json(proxy, node):
    with fetch(f"http://{proxy.http}/v3/watch", b'{"create_request": {"key": "Yw=="}}') as watch:
        assert json.loads(watch.readline())["result"]["created"]
        fetch(f"http://{proxy.http}/v3/kv/put", b'{"key": "Yw=="}').close()
        assert json.loads(watch.readline())["result"]["events"][0]["kv"]["key"] == "Yw=="
    until(lambda: node.metric(WATCHERS) == 0)


@needs_etcd
def test_etcdctl(proxy, tmp_path):
    assert etcdctl(proxy.client, "lock", "job", "echo", "held") == "held\n"
    assert "Snapshot saved" in etcdctl(proxy.client, "snapshot", "save", tmp_path / "backup")


@pytest.mark.parametrize("proxy", ["haproxy"], indirect=True)
def test_the_probes_of_haproxy(proxy):
    def codes():
        with fetch(f"http://{proxy.http}/stats;csv") as page:
            rows = csv.DictReader(page.read().decode().splitlines())
        probes = [row for row in rows if row["svname"] == "member"]
        # HAProxy marks a probe that is under way with a star, and shows the code 0 for it.
        is_running = any(probe["check_status"].startswith("*") for probe in probes)
        found = [probe["check_code"] for probe in probes]
        return not is_running and all(found) and found

    assert until(codes) == ["200"] * 3
