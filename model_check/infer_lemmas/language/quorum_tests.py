"""Finds the places where a spec asks for a quorum, and what it asks of each member.

A *quorum test* is `is_quorum`, a name that ranges over quorums, or a count against a threshold.
It has two parts: the *vote*, a condition on one node such as `Accepted(n, b, v) in self.accepted`,
and the rule for when the voters are enough.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any, cast

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare
from ionian.language.scope_bounds.inlining import Inliner, with_parts
from ionian.language.types import BOOL, INT, EnumType, OptionType, SetType, SortType
from ionian.model_check.infer_lemmas.language.formulas import (
    joined,
    names_in,
    negated,
    over_sort,
    quantified,
    rewritten,
    split,
    substituted,
)
from ionian.model_check.infer_lemmas.language.membership import is_in, simplified_search
from ionian.model_check.infer_lemmas.language.predicates import (
    Kind,
    Predicate,
    Role,
    Sorts,
    patterns,
)
from ionian.model_check.infer_lemmas.language.spec_predicates import (
    MAX_PARAMETERS,
    guards_of,
    statements_of,
)
from ionian.model_check.prove.encoding.environment import Frame
from ionian.model_check.prove.encoding.thresholds.recognizer import cases_of, compares_numbers, few
from ionian.spec.language import SpecError

VOTER, _VOTERS = "$voter", "$voters"


@dataclass(frozen=True)
class QuorumTest:
    """A test with the parameters `$0`, `$1`, ..., which have these sorts."""

    voter: ir.Name
    vote: ir.Expr
    enough: ir.Expr
    """A condition on the set of all voters."""
    sorts: Sorts = ()
    counts_messages: bool = False
    """Whether the spec counts the voters' messages, of which one voter might have two."""

    @property
    def voters(self) -> ir.Expr:
        """The set of the nodes that have voted."""
        match self.vote:
            case ir.Member(element=self.voter, set=members) if VOTER not in names_in(members):
                return members
        binder = replace(over_sort(self.voter), filters=(self.vote,))
        return ir.SetComprehension(type=SetType(binder.type), element=self.voter, binders=(binder,))

    def predicate(self, kind: Kind, role: Role = Role.ANY) -> Predicate:
        """The predicate that enough nodes have voted."""
        return Predicate(self.sorts, substituted(self.enough, {_VOTERS: self.voters}), kind, role)


def quorum_tests(spec: ir.ProtocolIR) -> list[QuorumTest]:
    """The tests of the actions and invariants, each once."""
    tests = list(_in_action(spec.init))
    for action in spec.actions:
        tests += _in_action(action)
    for prop in spec.of_kind("invariant"):
        tests += _in_formula(_opened(prop.body, Inliner(prop)), [])
    tests += [each for test in tests for each in _without_the_leader(test)]
    tests = [*(each for test in tests for each in _of_the_replies(test, spec)), *tests]
    return list(dict.fromkeys(each for test in tests for each in with_parameters(test)))


def is_quorum_test(node: object) -> bool:
    """Whether a node of the IR asks for a quorum."""
    return isinstance(node, ir.IsQuorum | ir.QuorumDomain) or compares_numbers(node)


def _in_action(action: ir.Action) -> Iterator[QuorumTest]:
    statements = _statements(action)
    guards = guards_of(statements)
    for binder in action.parameters:
        if isinstance(binder.domain, ir.QuorumDomain):
            yield from _tests(binder.domain, binder.as_name, guards)
            for each in statements:
                if isinstance(each, ir.Store) and each.value.type == binder.type:
                    kept = ir.Read(type=binder.type, variable=each.variable, keys=each.keys)
                    if binder.name in names_in(each.value):
                        yield from _tests(binder.domain, kept, [])
    for statement in statements:
        yield from _in_formula(statement, guards)


def _in_formula(formula: object, guards: Sequence[ir.Expr]) -> Iterator[QuorumTest]:
    for node in ir.walk(formula, into_helpers=False):
        if isinstance(node, ir.IsQuorum):
            yield from _tests(node.quorums, node.members, guards)
        elif compares_numbers(node) and isinstance(node, ir.Compare):
            with suppress(SpecError):  # it is no threshold, like `count == max(counts)`
                yield from _in_comparison(node, guards)
        elif isinstance(node, ir.Quantifier):
            for binder in node.binders:
                if isinstance(binder.domain, ir.QuorumDomain):
                    asked = split("and", joined("and", [*binder.filters, node.body]))
                    yield from _tests(binder.domain, binder.as_name, asked)


