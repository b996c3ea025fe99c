"""The value of an expression of the IR, in a state of which a part is known.

Only a part of a set is known, and no query has a quantifier. So a formula may have no exact value.
Its `Side` then says in which direction it may err.

Take `m in self.votes`. As a guard to be proved, it becomes "m is one of the known votes", which is
stronger than the real formula. As part of an assumption, it may become True, which is weaker.
Proving more and assuming less are both sound. So each negation flips the side, and where neither
direction is safe, a new variable represents the unknown part.

The method `_Member` evaluates `ir.Member`, and so on. A node without a method leaves the proof
open.
"""

import itertools
import operator
from collections.abc import Callable, Iterator, Mapping
from enum import IntEnum
from typing import Any, cast

from ionian.language import ir, types
from ionian.language.values import rule_id
from ionian.language.values.records import record_of
from ionian.model_check.prove_code.spec.quorums import Support
from ionian.model_check.prove_code.spec.values import (
    Entries,
    Group,
    Members,
    Quorum,
    Universe,
    either,
    equal,
)
from ionian.model_check.prove_code.values.choices import Case, cases_of, is_none, same
from ionian.model_check.prove_code.values.clusters import Cluster, Subset, watched_members
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import (
    all_of,
    any_of,
    flag,
    greatest,
    implies,
    least,
    not_,
)

type Names = Mapping[str, Any]
_COLLECTIONS = (types.SeqType, types.WindowType, types.SetType)
_ORDERS = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}


class Side(IntEnum):
    """How a result relates to the true value of its formula."""

    STRONGER = 1
    """It implies the formula, so it may be claimed in its place."""
    EXACT = 0
    """It is equal, for some values of the new variables in it."""
    WEAKER = -1
    """It follows from the formula, so it may be assumed in its place."""

    @property
    def opposite(self) -> Side:
        """The side of a negated formula."""
        return Side(-self)


def in_force(rule: str) -> bool:
    """Whether a rule holds in this run."""
    return not now.run.without or rule_id(rule) != rule_id(now.run.without)


