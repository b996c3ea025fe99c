"""In d62713c0, the members of DurableRaft are fixed. The expected values are that release's."""

import shutil

import pytest

from ionian.model_check.explore.common.spec_digest import original_ir
from model_check.behaviour.specs import find_protocol
from model_check.explore.spec_digest import spec_digest
from model_check.prove.processes import IN_THIS_PROCESS
from model_check.prove.proof import Selection, prove
from spec.durable_raft import DurableRaft
from spec.language import ScopeError
from tests.released.surface import STORED


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    copy = tmp_path_factory.mktemp("specs") / "own_durable_raft.py"
    return shutil.copy(STORED.with_name("d62713c0") / "durable_raft_subclasses.py.txt", copy)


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


@pytest.mark.slow
def test_a_users_lemmas_still_follow_from_the_shipped_ones(tmp_path):
    stored = STORED.with_name("d62713c0") / "durable_raft_lemmas.py.txt"
    proof = find_protocol(f"{shutil.copy(stored, tmp_path / 'more_lemmas.py')}:More")
    selection = Selection(("readers_stay", "winners_voted"), ("implied",))
    found = prove(lambda: proof, selection=selection, jobs=IN_THIS_PROCESS)
    assert (found.verdict, len(found.outcomes)) == ("partly_proved", 2)
