"""The proof graph: edges from supports, and its picture."""

import itertools
import re
from pathlib import Path
from xml.etree import ElementTree

import pytest

from ionian.cli.main import run
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.lemma_dependencies.graph import OWN, proof_graph, write_proof_graph
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.proofs.paxos.proof import PaxosProof
from ionian.proofs.raft.proof import RaftProof
from ionian.spec.language import IonianError, Protocol

SUPPORTS = {
    Obligation("init", "agreement"): [[]],
    Obligation("implied", "agreement"): [["proposals_are_safe", "one_proposal_per_ballot"]],
    Obligation("phase_2a", "proposals_are_safe"): [
        ["proposals_are_safe", "promises_bind"],
        ["promises_report_the_highest", "max_vote.value.ballot"],
    ],
    Obligation("phase_2b", "proposals_are_safe"): [["promises_bind", "one_proposal_per_ballot"]],
    Obligation("phase_2b", "one_proposal_per_ballot"): [["proposals_are_safe"]],
}


def test_an_edge_leads_to_each_lemma_that_some_path_of_some_obligation_needs() -> None:
    graph = proof_graph(PaxosProof, SUPPORTS)
    assert set(graph["agreement"]) == {"proposals_are_safe", "one_proposal_per_ballot"}
    assert set(graph["proposals_are_safe"]) == {
        "promises_bind",
        "promises_report_the_highest",
        "one_proposal_per_ballot",
    }
    assert graph.edges["proposals_are_safe", "promises_bind"]["actions"] == ["phase_2a", "phase_2b"]


def test_every_property_is_a_node_with_its_topic_and_prose() -> None:
    graph = proof_graph(PaxosProof, {})
    assert graph.nodes["promises_bind"] == {
        "topic": "acceptors",
        "doc": "After an acceptor promises a ballot, its `max_bal` is never below that ballot.",
    }
    assert graph.nodes["agreement"]["topic"] == graph.nodes["stability"]["topic"] == OWN


def test_mappings_and_definedness_are_nodes_too(tmp_path: Path) -> None:
    """Whatever a proof's obligations are of, its graph can be drawn."""
    supports = {obligation: hint.support for obligation, hint in read_hints(PaxosProof).items()}
    graph = proof_graph(PaxosProof, supports)
    assert {graph.nodes[o.lemma]["topic"] for o in supports if o.lemma in ("voting", DEFINED)} == {
        OWN
    }
    write_proof_graph(PaxosProof, supports, tmp_path / "g.svg")
    assert "voting" in (tmp_path / "g.svg").read_text()


def test_the_picture_shows_every_lemma_and_dashes_what_leads_up(tmp_path: Path) -> None:
    write_proof_graph(PaxosProof, SUPPORTS, tmp_path / "g.svg")
    root = ElementTree.parse(tmp_path / "g.svg").getroot()
    shown = {text.text for text in root.iter("{http://www.w3.org/2000/svg}text")}
    assert set(proof_graph(PaxosProof, SUPPORTS)) <= shown
    dashed = [p for p in root.iter("{http://www.w3.org/2000/svg}path") if p.get("class") == "up"]
    assert dashed, "one_proposal_per_ballot and proposals_are_safe need each other"
    # Agreement needs one_proposal_per_ballot by way of proposals_are_safe already.
    assert (
        len(list(root.iter("{http://www.w3.org/2000/svg}polygon")))
        == len(proof_graph(PaxosProof, SUPPORTS).edges) - 1
    )


@pytest.mark.parametrize("protocol", [PaxosProof, RaftProof])
def test_no_box_hides_another_box_or_a_line(protocol: type[Protocol], tmp_path: Path) -> None:
    write_proof_graph(
        protocol,
        {obligation: hint.support for obligation, hint in read_hints(protocol).items()},
        tmp_path / "g.svg",
    )
    text = (tmp_path / "g.svg").read_text()
    found = re.findall(
        r'<rect class="paper" x="(\d+)" y="(\d+)" width="(\d+)" height="(\d+)"', text
    )
    boxes = [
        (int(x), int(x) + int(width), int(y) + int(height) // 2) for x, y, width, height in found
    ]
    assert len(boxes) == text.count('text-anchor="middle"')
    for (left, right, y), (other_left, other_right, other_y) in itertools.combinations(boxes, 2):
        assert y != other_y or right < other_left or other_right < left
    # A line passes a row where one of its parts ends: in the middle of the box that it belongs to,
    # or beside all boxes.
    ends = [
        (int(x), int(y))
        for start, end in re.findall(r' d="M(\d+,\d+) .* (\d+,\d+ V\d+)"', text)
        for x, y in (start.split(","), re.split(r",.* V", end))
    ]
    assert ends
    for x, y in ends:
        assert not any(
            left < x < right and y == at and abs(2 * x - left - right) > 2
            for left, right, at in boxes
        ), (x, y)


def test_equal_proofs_give_equal_pictures(tmp_path: Path) -> None:
    for name in ("a.svg", "b.svg"):
        write_proof_graph(PaxosProof, SUPPORTS, tmp_path / name)
    assert (tmp_path / "a.svg").read_text() == (tmp_path / "b.svg").read_text()


def test_what_cannot_be_written_is_said(tmp_path: Path) -> None:
    with pytest.raises(IonianError, match="No such file|not found|cannot find"):
        write_proof_graph(PaxosProof, SUPPORTS, tmp_path / "no/such/folder/g.svg")


@pytest.mark.parametrize("name", ["g.png", "g.dot", "g.json"])
def test_another_format_is_refused_before_the_proof(name: str, tmp_path: Path, capsys) -> None:
    assert run(["prove", "paxos", "--graph", str(tmp_path / name)]) == 2
    printed = capsys.readouterr()
    assert (printed.out, "the file name must end in .svg" in printed.err) == ("", True)
