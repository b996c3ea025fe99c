"""Renews the hints of the weaker lemmas (`ionian/shipped_proofs/weaker_lemmas.py`).

They cover the obligations of these lemmas, and those of others whose hints name a strong lemma.
Each does without the strong lemmas if it can. That is what keeps them out of a check.
"""

from dataclasses import replace

import click

from ionian.model_check.prove.hints.proof_hints import (
    hints_file_of,
    hints_text,
    inherited_hints,
    own_hints,
)
from ionian.model_check.prove.proof_obligations.obligations import (
    Obligation,
    obligations_of,
    untouched,
)
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover, Support
from ionian.platforms.files import write_file
from ionian.shipped_proofs.weaker_lemmas import CLASSES, WeakerForms


def main() -> None:
    """Write each file that lacks a hint, or names a lost lemma."""
    for forms in dict.fromkeys(map(WeakerForms.of, CLASSES)):
        if stale := stale_obligations(forms):
            click.echo(f"{forms.proof.__name__}: renewing {len(stale)} hints")
            hints, prover = own_hints(forms.proof), Prover(forms.proof, frozenset(), Limits())
            hints |= {each: _hint_for(each, forms, prover) for each in stale}
            outcomes = [hints[each] for each in _covered(forms)]
            write_file(hints_file_of(forms.proof), hints_text(forms.proof, outcomes, seed=0))


def stale_obligations(forms: WeakerForms) -> list[Obligation]:
    """Those that have no hint of their own, or one that names a lost lemma."""
    spec = forms.proof.ir
    own = own_hints(forms.proof)
    known = {each.name for each in spec.properties} | {each.name for each in spec.variables}
    return [o for o in _covered(forms) if o not in own or not _used_by(own[o]) <= known]


def _covered(forms: WeakerForms) -> list[Obligation]:
    inherited = inherited_hints(forms.proof)
    users = {o for o, hint in inherited.items() if _used_by(hint) & forms.strong}
    needless = untouched(forms.proof)
    return [
        each
        for each in obligations_of(forms.proof)
        if each not in needless and each.lemma not in forms.strong
        if each.lemma in forms.weak or each in users
    ]


def _used_by(hint: Discharge) -> set[str]:
    """A name such as `log.entry` is a part of a variable."""
    return {name.partition(".")[0] for support in hint.support for name in support}


def _hint_for(obligation: Obligation, forms: WeakerForms, prover: Prover) -> Discharge:
    """The hint of the strong proof, with the weakest lemmas that suffice on each path."""
    strong = replace(obligation, lemma=forms.implied_by.get(obligation.lemma, obligation.lemma))
    model = inherited_hints(forms.proof).get(strong)
    queries = prover.encoding.queries(obligation)
    seconds = model.seconds if model else 0.0
    supports = []
    for query, known in zip(queries, prover.hinted(model, len(queries)), strict=True):
        choices = _weakest_first(obligation, known or (), forms, prover)
        found = (prover.as_before(query, obligation, each, 5 * seconds) for each in choices)
        if (support := next((each for each in found if each is not None), None)) is None:
            raise click.ClickException(
                f"{obligation.label} is open in {forms.proof.__name__} with the lemmas of "
                f"{strong.label}. Name those that it also needs in the `uses` of a weaker lemma."
            )
        supports.append(support)
    return Discharge(obligation, "unsat", seconds, tuple(supports))


def _weakest_first(
    obligation: Obligation, known: Support, forms: WeakerForms, prover: Prover
) -> list[Support]:
    """A support with the first weaker form of each strong lemma, with the last, and with none.

    Each comes without and with the `uses` of its weaker lemmas.
    """
    last = {strong: weak for weak, strong in forms.implied_by.items()}
    first = {strong: weak for weak, strong in reversed([*forms.implied_by.items()])}
    stated, choices = prover.encoding.properties, []
    for weaker in (first, last, {}):
        names = [weaker.get(name, name) for name in known]
        names += [obligation.lemma] if obligation.lemma in forms.weak else []
        uses = [used for name in forms.implied_by if name in names for used in stated[name].uses]
        choices += [tuple(dict.fromkeys(names)), tuple(dict.fromkeys((*names, *uses)))]
    return list(dict.fromkeys(choices))
