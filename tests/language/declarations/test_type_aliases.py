"""A `type` statement means what its right side means, wherever an annotation may be."""

import pytest

from ionian import SpecError, check
from ionian.model_check.as_written.declared_types import type_of
from ionian.model_check.explore.saved.spec_digest import spec_digest
from tests.language.errors.refusals import wrong_and_right

SORTS = """
from ionian import *
class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass
class Fast(Quorum[Node]): pass
"""
SPEC = """
@record
class Vote:
    stamp: «Both[Term]»tuple[Term, Term]»
    voters: «Voters»Set[Node]»

class P(Protocol):
    default_scope = Scope(node=2, term=2, index=1, f=1, channel_slot=1)
    f: «Faults»Constant»
    votes: «ByNode[Voters]»Map[Node, Set[Node]]»
    links: «Map[Both[Id], bool]»Map[tuple[Node, Node], bool]»
    seen: «Seen»History[Set[Node]]»
    last: «Volatile[Maybe[Vote]]»Volatile[Vote | None]»
    log: «'Log[Both[Term]]'»Seq[Index, tuple[Term, Term]]»
    net: «Lossy[Net]»Lossy[Channels[Node, Term]]»

    def init(self) -> None:
        self.votes = {n: set() for n in Node}
        self.links = {(n, m): False for n in Node for m in Node}
        self.seen, self.last, self.log = set(), None, []

    def stamp(self, of: «Voters»Set[Node]») -> «Pair[Term, int]»tuple[Term, int]»:
        return 0, len(of - {n for n in Node if self.votes[n]})

    @action
    def elect(
        self, n: «Id»Node», q: «Majority»Quorum[Node]», r: «Of[Id]»Quorum[Node]», s: «Quick»Fast»
    ) -> None:
        require(self.stamp([m for m in q])[1] > self.f and s <= r)
        entries: «Log[Both[Term]]»Seq[Index, tuple[Term, Term]]» = [(0, 1)]
        self.log = [entries[1]]
        self.last = Vote((0, 0), q)

    @invariant
    def fine(self) -> bool: return len(self.log) < 2
"""
ALIASES = """
type Id = Node
type Voters = Set[Id]
type Pair[A, B = A] = tuple[A, "B"]
type Both[T] = Pair[T]
type ByNode[Term] = Map[Node, Term]
type Maybe[T] = T | None
type Log[T] = Seq[Index, T]
type Seen = History[Voters]
type Net = Channels[Id, Term]
type Faults = Constant
type Majority = Quorum[Node]
type Of[S] = Quorum[S]
type Quick = Fast
"""


def digest(module):
    return spec_digest(module.P.ir)


def test_aliases_of_the_same_file(load_spec):
    with_aliases, without = wrong_and_right(SPEC)
    module = load_spec(SORTS + ALIASES + with_aliases)
    assert digest(module) == digest(load_spec(SORTS + without))
    assert check(module.P, engine="interpreter", deadlock=False).verdict == "holds"


def test_an_imported_alias_has_the_names_of_its_own_file(load_spec):
    with_aliases, without = wrong_and_right(SPEC)
    home = load_spec(SORTS + ALIASES).__name__
    imports = f"from {home} import *\nSet = Quorum = History = None\n"
    assert digest(load_spec(imports + with_aliases)) == digest(load_spec(SORTS + without))


def test_an_assigned_alias_of_quorums_is_no_set(load_spec):
    text = SORTS + wrong_and_right(SPEC)[1]
    aliased = text.replace("q: Quorum[Node]", "q: Some").replace(
        "@rec", "Some = Quorum[Node]\n@rec"
    )
    assert digest(load_spec(aliased)) == digest(load_spec(text))


def test_the_cross_check_reads_aliases_by_itself(load_spec):
    names = vars(load_spec(SORTS + ALIASES))
    plain = type_of("Map[Node, Seq[Index, tuple[Term, Term]]]", names)
    assert type_of("ByNode[Log[Both[Term]]]", names) == plain


def test_an_error_in_an_imported_alias_is_shown_where_it_is_used(load_spec):
    home = load_spec("type Name = str").__name__
    with pytest.raises(SpecError, match="`str` has no bound") as caught:
        load_spec(f"from {home} import Name\n{SORTS}class P(Protocol):\n    name: Name\n")
    assert (caught.value.line, caught.value.column) == (9, 11)
