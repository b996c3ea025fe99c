"""No certificate may make both a client and a member."""

import shutil
import subprocess

import pytest

from ionian import TLS, Replica
from tests.service.replica.clusters import Journal

CERTIFICATES = """
request='openssl req -x509 -config /dev/null -days 1'
make() {
    name=$1 && shift
    $request -newkey ed25519 -nodes -keyout $name.key -out $name.pem -subj /CN=$name "$@"
}
ca='-addext basicConstraints=CA:TRUE'
leaf='-addext basicConstraints=CA:FALSE'
for each in a b c; do make $each $leaf; done
cat a.pem c.pem >a-and-c.pem
cat b.pem c.pem >b-and-c.pem
make members $ca
make clients $ca
$request -key members.key -out reissued.pem -subj /CN=members $ca
make node $leaf -CA members.pem -CAkey members.key
make port $leaf -CA clients.pem -CAkey clients.key
$request -key clients.key -out namesake.pem -subj /CN=members $ca
"""


@pytest.fixture(scope="module")
def replica(tmp_path_factory):
    if not shutil.which("openssl"):
        pytest.skip("openssl is missing; on Debian: apt-get install openssl")
    root = tmp_path_factory.mktemp("authorities")
    subprocess.run(["sh", "-ec", CERTIFICATES], cwd=root, check=True)

    def tls(name, authority):
        return TLS(root / f"{name}.pem", root / f"{name}.key", root / f"{authority}.pem")

    def make(of_members, of_clients):
        options = {"tls": tls(*of_members), "client_tls": tls(*of_clients)}
        return Replica(Journal(), folder=root, members={1: "a:1"}, clients="a:2", **options)

    return make


@pytest.mark.parametrize(
    ("of_members", "of_clients"),
    [
        (("a", "a"), ("a", "a")),
        (("a", "a-and-c"), ("b", "b-and-c")),
        (("node", "members"), ("port", "reissued")),
    ],
)
def test_a_shared_authority_is_refused(replica, of_members, of_clients):
    with pytest.raises(ValueError, match="a client could act as a member"):
        replica(of_members, of_clients)


@pytest.mark.parametrize(
    ("of_members", "of_clients"),
    [
        (("a", "a"), ("b", "b")),
        (("node", "members"), ("port", "clients")),
        (("node", "members"), ("node", "clients")),  # no client has the key that the port shows
        (("node", "members"), ("port", "namesake")),
    ],
)
def test_separate_authorities_are_accepted(replica, of_members, of_clients):
    assert isinstance(replica(of_members, of_clients), Replica)
