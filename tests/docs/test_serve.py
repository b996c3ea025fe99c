"""The commands of docs/how-to/serve-etcd-api.md work, at free ports."""

import json
import re
import shlex
import shutil
import subprocess

import pytest
import trustme

from benchmarks.serve.clusters import IONIAN, PATIENCE, Cluster, environment
from ionian.cli.main import run
from tests.docs.pages import DOCS
from tests.service.etcd.clients import etcdctl, needs_etcd

pytestmark = pytest.mark.needs("replicas")

PAGE = (DOCS / "how-to/serve-etcd-api.md").read_text(encoding="utf-8")
_, FIRST_STEPS, REAL_MEMBER, BACKUP = re.findall(r"```sh\n(.*?)```", PAGE, flags=re.DOTALL)


@needs_etcd
@pytest.mark.skipif(
    not shutil.which("curl"), reason="curl is missing; on Debian: apt-get install curl"
)
@pytest.mark.slow
def test_the_first_steps(tmp_path):
    with Cluster(IONIAN, tmp_path, 1) as cluster:
        (node,) = cluster.nodes
        script = FIRST_STEPS.replace("127.0.0.1:2379", node.client)
        settings = environment() | {
            "ETCDCTL_ENDPOINTS": node.client,
            "ETCDCTL_DIAL_TIMEOUT": "60s",
            "ETCDCTL_COMMAND_TIMEOUT": "60s",
        }
        token, done, found = subprocess.check_output(
            ["sh", "-ec", script], env=settings, text=True, timeout=PATIENCE
        ).splitlines()
    assert (token, done) == ("2", "OK")
    assert json.loads(found)["kvs"][0]["value"] == "Ymx1ZQ=="


@needs_etcd
@pytest.mark.slow
def test_a_backup_is_restored(tmp_path, monkeypatch):
    save, copy, restore = map(shlex.split, BACKUP.splitlines())
    monkeypatch.chdir(tmp_path)
    with Cluster(IONIAN, tmp_path, 1) as old:
        etcdctl(old.nodes[0].client, "put", "color", "blue")
        assert "Snapshot saved" in etcdctl(old.nodes[0].client, *save[1:])
    shutil.rmtree("m1")
    shutil.copy(*copy[1:])
    with Cluster(IONIAN, tmp_path, 1, *restore[2:]) as new:
        assert etcdctl(new.nodes[0].client, "get", "color") == "color\nblue\n"


@needs_etcd
@pytest.mark.slow
def test_each_command_for_operators(tmp_path):
    """As it is printed, with a URL as the endpoint."""
    table = PAGE.partition("## Operate it")[2].partition("###")[0]
    remove, add, *others = re.findall(r"`etcdctl (.*?)`", table)
    assert len(others) >= 4
    with Cluster(IONIAN, tmp_path, 1) as cluster:
        (node,) = cluster.nodes
        values = {"NAME": "new", "URL": f"http://{cluster.add().peer}", "N": "1"}

        def output(command):
            return etcdctl(
                f"http://{node.client}", *(values.get(word, word) for word in command.split())
            )

        values["ID"] = output(add).split()[1]
        for command in (*others, remove, "defrag --cluster"):
            output(command)
        assert output("endpoint status --cluster").startswith(f"http://{node.client}, ")


def test_the_flags_of_a_real_member_are_accepted(tmp_path, monkeypatch):
    """The member does not start here: its hosts do not exist. tests/service/etcd/test_start.py
    starts one with TLS.
    """
    authority = trustme.CA()
    issued = authority.issue_cert("a.example")
    files = {
        "a.pem": issued.cert_chain_pems[0],
        "a.key": issued.private_key_pem,
        "clients.pem": authority.cert_pem,
        "peers.pem": authority.cert_pem,
    }
    for name, content in files.items():
        content.write_to_path(tmp_path / name)
    started = []
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(
        "ionian.service.etcd.start.process.run", lambda config, *_: started.append(config)
    )
    assert run(shlex.split(REAL_MEMBER.replace("\\\n", ""))[1:]) == 0
    assert started[0].tls.authority.name == "clients.pem"
    assert started[0].peers.cluster["a"] == "a.example:2380"
