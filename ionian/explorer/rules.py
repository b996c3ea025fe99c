"""The page of rule cards: each rule in the paper, the spec, the code and the proof."""

from dataclasses import dataclass
from functools import cached_property

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.lemmas import Lemmas
from ionian.model_check.shared.explaining.columns import diagram
from ionian.model_check.shared.running.trace import Trace, quorum_texts
from ionian.report.counterexamples.columns import readable
from ionian.shipped_proofs.rules.card import Card, cards


@dataclass(frozen=True)
class Caption:
    """A step of a run in words."""

    text: str
    breaks_rule: bool


@dataclass(frozen=True)
class ShownCard:
    """A card, with the steps of its run."""

    card: Card
    steps: list[Caption]
    address: Address | None
    """Where the explorer shows the run. None if the explored protocol cannot take its steps."""


class RuleCards:
    """The cards of the explored protocol. They are made when the page is first asked for."""

    def __init__(self, lemmas: Lemmas, behaviours: Behaviours) -> None:
        self._lemmas, self._behaviours = lemmas, behaviours

    @cached_property
    def shown(self) -> list[ShownCard]:
        """All cards."""
        return [
            ShownCard(card, _captions(card.run), self.address(card.run))
            for card in cards(self._lemmas.needs)
        ]

    def address(self, run: Trace | None) -> Address | None:
        """Where the explorer shows a stored run. None if its protocol cannot take the steps."""
        usual = self._behaviours.usual
        # A run may break nothing with other quorums than its own.
        if run is None or run.origin.quorums or quorum_texts(usual):
            return None
        sizes = {**usual.scope.sizes, **run.origin.scope.sizes}
        root = Address(tuple(sizes.items()), run.origin.without)
        if not dict(usual.ir.rules).keys() >= set(root.without):
            return None
        initial = self._behaviours.trace(root).initial  # a proof's states have more variables
        found = self._behaviours.address_of(root, initial, [step for step, _ in run.steps])
        return found if found.length == len(run.steps) else None


def _captions(run: Trace | None) -> list[Caption]:
    if run is None or run.origin.protocol is None:
        return []
    rows = diagram(run.origin.protocol, run).rows[1:]
    return [Caption(readable(row.caption), bool(row.note)) for row in rows]
