"""The pages about the proofs: every lemma has its section, and what they take from code and ledger is up to date."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

import pytest

from ionian.cli.main import run
from proofs.study import BEGIN, END, PICTURE, PROOFS, README, formula, picture, refreshed
from spec.language import IonianError, Scope, ir
from spec.raft import Raft
from tests.figure_8 import follow

TEXT = README.read_text(encoding="utf-8")
OWN_WORDS = re.sub(rf"{BEGIN}.*?{END}", "", TEXT, flags=re.DOTALL)
HEADINGS = re.findall(r"^### `(\w+)`$", TEXT, flags=re.MULTILINE)
LEMMAS = [p.name for protocol in PROOFS.values() for p in protocol.ir.properties if p.topic]
PROPERTIES = [p.name for protocol in PROOFS.values() for p in protocol.ir.properties]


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
    """Every name that prose may mention: variables, definitions, parameters, types and their fields."""
    for variable in protocol.variables:
        yield variable.name
    for definition in (*protocol.actions, *protocol.properties):
        yield definition.name
    for item in ir.walk_all((*(a.body for a in protocol.actions), *(p.body for p in protocol.properties))):
        if isinstance(item, ir.Call):
            yield item.helper.name
        if isinstance(item, ir.Field):
            yield item.name


KNOWN = {name for protocol in PROOFS.values() for name in known_names(protocol.ir)} | {"is_quorum", "leader_commit"}


def test_what_stands_under_the_headings_is_what_code_and_ledger_say() -> None:
    assert refreshed(TEXT) == TEXT, "bring proofs/README.md up to date: python -m proofs.study"


def test_the_picture_is_up_to_date_and_its_boxes_lead_to_the_lemmas() -> None:
    text = PICTURE.read_text(encoding="utf-8")
    assert picture(TEXT) == text, "bring proofs/raft.svg up to date: python -m proofs.study"
    links = {a.get("href") for a in ElementTree.fromstring(text).iter("{http://www.w3.org/2000/svg}a")}
    assert {f"README.md#{p.name}" for p in PROOFS["raft"].ir.properties if p.topic} <= links
    assert {str(link).removeprefix("README.md#") for link in links} <= set(HEADINGS)
    assert "](raft.svg)" in TEXT


def test_every_lemma_has_one_section() -> None:
    assert sorted(h for h in HEADINGS if h in LEMMAS) == sorted(LEMMAS)
    assert len(HEADINGS) == len(set(HEADINGS))
    assert {"state_machine_safety", "election_safety", "log_matching", "leader_completeness", "leader_append_only", "agreement"} <= set(HEADINGS)


def test_the_walk_begins_at_state_machine_safety_and_ends_at_votes() -> None:
    raft = [h for h in HEADINGS if h in {p.name for p in PROOFS["raft"].ir.properties}]
    assert raft[0] == "state_machine_safety"
    assert raft[-2:] == ["one_vote_per_term", "votes_within_terms"]


def test_every_section_has_a_scenario_in_words_of_its_own() -> None:
    for section in re.split(r"^### ", OWN_WORDS, flags=re.MULTILINE)[1:]:
        name, _, words = section.partition("\n")
        assert len(words.strip()) > 40, name


def test_every_lemma_says_what_it_is_needed_for() -> None:
    for protocol in PROOFS.values():
        for prop in protocol.ir.properties:
            if prop.topic:
                first, blank, rest = (prop.doc + "\n\n\n").split("\n", 2)
                assert first.endswith("."), prop.name
                assert not blank
                assert len(rest.strip()) > 40, prop.name


@pytest.mark.parametrize("words", [OWN_WORDS, *(p.doc for protocol in PROOFS.values() for p in protocol.ir.properties if p.topic)], ids=lambda w: w[:20])
def test_prose_names_what_there_is(words: str) -> None:
    mentioned = set(re.findall(r"`([a-z]\w+_\w+)[`\[.]", words))
    assert mentioned <= KNOWN


def anchor(heading: str) -> str:
    """The anchor that GitHub gives a heading."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def test_every_link_leads_to_a_section() -> None:
    assert set(re.findall(r"\]\(#([^)]+)\)", TEXT)) <= {anchor(h) for h in re.findall(r"^#+ (.*)$", TEXT, flags=re.MULTILINE)}
    for page in re.findall(r"\]\(([\w./-]+\.md)", TEXT + (README.parent / "trusted-base.md").read_text(encoding="utf-8")):
        assert (README.parent / Path(page)).is_file(), page


