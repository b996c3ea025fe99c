"""Subclasses and saved searches keep working when a shipped spec gains a property.

These tests pretend that some original properties are added ones.
"""

from functools import partial

import pytest

from ionian import IonianError, Scope, assert_holds, check, prove
from ionian.former.names.properties import ORIGINAL_PROPERTIES
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.explore.common import spec_digest
from ionian.model_check.explore.common.contract import Options, Save
from ionian.model_check.explore.common.saved_options import PROPERTY_NAMES, asked_of
from ionian.model_check.explore.common.saved_properties import unsaved_properties
from ionian.model_check.explore.search.storing.saved import Checkpoints
from ionian.model_check.shared.verdicts.spec_caveats import spec_caveats
from ionian.proofs.paxos.proof import PaxosProof
from ionian.spec.paxos import Paxos
from ionian.spec.raft_family.any_raft import AnyRaft
from tests.released.test_subclasses import FORMS, USES, class_text, subclass

pytestmark = pytest.mark.slow

ADDED = {"agreement": Paxos, "a_value_is_chosen": Paxos, "votes_bind": PaxosProof}


@pytest.fixture(autouse=True)
def _pretend(monkeypatch):
    for name in ("Paxos", "PaxosProof"):
        monkeypatch.setitem(ORIGINAL_PROPERTIES, name, ORIGINAL_PROPERTIES[name] - ADDED.keys())


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("use", USES)
def test_both_members_keep_their_meaning(use, form, load_spec):
    for name, base in ADDED.items() if form == "subclass" else [("agreement", Paxos)]:
        text = class_text(form, use, name) + "\nclass Further(Mine): pass\nMine = Further"
        protocol = subclass(load_spec, base, text)()
        claims, state = {p.name: p for p in protocol.ir.properties}, protocol.initial_states()[0]
        assert (name in claims) == (use == "invariant")
        assert not protocol.holds(claims.get(name) or claims["own_claim"], state)
        inherited = claims[f"inherited_{name}"]
        assert [inherited.body] == [p.body for p in base.ir.properties if p.name == name]
        assert protocol.holds(inherited, state) == (inherited.kind != "witness")
        assert f"{name} is inherited_{name}" in str([*map(str, spec_caveats(protocol))])


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_the_inherited_invariant_still_finds_its_bug(engine, load_spec):
    spec = subclass(
        load_spec, Paxos, "class Mine(Base):\n    def agreement(self) -> bool: return True"
    )
    broken = spec(Scope(acceptor=1, ballot=1, value=2), without=("one value per ballot",))
    assert check(broken, engine=engine).property == "inherited_agreement"


@pytest.mark.parametrize("base", [Paxos, PaxosProof])
@pytest.mark.usefixtures("brief_cross_check")
def test_the_proof_goes_through_with_the_inherited_lemma(base, load_spec):
    text = "class Mine(Base):\n    votes_bind = 1\n    def agreement(self) -> bool: return False"
    assert prove(subclass(load_spec, base, text)).verdict == "proved"


@pytest.mark.parametrize(
    ("name", "mark"),
    [("agreement", "invariant"), ("a_value_is_chosen", "witness"), ("votes_bind", "lemma('a')")],
)
def test_a_variant_replaces_it_with_the_same_decorator_and_is_told(name, mark, load_spec):
    text = (
        f"class Mine(Base, variant=True):\n    @{mark}\n    def {name}(self) -> bool: return True"
    )
    protocol = subclass(load_spec, ADDED[name], text)()
    assert len(protocol.ir.properties) == len(ADDED[name].ir.properties)
    assert any(name in str(c) for c in spec_caveats(protocol) if c.kind == "replaced")


COUNTER = """
from ionian import *
class Count(Ordered): pass
class Counter(Protocol):
    default_scope = Scope(count=4)
    count: Count
    def init(self) -> None: self.count = Count(0)
    @action
    def add(self) -> None: self.count += 1
    @invariant
    def old(self) -> bool: return self.count >= Count(0)
"""
MORE = """
    @invariant
    def small(self) -> bool: return self.count < Count(3)
    @witness
    def one(self) -> bool: return self.count == Count(1)
"""