class Evaluation:
    """Evaluates expressions. `read` gives the value of a variable at some keys."""

    def __init__(self, universe: Universe, read: Callable[[str, tuple[int, ...]], Any]) -> None:
        self._universe = universe
        self._read = read
        self._is_at_any_index = False
        self._outermost: ir.Binder | None = None
        self.support: Support | None = None
        self.is_for_lemmas = False
        """Whether what it assumes holds before all steps of the path."""

    def value(self, node: ir.Expr, names: Names, side: Side = Side.EXACT) -> Any:
        """The value of an expression."""
        method = getattr(self, f"_{type(node).__name__}", None)
        if method is None:
            raise Undecided(f"{node.place}: {type(node).__name__} in a spec is not modelled")
        return method(node, names, side)

    def guard(self, node: ir.Expr, names: Names, side: Side) -> bool:
        """The value of a whole guard. To claim it of each watched node is to claim it of all.

        That stays true within `and`, and for one operand of an `or`. With two such operands, some
        nodes could meet the first, and the others the second.
        """
        match node:
            case ir.Junction(operator="and") if _is_about_a_quorum(node, names):
                return all_of(*[self.guard(each, names, side) for each in node.operands])
            case ir.Junction() if _is_about_a_quorum(node, names):
                one = next(each for each in node.operands if _is_about_a_quorum(each, names))
                others = [self.value(e, names, side) for e in node.operands if e is not one]
                return any_of(*others, self.guard(one, names, side))
            case ir.Call(helper=helper) if _is_about_a_quorum(node, names):
                return self.guard(helper.body, self.bound(helper, node.arguments, names), side)
        is_about_all = isinstance(node, ir.Quantifier) and node.operator == "all"
        self._outermost = cast("ir.Quantifier", node).binders[0] if is_about_all else None
        found: bool = self.value(node, names, side)
        self._outermost = None
        return found

    def keys(self, nodes: tuple[ir.Expr, ...], names: Names) -> tuple[int, ...]:
        """The keys of an entry of a map."""
        return tuple(self.value(key, names) for key in nodes)

    def bound(
        self, helper: ir.Helper | ir.Procedure, given: tuple[ir.Expr, ...], names: Names
    ) -> Names:
        """The parameters of a helper, each with the value of its argument."""
        pairs = zip(helper.parameters, given, strict=True)
        return {name: self.value(argument, names) for (name, _), argument in pairs}

    def _refuse_at_any_index(self, node: ir.Expr) -> None:
        if self._is_at_any_index:  # the new value would have to depend on the index
            raise Undecided(f"{node.place}: a quantifier within one over indexes is not modelled")

    def _new(self, node: ir.Expr, what: str) -> str:
        """The label for a new input that an expression needs."""
        self._refuse_at_any_index(node)
        return f"{what} at line {node.place.line}"

    def _unknown(self, node: ir.Expr, side: Side, in_replay: bool) -> bool:
        """What the unknown members of a set add to a formula."""
        if side is not Side.EXACT:
            return side is Side.WEAKER
        return flag(self._new(node, "unknown")) if now.run.is_symbolic else in_replay

    # --- Plain values

    def _Const(self, node: ir.Const, names: Names, side: Side) -> Any:
        if isinstance(node.type, types.EnumType) and node.value is not None:
            return node.type.cls[node.type.members[node.value]]
        return node.value

    def _Constant(self, node: ir.Constant, names: Names, side: Side) -> Any:
        return self._read(node.name, ())

    def _Name(self, node: ir.Name, names: Names, side: Side) -> Any:
        return names[node.name]

    def _Read(self, node: ir.Read, names: Names, side: Side) -> Any:
        return self._read(node.variable, self.keys(node.keys, names))

    def _Field(self, node: ir.Field, names: Names, side: Side) -> Any:
        return getattr(self.value(node.record, names), node.name)

    def _RecordExpr(self, node: ir.RecordExpr, names: Names, side: Side) -> Any:
        assert isinstance(node.type, types.RecordType), "the parser gives it this type"
        return record_of(node.type.cls, [self.value(part, names) for part in node.fields])

    def _Some(self, node: ir.Some, names: Names, side: Side) -> Any:
        return self.value(node.value, names)

    def _Unwrap(self, node: ir.Unwrap, names: Names, side: Side) -> Any:
        present = [case for case in cases_of(self.value(node.option, names)) if case[1] is not None]
        if not present:
            return self._universe.any(node.type, self._new(node, "undefined"))
        found = present.pop()[1]
        for when, option in present:
            found = either(when, option, found)
        return found

    def _Neighbour(self, node: ir.Neighbour, names: Names, side: Side) -> Any:
        return self.value(node.of, names) + node.by

    def _Fits(self, node: ir.Fits, names: Names, side: Side) -> Any:
        return True  # numbers and sequences have no bound here

    def _Extremum(self, node: ir.Extremum, names: Names, side: Side) -> Any:
        pick = least if node.operator == "min" else greatest
        return pick(self.value(node.left, names), self.value(node.right, names))

    def _Call(self, node: ir.Call, names: Names, side: Side) -> Any:
        return self.call(node.helper, self.bound(node.helper, node.arguments, names), side)

    def call(self, helper: ir.Helper, names: Names, side: Side) -> Any:
        """The value of a helper. A path cannot unfold that a quorum exists, but can remember it."""
        known = self._universe.stable.get(helper.name)
        given = tuple(names.values())
        if known is not None and side is Side.WEAKER and self.is_for_lemmas:
            known.known.append((flag(self._new(helper.body, helper.name)), given))
            return known.known[-1][0]
        found = self.value(helper.body, names, side)
        return any_of(found, known.has(given)) if known and side is Side.STRONGER else found

    def _LetIn(self, node: ir.LetIn, names: Names, side: Side) -> Any:
        return self.value(node.body, {**names, node.name: self.value(node.value, names)}, side)

    def _Conditional(self, node: ir.Conditional, names: Names, side: Side) -> Any:
        condition = self.value(node.condition, names)
        if type(condition) is bool:
            return self.value(node.then if condition else node.otherwise, names, side)
        branches = self.value(node.then, names, side), self.value(node.otherwise, names, side)
        return either(condition, *branches)

    # --- Formulas

    def _InForce(self, node: ir.InForce, names: Names, side: Side) -> bool:
        return in_force(node.rule)

    def _IsNone(self, node: ir.IsNone, names: Names, side: Side) -> bool:
        return is_none(self.value(node.option, names))

    def _Not(self, node: ir.Not, names: Names, side: Side) -> bool:
        return not_(self.value(node.operand, names, side.opposite))

    def _Junction(self, node: ir.Junction, names: Names, side: Side) -> bool:
        decisive = node.operator == "or"
        parts: list[bool] = []
        for operand in node.operands:
            parts.append(self.value(operand, names, side))
            if parts[-1] is decisive:
                return decisive
        return any_of(*parts) if decisive else all_of(*parts)

    def _Compare(self, node: ir.Compare, names: Names, side: Side) -> bool:
        left = self.value(node.left, names)
        right = self.value(node.right, names)
        if isinstance(left, Members) and node.operator in _ORDERS:
            raise Undecided(f"{node.place}: a comparison of sets in a spec is not modelled")
        if node.operator in _ORDERS:
            return _ORDERS[node.operator](left, right)  # type: ignore[no-any-return]  # of numbers
        if not _has_exact_equality(node.left.type):
            raise Undecided(f"{node.place}: `==` of {node.left.type} in a spec is not modelled")
        if node.operator == "==":
            return self._equal(node, left, right, side)
        return not_(self._equal(node, left, right, side.opposite))

    def _equal(self, node: ir.Expr, a: Any, b: Any, side: Side) -> bool:
        if type(a) is not Entries:
            return equal(a, b)
        entries = self._each_index(node, a, lambda i: same(a.at(i), b.at(i)), side)
        return all_of(a.after == b.after, a.last == b.last, entries)

    def _each_index(
        self, node: ir.Expr, entries: Entries[Any], holds: Callable[[int], bool], side: Side
    ) -> bool:
        """That something holds at all indexes of a log. A claim gets one arbitrary index."""
        if not now.run.is_symbolic:
            return bool(now.run.for_all(entries.after + 1, entries.last, holds))
        if side is not Side.STRONGER:
            return self._unknown(node, side, True)
        index = now.run.new(self._new(node, "index"), int)
        return implies(all_of(entries.after < index, index <= entries.last), holds(index))

    # --- Sets

    def _SetExpr(self, node: ir.SetExpr, names: Names, side: Side) -> Members[Any]:
        return Members([(True, self.value(element, names)) for element in node.elements])

    def _SetOperation(self, node: ir.SetOperation, names: Names, side: Side) -> Members[Any]:
        modelled = ("|", "&", "-") if _has_exact_equality(node.type) else ("|",)
        if node.operator not in modelled:
            raise Undecided(f"{node.place}: `{node.operator}` of sets in a spec is not modelled")
        left = self.value(node.left, names)
        right = self.value(node.right, names)
        if type(left) is Group:
            return left.combined(node.operator, right, self._new(node, "unseen nodes"))
        if node.operator != "|":
            return Members.only(left, right, inside=node.operator == "&")
        is_whole = all(type(part) is Members and part.rest is None for part in (left, right))
        return Members(left.known + right.known, None if is_whole else [])

    def _SetComprehension(
        self, node: ir.SetComprehension, names: Names, side: Side
    ) -> Members[Any]:
        if len(node.binders) > 1:
            raise Undecided(f"{node.place}: a set with two `for` in a spec is not modelled")
        binder = node.binders[0]
        domain = self.domain(binder, names)
        known = []
        for when, inner in self.passing(binder, domain.known, names, Side.EXACT):
            known.append((when, self.value(node.element, inner)))
        sort = node.element.type
        element = node.element
        selects = isinstance(element, ir.Name) and element.name == binder.name
        is_of_nodes = isinstance(sort, types.SortType) and sort.name in self._universe.finite
        if is_of_nodes and domain.rest is not None and not selects:
            # An unknown record may name a watched node. Counts and clauses see only known ones.
            known += [(self._unknown(node, Side.EXACT, False), n) for n in self._universe.ids]
        return Members(known, None if domain.rest is None else [])

    def _Member(self, node: ir.Member, names: Names, side: Side) -> bool:
        members = self.value(node.set, names)
        # `has` may miss an equal log. In an open set, the unknown members make up for that.
        if _contains(node.element.type, _COLLECTIONS if members.rest is None else (types.SetType,)):
            raise Undecided(f"{node.place}: `in` of {node.element.type} in a spec is not modelled")
        found: bool = members.has(self.value(node.element, names))
        if members.rest is None or found is True:
            return found
        return any_of(found, self._unknown(node, side, False))

    def _IsQuorum(self, node: ir.IsQuorum, names: Names, side: Side) -> bool:
        members = self.value(node.members, names)
        everyone = self._universe.elements(node.sort)
        watched = [members.has(element) for element in everyone]
        if isinstance(everyone, Cluster):
            return self._is_quorum(node, watched, side, kind=node.kind)
        return sum(watched) >= self._universe.quorum_size(node.kind)

    def _is_quorum(
        self,
        node: ir.Expr,
        watched: list[bool],
        side: Side,
        among: Subset | None = None,
        kind: type | None = None,
    ) -> bool:
        if self.support is None:
            return self._unknown(node, side, False)
        return self.support.is_quorum(watched, among, self._universe.sizes.get(kind))

    def _IsMajority(self, node: ir.IsMajority, names: Names, side: Side) -> bool:
        of: Members[int] = self.value(node.of, names)
        members = self.value(node.members, names)
        if isinstance(of, Group):
            return self._is_quorum(node, [members.has(n) for n in of.ids], side, of.nodes)
        return 2 * of.only(members).count() > of.count()

    def _Size(self, node: ir.Size, names: Names, side: Side) -> int:
        of: Members[Any] | Entries[Any] = self.value(node.of, names)
        if isinstance(of, Members) and not _has_exact_equality(node.of.type):
            raise Undecided(f"{node.place}: `len` of {node.of.type} in a spec is not modelled")
        return of.count() if isinstance(of, Members) else of.last - of.after

    def domain(self, binder: ir.Binder, names: Names) -> Members[Any]:
        """What a variable ranges over, if that is no range of indexes."""
        match binder.domain:
            case ir.SetDomain(set=members):
                found: Members[Any] = self.value(members, names)
                is_partial = type(found) is Quorum and isinstance(self._universe.ids, Cluster)
                if not is_partial or binder is self._outermost:
                    return found
            case ir.SortDomain(type=sort):
                return self._universe.with_unseen(watched_members(self._universe.elements(sort)))
            case ir.QuorumDomain(sort=sort, kind=kind) if not isinstance(
                self._universe.ids, Cluster
            ):
                everyone = self._universe.elements(sort)
                size = self._universe.quorum_size(kind)
                counts = range(1, len(everyone) + 1)
                groups = [q for n in counts for q in itertools.combinations(everyone, n)]
                return Members([(len(q) == size, Members([(True, n) for n in q])) for q in groups])
        raise Undecided(f"{type(binder.domain).__name__} in a spec is not modelled")

    def passing(
        self, binder: ir.Binder, cases: list[Case[Any]], names: Names, side: Side
    ) -> Iterator[tuple[bool, Names]]:
        """Each value that may pass the filters of a variable, with its condition and the names."""
        support = self.support
        if not isinstance(binder.domain, ir.IndexDomain):
            self.support = None  # these cases depend on which nodes are watched; a quorum must not
        for when, element in cases:
            inner = {**names, binder.name: element}
            for test in binder.filters:
                if when is not False:
                    when = all_of(when, self.value(test, inner, side))
            if when is not False:
                yield when, inner
        self.support = support

    # --- Quantifiers

    def _Quantifier(self, node: ir.Quantifier, names: Names, side: Side) -> bool:
        if node.operator == "all":
            return self._all(node, node.binders, names, side)
        ids = self._universe.ids
        each = _of_a_quorum(node)
        if each is not None and isinstance(ids, Cluster) and side is Side.STRONGER:
            nodes = self.passing(each.binders[0], [(True, n) for n in ids], names, side)
            holds = [self.value(each.body, inner, side) for _, inner in nodes]
            kind = cast("ir.QuorumDomain", node.binders[0].domain).kind
            return self._is_quorum(node, holds, side, kind=kind)
        return not_(self._all(node, node.binders, names, side.opposite))

    def _all(
        self, node: ir.Quantifier, binders: tuple[ir.Binder, ...], names: Names, side: Side
    ) -> bool:
        """`all` of the body. For `any`, it is `all` of the negated body."""
        if not binders:
            if node.operator == "all":
                return self.value(node.body, names, side)  # type: ignore[no-any-return]  # a formula
            return not_(self.value(node.body, names, side.opposite))
        binder = binders[0]

        def holds(*cases: Case[Any]) -> bool:
            passing = self.passing(binder, list(cases), names, side.opposite)
            return all_of(*[implies(c, self._all(node, binders[1:], n, side)) for c, n in passing])

        if isinstance(binder.domain, ir.IndexDomain):
            entries = self.value(binder.domain.sequence, names)
            return self._each_index(node, entries, lambda i: holds((True, i)), side)
        domain = self.domain(binder, names)
        if domain.rest is None:
            return holds(*domain.known)
        if side is not Side.STRONGER:
            return all_of(holds(*domain.known), self._unknown(node, side, True))
        other = any_other(self._universe, domain, binder.type, self._new(node, binder.name))
        return holds(*domain.known, other)

    def _First(self, node: ir.First, names: Names, side: Side) -> int | None:
        self._refuse_at_any_index(node)
        binder = node.binder
        if not isinstance(binder.domain, ir.IndexDomain):
            raise Undecided(f"{node.place}: `first` over a set in a spec is not modelled")
        entries = self.value(binder.domain.sequence, names)

        def passes(index: int) -> bool:
            return any_of(*[c for c, _ in self.passing(binder, [(True, index)], names, Side.EXACT)])

        found = now.run.first(entries.after + 1, entries.last, passes)
        if found is not None and not passes(found):  # a search also stops at a refusal
            raise Undecided(f"{node.place}: this test of `first` in a spec is not modelled")
        return found

    def _at_any_index(self, holds: Callable[[int], bool]) -> Callable[[int], bool]:
        def guarded(index: int) -> bool:
            before = self._is_at_any_index
            self._is_at_any_index = now.run.is_symbolic
            try:
                return holds(index)
            finally:
                self._is_at_any_index = before

        return guarded

    # --- Sequences

    def _EmptySeq(self, node: ir.EmptySeq, names: Names, side: Side) -> Entries[Any]:
        assert isinstance(node.type, types.SeqType), "the parser gives it this type"
        return Entries(0, 0, self._universe.column(node.type.of, self._new(node, "undefined")))

    def _Bound(self, node: ir.Bound, names: Names, side: Side) -> Any:
        return getattr(self.value(node.sequence, names), node.which)

    def _At(self, node: ir.At, names: Names, side: Side) -> Any:
        return self.value(node.sequence, names).at(self.value(node.position, names))

    def _Append(self, node: ir.Append, names: Names, side: Side) -> Any:
        entries = self.value(node.sequence, names)
        entry = self.value(node.entry, names)
        last = entries.last + 1
        return entries.then(last, last, Entries(0, last, lambda _: entry))

    def _Slice(self, node: ir.Slice, names: Names, side: Side) -> Entries[Any]:
        ends = self.value(node.after, names), self.value(node.last, names)
        return Entries(*ends, self.value(node.sequence, names).at)

    def _Splice(self, node: ir.Splice, names: Names, side: Side) -> Any:
        window = self.value(node.window, names)
        return self.value(node.sequence, names).then(
            self.value(node.at, names), window.last, window
        )

    def _Extend(self, node: ir.Extend, names: Names, side: Side) -> Any:
        return self.value(node.sequence, names).extend(self.value(node.window, names))

    # --- Assumptions

    def assume(self, node: ir.Expr, names: Names, when: bool) -> None:
        """Assume a formula if a condition holds. This teaches the sets about their members."""
        if when is False:
            return
        match node:
            case ir.Junction(operator="and", operands=operands):
                for operand in operands:
                    self.assume(operand, names, when)
            case ir.Call(helper=helper, arguments=arguments) if (
                helper.name not in self._universe.stable
            ):
                self.assume(helper.body, self.bound(helper, arguments, names), when)
            case ir.Quantifier(operator="all", binders=binders):
                self._assume_all(node, binders, names, when)
            case ir.Member(element=element, set=members) if (
                self.value(members, names).rest is not None
            ):
                self.value(members, names).known.append((when, self.value(element, names)))
            case _:
                now.run.define(implies(when, self.value(node, names, Side.WEAKER)))

    def _assume_all(
        self, node: ir.Quantifier, binders: tuple[ir.Binder, ...], names: Names, when: bool
    ) -> None:
        if not binders:
            self.assume(node.body, names, when)
            return
        binder = binders[0]

        def assume_of(present: bool, element: object) -> None:
            cases = [(all_of(when, present), element)]
            for passes, inner in self.passing(binder, cases, names, Side.STRONGER):
                self._assume_all(node, binders[1:], inner, passes)

        def holds(index: int) -> bool:
            passing = self.passing(binder, [(when, index)], names, Side.STRONGER)
            rest = binders[1:]
            return all_of(*[implies(c, self._all(node, rest, n, Side.WEAKER)) for c, n in passing])

        if isinstance(binder.domain, ir.IndexDomain):
            entries = self.value(binder.domain.sequence, names)
            now.run.define(
                now.run.for_all(entries.after + 1, entries.last, self._at_any_index(holds))
            )
        elif isinstance(binder.domain, ir.SortDomain):
            self._universe.elements(binder.type)  # it must be the sort of the nodes
            assume_of(True, self._universe.own)
        else:
            domain = self.domain(binder, names)
            for case in list(domain.known):
                assume_of(*case)
            if domain.rest is not None:
                domain.rest.append(assume_of)


