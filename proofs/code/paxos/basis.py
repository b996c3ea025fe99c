"""The spec that the code is proved against, with its lemmas and its mapping.

This is `flexible-paxos`, or a user's variant of it or of `paxos`.

`Basis` gives the obligations that spec, and first refuses a variant for which the argument would
fail: one that changes a safety property, or in which the wrong role votes or proposes.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import cache, cached_property

from ionian.conformance.mappings.decorators import Kind
from ionian.conformance.mappings.variants import Variant, last_read
from ionian.conformance.paxos.variants import CORE, kinds_of
from ionian.language import ir, types
from ionian.model_check.prove_code.spec.state import Spec
from ionian.model_check.shared.verdicts.same_spec import states
from ionian.proofs.code.mapped import Clauses
from ionian.proofs.code.proof_class import check_proof_class
from ionian.proofs.code.spec_assumptions import check_quorums
from ionian.proofs.code.variant_checks import check_lemmas, check_properties
from ionian.proofs.paxos.flexible.proof import FlexiblePaxosProof
from ionian.spec.paxos import Paxos


class Basis:
    """A spec with its mapping, and with the lemmas of its proof. Raises SpecError.

    A proposer's invariant says that it knows all proposals in its ballots. So no step may propose,
    except the one that `steps.py` takes when phase 2 begins. Otherwise an acceptor's step could
    break that clause unnoticed, because no call of the proposer is involved.
    """

    def __init__(self, variant: Variant, proof: Callable[[], ir.ProtocolIR]) -> None:
        self.variant = variant
        self.proof = cache(proof)
        spec = variant.proved.ir
        self.kinds = kinds_of(spec)
        """None if the spec has only majorities. The proof then excludes quorum sizes."""
        self.fields = frozenset[str]().union(*[each.fields for each in variant.functions])
        """The names of the code's fields that the variant reads."""
        self.clauses = {name: Clauses(self.functions_of(name)) for name in CORE.machines}
        if variant.file:
            check_properties(spec, Paxos.ir, self._is_same)
            check_lemmas(variant, self.proof())
            self._check_steps(spec)
            self._check_votes(spec)
        check_quorums(variant)
        check_proof_class(spec, self.proof())

    @cached_property
    def spec(self) -> Spec:
        """The spec, and the lemmas of its proof."""
        return Spec(self.variant.proved.ir, self.proof())

    @cached_property
    def reports_only_votes(self) -> bool:
        """Whether a lemma says that a reported value was proposed. Validity rests on that."""
        shipped = {each.name: each for each in FlexiblePaxosProof.ir.properties}
        return states(self.proof(), shipped["promises_report_votes"])

    def functions_of(self, machine: str, *, proposes: bool = False) -> Variant:
        """The variant with only some of its functions."""
        functions = [each for each in self.variant.functions if each.machine == machine]
        return replace(self.variant, functions=[f for f in functions if f.proposes == proposes])

    def sets_of_messages(self, machine: str) -> set[str]:
        """The sets that may grow with each message that a machine sends."""
        spec = self.variant.proved.ir
        carriers = self.variant.marked(Kind.CARRIES)
        actions = {"phase_1a"}.union(*[each.actions for each in carriers])
        if machine == "Acceptor":
            actions |= {"phase_1b", "phase_2b"}
        written = {name for action in actions for name in ir.written(spec.action(action))}
        return {name for name in written if isinstance(spec.variable(name).type, types.SetType)}

    def _is_same(self, own: ir.Expr, shipped: ir.Expr) -> bool:
        """Whether a variant's property is the shipped one.

        The quorums that choose a value may be of another kind.
        """
        kind = f", kind={self.kinds.phase_2!r}" if self.kinds else ""
        return own == shipped or repr(own).replace(kind, "") == repr(shipped).replace(
            ", kind=None", ""
        )

    def _check_votes(self, spec: ir.ProtocolIR) -> None:
        """Raise SpecError if a step of a proposer or a learner casts a vote.

        A crash undoes a machine's unwritten steps, but the caller may have read `chosen`.
        """
        others = [each.actions for each in self.variant.functions if each.machine != "Acceptor"]
        for action in map(spec.action, sorted({"phase_1a", "phase_2a"}.union(*others))):
            if "accepteds" in ir.written(action):
                problem = f"`{action.name}` votes, but only an acceptor may do that"
                raise action.place.error(f"{problem}; vote in `phase_2b`, or in its `@explains`")

    def _check_steps(self, spec: ir.ProtocolIR) -> None:
        """Raise SpecError if a step proposes outside of phase 2, or `@carries` changes a map."""
        for action in map(spec.action, ("phase_1a", "phase_1b", "phase_2b")):
            if "accepts" in ir.written(action):
                problem = f"`{action.name}` proposes, but the code does that only in phase 2"
                raise action.place.error(f"{problem}; move this to an action of its own")
        for function in self.variant.functions:
            for name in sorted(function.actions):
                written = [*map(spec.variable, sorted(ir.written(spec.action(name))))]
                if "accepts" in [each.name for each in written] and not function.proposes:
                    advice = 'choose it with `@explains("accepts")`, in the place of `phase_2a`'
                    raise function.place.error(f"the step `{name}` proposes; {advice}")
                maps = [each.name for each in written if each.keys and each.kind != "history"]
                if maps and function.kind is Kind.CARRIES:
                    problem = f"a step of `@carries` may only add to sets, but `{name}` changes"
                    advice = f'choose it with `@explains("{maps[0]}")`'
                    raise function.place.error(f"{problem} `{maps[0]}`; {advice}")


@cache
def shipped_basis() -> Basis:
    """`flexible-paxos` itself."""
    return Basis(last_read(CORE, ""), lambda: FlexiblePaxosProof.ir)
