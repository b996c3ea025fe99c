"""A change of Paxos is tested and proved with no edit outside the core and its variant file."""

import re
from functools import partial
from itertools import permutations
from random import Random

import pytest

from ionian import prove_impl
from ionian.checks.code_proofs import prove_code
from ionian.conformance.campaign import find_implementation
from ionian.conformance.cores import variant_for
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.oracles.invariant_sampling import FAILED
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.paxos import PaxosCluster
from ionian.conformance.paxos.interleaving import take_in_some_order
from ionian.impl.paxos import weighted
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.spec.language import IonianError, SpecError
from tests.conformance.mutants.catalogue import REPOSITORY
from tests.conformance.paxos.changes_of_paxos import (
    BY_A_GUARD,
    HARMLESS,
    HEAD,
    REFUSAL_PROMISES,
    REPORTS,
    SKIPS,
    STORES,
    TELLS,
)

pytestmark = [pytest.mark.inside, pytest.mark.slow]
LONG = pytest.mark.long
CORRECT = {
    "harmless": HARMLESS,
    "guard": BY_A_GUARD,
    "proposal": SKIPS,
    "chosen": TELLS,
    "promise": REPORTS,
    "variable": STORES,
}
RUNS = "refine impl paxos --nodes 3 --seed 2"


def cases(table, *in_ci):
    return [pytest.param(name, marks=() if name in in_ci else LONG) for name in table]


@LONG
@pytest.mark.parametrize("name", CORRECT)
def test_a_correct_change_is_proved(name, tmp_path):
    status, said = CORRECT[name].run(tmp_path, "prove impl paxos")
    assert (status, "for any number of nodes" in said) == (0, True), said


@pytest.mark.parametrize("name", cases(CORRECT, "promise"))
def test_a_correct_change_conforms(name, tmp_path):
    status, said = CORRECT[name].run(tmp_path, RUNS)
    assert (status, "real state" in said) == (0, False), said


@LONG
def test_a_carried_record_gives_no_false_note_on_the_invariant(tmp_path):
    status, said = REFUSAL_PROMISES.run(tmp_path, "refine impl paxos --nodes 2 --seeds 10")
    assert (status, "real state" in said) == (0, False), said


_LOWEST = "all(self.config.id <= p for p in self.config.proposers)"
WRONG = {
    "everyone skips": (
        BY_A_GUARD.with_edit("proposer", _LOWEST, "True"), "propose", "`phase_2a` is possible"
    ),
    "the highest skips": (
        SKIPS.with_edit("proposer", "id <= p", "id >= p"), "propose", "`phase_2a` is possible"
    ),
    "no mapping": (
        SKIPS.with_text('@explains("accepts")', ""), "propose", '@explains("accepts")'
    ),
    "false news": (
        TELLS.with_edit("acceptor", "m.is_chosen)", "True)"), "Accept", "Only a decided value"
    ),
    "false blank": (
        REPORTS.with_edit("acceptor", "vote is None)", "True)"), "Prepare", "`report_blank` is"
    ),
    "lost variable": (
        STORES.with_edit("acceptor", "vote, self.state.first_vote)", "vote)"), "Prepare", "is_the_"
    ),
}  # fmt: skip
_ONLY_A_CLAUSE_IS_FALSE = "lost variable"


@pytest.mark.parametrize("name", cases(WRONG, "no mapping", "false blank"))
def test_a_wrong_change_is_refuted(name, tmp_path):
    change, call, claim = WRONG[name]
    status, said = change.run(tmp_path, f"prove impl paxos --call {call}")
    assert (status, claim in said) == (1, True), said


@pytest.mark.parametrize("name", cases(WRONG, "false news"))
def test_the_tests_notice_a_wrong_change(name, tmp_path):
    status, said = WRONG[name][0].run(tmp_path, RUNS)
    assert "DIVERGES safety" in said or name == _ONLY_A_CLAUSE_IS_FALSE, said
    assert status == 1 or "fails in a real state" in said, said


@LONG
def test_code_that_follows_an_unsafe_variant_is_not_proved(tmp_path):
    change = SKIPS.with_edit("proposer", _LOWEST, "True").with_text("b == 0 and ", "")
    change = change.with_text("node.ballot == 0", "node.ballot.round == 1")
    status, said = change.run(tmp_path, "prove impl paxos --nodes 2")
    assert (status, "the variant is not proved to be safe" in said) == (3, True), said


