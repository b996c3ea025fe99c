"""Each further scope of a plain check refutes a small edit that the earlier scopes pass."""

import re

import pytest

from ionian import Scope, check
from ionian.cli.main import run
from ionian.model_check.checking.scope_plan import plan_for
from ionian.model_check.shared.loading.specs import find_protocol

RAFT = "from ionian.spec.raft import *\n\nclass Design(Raft, variant=True):"
PAXOS = "from ionian.spec.paxos import *\n\nclass Design(Paxos, variant=True):"
LATER_TERM_MATCHES = """
    def follows_on(self, n: Node, m: AppendEntries) -> bool:
        gapless = m.prev_log_index <= self.log[n].last
        return gapless and self.term_at(n, m.prev_log_index) >= m.prev_log_term
"""
REPLACES_A_COMMAND = """
    @action
    def replace_last(self, n: Node, v: Value) -> None:
        require(self.role[n] == Role.LEADER and self.last_term(n) == self.current_term[n])
        require(all(self.match_index[n, p] < len(self.log[n]) for p in Node))
        self.log[n] = self.log[n][:-1] + [Entry(self.current_term[n], v)]
"""
HALF_ELECTS = """
    def has_quorum(self, n: Node, supporters: Set[Node]) -> bool:
        return 2 * len(supporters) >= len(Node)
"""
KEEPS_OLD_VOTES = """
    @action
    def timeout(self, n: Node) -> None:
        require(self.role[n] != Role.LEADER)
        self.current_term[n] = self.current_term[n] + 1
        self.role[n] = Role.CANDIDATE
        self.voted_for[n] = n
        self.vote_requests |= {
            RequestVote(self.current_term[n], n, self.log[n].last, self.last_term(n))
        }
"""
HALF_CHOOSES = """
    def chosen_in(self, b: Ballot, v: Value) -> bool:
        return 2 * sum(Accepted(a, b, v) in self.accepteds for a in Acceptor) >= len(Acceptor)

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Set[Acceptor]) -> None:
        require(2 * len(q) >= len(Acceptor) and all(m.ballot != b for m in self.accepts))
        require(all(Promise(a, b, None) in self.promises for a in q))
        self.accepts |= {Accept(b, v)}
"""
DESIGNS = {
    "terms": (RAFT + LATER_TERM_MATCHES, Scope(node=3, term=3, index=2, value=1)),
    "values": (RAFT + REPLACES_A_COMMAND, Scope(node=3, term=2, index=2, value=2)),
    "nodes": (RAFT + HALF_ELECTS, Scope(node=4, term=2, index=2, value=1)),
    "five nodes": (RAFT + KEEPS_OLD_VOTES, Scope(node=5, term=2, index=1, value=1)),
    "acceptors": (PAXOS + HALF_CHOOSES, Scope(acceptor=4, ballot=2, value=2)),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", DESIGNS)
def test_a_plain_scope_refutes_the_edit(name, load_spec):
    text, scope = DESIGNS[name]
    spec = load_spec(text).Design
    assert scope in plan_for(spec()).listed
    is_raft = "node" in scope.sizes
    assert check(spec(scope), symmetry=True, boxes=is_raft).verdict == "violated"


@pytest.mark.long
@pytest.mark.parametrize("name", DESIGNS)
def test_no_earlier_scope_does(name, load_spec, capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "1000")
    text, scope = DESIGNS[name]
    design = f"{load_spec(text).__file__}:Design"
    assert run(["check", design, "--no-broken-lemmas"]) == 1
    # The first line of the report may have the sizes that all scopes share.
    *_, origin = re.findall(r"^\S+:Design (--.*)", capsys.readouterr().out, re.MULTILINE)
    sizes = re.findall(r"--(\w+?)s? (\d+)", origin)
    assert {name: int(size) for name, size in sizes} == scope.sizes


@pytest.mark.parametrize(
    ("name", "sizes"),
    [
        ("deployed-raft", {"index": 2}),
        ("one-page-raft", {"index": 2}),
        ("multi-paxos", {"ballot": 3, "slot": 1}),
        ("multi-paxos", {"acceptor": 4, "slot": 1}),
    ],
)
def test_the_other_specs_have_further_scopes_too(name, sizes):
    spec = find_protocol(name)
    assert spec.default_scope.replace(**sizes) in plan_for(spec()).listed


ONE_BALLOT = """
from ionian import *
from ionian.spec.paxos import Accept, Acceptor, Paxos

class Tiny(Paxos, variant=True):
    default_scope = Scope(acceptor=3, ballot=1, value=2)

class Strict(Tiny, variant=True):
    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(self.max_bal[a] == m.ballot)
        super().phase_2b(a, m)
"""


@pytest.mark.slow
def test_a_widening_scope_tests_the_rules_that_the_default_one_cannot(load_spec, capsys):
    assert run(["check", f"{load_spec(ONE_BALLOT).__file__}:Tiny", "--no-proof"]) == 0
    assert "test all 5 rules" in " ".join(capsys.readouterr().out.split())


@pytest.mark.slow
def test_the_advice_for_an_untested_rule_names_no_widening_scope(load_spec, capsys):
    spec = f"{load_spec(ONE_BALLOT).__file__}:Strict"
    assert run(["check", spec, "--acceptors", "3", "--ballots", "3"]) == 0
    assert "(try --acceptors 5 --ballots 4)" in " ".join(capsys.readouterr().out.split())
