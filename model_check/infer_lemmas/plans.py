"""Chooses the predicates and the scopes of each stage."""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from ionian.model_check.infer_lemmas.language.history import History, histories_for
from ionian.model_check.infer_lemmas.language.predicates import Kind, Predicate, predicates_of_types
from ionian.model_check.infer_lemmas.language.quorum_predicates import (
    one_message_each,
    predicates_of_quorums,
)
from ionian.model_check.infer_lemmas.language.quorum_tests import QuorumTest, quorum_tests
from ionian.model_check.infer_lemmas.language.spec_predicates import predicates_of_text
from ionian.model_check.infer_lemmas.language.unparsing import UnwritableError, Writer
from ionian.model_check.infer_lemmas.lemmas import draft_of_history
from ionian.model_check.infer_lemmas.scopes.sizes import first_scopes, larger_scopes, quorum_scopes
from ionian.model_check.infer_lemmas.stages import Plan
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.spec.language import Protocol, SpecError


def general_plan(part: type[Protocol], candidates: type[Protocol] | None) -> Plan:
    """The plan that suits any protocol."""
    required = _writable(part, one_message_each(quorum_tests(part.ir)))
    found = [
        *_guesses(part, candidates),
        *required,
        *predicates_of_types(part.ir),
        *predicates_of_text(part.ir),
    ]
    return Plan(
        predicates=_writable(part, found),
        first=first_scopes(part),
        larger=larger_scopes(part),
        required=required,
    )


def quorum_plans(spec: type[Protocol], candidates: type[Protocol] | None) -> Iterator[Plan]:
    """The plans for a spec that has quorum tests: without history, and then perhaps with it."""
    part = provable_part(lambda: spec)
    tests = [t for t in quorum_tests(part.ir) if _writable(part, [t.predicate(Kind.QUORUM)])]
    if not tests:
        return
    guesses = _guesses(part, candidates)
    yield _for_quorums(part, tests, guesses, ())
    if histories := histories_for(spec, tests):
        try:
            extended = provable_part(draft_of_history(spec, histories).load)
        except SpecError:
            return  # a subclass cannot extend one of the actions
        lasting = [test for test in tests if all(test != each.test for each in histories)]
        lasting += [each.lasting_test for each in histories]
        yield _for_quorums(extended, lasting, guesses, histories)


def _for_quorums(
    part: type[Protocol],
    tests: Sequence[QuorumTest],
    guesses: Sequence[Predicate],
    histories: Sequence[History],
) -> Plan:
    first = quorum_scopes(part)
    required = _writable(part, one_message_each(tests))
    known = [protocol.scope for protocol in first if not protocol.quorum_systems]
    return Plan(
        predicates=_writable(part, [*guesses, *required, *predicates_of_quorums(part.ir, tests)]),
        first=first,
        larger=[protocol for protocol in larger_scopes(part) if protocol.scope not in known],
        is_for_quorums=True,
        histories=histories,
        required=required,
    )


def _guesses(part: type[Protocol], candidates: type[Protocol] | None) -> list[Predicate]:
    own = {p.name for p in part.ir.properties}
    offered = () if candidates is None else candidates.ir.of_kind("invariant")
    return [Predicate((), p.body, Kind.GUESS) for p in offered if p.name not in own]


def _writable(spec: type[Protocol], predicates: Sequence[Predicate]) -> list[Predicate]:
    """The predicates that can be written as text, preferred ones first."""
    found = []
    for predicate in sorted(predicates, key=lambda each: each.kind):
        writer = Writer(spec)
        for number, sort in enumerate(predicate.sorts):
            writer = writer.binding(f"${number}", sort)
        with suppress(UnwritableError):
            writer.write(predicate.body)
            found.append(predicate)
    return found