class Names(list):
    """A run whose steps are names. Each needs some others before it."""

    length = property(len)
    mark = list.__len__

    def back(self, mark):
        del self[mark:]

    def take(self, name, needs):
        is_allowed = {*needs} <= {*self}
        self += [name] * is_allowed
        return is_allowed


def test_an_order_of_steps_is_found_if_there_is_one():
    merges = [p for p in permutations("abcxyz") if sorted(p, key="xyz".count) == [*"abcxyz"]]
    results = set()
    for draw in map(Random, range(200)):
        needs, run = (
            {name: draw.sample("abcxyz", draw.choice([0, 0, 1])) for name in "abcxyz"},
            Names(),
        )
        steps = [partial(run.take, name, needs[name]) for name in "abcxyz"]
        is_found = take_in_some_order(run, steps[:3], steps[3:], lambda run=run: len(run) == 6)
        possible = [p for p in merges if all({*needs[n]} <= {*p[:i]} for i, n in enumerate(p))]
        assert tuple(run) in (possible if is_found else [()])
        assert is_found == bool(possible)
        results.add(is_found)
    assert results == {True, False}


# --- Variants of the unchanged code


def write(folder, *members, functions="", base="Paxos"):
    body = "".join(f"    {line}\n" for each in members or ["pass"] for line in each.splitlines())
    file = folder / "changed.py"
    other = "from ionian.spec.paxos_family.multi_paxos import Accept, MultiPaxos\n"
    head = HEAD + (other if base == "MultiPaxos" else "")
    file.write_text(f"{head}class Changed({base}, variant=True):\n{body}{functions}")
    return str(file)


def action(name, parameters, *lines):
    return f"@action\ndef {name}(self, {parameters}) -> None:\n    " + "\n    ".join(lines)


def function(decorator, parameters, line):
    return f"{decorator}\ndef f({parameters}, spec):\n    {line}\n"


PROPOSAL = "b: Ballot, v: Value, q: Quorum[Acceptor]"
SEEN = "seen: Set[Ballot]\ndef init(self) -> None:\n    super().init()\n    self.seen = Set()"
NOTE = action("note", "a: Acceptor, b: Ballot", "require(self.max_bal[a] == b)", "self.seen |= {b}")
RAISE = action("rise", "a: Acceptor, b: Ballot", "self.max_bal[a] = b")
OFFER = action("offer", "b: Ballot, v: Value", "self.accepts |= {Accept(b, v)}")
AT_A_PROPOSER = "node: paxos.Proposer, m: messages.Accepted"


@pytest.mark.parametrize(
    ("members", "functions", "message"),
    [
        ([], function("@clause", "node", "assert True"), "name the machine"),
        ([], function("@clause", "node: paxos.Config", "assert True"), "is not a machine"),
        ([], function("@clause", "node: paxos.Learner", "assert node.phase"), "Learner has no"),
        (
            [],
            function("@clause", "node: paxos.Proposer", "assert spec.max_bal[node.id] is None"),
            "only the Acceptor has variables",
        ),
        (
            [SEEN, NOTE],
            function("@explains", AT_A_PROPOSER, "spec.note(node.id, m.ballot)"),
            "only the Acceptor can be the first argument",
        ),
        (
            [OFFER],
            function("@explains", "node: paxos.Learner, m: messages.Nack", "spec.offer(0, b'')"),
            "no Learner gets Nack",
        ),
        (
            [OFFER],
            function("@explains", AT_A_PROPOSER, "spec.offer(m.ballot, m.value)"),
            'choose it with `@explains("accepts")`',
        ),
        (
            [RAISE],
            function("@carries", "m: messages.Nack", "spec.rise(m.sender, m.promised)"),
            "may only add to sets",
        ),
        ([RAISE.replace("a: Acceptor, b: Ballot", "b: Ballot, a: Acceptor")], "", "another node's"),
        (
            [action("phase_1a", "b: Ballot", "for v in Value: self.accepts |= {Accept(b, v)}")],
            "",
            "`phase_1a` proposes",
        ),
        (
            ["def chosen_in(self, b: Ballot, v: Value) -> bool:\n    return False"],
            "",
            "keeps `agreement`",
        ),
        (["meeting_quorums = ((Electing, Electing),)"], "", "one kind of quorum for each phase"),
    ],
)
def test_a_variant_that_would_weaken_the_verdict_is_refused(members, functions, message, tmp_path):
    with pytest.raises(SpecError, match=re.escape(message)):
        prove_impl("paxos", nodes=1, variant=write(tmp_path, *members, functions=functions))


