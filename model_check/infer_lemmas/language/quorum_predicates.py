"""The predicates of the stage for quorums. They come from the spec's own quorum tests.

The most important one says that a test *can still* be passed in round b: enough nodes have voted,
or have not yet left b. With it, the hard lemma of Paxos is a plain clause: if v can still be
chosen in b, then every later ballot proposes v.

Nothing here checks that a variable really grows, or keeps a node from voting. The samples refute
the lemmas that a wrong guess leads to.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import TypeGuard

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare
from ionian.language.scope_bounds.inlining import Inliner
from ionian.language.types import BOOL, OptionType, RecordType, SetType, SortType, Type
from ionian.model_check.infer_lemmas.language.formulas import (
    joined,
    names_in,
    negated,
    over_sort,
    parameter,
    quantified,
    split,
    substituted,
)
from ionian.model_check.infer_lemmas.language.predicates import (
    MEMBER,
    Kind,
    Predicate,
    Role,
    Sorts,
    patterns,
    predicates_of_types,
    terms_of,
)
from ionian.model_check.infer_lemmas.language.quorum_tests import (
    QuorumTest,
    is_quorum_test,
    with_parameters,
)
from ionian.model_check.infer_lemmas.language.spec_predicates import (
    guards_of,
    predicates_of_text,
    statements_of,
)


def predicates_of_quorums(spec: ir.ProtocolIR, tests: Sequence[QuorumTest]) -> list[Predicate]:
    """All predicates of the stage. Of two with the same kind, the search prefers the earlier one.

    A quorum of any other relation is left out. The search would build on accidents, such as "the
    members of some quorum have the same value", for which the prover finds no answer.
    """
    typed = [p for p in predicates_of_types(spec) if p.kind not in (Kind.QUORUM, Kind.EXISTS)]
    typed += _optional_flags(spec)
    relations = [p for p in typed if p.kind == Kind.RELATION]
    found = [*_guards_of_init(spec), *_with_any_option(spec), *typed]
    for test in tests:
        found += _with_rounds(test, spec)
        found += _with_versions(test, spec)
        found.append(test.predicate(_kind_of(test)))
        found += _in_some_round(test, relations)
    for predicate in predicates_of_text(spec):
        # An abstract step may ask for any part of a guard.
        if spec.refinements or not any(map(is_quorum_test, ir.walk(predicate.body))):
            found.append(predicate)
    return list({p.body: p for p in reversed(found)}.values())[::-1]


def one_message_each(tests: Sequence[QuorumTest]) -> list[Predicate]:
    """For each count of messages: no voter has two. Only then does it count the voters."""
    claims = []
    for test in tests:
        match test.vote:
            case ir.Quantifier(operator="any", binders=(one,), body=body) if test.counts_messages:
                other = replace(one, name="$other")
                own = [part for part in split("and", body) if names_in(part) == [one.name]]
                equal = [
                    p for p in split("and", body) if isinstance(p, ir.Compare) and p not in own
                ]
                sides = (x for p in equal if p.operator == "==" for x in (p.left, p.right))
                fields = [side for side in sides if names_in(side) == [one.name]]
                moved = {one.name: other.as_name}
                alike = [compare(substituted(field, moved), "==", field) for field in fields]
                if alike and not names_in(one.domain):
                    both = joined("and", [*own, *(substituted(p, moved) for p in own), *alike])
                    same = compare(one.as_name, "==", other.as_name)
                    claims.append(quantified("all", [one, replace(other, filters=(both,))], same))
    return [Predicate((), claim, Kind.GUESS) for claim in dict.fromkeys(claims)]


def is_round(type_: Type) -> TypeGuard[SortType]:
    """Whether a type may be that of ballots, terms or views."""
    return isinstance(type_, SortType) and type_.ordered and not type_.position


def _kind_of(test: QuorumTest) -> Kind:
    """A quantifier within a vote is hard for the prover, so such a test is a later choice."""
    is_nested = any(isinstance(node, ir.Quantifier) for node in ir.walk(test.vote))
    return Kind.PHRASE if is_nested else Kind.QUORUM


def _with_rounds(test: QuorumTest, spec: ir.ProtocolIR) -> Iterator[Predicate]:
    """The test can still be passed. Or it may have been passed, by nodes that have moved on."""
    voted_in, kind = ir.reads(test.vote), _kind_of(test)
    is_exact = not isinstance(test.vote, ir.Compare) or test.vote.operator == "=="
    faulty = [ir.Member(type=BOOL, element=test.voter, set=s) for s in _fixed_sets(test, spec)]
    for number, sort in enumerate(test.sorts):
        for left in _has_left(test, parameter(number, sort), spec) if is_round(sort) else ():
            if voted_in.isdisjoint(ir.reads(left)):
                for free in ([negated(left), *faulty], [negated(left)]):
                    possible = replace(test, vote=joined("or", [test.vote, *free]))
                    yield possible.predicate(kind, Role.PREMISE)
            elif is_exact and not isinstance(left, ir.Quantifier):
                earlier = replace(test, vote=joined("or", [test.vote, left]))
                yield earlier.predicate(kind, Role.CONCLUSION)


def _with_versions(test: QuorumTest, spec: ir.ProtocolIR) -> Iterator[Predicate]:
    """The same for a test that names no round, if a voter reads or writes one of its own.

    As in a register: a quorum has stored a version, or can still answer without it.
    """
    touched = _touched_by_voters(test, spec) - ir.reads(test.vote)
    for own in rounds_of(test.voter, test.sorts, spec):
        if own.sort not in test.sorts and touched & ir.reads(own.value):
            sorts = (*test.sorts, own.sort)
            version = parameter(len(test.sorts), own.sort)
            has = joined("and", [*own.guards, compare(own.value, ">=", version)])
            possible = replace(test, vote=joined("or", [test.vote, negated(has)]), sorts=sorts)
            yield possible.predicate(_kind_of(test), Role.PREMISE)
            for each in with_parameters(replace(test, vote=has)):
                yield each.predicate(Kind.QUORUM, Role.CONCLUSION)


def _touched_by_voters(test: QuorumTest, spec: ir.ProtocolIR) -> set[str]:
    """The variables whose entry for a node is used by an action that adds this node's vote."""
    votes, found = ir.reads(test.vote), set()
    for action in spec.actions:
        nodes = ir.walk_all(tuple(statements_of(action, Inliner(action))))
        added = ir.walk_all(tuple(part for n in nodes for part in _added_to(votes, n)))
        voters = {n for n in added if isinstance(n, ir.Expr) and n.type == test.voter.type}
        entries = (n for n in nodes if isinstance(n, ir.Read | ir.Store))
        found |= {each.variable for each in entries if voters.intersection(each.keys)}
    return found


