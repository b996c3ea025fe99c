"""`check --liveness` tests a variant with the theorems of its parent."""

import json
from pathlib import Path

import pytest

from ionian.cli.main import run

pytestmark = pytest.mark.slow

PAXOS = """
from ionian import *
from ionian.spec.paxos import *

class Stubborn(Paxos, variant=True):
    eager: Switch

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        is_same = all(n.value == m.value for n in self.accepteds if n.acceptor == a)
        require(is_same or not self.eager)
        super().phase_2b(a, m)

class Waking(Paxos, variant=True):
    is_awake: bool

    def init(self) -> None:
        super().init()
        self.is_awake = False

    @action
    def wake(self) -> None:
        self.is_awake = True

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(self.is_awake)
        super().phase_2b(a, m)

class Woken(Waking):
    weakly_fair = ("wake",)

class Sleepy(Woken, variant=True):
    @action
    def sleep(self) -> None:
        self.is_awake = False

class Rested(Sleepy):
    recovery_check = Recovery(faults=("sleep",))

class Renamed(Paxos, variant=True):
    dropped_actions = ("phase_1a", "phase_2b")

    @action
    def start_ballot(self, a: Acceptor, number: Ballot) -> None:
        super().phase_1a(number)

    @action
    def vote(self, voter: Acceptor, proposal: Accept) -> None:
        require(proposal in self.accepts)
        super().phase_2b(voter, proposal)

class RenamedAndStuck(Renamed, variant=True):
    @action
    def vote(self, voter: Acceptor, proposal: Accept) -> None:
        require(self.max_vote[voter] is None)
        super().vote(voter, proposal)

class Copied(Paxos, variant=True):
    dropped_actions = ("phase_1a",)

    @action
    def start_ballot(self, b: Ballot) -> None:
        self.prepares |= {Prepare(b)}

class CopiedAsFault(Copied):
    recovery_check = Recovery(faults=("start_ballot",))

class Clashing(Paxos, variant=True):
    def has_promised(self, a: Acceptor) -> bool:
        return self.max_bal[a] is not None

    @invariant
    def voters_have_promised(self) -> bool:
        return all(self.has_promised(m.acceptor) for m in self.accepteds)
"""
RAFT = """
from ionian import *
from ionian.spec.raft import *
from ionian.spec.raft_family.pre_vote import RaftWithPreVote

class Loyal(RaftWithPreVote, variant=True):
    def pre_voters(self, n: Node) -> Set[Node]:
        return Set({p for p in super().pre_voters(n) if p == n or self.voted_for[p] is None})

class Plain(Raft, variant=True):
    dropped_actions = ("restart",)
"""
TINY = "--acceptors 1 --ballots 2 --values 1 --no-recovery"


@pytest.fixture
def check(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    Path("paxos_variants.py").write_text(PAXOS)
    Path("raft_variants.py").write_text(RAFT)

    def status_and_text(words):
        status = run(["check", *words.split(), "--liveness", "--json", "result.json"])
        return status, " ".join("".join(capsys.readouterr()).split())

    return status_and_text


def test_a_stuck_paxos_is_found_with_its_switch_on(check):
    status, text = check("paxos_variants.py:Stubborn")
    assert status == 1
    assert "VIOLATED choice: this run meets all assumptions" in text
    assert "eager = 1" in text


def test_the_run_that_refutes_a_theorem_is_saved(check):
    status, text = check(f"paxos_variants.py:Waking {TINY} --itf run.json --html run.html")
    assert (status, "not written" in text, Path("run.html").exists()) == (1, False, True)
    assert json.loads(Path("result.json").read_text())["trace"]
    assert run(["replay", "run.json"]) == 0


def test_an_unknown_option_leads_to_the_help_for_liveness(check):
    status, text = check("paxos_variants.py:Waking --no-walks")
    assert status == 2
    assert "(see `ionian check --liveness paxos_variants.py:Waking --help`)" in text


def test_liveness_accepts_a_number_of_workers(check):
    assert check("paxos_variants.py:Waking --workers 1")[0] == 1


def test_a_variant_says_which_new_actions_are_fair_and_which_are_faults(check):
    for unsaid, action, said in (("Waking", "wake", "Woken"), ("Sleepy", "sleep", "Rested")):
        status, text = check(f"paxos_variants.py:{unsaid} {TINY}")
        assert status == 1
        assert f"assumes nothing about the new actions: {action} (" in text
        assert check(f"paxos_variants.py:{said} {TINY}")[0] == 0


def test_an_action_takes_the_assumptions_of_the_one_that_it_replaces(check):
    assert check(f"paxos_variants.py:Renamed {TINY}")[0] == 0
    assert check(f"paxos_variants.py:RenamedAndStuck {TINY}")[0] == 1


def test_a_run_refutes_nothing_if_a_dropped_action_has_no_clear_heir(check):
    status, text = check(f"paxos_variants.py:Copied {TINY}")
    assert (status, "VIOLATED" in text) == (3, False)
    assert "about the dropped phase_1a, but not about: start_ballot" in text
    assert check(f"paxos_variants.py:CopiedAsFault {TINY}")[0] == 0


def test_theorems_that_do_not_fit_are_no_pass(check):
    status, text = check(f"paxos_variants.py:Clashing {TINY}")
    assert status == 3
    assert "theorems of paxos do not fit this class" in text
    assert "the proof has its own `has_promised`; rename yours" in text
    assert json.loads(Path("result.json").read_text())["verdict"] == "inconclusive"


def test_a_deadlock_of_pre_vote_needs_a_second_term(check):
    status, text = check("raft_variants.py:Loyal")
    assert (status, "VIOLATED recovery" in text) == (1, True)
    assert json.loads(Path("result.json").read_text())["scope"]["term"] >= 2


@pytest.mark.long
def test_a_variant_of_plain_raft_gets_no_pre_vote(check):
    status, text = check("raft_variants.py:Plain --no-recovery")
    assert status == 0
    assert "not applicable: first_entry, recovery, once_faults_end" in text
    found = json.loads(Path("result.json").read_text())
    assert [scope["term"] for scope in found["sampled_scopes"]] == [2, 3]
    assert "pre_vote" not in found["scope"]