def _contains(type_: types.Type, kinds: tuple[type, ...]) -> bool:
    return any(isinstance(part, kinds) for part in types.closure([type_]))


def _has_exact_equality(type_: types.Type, is_a_field: bool = False) -> bool:
    """A log is compared by its entries only at the top, and a set also within records."""
    match type_:
        case types.RecordType(fields=fields):
            return all(_has_exact_equality(of, is_a_field=True) for _, of in fields)
        case types.SetType(of=of):
            return not _contains(of, _COLLECTIONS)
        case types.SeqType(of=of) | types.WindowType(of=of) if not is_a_field:
            return not _contains(of, _COLLECTIONS)
    return not _contains(type_, _COLLECTIONS)


def _is_about_a_quorum(node: ir.Expr, names: Names) -> bool:
    """Whether a formula may have a part `all(... for n in q)`, for a quorum of the code's nodes."""
    if not any(type(value) is Quorum for value in names.values()):
        return False
    domains = [each.domain for each in ir.walk(node) if isinstance(each, ir.Binder)]
    return any(isinstance(d, ir.SetDomain) and isinstance(d.set, ir.Name) for d in domains)


def _of_a_quorum(node: ir.Quantifier) -> ir.Quantifier | None:
    """The inner part of `any(all(... for n in q) for q in quorums(...))`; None for another form."""
    match node.binders, node.body:
        case (
            [ir.Binder(name=quorum, domain=ir.QuorumDomain(), filters=())],
            ir.Quantifier(
                operator="all",
                binders=[ir.Binder(domain=ir.SetDomain(set=ir.Name(name=name)), filters=())],
            ) as each,
        ) if name == quorum:
            return each
    return None


def any_other(universe: Universe, members: Members[Any], type_: types.Type, name: str) -> Case[Any]:
    """An arbitrary one of the unknown members of a set. What holds for it holds for all of them."""
    present = flag(f"has {name}")
    element = universe.any(type_, name)
    for assume_of in list(members.rest or ()):
        assume_of(present, element)
    return present, element
