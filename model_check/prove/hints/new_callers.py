"""Hints for a user's action that calls an `@inline` helper of a shipped spec.

Such an action mostly needs what the inherited caller of that helper needs. But that one has other
guards: `advance_commit` is a leader's step, and its hints rely on this. The `uses` of the helper
name the lemmas that say the same of any node, and the user's own lemmas say why the step is right.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ionian.language.errors import is_shipped
from ionian.language.introspection.functions import Definition, names_of
from ionian.language.introspection.parse_record import reading_of
from ionian.model_check.prove.proof_obligations.obligations import Obligation, obligations_of
from ionian.model_check.prove.solving.prover import Discharge
from ionian.spec.language import Protocol


def for_new_callers(
    protocol: type[Protocol], hints: Mapping[Obligation, Discharge]
) -> dict[Obligation, Discharge]:
    """The inherited hints of these actions, each with the further lemmas."""
    methods = reading_of(protocol).methods
    uses = {a.name: tuple(_uses(methods, a.name)) for a in protocol.ir.actions}
    if not any(uses.values()):
        return {}
    lemmas = protocol.ir.of_kind("invariant")
    own = [p.name for p in lemmas if not is_shipped(p.place.file)]
    # In a support, the name of a variable says that its value exists.
    known = {p.name for p in lemmas} | {v.name for v in protocol.ir.variables}
    found = {}
    for obligation in obligations_of(protocol):
        if uses.get(obligation.action):
            hint = hints.get(obligation) or Discharge(obligation, "unsat", support=((),))
            more = [n for n in (obligation.lemma, *own, *uses[obligation.action]) if n in known]
            support = tuple(tuple(dict.fromkeys((*each, *more))) for each in hint.support)
            found[obligation] = replace(hint, support=support)
    return found


def _uses(methods: Mapping[str, Definition], action: str) -> Iterator[str]:
    """The `uses` of the inline helpers that the user's part of an action calls, also indirectly."""
    waiting, seen = [action], {action}
    while waiting:
        name = waiting.pop()
        for method in methods[name].chain() if name in methods else ():
            if method.kind == "inline" and method.mark:
                yield from method.mark.uses
            if not is_shipped(method.source.file):
                waiting += sorted(names_of(method.code) - seen)
                seen.update(waiting)
