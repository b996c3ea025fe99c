"""The pages about the proofs: each step of the argument links what it rests on, and the lists of
lemmas are up to date.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from functools import cache
from xml.etree import ElementTree

import networkx as nx
import pytest

from ionian.cli.main import run
from model_check.behaviour.wording import summary_of
from model_check.prove.graph import proof_graph
from model_check.prove.needs import Needs
from proofs import SHIPPED, shipped_proof
from proofs.catalogue import anchor, formula
from proofs.study import PICTURE, PROOFS, README, page, page_of, picture, supports
from spec.language import Scope, ir
from spec.raft import Raft
from tests.figure_8 import follow

TEXT = README.read_text(encoding="utf-8")
ARGUMENTS = {
    "Election safety": ("raft", "election_safety"),
    "Log matching": ("raft", "log_matching"),
    "Leader completeness": ("raft", "leader_completeness"),
    "State machine safety": ("raft", "state_machine_safety"),
    "Agreement in Paxos": ("paxos", "agreement"),
}


FIGURE_8 = (
    """
    timeout(n=n1)
    handle_request_vote(n=n3, m=RequestVote(term=1
    handle_vote_reply(n=n1, m=VoteReply(term=1
    become_leader(n=n1)
    client_request(n=n1, v=v1)
    restart(n=n1)
    """,
    """
    timeout(n=n2)
    timeout(n=n2)
    handle_request_vote(n=n3, m=RequestVote(term=2
    handle_vote_reply(n=n2, m=VoteReply(term=2
    become_leader(n=n2)
    client_request(n=n2, v=v2)
    restart(n=n2)
    """,
    """
    timeout(n=n1)
    timeout(n=n1)
    handle_request_vote(n=n3, m=RequestVote(term=3
    handle_vote_reply(n=n1, m=VoteReply(term=3
    become_leader(n=n1)
    append_entries(n=n1, peer=n3, last=1)
    handle_append_entries(n=n3, m=AppendEntries(term=3
    handle_append_reply(n=n1, m=AppendReply(term=3, follower=n3, success=False
    append_entries(n=n1, peer=n3, last=1)
    handle_append_entries(n=n3, m=AppendEntries(term=3, leader=n1, prev_log_index=0
    handle_append_reply(n=n1, m=AppendReply(term=3, follower=n3, success=True
    advance_commit(n=n1, i=1)
    """,
    """
    timeout(n=n2)
    timeout(n=n2)
    handle_request_vote(n=n3, m=RequestVote(term=4
    handle_vote_reply(n=n2, m=VoteReply(term=4
    become_leader(n=n2)
    """,
    """
    append_entries(n=n2, peer=n3, last=1)
    handle_append_entries(n=n3, m=AppendEntries(term=4
    handle_append_reply(n=n2, m=AppendReply(term=4, follower=n3, success=False
    append_entries(n=n2, peer=n3, last=1)
    handle_append_entries(n=n3, m=AppendEntries(term=4, leader=n2, prev_log_index=0
    handle_append_entries(n=n1, m=AppendEntries(term=4, leader=n2, prev_log_index=0
    """,
)
"""The steps of each moment in the story of Figure 8."""


def known_names(protocol: ir.ProtocolIR) -> Iterator[str]:
    """Every name that prose may mention: variables, definitions, parameters, types and their
    fields.
    """
    for variable in protocol.variables:
        yield variable.name
    for definition in (*protocol.actions, *protocol.properties):
        yield definition.name
    for item in ir.walk_all(
        (*(a.body for a in protocol.actions), *(p.body for p in protocol.properties))
    ):
        if isinstance(item, ir.Call):
            yield item.helper.name
        if isinstance(item, ir.Field):
            yield item.name


KNOWN = {name for protocol in PROOFS.values() for name in known_names(protocol.ir)} | {
    "is_quorum",
    "leader_commit",
    "pre_vote",
    "first_entry",
}


@cache
def needs_of(name):
    return Needs(shipped_proof(name))


@pytest.mark.parametrize(
    "name",
    [pytest.param(n, marks=() if n in ("voting", "paxos") else pytest.mark.slow) for n in SHIPPED],
)
def test_a_page_is_up_to_date_and_has_every_lemma_once(name: str) -> None:
    text = page_of(name).read_text(encoding="utf-8")
    is_current = page(name) == text
    assert is_current, "run: python -m proofs.study"
    assert sorted(re.findall(r"^### `(\w+)`$", text, flags=re.MULTILINE)) == sorted(
        needs_of(name).stated
    )
    assert f"]({name}.md)" in TEXT


def test_the_picture_is_up_to_date_and_its_boxes_lead_to_the_lemmas() -> None:
    text = PICTURE.read_text(encoding="utf-8")
    is_current = picture() == text
    assert is_current, "run: python -m proofs.study"
    links = {
        a.get("href") for a in ElementTree.fromstring(text).iter("{http://www.w3.org/2000/svg}a")
    }
    assert links == {f"raft.md#{name}" for name in needs_of("raft").stated}
    assert "](raft.svg)" in TEXT


def steps_of(heading):
    """The lemmas and the rules that each step of an argument links."""
    name, _ = ARGUMENTS[heading]
    section = TEXT.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    for step in re.split(r"^\d\. ", section, flags=re.MULTILINE)[1:]:
        yield (
            re.findall(rf"\[`(\w+)`\]\({name}\.md#\1\)", step),
            re.findall(rf'\["([^"]+)"\]\({name}-rules\.md#', step),
        )


@pytest.mark.parametrize("heading", ARGUMENTS)
def test_each_step_links_lemmas_of_its_property_and_a_rule_without_which_one_breaks(
    heading: str,
) -> None:
    name, goal = ARGUMENTS[heading]
    needs = needs_of(name)
    below = {goal, *nx.descendants(proof_graph(needs.protocol, supports(needs.protocol)), goal)}
    steps = list(steps_of(heading))
    assert steps
    for lemmas, rules in steps:
        assert lemmas
        assert rules
        assert set(lemmas) <= below
        breaking = {step.question.rule for lemma in lemmas for step in needs.without_rules(lemma)}
        assert set(map(needs.protocol.rule_named, rules)) <= breaking, lemmas


def test_the_argument_names_every_rule() -> None:
    for name in ("raft", "paxos"):
        for _, rule in PROOFS[name].ir.rules:
            assert f'["{rule}"]({name}-rules.md#{anchor(rule)})' in TEXT


def test_a_link_leads_to_what_its_text_names() -> None:
    """tests/docs/test_index.py checks that the targets exist."""
    for text, target in re.findall(r'\[([`"][^\]]+)\]\([\w-]+\.md#([^)]+)\)', TEXT):
        assert target == anchor(text)


def test_the_shown_answer_of_why(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("COLUMNS", "80")
    ((command, shown),) = re.findall(
        r"^\$ ionian (prove \w+ --why \w+)\n(.*?)^```", TEXT, flags=re.DOTALL | re.MULTILINE
    )
    assert run(command.split()) == 0
    printed = capsys.readouterr().out.splitlines()
    assert [line for line in shown.splitlines() if line != "..." and line not in printed] == []


def test_every_lemma_says_what_it_is_needed_for() -> None:
    for protocol in PROOFS.values():
        for prop in protocol.ir.properties:
            if prop.topic:
                first, blank, rest = prop.doc.partition("\n\n")
                assert first.endswith("."), prop.name
                assert blank
                assert len(rest.strip()) > 40, prop.name


@pytest.mark.parametrize(
    "words",
    [TEXT, *(p.doc for protocol in PROOFS.values() for p in protocol.ir.properties if p.topic)],
    ids=lambda w: w[:20],
)
def test_prose_names_what_there_is(words: str) -> None:
    mentioned = set(re.findall(r"`([a-z]\w+_\w+)[`\[.]", words))
    assert mentioned <= KNOWN


def test_a_formula_is_the_method_s_body() -> None:
    assert formula(PROOFS["raft"], "log_matching").startswith(
        "return all(\n    self.log[n][j] == self.log[p][j]\n"
    )


@pytest.mark.parametrize(
    ("name", "says"),
    [
        (p.name, summary_of(p.doc))
        for protocol in PROOFS.values()
        for p in protocol.ir.properties
        if p.topic
    ],
)
def test_a_lemma_s_sentence_can_be_read_alone(name: str, says: str) -> None:
    """It does not begin with a word that points to another lemma."""
    assert not re.match(r"(Hence|So|It|Its|They|This|That|The same|\.\.\.)\b", says), name
    assert re.fullmatch(r"[A-Z`].*[a-z`]\.", says), name


EXERCISES = re.findall(
    r"^\$ ionian (prove raft --without [^\n]*)\n(.*?)^```", TEXT, flags=re.DOTALL | re.MULTILINE
)


def test_there_are_three_exercises_with_folded_answers() -> None:
    part = TEXT.split("\n## Three exercises\n")[1]
    assert [
        re.findall(r"^\$ ionian (.*)$", answer, flags=re.MULTILINE)
        for answer in re.findall(r"<details>.*?</details>", part, flags=re.DOTALL)
    ] == [[command] for command, _ in EXERCISES]
    assert len(EXERCISES) == 3


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "shown"),
    [EXERCISES[0], *(pytest.param(*e, marks=pytest.mark.long) for e in EXERCISES[1:])],
)
def test_the_answer_to_an_exercise_is_what_the_command_finds(
    command: str, shown: str, capsys: pytest.CaptureFixture[str]
) -> None:
    (answer,) = (line for line in shown.splitlines() if line != "...")
    assert answer.startswith("open: ")
    assert run([*shlex.split(command), "--jobs", "1"]) == 3
    assert answer in capsys.readouterr().out.splitlines()


def story() -> Iterator[tuple[str, ...]]:
    """The logs of the three nodes at each moment of Figure 8, as the page shows them."""
    picture = TEXT.split("## Figure 8")[1].split("```")[1]
    return iter(re.findall(r"  (1a|2b) +(-|1a|2b) +(-|1a|2b)$", picture, flags=re.MULTILINE))


def test_the_story_of_figure_8_can_happen_without_the_rule() -> None:
    """The spec takes the steps of each moment.

    After the third, the entry a (v1) is committed; after the last, no node has it.
    """
    protocol = Raft(
        Scope(node=3, term=4, index=1, value=2),
        without=("commit only entries of the current term",),
    )
    (state,) = protocol.initial_states()
    for steps, shown in zip(FIGURE_8, story(), strict=True):
        state = follow(protocol, state, steps)[-1][1]
        logs = [
            "".join(f"{entry.term}{'ab'[entry.value.number]}" for entry in log.entries) or "-"
            for _, log in state.log.items()
        ]
        assert tuple(logs) == shown
    assert [(entry.term, entry.value.number) for entry in state.committed.entries] == [(1, 0)]


def test_n1_can_also_commit_after_n2_has_won() -> None:
    """As in the run that `ionian break` finds."""
    protocol = Raft(
        Scope(node=3, term=4, index=1, value=2),
        without=("commit only entries of the current term",),
    )
    (state,) = protocol.initial_states()
    *before, commit = FIGURE_8[2].strip().splitlines()
    after = follow(protocol, state, *FIGURE_8[:2], *before, FIGURE_8[3], commit)[-1][1]
    assert [(entry.term, entry.value.number) for entry in after.committed.entries] == [(1, 0)]


def test_with_the_rule_the_story_ends_at_the_commit() -> None:
    protocol = Raft(Scope(node=3, term=4, index=1, value=2))
    (state,) = protocol.initial_states()
    *before, commit = FIGURE_8[2].strip().splitlines()
    after = follow(protocol, state, *FIGURE_8[:2], *before)[-1][1]
    assert not [step for step in protocol.enabled(after) if str(step).startswith(commit.strip())]
