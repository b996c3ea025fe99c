"""A spec of a user's own: its drawing, and the graph of its states."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import networkx as nx
import pytest

from ionian import Scope, state_graph
from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.cluster import own_drawing
from ionian.explorer.graph import graph_view
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.raft import Raft
from tests.ionian.explorer.browser import choose, follow, look

LOCK = "tests/ionian/explorer/drawn_lock.py"


def test_ways_are_the_shortest_and_lead_to_their_states() -> None:
    protocol = find_protocol("docs/two_phase_commit.py")(Scope(participant=2))
    behaviours, graph = Behaviours(protocol), state_graph(protocol)
    for source in (0, 2):
        distances = nx.single_source_shortest_path_length(graph, source)
        for target in graph:
            found = graph_view(behaviours, Address.of(protocol), str(source), str(target))
            assert len(found["path"]) - 1 == distances.get(target, -1)
            states = behaviours.trace(found["walk"]).states[found["walk"].at :]
            assert list(states) == [graph.nodes[n]["state"] for n in found["path"] or [source]]
    assert found["complete"]
    assert len({box.lines for box in found["boxes"]}) == len(graph)


def test_the_graph_of_raft_reaches_a_leader_and_a_commit() -> None:
    behaviours = Behaviours(Raft())
    found = graph_view(behaviours, Address.of(Raft()), "", "")
    assert list(found["marks"]) == ["a leader is elected", "an entry is committed"]
    assert found["captions"][3:] == ["n1 WINS the election of term 1"]
    commit = graph_view(
        behaviours, Address.of(Raft()), "0", str(found["marks"]["an entry is committed"])
    )
    assert behaviours.trace(commit["walk"]).states[-1].committed.last == 1


def test_a_large_graph_says_that_it_is_a_part() -> None:
    assert not graph_view(Behaviours(Raft()), Address.of(Raft()), "", "")["complete"]


@pytest.mark.parametrize(
    ("body", "message"),
    [
        ("state.lock", ".py:{line}: draw(state) raised AttributeError"),
        ("None", "as a string; got NoneType"),
    ],
)
def test_an_error_in_draw_is_shown(tmp_path: Path, body: str, message: str) -> None:
    text = Path(LOCK).read_text(encoding="utf-8") + f"def draw(state): return {body}\n"
    (tmp_path / "lock.py").write_text(text, encoding="utf-8")
    protocol = find_protocol(str(tmp_path / "lock.py"))()
    assert message.format(line=text.count("\n")) in own_drawing(
        protocol, protocol.initial_states()[0]
    )


@pytest.mark.slow
def test_the_drawing_follows_the_steps_and_the_graph_leads_to_a_violation(
    explore: Callable[..., str], page: Any
) -> None:
    page.goto(
        explore("explore", LOCK, "--without", "refuse old tokens")
        + "FencedLock?without=refuse&path=a0b0d0c0a1"
    )
    choose(page, "c2 gets the lock with token 2")
    assert page.locator(".drawing text").all_text_contents() == ["c1: token 1", "c2: token 2"]
    look(page)
    follow(page.get_by_role("link", name="Graph"))
    assert page.locator(".way li").all_inner_texts() == [
        "c2 sends a write",
        "c2 → store write with token 2",
        "c1 → store write with token 1",
    ]
    look(page, "graph")
    follow(page.get_by_role("link", name="Follow this path"))
    assert (
        "Step 9: c1 → store write with token 1 (sent in step 3)"
        in page.locator(".causes").inner_text()
    )