def failed_claim(file, call, nodes=ANY_SIZE):
    proof = prove_code("paxos", nodes, Settings(calls=(call,)), variant=file)
    assert proof.refuted is not None, proof.doubts
    return proof.refuted.counterexample.claim.sentence


def test_a_learners_clause_must_hold_at_its_start(tmp_path):
    clause = function("@clause", "node: paxos.Learner", "assert 0 in spec.seen")
    file = write(tmp_path, SEEN, functions=clause)
    assert failed_claim(file, "learner, restart", 1) == "The assertions of `f` hold."


def test_a_step_may_not_propose_in_another_ballot(tmp_path):
    lines = "super().phase_2a(b, v, q)", "self.accepts |= {Accept(b + 1, v)}"
    file = write(tmp_path, action("phase_2a", PROPOSAL, *lines))
    assert failed_claim(file, "Promise", 2) == "A node proposes only in its own ballots."


def test_only_one_operand_of_a_guard_may_be_about_the_whole_quorum(tmp_path):
    """Each acceptor meets one of the two, but a quorum need not meet either."""
    guard = "all(self.max_bal[a] == b for a in q) or all(self.max_bal[a] != b for a in q)"
    file = write(
        tmp_path, action("phase_2a", PROPOSAL, f"require({guard})", "super().phase_2a(b, v, q)")
    )
    assert "`phase_2a` is possible" in failed_claim(file, "Promise")


@pytest.mark.parametrize(
    ("base", "settings", "message"),
    [
        ("Paxos", {"phase_1_quorum": 3, "phase_2_quorum": 1}, "let it extend FlexiblePaxos"),
        ("FlexiblePaxos", {"quorums": weighted({1: 2, 2: 1, 3: 1})}, "leave `quorums` out"),
    ],
)
def test_the_runs_have_only_the_quorums_of_the_variant(base, settings, message, tmp_path):
    file = write(tmp_path, base=base)
    with pytest.raises(IonianError, match=message):
        PaxosCluster(3, variant=file, **settings)
    assert find_implementation("paxos", variant=file).undrawn == tuple(settings)


def test_the_example_of_flexible_paxos_is_a_variant_for_the_code():
    file = str(REPOSITORY / "examples/variants/flexible_paxos.py")
    assert variant_for("paxos", file).proved.ir.quorum_kinds
    c = PaxosCluster(3, variant=file, phase_1_quorum=1, phase_2_quorum=3)
    c.propose(1, b"x")
    c.calm(4)
    assert c.hosts[2].node.chosen == b"x"


def led(file):
    c = MultiPaxosCluster(3, variant=file, election_ticks=3, check_quorum=False)
    c.lead(1, 2)
    for _ in range(10):  # more slots than the spec has at first
        c.propose(1)
        c.calm(2)
    return c


def test_multi_paxos_takes_the_steps_of_a_mapping(tmp_path):
    carries = "spec.note(m.sender, m.ballot)\n    assert m.ballot in spec.seen"
    functions = function("@carries", "m: messages.Promise", carries)
    functions += function("@clause", "node", "assert node.commit_index < 9").replace("f(", "g(")
    file = write(tmp_path, SEEN, NOTE, functions=functions, base="MultiPaxos")
    c = led(file)
    assert "note" in c.checker.run.actions
    assert [name for name in c.checker.covered() if name.startswith(FAILED)]


@pytest.mark.parametrize("has_leases", [False, True])
def test_multi_paxos_has_leases_only_if_its_variant_has_them(has_leases, tmp_path):
    members = ["optional_parts = MultiPaxos.optional_parts"] if has_leases else []
    file = write(tmp_path, *members, base="MultiPaxos")
    runs = find_implementation("multi_paxos", variant=file)
    planned = [each for each in runs.plan(0, 3) if each.func == runs.generated]
    leased = [each for each in planned if each.args[0].settings.get("lease_ticks")]
    assert bool(leased) == has_leases
    assert (leased or planned)[0]().failure is None
    if not has_leases:
        with pytest.raises(IonianError, match="has no leases; write `optional_parts"):
            MultiPaxosCluster(3, variant=file, lease_ticks=5)


def test_multi_paxos_must_keep_a_new_guard(tmp_path):
    guard = "all(vote.slot == m.slot for vote in self.accepteds)"
    lines = f"require({guard})", "super().phase_2b(a, m)"
    file = write(tmp_path, action("phase_2b", "a: Acceptor, m: Accept", *lines), base="MultiPaxos")
    with pytest.raises(RefinementViolation) as found:
        led(file)
    assert [
        each.place.rpartition(":")[0].endswith("changed.py") for each in found.value.refusals
    ] == [True]
