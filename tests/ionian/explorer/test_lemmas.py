"""A broken property leads to its lemmas, and a run shows which lemma became false first."""

import re

import pytest

from ionian import Protocol, Scope, Set, Sort, action, check, invariant, lemma, require
from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.lemmas import Lemmas
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests.ionian.explorer.browser import follow, look, search
from tests.ionian.explorer.solutions import GAMES, SOLUTIONS, played


def solved(number):
    """The address at the end of a level's solution, without its rule."""
    _, address = played(Raft, number, tuple(SOLUTIONS[number - 1]))
    return GAMES[Raft].behaviours, address


@pytest.mark.slow
@pytest.mark.parametrize(
    ("number", "name", "step"),
    [
        (3, "one_vote_per_term", "handle_request_vote(n=n3, m=RequestVote(term=1, candidate=n2"),
        (4, "votes_within_terms", "restart(n=n2)"),
        (5, "leaders_were_elected", "become_leader(n=n1)"),
        (6, "counted_votes_were_cast", "handle_vote_reply(n=n1"),
        (7, "commit_points_are_justified", "advance_commit(n=n1"),
        (8, "choosable_is_in_candidates", "handle_request_vote(n=n3"),
        (9, "state_machine_safety", "handle_append_entries(n=n1"),
        (10, "commit_points_are_justified", "advance_commit(n=n1"),
    ],
)
def test_the_first_false_lemma_of_a_level(number, name, step):
    behaviours, address = solved(number)
    protocol, trace, lemmas = (
        behaviours.protocol(address),
        behaviours.trace(address),
        Lemmas(Raft()),
    )
    found = lemmas.first_false(protocol, trace)
    assert found.lemmas[0].name == name
    assert str(trace.steps[found.at - 1][0]).startswith(step)
    assert lemmas.first_false(protocol, trace.until(found.at - 1)) is None


def test_in_paxos_a_lemma_is_false_before_agreement():
    protocol = Paxos(Scope(acceptor=2, ballot=2, value=2), without=("promises from a quorum",))
    trace = check(protocol, engine="interpreter").trace
    found = Lemmas(protocol).first_false(protocol, trace)
    assert (found.at, found.lemmas[0].name) == (1, "proposals_rest_on_a_quorum")
    assert len(trace.steps) > 1


class Node(Sort):
    """A node."""


class Lock(Protocol):
    """A lock."""

    default_scope = Scope(node=2)
    granted: Set[Node]
    holders: Set[Node]

    def init(self) -> None:
        self.granted = Set()
        self.holders = Set()

    @action
    def grant(self, n: Node) -> None:
        require(self.granted == Set(), rule="grant once")
        self.granted |= {n}

    @action
    def take(self, n: Node) -> None:
        require(n in self.granted)
        self.holders |= {n}

    @invariant
    def mutex(self) -> bool:
        """One node holds the lock."""
        return all(a == b for a in self.holders for b in self.holders)

    @lemma("grants")
    def one_grant(self) -> bool:
        """One node is in `granted` <b>at most</b>."""
        return all(a == b for a in self.granted for b in self.granted)


def test_only_a_protocol_with_a_proof_has_lemmas():
    assert [Lemmas(protocol).exist for protocol in (Raft(), Lock(), Consensus())] == [
        True,
        True,
        False,
    ]


@pytest.mark.slow
def test_the_lemmas_of_a_users_spec(explore, page):
    start = explore("explore", f"{__file__}:Lock")
    page.goto(f"{start}Lock?without=grant-once")
    search(page, "Find the shortest way")
    follow(page.get_by_role("link", name="End", exact=True))
    assert page.get_by_role("heading", name="Broken: one grant").is_visible()
    for node in ("n1", "n2"):
        follow(page.locator("a.step", has_text=f"take(n={node})"))
    assert page.locator(".violated h2").all_inner_texts() == ["Broken: mutex"]
    assert re.search(
        r"after step 2 .*: one_grant. One node is in granted <b>at most</b>.",
        page.locator(".first-false").inner_text(),
    )
    follow(page.locator(".first-false").get_by_role("link", name="one_grant"))
    assert page.locator(":target b").inner_text() == "One node is in granted <b>at most</b>."
    follow(page.get_by_role("link", name="Rules"))
    assert page.locator("main h3").all_inner_texts() == ["Spec", "Run"]
    assert 'rule="grant once"' in page.locator("main pre").inner_text()


@pytest.mark.slow
def test_broken_leader_completeness_leads_to_the_lemmas_and_the_rule(raft, page):
    _, address = solved(10)
    page.goto(f"{raft}/Raft?{address.query()}")
    follow(page.locator(".first-false").get_by_role("link", name="after step"))
    assert page.get_by_role("status").inner_text().endswith("n1 COMMITS entry 1: v1 (term 1)")
    follow(page.locator(".its-lemmas").get_by_role("link", name="leaders_have_what_is_committed"))
    for name in ("winner_has_committed", "commit_points_are_justified"):
        page.locator(":target").get_by_role("link", name=name).first.click()
        page.locator(":target h3", has_text=name).wait_for()
    own = "[...document.querySelectorAll('main a')].filter(a => a.pathname === location.pathname)"
    assert page.evaluate(f"{own}.every(a => document.getElementById(a.hash.slice(1)))")
    look(page)
    rule = "commit only entries of the current term"
    follow(page.locator(":target").get_by_role("link", name=rule))
    card = page.locator(":target")
    assert card.locator("h2").inner_text() == rule
    assert card.locator("h3").all_inner_texts() == ["Paper", "Spec", "Code", "Proof", "Run"]
    spec, code = (card.locator("pre").nth(number) for number in (0, 1))
    assert "self.log[n][i].term == self.current_term[n]" in spec.inner_text()
    assert "node.log.term(index) != node.current_term" in code.inner_text()
    assert spec.bounding_box()["y"] == code.bounding_box()["y"], "they are side by side"
    look(page)
    follow(page.locator(":target").get_by_role("link", name="Step through this run"))
    assert page.locator(".violated h2").all_inner_texts() == ["Broken: leader completeness"]


@pytest.mark.slow
def test_the_page_opens_on_the_properties_and_unfolds_on_request(raft, page):
    page.goto(f"{raft}/Raft/lemmas")
    assert page.locator("main h3:visible").count() == 5
    assert page.evaluate("document.documentElement.scrollHeight") < 1400
    look(page)
    section = page.locator("#leader_completeness")
    section.get_by_text("Why it holds").click()
    lemma = section.locator("a", has_text="choosable_is_in_candidates")
    assert not lemma.is_visible()
    section.get_by_text("Its lemmas").nth(2).click()
    assert lemma.is_visible()
    look(page)
    follow(section.get_by_role("link", name="Step through this run").first)
    assert page.locator(".violated h2").all_inner_texts() == ["Broken: leader completeness"]
    assert (
        page.locator(".later-lemmas").first.inner_text()
        == "Then, in step 10: winner_has_choosable."
    )


def test_an_unbroken_run_does_not_wait_for_the_proof():
    from ionian.explorer.view import proof_view

    lemmas = Lemmas(Raft())
    assert proof_view(lemmas, Behaviours(Raft()), Address.of(Raft()), [])["first_false"] is None
    assert Lemmas.proof.attrname not in vars(lemmas)
