"""A search evaluates each assertion, also in the update of history that no property reads."""

from textwrap import indent

import pytest

from ionian import SpecError, check

SPEC = """
from ionian import *
class Node(Sort): pass
class Count(Ordered): pass
class Index(Position): pass

class Lock(Protocol):
    default_scope = Scope(node=2, count=2, index=1)
    holder: Option[Node]
    seen: History[Set[Node]]
    log: History[Seq[Index, Node]]
    count: History[Map[Node, Count]]
    def init(self) -> None:
        self.holder = None
        self.seen = set()
        self.log = []
        self.count = {n: 0 for n in Node}
    def holding(self, n: Node) -> Node:
        assert self.holder == n
        return n
    def member(self, n: Node, nodes: Set[Node]) -> Node:
        assert self.holder == n or n in nodes
        return n
    def note(self, n: Node, nodes: Set[Node]) -> None: self.seen.add(self.holding(n))
    @invariant
    def fine(self) -> bool: return self.holder is None or self.holder in Node
    @action
    def acquire(self, n: Node) -> None: self.holder = n
    @action
    def release(self, n: Node) -> None:
"""
WITHOUT_HISTORY = [
    "self.seen.add(self.holding(n))",
    "self.seen |= {self.holding(n), n}",
    "self.seen = {self.holding(n)} | self.seen",
    "self.log.append(self.holding(n))",
    "self.log = self.log + [self.holding(n)]",
    "self.count[self.holding(n)] += 1",
    "self.note(n, set())",
]
WITH_HISTORY = [
    "self.seen.add(self.member(n, self.seen))",
    "old = self.seen\nself.seen = old | {self.member(n, old)}",
    "if n not in self.seen: self.seen.add(self.holding(n))",
    "self.note(n, self.seen.copy())",
    "for k in {n}: self.seen.add(self.holding(k))",
    "self.seen, self.holder = {self.holding(n)}, None",
    "if self.holder == n: self.seen.add(n)\nself.seen.remove(n)",
]


def spec_with(body):
    return SPEC + indent(body, " " * 8) + "\n"


@pytest.mark.parametrize(
    ("update", "is_named"), [("self.seen.add(self.log[-1])", True), ("self.seen.add(n)", False)]
)
def test_a_verdict_names_a_skipped_update_that_may_be_undefined(update, is_named, load_spec):
    lock = load_spec(spec_with(update)).Lock()
    caveats = map(str, check(lock, engine="interpreter").caveats)
    assert any(caveat.startswith("not evaluated") for caveat in caveats) == is_named


@pytest.mark.slow
@pytest.mark.parametrize("update", WITHOUT_HISTORY + WITH_HISTORY)
@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_a_false_assertion_is_an_error(update, engine, load_spec, monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    with pytest.raises(SpecError, match="assertion fails|needs a member"):
        check(load_spec(spec_with(update)).Lock, engine=engine)
    result = check(load_spec(spec_with(f"require(self.holder == n)\n{update}")).Lock, engine=engine)
    assert result.verdict == "holds"
    if update in WITHOUT_HISTORY:
        assert (result.distinct_states, result.ignored) == (3, ("seen", "log", "count"))


def test_history_that_an_assertion_reads_cannot_outgrow_the_scope_unnoticed(load_spec):
    update = "require(self.holder == n)\nself.log.append(self.member(n, set(self.log)))"
    result = check(load_spec(spec_with(update)).Lock, engine="interpreter")
    assert result.verdict == "inconclusive"
