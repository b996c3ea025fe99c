"""Resolves the names that a user gives, and proves them. `without` may name lemmas or rules."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ionian.model_check.explain_proofs.lemma_removal import without_lemmas
from ionian.model_check.explain_proofs.names import Meaning
from ionian.model_check.prove.diagnosis import diagnosed
from ionian.model_check.prove.proof import prove
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.result import Proof
from ionian.model_check.shared.running.trace import spec_reference
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.shell import joined
from ionian.shipped_proofs.inherited import Load, prove_with_inherited, with_all_lemmas
from ionian.shipped_proofs.properties import names_of
from ionian.spec.language import Protocol, SpecError


@exclusive
def prove_named(
    load: Load, *, selection: Selection, without: Sequence[str], **options: Any
) -> Proof:
    """Like `prove_with_inherited`, with the diagnosis of a failure.

    Raises SpecError for a name that cannot be removed.
    """
    return diagnosed(prove_undiagnosed(load, selection, without, **options))


def prove_undiagnosed(
    load: Load, selection: Selection, without: Sequence[str], **options: Any
) -> Proof:
    """Like `prove_named`, for a caller that does not show a failure."""
    if not selection.lemmas and not without:
        return prove_with_inherited(load, selection=selection, **options)
    names = names_of(_whole(load))
    selection = replace(selection, lemmas=tuple(map(names.provable, selection.lemmas)))
    removed = list(dict.fromkeys(map(names.removable, without)))
    lemmas = tuple(meaning.name for meaning in removed if meaning.kind == "lemma")
    rules = [meaning.name for meaning in removed if meaning.kind == "rule"]
    if not lemmas:
        return prove_with_inherited(load, selection=selection, without=rules, **options)
    if both := set(lemmas) & set(selection.lemmas):
        raise SpecError(f"`{min(both)}` cannot be both proved and removed; name it only once")
    fewer = partial(without_lemmas, partial(_whole, load), lemmas)
    found = prove(fewer, selection=selection, without=rules, **options)
    return replace(found, without_lemmas=lemmas)


def rule_for_search(spec: type[Protocol], text: str) -> str | None:
    """The rule that a term from the paper refers to, if any. Raises SpecError for a lemma."""
    match names_of(with_all_lemmas(spec)).spelled(text):
        case [Meaning("rule", name)]:
            return name
        case [Meaning("lemma", name)]:
            command = joined(["ionian", "prove", spec_reference(spec), "--without", name])
            found = f"`{name}` is a lemma, so its removal changes no run"
            why = joined(["ionian", "why", name, "--spec", spec_reference(spec)])
            raise SpecError(f"{found}; write `{command}`, or `{why}`")
    return None


def _whole(load: Load) -> type[Protocol]:
    return with_all_lemmas(load())
