"""What a user's Raft gets, and what the user is told if it does not fit."""

from pathlib import Path
from typing import Any

import pytest

from ionian.cli.main import run
from ionian.conformance.oracles.describe import describe_message
from ionian.conformance.own_raft import OwnRaftCluster
from ionian.conformance.own_raft.node import Disk

PLAIN = """
class Node:
    term, voted_for, role, commit_index, log = 0, None, "follower", 0, []
    def __init__(self, name, nodes, disk): self.name, self.nodes, self.disk = name, nodes, disk
    def tick(self): return []
    def propose(self, command): return []
    def receive(self, message): return []
"""
REQUEST = {
    "kind": "request_vote",
    "from": "n1",
    "to": "n2",
    "term": 1,
    "last_log_index": 0,
    "last_log_term": 0,
}


def _with(line: str, instead: str = "    def tick(self): return []") -> str:
    return PLAIN.replace(instead, line)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "raft.py has no function `Node`; it must have one that creates a node"),
        (
            PLAIN.replace("class Node", "class Nodes"),
            "raft.py has no function `Node`; did you mean `Nodes`?",
        ),
        ("import nonsense", "raft.py:1: ModuleNotFoundError: No module named 'nonsense'"),
        (
            "def Node(): pass",
            "raft.py:Node is called with (name, nodes, disk): TypeError: "
            "Node() takes 0 positional arguments but 3 were given",
        ),
        ("def Node(name, nodes, disk): pass", "Node must return a node; it returned None"),
        (_with(""), "Node has no method `tick`"),
        (_with(""), "This is only for Raft. For Paxos, see"),
        (
            PLAIN.replace("commit_index", "commitIndex"),
            "Node has no attribute `commit_index`; did you mean `commitIndex`?",
        ),
        (
            PLAIN.replace('"follower"', '"Follower"'),
            'Node.role must be one of follower, candidate, leader; got "Follower"',
        ),
        (
            PLAIN.replace("0, []", "0, [1]"),
            'Node.log must be a list of (term, "command") pairs; got [1]',
        ),
        (PLAIN.replace("0, []", "0, [(1, b'x')]"), "got the command b'x'. Show the string"),
        (_with("    async def tick(self): pass"), "for asyncio, extend ionian.AsyncNode"),
        (PLAIN + "    applied = [(1, 'x')]", "`applied` must list the commands"),
        (
            _with("    def tick(self): return [{'own': lambda: 0}]"),
            "a message cannot be copied to its receiver",
        ),
        (
            _with("    def tick(self): return 3"),
            "raft.py:5: Node.tick must return a list of messages; it returned 3",
        ),
        (
            _with(f"    def tick(self): return {REQUEST}"),
            "raft.py:5: Node.tick must return a list of messages; it returned {'kind'",
        ),
        (
            _with(f"    def tick(self): return [{REQUEST | {'to': 'n9'}}]"),
            'to must be one of n1, n2, n3; got "n9"',
        ),
        (
            _with(f"    def tick(self): return [{REQUEST | {'lastLogIndex': 0}}]"),
            'unknown field "lastLogIndex"; did you mean `last_log_index`?',
        ),
    ],
)
def test_errors_are_in_the_users_terms(
    text: str, message: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "raft.py").write_text(text)
    assert (
        run(["refine", "impl", f"{tmp_path / 'raft.py'}:Node", "--seeds", "1", "--nodes", "3"]) == 2
    )
    assert message in capsys.readouterr().err


def test_an_unknown_place(capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["refine", "impl", "no_such_module:make_node"]) == 2
    assert (
        "there is no module `no_such_module`; for a file, write path/to/file.py:function"
        in capsys.readouterr().err
    )


def test_an_exception_of_the_users_code_is_shown_with_its_place(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "raises.py").write_text(_with("    def tick(self): return 1 / 0"))
    assert run(["refine", "impl", f"{tmp_path / 'raises.py'}:Node", "--seeds", "1"]) == 1
    found = " ".join(capsys.readouterr().out.split())
    # A long path may be broken over two lines.
    assert "raises.py:5,intick:" in found.replace(" ", "")
    assert "The implementation raised ZeroDivisionError: division by zero" in found


def test_a_disk_keeps_what_was_assigned_and_nothing_else() -> None:
    disk, log = Disk(), [1]
    disk["log"] = log
    log.append(2)
    assert disk["log"] == [1]
    (disk.folder / "journal").write_text("x")
    assert (disk.folder / "journal").read_text() == "x"


CONNECTED = (
    PLAIN
    + """
    def tick(self): return [{"kind": "other", "to": peer, "own": self.name} \
for peer in self.nodes if peer != self.name]
    def receive(self, message): heard.append((self.name, message["own"]))
    def connected(self, peer): heard.append((self.name, "+" + peer))
    def disconnected(self, peer): heard.append((self.name, "-" + peer))
heard = []
"""
)


def test_nodes_that_rely_on_connections_are_told_of_them(tmp_path: Path) -> None:
    (tmp_path / "connected.py").write_text(CONNECTED)
    c = OwnRaftCluster(nodes=2, make_node=f"{tmp_path / 'connected.py'}:Node")
    heard: list[Any] = type(c.hosts[1].own).tick.__globals__["heard"]
    assert heard == [("n1", "+n2"), ("n2", "+n1")]
    heard.clear()
    c.tick(1)
    c.tick(1)
    c.deliver(1, 2, 1, again=True)  # a connection keeps the order, and repeats nothing
    assert (heard, len(c.links[1, 2])) == ([("n2", "n1")], 1)
    c.lose(1, 2)
    assert (heard[1:], c.links[1, 2]) == ([("n1", "-n2"), ("n2", "-n1")], [])
    c.tick(1)
    assert c.links[1, 2] == []
    c.crash(2)
    c.restart(2)
    c.connect(2)
    assert heard[3:] == [("n2", "+n1"), ("n1", "+n2")]


def test_a_cluster_without_crashes(tmp_path: Path) -> None:
    (tmp_path / "plain.py").write_text(PLAIN)
    c = OwnRaftCluster(nodes=2, make_node=f"{tmp_path / 'plain.py'}:Node", crashes=False)
    c.crash(1)
    assert c.hosts[1].node is not None


def report(folder: Path, text: str, capsys: pytest.CaptureFixture[str]) -> str:
    (folder / "raft.py").write_text(text)
    run(["refine", "impl", f"{folder / 'raft.py'}:Node", "--seed", "0", "--nodes", "3"])
    return " ".join(capsys.readouterr().out.split())


def test_messages_outside_figure_2_are_told_apart(tmp_path: Path, capsys) -> None:
    sends = "[{'kind': 'other', 'to': 'n2', 'own': own} for own in ('pre-vote', 'x' * 500)]"
    text = _with(f"    def tick(self): return {sends}")
    text = text.replace("def receive(self, message): return []", "def receive(self, m): 1 / 0")
    assert "n2 receives other(own='pre-vote') from" in report(tmp_path, text, capsys)
    c = OwnRaftCluster(nodes=2, make_node=f"{tmp_path / 'raft.py'}:Node")
    c.tick(1)
    assert len(describe_message(c.links[1, 2][1])) < 100


def test_a_wrong_message_is_shown(tmp_path: Path, capsys) -> None:
    text = _with(f"    def tick(self): return [{REQUEST}] if self.name == 'n1' else []")
    shown = "request_vote(term=1, last_log_index=0, last_log_term=0) from n1 to n2"
    assert f"The message is {shown}." in report(tmp_path, text, capsys)