def test_a_formula_is_the_method_s_body() -> None:
    assert formula(PROOFS["raft"], "log_matching").startswith("return all(\n    self.log[n][j] == self.log[p][j]\n")


def test_a_heading_that_names_no_lemma_is_refused() -> None:
    with pytest.raises(IonianError, match="the heading `no_such_lemma` does not name a lemma"):
        refreshed("### `no_such_lemma`\n\nProse.\n")


@pytest.mark.parametrize(("name", "says"), [(p.name, p.doc.partition("\n")[0]) for protocol in PROOFS.values() for p in protocol.ir.properties if p.topic])
def test_a_lemma_s_sentence_can_be_read_alone(name: str, says: str) -> None:
    """It does not begin with a word that points to another lemma."""
    assert not re.match(r"(Hence|So|It|Its|They|This|That|The same|\.\.\.)\b", says), name
    assert re.fullmatch(r"[A-Z`].*[a-z`]\.", says), name


EXERCISES = re.findall(r"^\$ ionian (prove [^\n]*)\n(.*?)^```", TEXT, flags=re.DOTALL | re.MULTILINE)


def test_there_are_three_exercises_with_folded_answers() -> None:
    part = TEXT.split("\n# Three exercises\n")[1].split("\n# ")[0]
    assert [re.findall(r"^\$ ionian (.*)$", answer, flags=re.MULTILINE) for answer in re.findall(r"<details>.*?</details>", part, flags=re.DOTALL)] == [
        [command] for command, _ in EXERCISES
    ]
    assert len(EXERCISES) == 3


@pytest.mark.slow
@pytest.mark.parametrize(("command", "shown"), [EXERCISES[0], *(pytest.param(*e, marks=pytest.mark.long) for e in EXERCISES[1:])])
def test_the_answer_to_an_exercise_is_what_the_command_finds(command: str, shown: str, capsys: pytest.CaptureFixture[str]) -> None:
    (answer,) = (line for line in shown.splitlines() if line != "...")
    assert answer.startswith("open: ")
    assert run([*shlex.split(command), "--jobs", "1"]) == 3
    assert answer in capsys.readouterr().out.splitlines()


def story() -> Iterator[tuple[str, ...]]:
    """The logs of the three nodes at each moment of Figure 8, as the page shows them."""
    picture = TEXT.split("## Figure 8")[1].split("```")[1]
    return iter(re.findall(r"  (1a|2b) +(-|1a|2b) +(-|1a|2b)$", picture, flags=re.MULTILINE))


def test_the_story_of_figure_8_can_happen_without_the_rule() -> None:
    """The spec takes the steps of each moment. After the third, the entry a (v1) is committed; after the last, no node has it."""
    protocol = Raft(Scope(node=3, term=4, index=1, value=2), without=("commit only entries of the current term",))
    (state,) = protocol.initial_states()
    for steps, shown in zip(FIGURE_8, story(), strict=True):
        state = follow(protocol, state, steps)[-1][1]
        logs = ["".join(f"{entry.term}{'ab'[entry.value.number]}" for entry in log.entries) or "-" for _, log in state.log.items()]
        assert tuple(logs) == shown
    assert [(entry.term, entry.value.number) for entry in state.committed.entries] == [(1, 0)]


def test_n1_can_also_commit_after_n2_has_won() -> None:
    """As in the run that `ionian break` finds."""
    protocol = Raft(Scope(node=3, term=4, index=1, value=2), without=("commit only entries of the current term",))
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
