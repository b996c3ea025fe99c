"""What a proof inherits from the proof of a base class."""

from collections.abc import Iterator
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.spec.language import Protocol

REPLACEABLE = "__replaceable_lemmas__"
"""The attribute in which a joined class lists the shipped lemmas that others may replace."""


def replaceable_lemmas(proof: type[Protocol]) -> frozenset[str]:
    """The shipped lemmas that a proof may do without, even if its hints name them."""
    return frozenset(getattr(proof, REPLACEABLE, ()))


@dataclass(frozen=True)
class Inheritance:
    """A user's class, `own`, and the shipped spec whose lemmas were tried for it."""

    name: str
    base: type[Protocol]
    own: type[Protocol]
    dropped: tuple[str, ...] = ()
    """The lemmas that the proof does without, because some of them were not proved."""
    obstacle: str = ""
    """Why the lemmas could not be tried."""

    def lemmas_in(self, proof: type[Protocol]) -> tuple[str, ...]:
        """The lemmas of a proof that the user's class does not have."""
        own = {claim.name for claim in self.own.ir.properties}
        return tuple(p.name for p in proof.ir.properties if p.topic and p.name not in own)

    def change_of(self, action: str) -> ir.Place | None:
        """The user's first line in a step that is new or changed. None for any other step."""
        own, base = self.own.ir, self.base.ir
        step = next((a for a in (own.init, *own.actions) if a.name == action), None)
        if step is None or step in (base.init, *base.actions):
            return None
        places = [step.place, *(x.place for x in ir.walk(step) if isinstance(x, ir.Expr))]
        written = (place for place in places if not is_shipped(place.file))
        return min(written, key=lambda place: (place != step.place, place.line), default=None)

    def caveats(self) -> Iterator[Caveat]:
        """The lemmas that were not tried, or not proved."""
        if self.obstacle:
            found = f"the lemmas of {self.name} were not tried: {self.obstacle}"
            yield Caveat("skipped", found, routine=True)
        what = "inherited lemmas, neither proved nor used"
        yield from naming("skipped", what, self.dropped, routine=True)

    def to_json(self, proof: type[Protocol]) -> dict[str, object]:
        """The inherited lemmas of a proof, and the changed steps, as JSON data."""
        steps = (self.own.ir.init, *self.own.ir.actions)
        return {
            "spec": self.name,
            "lemmas": list(self.lemmas_in(proof)),
            "changed": [step.name for step in steps if self.change_of(step.name)],
        }
