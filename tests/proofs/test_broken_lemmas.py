"""The order in which lemmas fall, for shipped specs, variants and specs of one's own."""

from dataclasses import replace

import pytest

from ionian import Scope
from ionian.cli.main import run
from ionian.model_check.explain_proofs.stored_runs import take
from ionian.shipped_proofs.inherited import broken_lemmas_along
from ionian.shipped_proofs.rules import runs
from ionian.spec.raft import Raft
from tests.proofs.test_why import OWN

HASTY = """
from ionian import Set
from ionian.spec.raft import Node, Raft


class Hasty(Raft, variant=True):
    def has_quorum(self, n: Node, supporters: Set[Node]) -> bool:
        return n in supporters
"""


def says(capsys, command, status=1):
    assert run(command.split()) == status
    printed = capsys.readouterr()
    return " ".join((printed.out + printed.err).split())


@pytest.fixture
def check_lock(tmp_path, monkeypatch):
    (tmp_path / "lock.py").write_text(OWN)
    monkeypatch.chdir(tmp_path)
    return "check lock.py --nodes 2 --engine interpreter --without grant"


def test_the_causes_follow_the_papers_argument():
    found = broken_lemmas_along(
        runs.counterexample(Raft, "candidate's log must be up to date").replay()
    )
    assert [(found.of_lemma(name).step, name) for name in found.chain()] == [
        (9, "choosable_is_in_candidates"),
        (11, "choosable_is_in_later_leaders"),
        (11, "later_leaders_agree"),
        (11, "counted_entries_are_agreed"),
        (13, "leaders_have_what_is_committed"),
        (13, "leader_completeness"),
    ]


def test_nothing_falls_in_a_run_with_all_rules():
    stored = runs.counterexample(Raft, "commit only entries of the current term")
    trace = take(Raft(Scope(**stored.scope)), stored.steps)
    found = broken_lemmas_along(trace)
    assert (len(trace.steps), found.broken, found.is_whole) == (25, (), True)
    assert not broken_lemmas_along(replace(trace, steps=trace.steps[1:])).is_whole


@pytest.mark.slow
def test_a_variant_gets_the_lemmas_of_its_base(capsys, tmp_path):
    (tmp_path / "hasty.py").write_text(HASTY)
    options = "--terms 1 --index 1 --engine interpreter --no-eager --property election_safety"
    text = says(capsys, f"check {tmp_path}/hasty.py {options}")
    assert (
        "step 3 leaders_were_elected step 4 election_safety "
        "The first lemma breaks in step 3, n1 WINS" in text
    )


def test_a_spec_without_a_hints_file_gets_the_order(capsys, check_lock):
    order = "step 2 one_owner step 4 mutex The first lemma breaks in step 2, grant(n=n2)"
    text = says(capsys, f"{check_lock} --property mutex --itf run.json")
    assert f"become false in this order: {order}" in text
    assert "It breaks one_owner: One node owns the lock, [bold]and it is not free." in text
    assert order in says(capsys, "replay run.json", 0)
    assert "become false" not in says(capsys, "replay run.json --no-broken-lemmas", 0)
    assert "become false" not in says(capsys, check_lock), "the lemma itself is the violation"


def test_a_damaged_hints_file_does_not_change_the_verdict(capsys, check_lock, tmp_path):
    (tmp_path / "lock.hints.json").write_text("{")
    assert "It breaks one_owner" in says(capsys, f"{check_lock} --broken-lemmas")


def test_a_shipped_spec_shows_them_on_request(capsys):
    command = "check paxos --acceptors 1 --ballots 1 --engine interpreter --without one-value"
    assert "become false" not in says(capsys, command)
    assert "It breaks one_proposal_per_ballot" in says(capsys, f"{command} --broken-lemmas")
    command = "break consensus --rule choose-only-once --engine interpreter --broken-lemmas"
    assert "cannot show the broken lemmas: Consensus has no lemmas" in says(capsys, command, 0)


def test_a_search_without_a_lemma_points_to_the_proof(capsys):
    text = says(capsys, "check paxos --without promises_bind", 2)
    assert "ionian prove paxos --without promises_bind" in text
