"""No variant can rely on a step or a write that a path omits."""

from pathlib import Path

import pytest

from ionian.checks.code_proofs import prove_code
from ionian.conformance.cores import variant_for
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.proofs.code.raft import variant_limits
from ionian.spec.language import SpecError
from tests.conformance.raft.refinement.variant_files import write_variant
from tests.proofs.code.editing import Edit, edited
from tests.proofs.code.test_values_of_variants import MARK, MARKS

pytestmark = [pytest.mark.inside, pytest.mark.slow]


def variant(folder, actions, functions=""):
    """It also has a map with two keys."""
    file = Path(write_variant(folder, functions, actions))
    text = "from ionian.spec.raft import Entry, Value" + file.read_text(encoding="utf-8")
    text = text.replace("    told:", "    seen: Map[tuple[Node, Node], bool]\n    told:")
    first = "self.seen = Map({(n, p): False for n in Node for p in Node})\n        self.told ="
    file.write_text(text.replace("self.told =", first), encoding="utf-8")
    return str(file)


def check(folder, actions):
    variant_limits.check_variant(variant_for("raft", variant(folder, actions)).proved.ir)


CONFIRM = """
@action
def confirm_read(self, n: Node, p: Node) -> None:
    super().confirm_read(n, p)
    self.seen[%s] = not self.seen[n, n]
"""


def test_a_step_for_a_peer_changes_no_other_entry(tmp_path):
    with pytest.raises(SpecError, match="a change of `seen` in `confirm_read`"):
        check(tmp_path, CONFIRM % "n, n")


def test_a_step_for_a_peer_may_change_its_entry(tmp_path):
    check(tmp_path, CONFIRM % "n, p")


SOMETIMES = """
@action
def client_request(self, n: Node, v: Value) -> None:
    if self.highest[n] == 0:
        super().client_request(n, v)
    else:
        self.log[n] = self.log[n].append(Entry(self.current_term[n], v))
"""


def test_a_write_below_a_switch_is_kept(tmp_path):
    with pytest.raises(SpecError, match="how `client_request` records"):
        check(tmp_path, SOMETIMES)


@pytest.mark.long
def test_an_entry_of_a_variant_has_no_configuration(tmp_path):
    marks = MARKS.replace("ReadRequest", "ReadReply").replace("LEADER", "FOLLOWER") % "b''"
    old = "    if m.context in removal.CONTEXTS:\n"
    new = "    if node.role is LEADER and not node.read_lease and m.term == node.current_term:\n"
    new += "        node.append([b''])\n        node.become_follower(m.term, None)\n"
    file, settings = variant(tmp_path, MARK, marks), Settings(calls=("ReadReply, leading",))
    with edited(Edit("raft.core", old, new + old)):
        proof = prove_code("raft", ANY_SIZE, settings, variant=file)
    assert "has no configuration" in str([*proof.doubts]), proof.verdict


COUNT = """
@action
def reset(self, n: Node) -> None:
    self.highest[n] = Index(0)

@action
def count(self, n: Node) -> None:
    require(self.highest[n] < Index(0) + 1 + 1 + 1)
    self.highest[n] = self.highest[n] + 1
"""
COUNTS = """
@explains
def resets(node, m: messages.ReadReply, spec):
    spec.reset(node.id)

@carries
def counts(m: messages.TimeoutNow, spec):
    spec.count(m.sender)
"""


@pytest.mark.long
def test_the_messages_to_unseen_nodes_take_steps_in_raft(tmp_path):
    old = "    if m.context in removal.CONTEXTS:\n"
    new = "    node.outbox += [TimeoutNow(m.term, node.id, n) for n in node.voters.nodes]\n"
    file, settings = variant(tmp_path, COUNT, COUNTS), Settings(calls=("ReadReply, not leading",))
    with edited(Edit("raft.core", old, new + old)):
        proof = prove_code("raft", ANY_SIZE, settings, variant=file)
    assert proof.verdict == "refuted" or "in a broadcast" in str([*proof.doubts])


AT_MOST_FOUR = """
from ionian import *
from ionian.conformance.mappings import carries
from ionian.impl.paxos import messages
from ionian.spec.paxos import *
class Id(Ordered, zero=True): ...
@record
class Told:
    receiver: Id
class V(Paxos, variant=True):
    default_scope = Scope(acceptor=2, ballot=2, value=2, id=1)
    told: Set[Told]
    def init(self) -> None:
        super().init()
        self.told = Set()
    @action
    def tell(self, a: Acceptor, i: Id) -> None:
        require(not any(
            w.receiver < x.receiver < y.receiver < z.receiver
            for w in self.told for x in self.told for y in self.told for z in self.told
        ))
        self.told |= {Told(i)}
    @lemma("for the first call")
    def none_is_told(self) -> bool:
        return all(t.receiver < t.receiver for t in self.told)
@carries(uses="none_is_told")
def asks(m: messages.Accept, spec):
    assert True
@carries
def tells(m: messages.Accepted, spec):
    spec.tell(m.sender, m.receiver)
"""


def test_the_messages_to_unseen_nodes_take_steps_in_paxos(tmp_path):
    (file := tmp_path / "v.py").write_text(AT_MOST_FOUR, encoding="utf-8")
    proof = prove_code("paxos", ANY_SIZE, Settings(calls=("acceptor, Accept",)), variant=str(file))
    assert proof.refuted or any(doubt.is_open_claim for doubt in proof.doubts)
