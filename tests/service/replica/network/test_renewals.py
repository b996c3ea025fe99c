"""Certificates are renewed while members and clients run."""

import asyncio

import pytest
import trustme

from ionian import TLS, Client, NotApplied
from ionian.service.replica.network.certificates import Certificates
from ionian.service.replica.testing.ports import reserve_address
from tests.service.replica.clusters import PATIENCE, until, with_cluster


def install(folder, issuer, *trusted):
    """Write the three files of one end. By default, it trusts its own issuer."""
    folder.mkdir(exist_ok=True)
    issued = issuer.issue_cert("127.0.0.1")
    tls = TLS(folder / "cert.pem", folder / "key.pem", folder / "ca.pem")
    tls.certificate.write_bytes(b"".join(pem.bytes() for pem in issued.cert_chain_pems))
    tls.key.write_bytes(issued.private_key_pem.bytes())
    tls.authority.write_bytes(b"".join(each.cert_pem.bytes() for each in trusted or [issuer]))
    return tls


def cut_off(file):
    """Leave the file incomplete at several places. At the end, it is whole again."""
    data = file.read_bytes()
    last = data.rindex(b"-----BEGIN")
    for size in (0, 100, last + 1, last + 14, last + 28, last + 100, len(data) - 5):
        file.write_bytes(data[:size])
        yield size
    file.write_bytes(data[:last].ljust(len(data), b"\0"))
    yield "preallocated"
    file.unlink()
    yield None
    file.write_bytes(data)


@with_cluster
async def test_intermediate_authorities_admit_exactly_their_holders(cluster, caplog):
    root = trustme.CA()
    of_members, of_clients = root.create_child_ca(), root.create_child_ca()
    members = install(cluster.root / "members", of_members)
    port = install(cluster.root / "port", of_clients)
    address = reserve_address(cluster.ports)
    await cluster.start(1, tls=members, clients=address, client_tls=port)
    await cluster.start(2, tls=members)
    wrong = install(cluster.root / "client", of_members, of_clients)
    async with Client([address], tls=wrong, timeout=PATIENCE) as client:
        with pytest.raises(NotApplied):
            await client.submit("refused", timeout=0.5)
        refusal = "handshake with 127.0.0.1 failed: unable to get local issuer"
        await until(lambda: refusal in caplog.text)
        assert caplog.text.count(refusal) == 1
        renewed = root.create_child_ca()
        install(cluster.root / "port", renewed)
        await until(lambda: f"handshake with {address} failed" in caplog.text)
        install(cluster.root / "client", renewed)
        assert await client.submit("accepted") == 1


@pytest.mark.parametrize("name", ["certificate", "key", "authority"])
def test_an_incomplete_file_keeps_the_old_ones_in_use(tmp_path, caplog, name):
    async def renew():
        root = trustme.CA()
        certificates = Certificates(install(tmp_path, root), "tls")
        old = await certificates.renewed()
        tls = install(tmp_path, root.create_child_ca(), trustme.CA(), root)
        for size in cut_off(getattr(tls, name)):
            caplog.clear()
            assert await certificates.renewed() is await certificates.renewed() is old, size
            assert caplog.text.count("the earlier files stay in use") == 1
        assert await certificates.renewed() is not old

    asyncio.run(renew())