def _added_to(variables: set[str], node: object) -> tuple[ir.Expr, ...]:
    """The new member of a set, or the keys of a flag."""
    if isinstance(node, ir.Insert) and node.variable in variables:
        return (node.element,)
    if isinstance(node, ir.Store) and node.variable in variables and node.value.type == BOOL:
        return node.keys
    return ()


def _fixed_sets(test: QuorumTest, spec: ir.ProtocolIR) -> Iterator[ir.Expr]:
    """The sets of voters that no action changes. Faulty nodes can vote in any round."""
    written = {name for action in spec.actions for name in ir.written(action)}
    for variable in spec.variables:
        if variable.type == SetType(test.voter.type) and variable.name not in written:
            yield ir.Read(type=variable.type, variable=variable.name)


def _has_left(test: QuorumTest, round_: ir.Name, spec: ir.ProtocolIR) -> list[ir.Expr]:
    """The ways to say that the voter is beyond a round: by its state, or else by its messages."""
    found = [
        joined("and", [*each.guards, compare(each.value, ">", round_)])
        for each in rounds_of(test.voter, test.sorts, spec)
        if each.sort == round_.type
    ]
    return found or list(_has_sent_a_later(test.voter, round_, spec))


@dataclass(frozen=True)
class Round:
    """A node's round. It has a value where its guards are true."""

    sort: SortType
    value: ir.Expr
    guards: tuple[ir.Expr, ...]


def rounds_of(node: ir.Name, sorts: Sorts, spec: ir.ProtocolIR) -> Iterator[Round]:
    """The rounds in a node's state. Any further key, such as a slot, is one of the parameters."""
    for term in terms_of(spec):
        sort, others = term.expr.type, [key for key in term.sorts if key != node.type]
        has_keys = len(others) == len(term.sorts) - 1 and set(others) <= set(sorts)
        if is_round(sort) and has_keys and sort not in others:
            keys = {
                f"${i}": node if key == node.type else parameter(sorts.index(key), key)
                for i, key in enumerate(term.sorts)
            }
            yield Round(sort, substituted(term.expr, keys), substituted(term.guards, keys))


