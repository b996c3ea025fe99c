"""The pages about the proofs: each step of the argument links what it rests on, and the lists of
lemmas are up to date.
"""

import re
from collections.abc import Iterator
from functools import cache
from xml.etree import ElementTree

import pytest

from ionian.generate.lemma_homes import home_of
from ionian.generate.lemma_pages import (
    FOLDER,
    PICTURE,
    PROOFS,
    guide,
    guide_of,
    page,
    page_of,
    picture,
)
from ionian.language import ir
from ionian.model_check.explore.saved.spec_digest import original_ir
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.shared.words.wording import summary_of
from ionian.proofs import SHIPPED, shipped_proof
from ionian.shipped_proofs.catalogue import anchor, formula

GUIDES = {name: guide_of(name).read_text(encoding="utf-8") for name in ("raft", "paxos")}
PAGES = [FOLDER / "README.md", FOLDER / "liveness.md", *sorted(FOLDER.glob("chapters/*.md"))]
TEXT = "\n".join([*GUIDES.values(), *(file.read_text(encoding="utf-8") for file in PAGES)])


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
    "in_force",
    "safe_by_reports",
    "election_ticks",
    "is_small",
    "commits_are_choosable",
}
for model in [*FOLDER.glob("chapters/**/*.py"), FOLDER.parent / "spec/raft.py"]:
    KNOWN.update(re.findall(r"^    (?:def )?(\w+)[(:]", model.read_text("utf-8"), re.MULTILINE))


proof_of = cache(shipped_proof)


@cache
def needs_of(name):
    return Needs(proof_of(name))


@pytest.mark.parametrize(
    "name",
    [pytest.param(n, marks=() if n in ("voting", "paxos") else pytest.mark.slow) for n in SHIPPED],
)
def test_a_page_is_up_to_date_and_has_every_lemma_once(name: str) -> None:
    text = page_of(name).read_text(encoding="utf-8")
    is_current = page(name) == text
    assert is_current, "run: python -m ionian.generate"
    assert sorted(re.findall(r"^### `(\w+)`$", text, flags=re.MULTILINE)) == sorted(
        lemma for lemma in needs_of(name).stated if home_of(name, lemma) == name
    )
    assert f"]({page_of(name).relative_to(FOLDER).as_posix()})" in TEXT


def test_the_picture_is_up_to_date_and_its_boxes_lead_to_the_lemmas() -> None:
    text = PICTURE.read_text(encoding="utf-8")
    is_current = picture() == text
    assert is_current, "run: python -m ionian.generate"
    links = {
        a.get("href") for a in ElementTree.fromstring(text).iter("{http://www.w3.org/2000/svg}a")
    }
    assert links == {f"lemmas.md#{name}" for name in needs_of("raft").stated}
    assert "](raft/lemmas.svg)" in TEXT


@pytest.mark.slow
def test_the_sections_of_the_properties_are_up_to_date() -> None:
    is_current = all(guide(name) == text for name, text in GUIDES.items())
    assert is_current, "run: python -m ionian.generate"


def test_a_link_leads_to_what_its_text_names() -> None:
    """tests/docs/test_index.py checks that the targets exist."""
    for text, target in re.findall(
        r'\[([`"][^\]]+)\]\([\w./]*(?:lemmas|rules)\.md#([^)]+)\)', TEXT
    ):
        assert target == anchor(text)


def test_every_lemma_says_why_it_is_true() -> None:
    for protocol in PROOFS.values():
        for prop in protocol.ir.properties:
            if prop.topic:
                first, blank, rest = prop.doc.partition("\n\n")
                assert first.endswith("."), prop.name
                assert blank
                assert not re.search(r"Without this|would (break|fail)", rest), prop.name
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
    assert re.fullmatch(r"[A-Z`].*[\w`)]\.", says), name


def test_the_page_runs_from_votes_to_commitment_and_defines_its_terms() -> None:
    text = page_of("raft").read_text(encoding="utf-8")
    headings = re.findall(r"^## (.*)", text, flags=re.MULTILINE)
    # A new lemma may bring its own topic.
    topics = {claim.topic.capitalize() for claim in original_ir(PROOFS["raft"]).properties}
    first, *_, last = (heading for heading in headings if heading in topics)
    assert (headings[0], first) == ("Definitions", "Terms and votes")
    assert (last, headings[-1]) == ("Commitment", "What is proved")
    assert "<details>" not in text
    assert set(re.findall(r"self\.(\w+)", text)) <= set(re.findall(r"\*\*`(\w+)`\*\*", text))


@pytest.mark.slow
def test_a_page_omits_what_its_proof_inherits() -> None:
    assert home_of("durable-raft", "one_vote_per_term") == "raft"
    for name in ("deployed-raft", "any-raft", "durable-raft"):
        for lemma in needs_of(name).stated:
            home = home_of(name, lemma)
            assert formula(proof_of(home), lemma) == formula(proof_of(name), lemma)
            assert f"### `{lemma}`" in page_of(home).read_text(encoding="utf-8")