def test_a_search_resumes_for_the_properties_with_which_it_was_saved(load_spec, tmp_path):
    old, new = load_spec(COUNTER).Counter, load_spec(COUNTER + MORE).Counter
    resume = Save(tmp_path / "search", resume=True)
    check(old, save=Save(resume.folder), max_depth=1, deadlock=False)
    assert asked_of(resume)[PROPERTY_NAMES] == ["old"]
    result = check(new, save=resume, deadlock=False)
    assert (result.verdict, result.properties) == ("holds", ("type_invariant", "old"))
    assert ("small", "one") in [caveat.names for caveat in result.caveats]
    with pytest.raises(AssertionError, match="small, one"):
        assert_holds(new, save=resume, deadlock=False)
    with pytest.raises(IonianError, match="was saved without `small`"):
        check(new, save=resume, properties=("small",))
    changed = load_spec(COUNTER.replace(">=", "==") + MORE).Counter
    with pytest.raises(IonianError, match="spec digest"):
        check(changed, save=resume, deadlock=False)


def test_a_folder_without_names_has_the_original_properties(tmp_path):
    Checkpoints(Save(tmp_path), {}).close()
    unsaved = unsaved_properties(Paxos(), Options(save=Save(tmp_path, resume=True)))
    assert {"agreement", "a_value_is_chosen", "validity"} - set(unsaved) == {"validity"}


@pytest.mark.parametrize("search", [partial(check, engine="interpreter"), partial(bmc, depth=9)])
def test_a_removed_rule_shows_an_added_property_only_if_no_other_fails(search, monkeypatch):
    monkeypatch.undo()
    broken = PaxosProof(Scope(acceptor=1, ballot=1, value=2), without=("one value per ballot",))
    early = "one_proposal_per_ballot"
    assert search(broken).property == early
    monkeypatch.setitem(ORIGINAL_PROPERTIES, "PaxosProof", frozenset())
    assert search(broken).property == "agreement"
    assert search(broken, properties=(early, "validity")).property == early


def test_the_permissive_raft_names_what_it_does_not_inherit(load_spec, monkeypatch):
    name, before = "commit_within_log", {p.name for p in AnyRaft().ir.properties}
    monkeypatch.setitem(ORIGINAL_PROPERTIES, "Raft", ORIGINAL_PROPERTIES["Raft"] - {name})
    protocol = subclass(load_spec, AnyRaft, "class Mine(Base): pass")()
    assert before - {p.name for p in protocol.ir.properties} == {name}
    assert any(name in c.names for c in spec_caveats(protocol) if c.kind == "switched_off")


def test_an_added_witness_fails_no_older_assertion(monkeypatch):
    name, protocol = "a_vote_is_adopted", Paxos(Scope(acceptor=1, ballot=1, value=1))
    with pytest.raises(AssertionError, match=f"never reached {name}"):
        assert_holds(protocol, engine="interpreter")
    monkeypatch.setitem(ORIGINAL_PROPERTIES, "Paxos", ORIGINAL_PROPERTIES["Paxos"] - {name})
    result = assert_holds(protocol, engine="interpreter")
    assert any(name in caveat.names for caveat in result.caveats)


def test_an_added_property_over_messages_fails_no_reduced_search(load_spec, monkeypatch):
    text = """
class Mine(Base):
    @invariant
    def promises_answer(self) -> bool:
        return all(any(p.ballot == m.ballot for p in self.prepares) for m in self.promises)
"""
    protocol = subclass(load_spec, Paxos, text)(Scope(acceptor=2, ballot=1, value=2))
    with pytest.raises(IonianError, match="has no set of messages"):
        check(protocol, boxes=True)
    added = {"promises_answer", *spec_digest.added_properties(Paxos)}
    monkeypatch.setattr(spec_digest, "added_properties", lambda _: added)
    monkeypatch.setattr(spec_digest, "is_shipped", lambda _: True)
    result = check(protocol, boxes=True)
    assert (result.verdict, result.eager) == ("holds", False)
    assert "promises_answer" in result.properties
