"""What a check keeps of the proof that runs beside it. This module does not load Z3."""

from dataclasses import dataclass

from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.quorum_notes import unmet
from ionian.platforms.reasons import BY_THE_CLOCK


@dataclass(frozen=True)
class ProofOutcome:
    """What is proved for any size, and why the rest is not."""

    properties: tuple[str, ...] = ()
    """The safety properties that are proved."""
    sizes: str = ""
    """For which sizes they are proved, in words."""
    assumed: tuple[str, ...] = ()
    switched_off: tuple[str, ...] = ()
    """The switches that the proof leaves off."""
    unproved: tuple[str, ...] = ()
    """The safety properties whose proof has failed."""
    open: str = ""
    """The obligation that is to blame for these, as `action/lemma`."""
    refusal: str = ""
    """Why the prover cannot take the spec, or these properties."""
    is_final: bool = True
    """False if the solver has run out of time, so that a later attempt may get further."""
    is_stopped: bool = False
    """Whether Z3's limit by the clock has left an obligation open. The proof may well hold."""
    warnings: tuple[str, ...] = ()

    @property
    def is_proved(self) -> bool:
        """Whether all that was asked is proved."""
        return not (self.open or self.refusal)

    @property
    def obstacle(self) -> str:
        """Why a property is not proved, in one line."""
        if self.is_stopped:
            return f"{BY_THE_CLOCK} has stopped the obligation {self.open}"
        if self.open:
            return f"the obligation {self.open} is open"
        return f"the prover cannot take the spec: {self.refusal}" if self.refusal else ""

    def contradicts(self, run: Trace) -> bool:
        """Whether a run violates a proved property, in a scope that the proof is about."""
        protocol = run.origin.protocol
        if protocol is None or run.violates not in self.properties:
            return False
        has_other_quorums = bool(run.origin.quorums or unmet(protocol))
        return not has_other_quorums and not any(map(protocol.scope.sizes.get, self.switched_off))

    def to_json(self) -> dict[str, object]:
        """The key `proof` in the JSON of a check."""
        return {
            "verdict": "proved" if self.is_proved else "not_proved",
            "properties": list(self.properties),
            "unproved": list(self.unproved),
            "scope": self.sizes,
            "assumed": list(self.assumed),
            "switched_off": list(self.switched_off),
            "open": self.open or None,
            "refusal": self.refusal or None,
        }