def _has_sent_a_later(voter: ir.Name, round_: ir.Name, spec: ir.ProtocolIR) -> Iterator[ir.Expr]:
    for binder, fields in _messages(spec):
        senders = [field for field in fields if field.type == voter.type]
        rounds = [field for field in fields if field.type == round_.type]
        if senders and rounds:
            later = [compare(senders[0], "==", voter), compare(rounds[0], ">", round_)]
            yield quantified("any", [binder], joined("and", later))


def _messages(spec: ir.ProtocolIR) -> Iterator[tuple[ir.Binder, list[ir.Expr]]]:
    """For each set of records: a binder of its members, and their fields."""
    for variable in spec.variables:
        match variable.type:
            case SetType(of=RecordType(fields=fields) as record):
                members = ir.Read(type=variable.type, variable=variable.name)
                binder = ir.Binder(MEMBER, record, ir.SetDomain(members))
                yield binder, [ir.Field(type=t, record=binder.as_name, name=n) for n, t in fields]


def _with_any_option(spec: ir.ProtocolIR) -> Iterator[Predicate]:
    """A message with some fields, whatever its Options hold. This saves a lemma for None."""
    for binder, fields in _messages(spec):
        plain = [field for field in fields if not isinstance(field.type, OptionType)]
        if plain and plain != fields:
            for values, sorts in patterns([field.type for field in plain], ()):
                same = [compare(f, "==", value) for f, value in zip(plain, values, strict=True)]
                body = quantified("any", [binder], joined("and", same))
                yield Predicate(sorts, body, Kind.RELATION, Role.PREMISE)


def _optional_flags(spec: ir.ProtocolIR) -> Iterator[Predicate]:
    """`x == True` and `x == False` for an `Option[bool]`, so that each is one fact."""
    for term in terms_of(spec):
        if term.expr.type == OptionType(BOOL):
            for truth in (True, False):
                value = ir.Some(type=term.expr.type, value=ir.Const(type=BOOL, value=truth))
                yield term.predicate(compare(term.expr, "==", value), term.sorts, Kind.RELATION)


def _in_some_round(test: QuorumTest, relations: Sequence[Predicate]) -> Iterator[Predicate]:
    """The test is passed in some round. If it names no value: in some round that has this value."""
    for number, sort in enumerate(test.sorts):
        if not is_round(sort):
            continue
        some = ir.Name(type=sort, name="$round")
        others = (*test.sorts[:number], *test.sorts[number + 1 :])
        arguments: list[ir.Expr] = [parameter(i, each) for i, each in enumerate(others)]
        arguments.insert(number, some)
        passed = test.predicate(Kind.QUORUM).applied(arguments)
        if others:
            body = quantified("any", [over_sort(some)], passed)
            yield Predicate(others, body, Kind.PHRASE, Role.CONCLUSION)
        for relation in relations if _kind_of(test) == Kind.QUORUM else ():
            if _gives_a_value(relation, sort, test):
                sorts = (*others, *(s for s in relation.sorts if s not in test.sorts))
                has = relation.applied(
                    [some if s == sort else parameter(sorts.index(s), s) for s in relation.sorts]
                )
                body = quantified("any", [over_sort(some)], joined("and", [has, passed]))
                yield Predicate(sorts, body, Kind.PHRASE, Role.CONCLUSION)


def _gives_a_value(relation: Predicate, round_: SortType, test: QuorumTest) -> bool:
    """Whether a relation links a round to a value that the test lacks: `proposal[b] == v`."""
    sorts = relation.sorts
    if round_ not in sorts or test.voter.type in sorts or len(set(sorts)) < len(sorts):
        return False
    constants = [n for n in ir.walk(relation.body) if isinstance(n, ir.Const)]
    return len(set(sorts) - set(test.sorts)) + len(constants) == 1


def _guards_of_init(spec: ir.ProtocolIR) -> Iterator[Predicate]:
    """What `init` asks of a parameter that it stores, asked of the variable."""
    statements = list(statements_of(spec.init, Inliner(spec.init)))
    stored = {
        each.value.name: ir.Read(type=each.value.type, variable=each.variable)
        for each in statements
        if isinstance(each, ir.Store) and isinstance(each.value, ir.Name) and not each.keys
    }
    parameters = {binder.name for binder in spec.init.parameters}
    for guard in guards_of(statements):
        about_state = substituted(guard, stored)
        if ir.reads(about_state) and parameters.isdisjoint(names_in(about_state)):
            yield Predicate((), about_state, Kind.GUESS)
