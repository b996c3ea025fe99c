"""The caveats that follow from the spec itself. Every engine's result has them."""

from collections.abc import Collection, Iterator

from ionian.language import ir
from ionian.language.declarations.optional_parts import not_taken_over
from ionian.language.errors import shown_place
from ionian.language.introspection.parse_record import reading_of
from ionian.model_check.shared.running.switches import left_out_properties, switches_off
from ionian.model_check.shared.verdicts.no_effect import unused_declarations
from ionian.model_check.shared.verdicts.quorum_notes import quorum_caveats
from ionian.model_check.shared.verdicts.redefined import (
    changed_properties,
    of_added_properties,
    redefinitions,
    replaced_helpers,
    replaced_methods,
)
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.spec.language import Protocol

UNASKED = "other properties, not checked"


def spec_caveats(protocol: Protocol) -> tuple[Caveat, ...]:
    """The caveats of a protocol at its scope. None of them rules out a passing verdict."""
    spec = type(protocol)
    changed = redefinitions(spec)
    theorems = [theorem.name for theorem in reading_of(spec).theorems]
    return (
        *removed_rules(spec, protocol.without),
        *quorum_caveats(protocol),
        *(() if changed is None else (changed.caveat(f"not {changed.spec.__name__} itself"),)),
        *class_caveats(spec, protocol.ir),
        *naming("skipped", "theorems not checked", theorems, "run ionian check --liveness"),
        *switches_off(protocol),
        *left_out_properties(spec.ir, protocol.ir),
    )


def class_caveats(spec: type[Protocol], switched: ir.ProtocolIR) -> tuple[Caveat, ...]:
    """What a class leaves unused, replaces or omits, given its IR at some switches."""
    replaced = (*replaced_methods(spec), *replaced_helpers(spec), *changed_properties(spec))
    replaced += of_added_properties(spec)
    return (*warnings_of(spec), *unused_declarations(spec, switched), *replaced, *_left_out(spec))


def warnings_of(spec: type[Protocol]) -> Iterator[Caveat]:
    """The lines whose author may expect another meaning. They may explain a violation, too."""
    for warning in reading_of(spec).warnings:
        place = shown_place(warning.file, warning.line)
        yield Caveat("assumed", f"warning: {place}: {warning.found}", fix=warning.instead)


def removed_rules(spec: type[Protocol], without: Collection[str]) -> Iterator[Caveat]:
    """A caveat for each rule that the user has removed."""
    for rule, written in spec.ir.rules:
        if rule in without:
            yield Caveat("switched_off", "without the rule", (written,), routine=True)


def unasked(protocol: ir.ProtocolIR, checked: Collection[str]) -> tuple[Caveat, ...]:
    """The invariants and action properties that `--property` has left out. Lemmas do not count."""
    others = (p.name for p in protocol.safety_properties if not p.topic and p.name not in checked)
    return naming("skipped", UNASKED, others, routine=True)


def _left_out(spec: type[Protocol]) -> tuple[Caveat, ...]:
    """The spec's own words for what it lacks. Without any, the parts that a variant has dropped."""
    owner = next(
        cls for cls in spec.__mro__ if {"dropped_actions", "dropped_switches"} & vars(cls).keys()
    )
    is_explained = bool(vars(owner).get("leaves_out"))
    dropped = () if is_explained else (*spec.dropped_actions, *spec.dropped_switches)
    lacking = [name for name in not_taken_over(spec) if name not in dict(spec.ir.switches)]
    return (
        *naming("switched_off", "dropped from the base class", dropped, routine=True),
        *naming("switched_off", "dropped witnesses", spec.dropped_witnesses, routine=True),
        *naming("switched_off", "dropped refinements", spec.dropped_refinements, routine=True),
        *naming("switched_off", "optional parts, not inherited", lacking, routine=True),
        *naming("skipped", NOT_COVERED, filter(None, [spec.leaves_out]), routine=True),
    )