def _in_comparison(test: ir.Compare, guards: Sequence[ir.Expr]) -> Iterator[QuorumTest]:
    """The thresholds of one count. `count == limit` is passed from the limit on."""
    # The recognizer asks a frame only whether a name abbreviates an expression. None does here.
    frame = Frame(cast(Any, dict.fromkeys(names_in(test))), {})
    is_exact = test.operator in ("==", "!=")
    forms = [replace(test, operator=each) for each in (">=", "<=")] if is_exact else [test]
    for case in (case for form in forms for case in cases_of(form, frame)):
        if len(case.counts) != 1 or (is_exact and case.is_negated):
            continue
        wanted = few(case.test)
        if wanted is not None and (wanted <= 1 or case.is_negated):
            continue  # such as `len(self.decided) <= 1`
        (count,) = case.counts
        for key, threshold in case.thresholds().items():
            voter = ir.Name(type=threshold.sort, name=VOTER)
            voters = ir.Name(type=SetType(threshold.sort), name=_VOTERS)
            enough = threshold.passed_by(ir.Size(type=INT, of=voters))
            for vote in _votes(voter, _set_of(key, count.binders), guards):
                yield QuorumTest(voter, vote, enough, counts_messages=count.sort is None)


def _set_of(element: ir.Expr, binders: tuple[ir.Binder, ...]) -> ir.Expr:
    match binders:
        case [ir.Binder(domain=ir.SetDomain(set=members), filters=()) as binder]:
            if element == binder.as_name:
                return members
    return ir.SetComprehension(type=SetType(element.type), element=element, binders=binders)


def _statements(action: ir.Action) -> list[ir.Statement]:
    inliner = Inliner(action)
    return [_opened(each, inliner) for each in statements_of(action, inliner)]


def _opened[T](node: T, inliner: Inliner) -> T:
    """The node without local names and helpers, which may hide a part of a test."""

    def opened(expr: ir.Expr) -> ir.Expr | None:
        if isinstance(expr, ir.LetIn):
            return _opened(substituted(expr.body, {expr.name: expr.value}), inliner)
        if isinstance(expr, ir.Call) and expr.helper.has_entry is None:
            return _opened(inliner.call(expr), inliner)
        return None

    return rewritten(node, opened)


def _tests(
    domain: ir.QuorumDomain, members: ir.Expr, guards: Sequence[ir.Expr]
) -> Iterator[QuorumTest]:
    voter = ir.Name(type=domain.sort, name=VOTER)
    voters = ir.Name(type=SetType(domain.sort), name=_VOTERS)
    enough = ir.IsQuorum(type=BOOL, members=voters, sort=domain.sort, kind=domain.kind)
    return (QuorumTest(voter, vote, enough) for vote in _votes(voter, members, guards))


def _votes(voter: ir.Name, members: ir.Expr, guards: Sequence[ir.Expr]) -> list[ir.Expr]:
    """What is true of a member. Only the guards can tell that for a set that is a parameter."""
    if not isinstance(members, ir.Name):
        return [is_in(voter, members)]
    found = []
    for guard in guards:
        match guard.ascending if isinstance(guard, ir.Compare) else guard:
            case ir.Quantifier(operator="all", binders=(first, *rest), body=body):
                if first.domain == ir.SetDomain(members):
                    claim = [*map(negated, first.filters), quantified("all", rest, body)]
                    found.append(substituted(joined("or", claim), {first.name: voter}))
            case ir.Compare(operator="<=", left=left, right=right) if left == members:
                found.append(is_in(voter, right))
    return [*found, joined("and", found)] if found[1:] else found


def _without_the_leader(test: QuorumTest) -> Iterator[QuorumTest]:
    """In `acks | {leader}`, the leader has usually done what the others have acknowledged."""

    def without(operator: str, comparison: str, vote: ir.Expr) -> list[ir.Expr]:
        parts = split(operator, vote)
        return [p for p in parts if not _names_the_voter(p, comparison)] or parts

    cases = [joined("and", without("and", "!=", each)) for each in without("or", "==", test.vote)]
    if (vote := joined("or", cases)) != test.vote:
        yield replace(test, vote=vote)


def _names_the_voter(part: ir.Expr, operator: str) -> bool:
    if not (isinstance(part, ir.Compare) and part.operator == operator):
        return False
    return any(isinstance(x, ir.Name) and x.name == VOTER for x in (part.left, part.right))


