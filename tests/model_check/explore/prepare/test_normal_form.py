"""However a spec writes a large set, it is compiled, and takes the steps that CPython takes."""

import pytest

from ionian.cli.main import run
from ionian.model_check.checking.check import check
from ionian.model_check.explore.common.contract import Options, Outcome
from ionian.model_check.explore.prepare.normal_form.steps import normalized
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.model_check.explore.search import interpreter
from ionian.spec.language import Scope, SpecError
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests.model_check.explore.native.differential import compare

HEAD = """
from __future__ import annotations
from ionian import *

class Node(Sort): pass
class Round(Ordered): pass

@record
class Note:
    to: Node
    round: Round

class Post(Protocol):
    default_scope = Scope(node=2, round=40)
    round: Map[Node, Round]
    sent: Set[Note]
    read: Set[Note]

    def init(self) -> None:
        self.round = Map({n: Round(0) for n in Node})
        self.sent = Set()
        self.read = Set()

    def of(self, n: Node) -> Set[Note]:
        return Set({m for m in self.sent if m.to == n})

    def now(self, n: Node) -> Round:
        return self.round[n]

    def send(self, notes: Set[Note]) -> None:
        self.sent = notes | self.sent

    @action
    def broadcast(self, n: Node) -> None:
        require(self.round[n] < 2)
        own = Set({Note(n, self.round[n])})
        others = Set({Note(p, self.now(n)) for p in Node}) - own
        self.round[n] += 1
        self.send(others if self.round[n] == 1 else others | own)

    @action
    def hear(self, m: Note) -> None:
        require(m in self.sent)
        require(m in self.sent)
        told = Set({x.to for x in self.sent})
        require(is_quorum(told, Node))
        self.round[m.to] = m.round
"""
USES = """
    @action
    def fetch(self, n: Node) -> None:
        mine = self.of(n)
        require(mine and not mine <= self.read)
        self.sent -= mine
        self.read |= mine
        self.round[n] = max(m.round for m in mine)

    @action
    def count(self, n: Node) -> None:
        both = self.of(n) | self.read
        require(len(both) == 2 or sum(int(m.round) for m in both) == 1)
        require(Note(n, Round(0)) in both and both != self.read)
        self.read = both & Set({Note(p, Round(1)) for p in Node})

    @witness
    def gets_news(self, after: Post) -> bool:
        return any(m.round == 1 for n in Node for m in after.of(n) - self.of(n))
"""


@pytest.mark.parametrize("rounds", [40, pytest.param(300, marks=pytest.mark.slow)])
def test_compiled_code_agrees_with_cpython(rounds, load_spec):
    protocol = load_spec(HEAD + USES).Post(Scope(node=2, round=rounds))
    assert compare(normalized(protocol, cover=True), Options(max_depth=7))["distinct"] > 100


@pytest.mark.slow
def test_a_sum_in_a_local_set_leaves_the_scope_only_if_it_is_stored(load_spec):
    text = """
    @action
    def skip(self, n: Node) -> None:
        later = Set({Note(p, self.round[p] + 1) for p in Node})
        own = Set({Note(n, self.round[n] + 1)})
        self.round[n] = Round(0)
        if not own <= self.sent:
            self.sent |= later - own
"""
    protocol = normalized(load_spec(HEAD + text).Post(Scope(node=2, round=2)))
    assert compare(protocol, Options())["distinct"] > 10


def test_a_set_of_messages_stays_one(load_spec):
    protocol = normalized(load_spec(HEAD).Post(), cover=True)
    assert "sent" in message_sets(protocol, Options(eager=True, cover=True))


def test_an_error_in_a_set_is_found_although_nothing_uses_it(load_spec):
    unused = "        earlier = Set({Note(x.to, x.round - 1) for x in self.sent})\n"
    with pytest.raises(SpecError, match="hear"):
        check(load_spec(HEAD + unused).Post, deadlock=False)


@pytest.mark.parametrize("spec", [Raft, Paxos])
def test_raft_and_paxos_need_no_rewriting(spec):
    protocol = spec()
    assert normalized(protocol, cover=True) is protocol


def test_a_lost_compiler_is_announced_with_its_line_before_the_search(
    tmp_path, capsys, monkeypatch
):
    def explore(protocol, options):
        said.append(" ".join(capsys.readouterr().err.split()))
        return Outcome(stopped="interrupted")

    said, file = [], tmp_path / "post.py"
    text = HEAD + "        require(len(Set({Note(m.to, x.round) for x in self.sent})) < 2)\n"
    file.write_text(text)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(interpreter, "explore", explore)
    assert run(["check", "post.py"]) == 3
    assert f"much slower. At post.py:{len(text.splitlines())}, iterate over" in said[0]
