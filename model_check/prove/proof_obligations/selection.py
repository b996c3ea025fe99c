"""Selects the obligations of a proof by lemma and by action."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from ionian.language.errors import nearest_or
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    Obligation,
    obligations_of,
)
from ionian.spec.language import Protocol, SpecError


@dataclass(frozen=True)
class Selection:
    """The requested obligations, by lemma and by action. All obligations if nothing is named."""

    lemmas: tuple[str, ...] = ()
    actions: tuple[str, ...] = ()

    def of(self, protocol: type[Protocol]) -> list[Obligation]:
        """The selected obligations. Raises SpecError for a name that the proof does not have."""
        found = obligations_of(protocol)
        for kind, names, known in (
            ("lemma", self.lemmas, dict.fromkeys(o.lemma for o in found)),
            ("action", self.actions, dict.fromkeys(o.action for o in found)),
        ):
            for name in names:
                if name not in known:
                    instead = nearest_or(name, known, f"write one of {', '.join(known)}")
                    raise SpecError(
                        f"{protocol.ir.name} has no {kind} `{name}` to prove; {instead}"
                    )
        chosen = [
            o
            for o in found
            if (not self.lemmas or o.lemma in self.lemmas)
            and (not self.actions or o.action in self.actions)
        ]
        for name in self.lemmas:
            if not any(o.lemma == name for o in chosen):
                raise SpecError(
                    self._nothing_to_check(name, [o.action for o in found if o.lemma == name])
                )
        return chosen

    def _nothing_to_check(self, lemma: str, possible: Sequence[str]) -> str:
        """The message for a lemma that none of the selected actions has an obligation for."""
        actions = " and ".join(self.actions)
        if list(possible) == [IMPLICATION]:
            return (
                f"`{lemma}` follows from other lemmas, so it is not checked for {actions}; "
                "leave out --action to check the lemmas that it needs"
            )
        return (
            f"there is nothing to check about `{lemma}` for {actions}; "
            f"write --action with one of {', '.join(possible)}, or leave it out"
        )


def definedness_of(protocol: type[Protocol], proved: Sequence[Obligation]) -> list[Obligation]:
    """The obligations that the actions and the proved lemmas have a value.

    An obligation is repeated if it must now cover more lemmas.
    """
    names = frozenset(o.lemma for o in proved) - {DEFINED}
    on_steps = names.intersection(p.name for p in protocol.ir.of_kind("action_property"))
    covered = {o: o.about for o in proved}
    found = []
    for obligation in obligations_of(protocol):
        about = names if obligation.action == IMPLICATION else on_steps
        is_done = obligation in covered and covered[obligation] in (None, about)
        if obligation.lemma == DEFINED and not is_done:
            found.append(replace(obligation, about=about))
    return found
