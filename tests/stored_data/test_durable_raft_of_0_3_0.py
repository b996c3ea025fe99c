"""In d62713c0, the members of DurableRaft are fixed. The expected values are that release's."""

import shutil

import pytest

from ionian import ScopeError
from ionian.model_check.explore.saved.spec_digest import original_ir, spec_digest
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.raft_family.durable_raft import DurableRaft
from tests.stored_data.stored_files import STORED


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    copy = tmp_path_factory.mktemp("specs") / "own_durable_raft.py"
    return shutil.copy(STORED / "d62713c0" / "durable_raft_subclasses.py.txt", copy)


@pytest.mark.parametrize(
    ("reads", "digest"), [(0, "07965d10854010d6fa1aaf4e"), (1, "017ca2555c04a241287e5a4e")]
)
def test_the_spec_has_the_digest_that_its_saved_searches_name(reads, digest):
    protocol = DurableRaft(DurableRaft.default_scope.replace(reads=reads))
    assert spec_digest(original_ir(protocol)) == digest


@pytest.mark.parametrize(
    ("name", "digest"),
    [("Plain", "76d84f9d61985591e245fdee"), ("Patient", "a0c694eb921e0778a020131e")],
)
def test_a_subclass_keeps_its_digest_and_its_fixed_members(own, name, digest):
    spec = find_protocol(f"{own}:{name}")
    assert spec_digest(original_ir(spec())) == digest
    with pytest.raises(ScopeError, match=f"{name} does not inherit the optional part"):
        spec(spec.default_scope.replace(members=1))
