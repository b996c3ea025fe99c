"""Patroni runs Debian's PostgreSQL on three members, through the JSON gateway."""

import importlib.util
import json
import os
import pwd
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path

import psutil
import pytest

from benchmarks.serve.clusters import IONIAN, Cluster, environment, fetch, until
from ionian.service.replica.testing.ports import reserve_address
from tests.service.etcd.clients import Client

INITDB = max(Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=None)
TTL = 20

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(
        INITDB is None, reason="PostgreSQL is missing; on Debian: apt-get install postgresql"
    ),
    pytest.mark.skipif(
        not importlib.util.find_spec("patroni"),
        reason="Patroni is missing: pip install -e '.[patroni]'",
    ),
]

# PostgreSQL refuses root. Python may be in root's own folder, so the other user keeps the right to
# read.
IS_ROOT = os.geteuid() == 0
NOBODY = pwd.getpwnam("nobody")
AS_NOBODY = [
    *("setpriv", f"--reuid={NOBODY.pw_uid}", f"--regid={NOBODY.pw_gid}", "--clear-groups"),
    *("--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search"),
]


class Database:
    """Patroni and its PostgreSQL."""

    def __init__(self, name, root, cluster, opened):
        self.name = name
        self.api = reserve_address(opened)
        self.address = reserve_address(opened)
        self.data = root / name
        user = {"username": "postgres", "password": "secret"}
        settings = {
            "scope": "demo",
            "name": name,
            "restapi": {"listen": self.api, "connect_address": self.api},
            "etcd3": {"hosts": [node.http for node in cluster.nodes]},
            "bootstrap": {
                "dcs": {"ttl": TTL, "loop_wait": 2, "retry_timeout": 9},
                "initdb": ["no-sync", {"locale": "C"}, {"encoding": "UTF8"}],
            },
            "postgresql": {
                "listen": self.address,
                "connect_address": self.address,
                "data_dir": str(self.data),
                "bin_dir": str(INITDB.parent),
                "pgpass": str(root / f"{name}.pgpass"),
                "authentication": {
                    "superuser": user,
                    "replication": user | {"username": "replicator"},
                },
                "parameters": {"unix_socket_directories": ""},
                "pg_hba": [
                    "host all all 127.0.0.1/32 md5",
                    "host replication all 127.0.0.1/32 md5",
                ],
            },
            "watchdog": {"mode": "off"},
        }
        file = root / f"{name}.yaml"
        file.write_text(json.dumps(settings))
        self.log = cluster.root / f"{name}.log"
        command = [*(AS_NOBODY if IS_ROOT else []), sys.executable, "-m", "patroni", file]
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                command, stdout=log, stderr=log, cwd=root, env=environment() | {"HOME": str(root)}
            )
        opened.callback(self.kill)

    def state(self):
        assert self.process.poll() is None, self.log.read_text()
        with fetch(f"http://{self.api}/patroni") as response:
            return json.load(response)

    def sql(self, statement):
        """The output of a statement. Empty if it fails."""
        command = [
            INITDB.with_name("psql"),
            f"postgresql://postgres:secret@{self.address}/postgres",
            "-XAtc",
            statement,
        ]
        return subprocess.run(command, capture_output=True, text=True, check=False).stdout.strip()

    def kill(self):
        self.process.kill()
        self.process.wait()
        with suppress(OSError, psutil.Error):
            postmaster = psutil.Process(int((self.data / "postmaster.pid").read_text().split()[0]))
            if Path(postmaster.cwd()) == self.data:
                for process in (postmaster, *postmaster.children()):
                    process.kill()


def test_the_primary_outlives_ionians_leader_and_is_replaced_when_it_dies(tmp_path):
    with ExitStack() as opened:
        root = Path(opened.enter_context(tempfile.TemporaryDirectory()))
        if IS_ROOT:
            shutil.chown(root, NOBODY.pw_uid)
        cluster = opened.enter_context(Cluster(IONIAN, tmp_path, 3))

        def lock():
            with Client(cluster.leader().client) as client:
                return [
                    (kv.value.decode(), kv.create_revision)
                    for kv in client.Range(key=b"/service/demo/leader").kvs
                ]

        primary = Database("first", root, cluster, opened)
        until(
            lambda: (
                primary.state()["role"] == "primary"
                and primary.sql("create table t as select 1 as n")
            )
        )
        standby = Database("second", root, cluster, opened)
        until(lambda: standby.sql("select n from t") == "1")
        ((holder, token),) = lock()
        assert holder == "first"

        for _ in range(2):
            leader = cluster.leader()
            leader.kill()
            end = time.monotonic() + 1.5 * TTL
            while time.monotonic() < end:
                assert primary.sql("update t set n = n + 1") == "UPDATE 1"
                time.sleep(0.5)
            assert lock() == [("first", token)]
            cluster.start(leader)
            until(leader.is_healthy)
        assert "demot" not in primary.log.read_text().lower()

        written = primary.sql("select n from t")
        until(lambda: standby.sql("select n from t") == written)
        primary.kill()
        until(lambda: standby.sql("update t set n = n + 1") == "UPDATE 1")
        assert int(standby.sql("select n from t")) == int(written) + 1
        ((holder, later_token),) = lock()
        assert (holder, later_token > token) == ("second", True)
        for node in cluster.nodes:
            assert "Traceback" not in node.log.read_text()
