"""What `prove` says about the usual lines of a first draft: the right line, and a way out."""

import pytest

from ionian import SpecError
from ionian.model_check.prove.preparation import provable
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.proof_obligations.obligations import obligations_of
from ionian.model_check.prove.solving.prover import Limits, Prover

HEAD = """
from ionian import *

class Node(Sort): pass
class Index(Position): pass

@record
class Group:
    members: Set[Node]

class P(Protocol):
    default_scope = Scope(node=3, index=2)
"""
NESTED = """\
    rows: Map[Node, Map[Node, Index]]
    own: Map[Node, Index]
    def init(self) -> None:
        self.rows = {n: {p: 0 for p in Node} for n in Node}
        self.own = {n: 0 for n in Node}
    @action
    def act(self, n: Node, p: Node) -> None:
        self.rows[n][p] = self.own[p]
        row = self.rows[p]
        self.own[n] = row[n]
    @invariant
    def sound(self) -> bool:
        return all(self.rows[n][p] == self.own[n] == 0 for n in Node for p in Node)
"""
FLATTENING = {
    "Map[Node, Map[Node, Index]]": "Map[tuple[Node, Node], Index]",
    "{n: {p: 0 for p in Node}": "{(n, p): 0 for p in Node",
    "[n][p]": "[n, p]",
    "row = self.rows[p]": "pass",
    "row[n]": "self.rows[p, n]",
}
GROUPS = """\
    group: Map[Node, Group]
    formed: Set[Group]
    def init(self) -> None:
        self.group = {n: Group({n}) for n in Node}
        self.formed = set()
    @action
    def act(self) -> None:
        pass
    @invariant
    def sound(self) -> bool:
        return all(CLAIM for n in Node for p in Node)
"""
MEDIAN = """\
    match: Map[Node, Index]
    commit: Index
    def init(self) -> None:
        self.match = {n: 0 for n in Node}
        self.commit = 0
    @action
    def act(self, i: Index) -> None:
        require(GUARD)
        self.commit = i
    @invariant
    def sound(self) -> bool:
        return any(self.commit <= self.match[p] for p in Node)
"""


def open_actions(spec):
    part = provable_part(lambda: spec)
    provable.check_provable(part)
    prover = Prover(part, frozenset(), Limits())
    return [o.action for o in obligations_of(part) if not prover.discharge(o).discharged]


def test_a_nested_map_is_refused_only_at_its_declaration(load_spec):
    with pytest.raises(SpecError, match="use a map with several keys") as caught:
        open_actions(load_spec(HEAD + NESTED).P)
    assert caught.value.line == HEAD.count("\n") + 1
    assert str(caught.value).count("cannot translate") == 1
    flat = NESTED
    for old, new in FLATTENING.items():
        flat = flat.replace(old, new)
    assert open_actions(load_spec(HEAD + flat).P) == []


@pytest.mark.parametrize(
    ("claim", "expected"),
    [("(p in self.group[n].members) == (p == n)", []), ("p in self.group[n].members", ["init"])],
)
def test_each_key_of_a_new_map_gets_its_own_record(claim, expected, load_spec):
    assert open_actions(load_spec(HEAD + GROUPS.replace("CLAIM", claim)).P) == expected


def test_a_loop_makes_the_records_that_a_comprehension_cannot(load_spec):
    text = GROUPS.replace("CLAIM", "all(len(g.members) > 0 for g in self.formed)")
    refused = text.replace("pass", "self.formed |= {Group({n}) for n in Node}")
    with pytest.raises(SpecError, match=r"`Group\(\{n\}\)`; .* such as a `for`"):
        open_actions(load_spec(HEAD + refused).P)
    advised = text.replace("pass", "for n in Node: self.formed.add(Group({n}))")
    assert open_actions(load_spec(HEAD + advised).P) == []


def test_a_median_is_named_before_the_solver_starts(load_spec, monkeypatch):
    warnings = []
    monkeypatch.setattr(provable, "announce", warnings.append)
    text = HEAD + MEDIAN.replace("GUARD", "i == sorted(self.match.values())[len(Node) // 2]")
    spec = load_spec(text).P
    provable.warn_of_sorted_lists(provable_part(lambda: spec).ir)
    (warning,) = warnings
    line = text[: text.index("sorted")].count("\n") + 1
    assert f".py:{line}: " in warning
    guard = warning.rpartition("require ")[2].replace("value_of(p)", "self.match[p]")
    assert open_actions(load_spec(HEAD + MEDIAN.replace("GUARD", guard)).P) == []


@pytest.mark.parametrize("mark", ["lemma", "lemma()", 'lemma(uses=("sound",))'])
def test_a_lemma_needs_no_topic(mark, load_spec):
    lemma = f"    @{mark}\n    def helps(self) -> bool:\n        return not self.formed\n"
    spec = load_spec(HEAD + GROUPS.replace("CLAIM", "True") + lemma).P
    assert {p.name: p.topic for p in spec.ir.properties} == {"sound": "", "helps": "lemmas"}
    assert spec.ir.properties[1].uses == (("sound",) if "uses" in mark else ())
