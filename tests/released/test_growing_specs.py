"""When a shipped spec gains a property, saved searches resume, and a clash of names is refused.

These tests pretend that some original properties are added ones.
"""

import pkgutil

import pytest

from ionian import IonianError, Scope, SpecError, assert_holds, check
from ionian.language.introspection.added_properties import ADDED_PROPERTIES, added_to
from ionian.model_check.explore.common.contract import Options, Save
from ionian.model_check.explore.saved.folder import Checkpoints
from ionian.model_check.explore.saved.options import PROPERTY_NAMES, asked_of
from ionian.model_check.explore.saved.properties import unsaved_properties
from ionian.model_check.shared.verdicts import redefined
from ionian.model_check.shared.verdicts.spec_caveats import spec_caveats
from ionian.proofs.paxos.proof import PaxosProof
from ionian.shipped_proofs.inherited import with_inherited
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from ionian.spec.raft_family.any_raft import AnyRaft
from tests.released.test_subclasses import FORMS, USES, class_text, subclass

pytestmark = pytest.mark.slow

ADDED = {"agreement": Paxos, "a_value_is_chosen": Paxos, "votes_bind": PaxosProof}


def pretend_added(monkeypatch, spec, *names):
    for name in names:
        owner = next(owner for owner in spec.__mro__ if name in vars(owner))
        key = f"{owner.__module__}:{owner.__name__}"
        monkeypatch.setitem(ADDED_PROPERTIES, key, {name, *ADDED_PROPERTIES.get(key, ())})


@pytest.fixture(autouse=True)
def _pretend(monkeypatch):
    for name, spec in ADDED.items():
        pretend_added(monkeypatch, spec, name)


def test_the_list_names_only_members_of_shipped_classes():
    for key, names in ADDED_PROPERTIES.items():
        assert key.startswith(("ionian.spec.", "ionian.proofs."))
        assert added_to(pkgutil.resolve_name(key)) == names


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("use", USES)
def test_a_member_with_its_name_is_refused(use, form, load_spec):
    for name, base in ADDED.items() if form == "subclass" else [("agreement", Paxos)]:
        with pytest.raises(SpecError, match=f"`{name}` is the name of a @.*; rename yours"):
            subclass(load_spec, base, class_text(form, use, name))


def test_a_member_with_the_name_of_an_added_lemma_is_refused_by_the_proof(load_spec):
    spec = subclass(load_spec, Paxos, "class Mine(Base):\n    votes_bind = 1")
    with pytest.raises(SpecError, match="the proof has its own `votes_bind`; rename yours"):
        with_inherited(lambda: spec)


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
    assert (result.verdict, result.properties) == ("inconclusive", ("type_invariant", "old"))
    assert ("small", "one") in [caveat.names for caveat in result.caveats]
    with pytest.raises(AssertionError, match="small, one"):
        assert_holds(new, save=resume, deadlock=False)
    with pytest.raises(IonianError, match="was saved without `small`"):
        check(new, save=resume, properties=("small",))
    changed = load_spec(COUNTER.replace(">=", "==") + MORE).Counter
    with pytest.raises(IonianError, match="spec digest"):
        check(changed, save=resume, deadlock=False)


def test_only_a_releases_property_may_be_left_out(load_spec, tmp_path, monkeypatch):
    check(load_spec(COUNTER).Counter, save=Save(tmp_path / "search"), max_depth=1)
    resume = Save(tmp_path / "search", resume=True)
    new = load_spec(COUNTER + MORE).Counter
    pretend_added(monkeypatch, new, "small")
    assert check(new, save=resume).objection.endswith("saved without them: one")
    pretend_added(monkeypatch, new, "one")
    assert ("small", "one") in [caveat.names for caveat in assert_holds(new, save=resume).caveats]


@pytest.mark.parametrize(
    ("mark", "chosen", "verdict"),
    [
        ("invariant", ("old",), "holds"),
        ("witness", ("old",), "inconclusive"),
        ("constraint", None, "holds"),
        ("may_end", None, "holds"),
        ("eventually", None, "inconclusive"),
    ],
)
def test_only_a_property_that_was_asked_for_is_missed(mark, chosen, verdict, load_spec, tmp_path):
    resume = Save(tmp_path / "search", resume=True)
    check(load_spec(COUNTER).Counter, save=Save(resume.folder), max_depth=1, properties=chosen)
    new = load_spec(f"{COUNTER}    @{mark}\n    def new(self) -> bool: return self.count > 9")
    assert check(new.Counter, save=resume, properties=chosen).verdict == verdict


def test_a_state_in_which_the_spec_may_now_end_is_called_no_deadlock(load_spec, tmp_path):
    ending = COUNTER.replace("self.count += 1", "require(self.count < 3); self.count += 1")
    check(load_spec(ending).Counter, save=Save(tmp_path / "search"), max_depth=1)
    new = load_spec(f"{ending}    @may_end\n    def done(self) -> bool: return self.count == 3")
    with pytest.raises(IonianError, match="its new @may_end"):
        check(new.Counter, save=Save(tmp_path / "search", resume=True))


def test_an_override_of_an_added_witness_is_the_users_own(load_spec):
    text = """
class Mine(Base, variant=True):
    @witness
    def a_value_is_chosen(self) -> bool: return False
"""
    protocol = subclass(load_spec, Paxos, text)(Scope(acceptor=1, ballot=2, value=1))
    with pytest.raises(AssertionError, match="never reached a_value_is_chosen"):
        assert_holds(protocol, engine="interpreter")


def test_a_folder_without_names_has_the_original_properties(tmp_path):
    Checkpoints(Save(tmp_path), {}).close()
    unsaved = unsaved_properties(Paxos(), Options(save=Save(tmp_path, resume=True)))
    assert {"agreement", "a_value_is_chosen", "validity"} - set(unsaved) == {"validity"}


def test_the_permissive_raft_names_what_it_does_not_inherit(load_spec, monkeypatch):
    name, before = "commit_within_log", {p.name for p in AnyRaft().ir.properties}
    pretend_added(monkeypatch, AnyRaft, name)
    protocol = subclass(load_spec, AnyRaft, "class Mine(Base): pass")()
    assert before - {p.name for p in protocol.ir.properties} == {name}
    assert any(name in c.names for c in spec_caveats(protocol) if c.kind == "switched_off")


def test_an_added_witness_fails_no_older_assertion(monkeypatch):
    name, protocol = "a_vote_is_adopted", Paxos(Scope(acceptor=1, ballot=1, value=1))
    with pytest.raises(AssertionError, match=f"never reached {name}"):
        assert_holds(protocol, engine="interpreter")
    pretend_added(monkeypatch, Paxos, name)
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
    pretend_added(monkeypatch, type(protocol), "promises_answer")
    with pytest.raises(IonianError, match="cannot be combined"):
        check(protocol, boxes=True, max_depth=3)
    result = check(protocol, boxes=True)
    assert (result.verdict, result.eager) == ("holds", False)
    assert "promises_answer" in result.properties


def test_an_edit_in_the_same_file_replaces_no_added_property(monkeypatch):
    monkeypatch.setattr(redefined, "is_unedited", lambda _: False)
    assert ADDED_PROPERTIES["ionian.spec.raft:Raft"]
    assert redefined.of_added_properties(Raft) == ()