def _of_the_replies(test: QuorumTest, spec: ir.ProtocolIR) -> Iterator[QuorumTest]:
    """If a set collects the voters: the tests of what an action asks before it adds one.

    The set may be emptied, but the reason why a node was in it often remains.
    """
    match test.vote:
        case ir.Member(element=test.voter, set=ir.Read(variable=collected)):
            for action in spec.actions:
                statements = _statements(action)
                for each in statements:
                    if isinstance(each, ir.Insert) and each.variable == collected:
                        for vote in _reasons(test.voter, each, action, guards_of(statements)):
                            yield replace(test, vote=vote)


def _reasons(
    voter: ir.Name, insert: ir.Insert, action: ir.Action, guards: Sequence[ir.Expr]
) -> Iterator[ir.Expr]:
    """What the guards say about the new member: about the message that names it, or its state."""
    keys = {key: ir.Name(type=key.type, name=f"$key{i}") for i, key in enumerate(insert.keys)}
    facts = [rewritten(guard, keys.get) for guard in guards if _is_a_match(guard)]
    facts += [compare(key, "==", name) for key, name in keys.items()]
    for binder in action.parameters:
        about = [fact for fact in facts if binder.name in names_in(fact)]
        if binder.name not in names_in(insert.element):
            continue
        if isinstance(binder.domain, ir.SetDomain):
            about = [fact for fact in about if not isinstance(fact, ir.Member)]
        elif not about:
            continue
        binders = (replace(binder, filters=tuple(about)),)
        senders = SetType(voter.type)
        yield is_in(
            voter, ir.SetComprehension(type=senders, element=insert.element, binders=binders)
        )


def _is_a_match(guard: ir.Expr) -> bool:
    """Whether a guard selects something, unlike `n not in self.acks` or `b > self.promised[n]`."""
    if isinstance(guard, ir.Compare):
        return guard.operator == "=="
    flag = guard.operand if isinstance(guard, ir.Not) else guard
    return isinstance(guard, ir.Member | ir.Read | ir.Quantifier) or isinstance(flag, ir.Field)


def with_parameters(test: QuorumTest) -> Iterator[QuorumTest]:
    """The test with a parameter for each value that it takes from outside.

    `self.term[leader]` is one such value in the first form, and `leader` is in the second.
    """
    parts = [part for part in split("and", test.vote) if VOTER in names_in(part)]
    if not parts or not ir.reads(*parts):
        return
    vote = _renamed(rewritten(joined("and", parts), simplified_search))
    bound = {VOTER, *(n.name for n in ir.walk(vote) if isinstance(n, ir.Binder))}
    for with_reads in (True, False):
        outside = _outside(vote, bound, with_reads)
        for values, sorts in patterns([each.type for each in outside], ()):
            closed = rewritten(vote, dict(zip(outside, values, strict=True)).get)
            is_closed = set(names_in(closed)) <= {*bound, *(f"${i}" for i in range(len(sorts)))}
            has_none = any(isinstance(x, ir.Const) and x.value is None for x in values)
            if is_closed and not has_none and len(sorts) <= MAX_PARAMETERS:
                yield replace(test, vote=closed, sorts=sorts)


def _outside(vote: ir.Expr, bound: set[str], with_reads: bool) -> list[ir.Expr]:
    found: list[ir.Expr] = []

    def note(expr: ir.Expr) -> ir.Expr | None:
        is_flag = expr.type == BOOL and isinstance(expr, ir.Name | ir.Field)
        is_plain = is_flag or isinstance(expr.type, SortType | EnumType | OptionType)
        names, reads = names_in(expr), ir.reads(expr)
        if not is_plain or isinstance(expr, ir.Some) or not (names or reads):
            return None
        if bound.intersection(names) or (reads and not (with_reads or ir.may_lack_value(expr))):
            return None
        found.append(expr)
        return expr

    rewritten(vote, note)
    return list(dict.fromkeys(found))


def _renamed(vote: ir.Expr) -> ir.Expr:
    """The vote with numbers for its bound names, so that two spellings of it are equal."""
    binders = dict.fromkeys(n.name for n in ir.walk(vote) if isinstance(n, ir.Binder))
    names = {name: f"$bound{number}" for number, name in enumerate(binders)}

    def renamed(node: Any) -> Any:
        node = with_parts(node, renamed)
        if isinstance(node, ir.Name | ir.Binder) and node.name in names:
            return replace(node, name=names[node.name])
        return node

    return with_parts(vote, renamed)
