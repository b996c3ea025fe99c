"""The spec that the code is proved against, with its lemmas and its mapping.

This is `durable-raft`, or a user's variant of it. `variant_limits.py` says what that must keep.

A variant may add variables, of which the shipped loop invariants know nothing. A path runs just one
iteration of a loop, so it would miss what the others do to them. Therefore `Basis` derives from the
variant's own steps what a loop must leave unchanged, and which sets may have grown meanwhile.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache, cached_property

from ionian.conformance.mappings.limits import added_writes
from ionian.conformance.mappings.variants import Variant
from ionian.conformance.raft.refinement.variants import load_variant
from ionian.language import ir, types
from ionian.language.declarations.switches import with_switches
from ionian.model_check.prove_code.spec.state import Spec, lost_in_an_induction
from ionian.proofs import shipped_proof
from ionian.proofs.code.mapped import Clauses
from ionian.proofs.code.proof_class import check_proof_class
from ionian.proofs.code.raft.variant_limits import (
    APPROXIMATED,
    STEPS,
    VARIABLES,
    Known,
    Taken,
    check_built_in_lemmas,
    check_variant,
)
from ionian.proofs.code.raft.world import spec_with_lemmas
from ionian.proofs.code.spec_assumptions import check_quorums
from ionian.proofs.code.variant_checks import check_lemmas
from ionian.spec.raft_family.durable_raft import DurableRaft


def proof_of_the_spec() -> ir.ProtocolIR:
    """`durable-raft` with its lemmas."""
    return shipped_proof("durable-raft").ir  # it takes seconds to import, and only workers need it


class Basis:
    """A spec with its mapping, and with the lemmas of its proof. Raises SpecError.

    A changed core may call `commit_to` where the shipped spec has no step, so `--variant` replaces
    the spec. But a core is only as safe as the spec that it follows. So this class refuses a
    variant that changes a property, the history that it reads, or a step of the disk. Otherwise a
    variant could stop recording its commits, and a core that loses one would be proved.
    """

    def __init__(self, variant: Variant, proof: Callable[[], ir.ProtocolIR]) -> None:
        self.variant = variant
        self.proof = cache(lambda: _checked(variant, proof()))
        self.clauses = Clauses(variant)
        self.spec = cache(self._spec)
        check_quorums(variant)
        if variant.file:
            check_variant(variant.proved.ir)
            check_lemmas(variant, self.proof(), sorted(APPROXIMATED))
            check_built_in_lemmas(self.proof(), proof_of_the_spec())

    def _spec(self, *switches: str) -> Spec:
        """The spec, with the lemmas for ReadIndex and for further switches."""
        found = spec_with_lemmas(self.variant.proved, self.proof(), *switches)
        if self.variant.file:
            # A path does not know whether it has leases. A lemma that depends on them must ask.
            leased = with_switches(self.proof(), ["reads", "leases", *switches]).properties
            for lemma in self.proof().of_kind("invariant"):
                if found.lemmas.get(lemma.name) not in leased:
                    found.lemmas[lemma.name] = lemma
        return found

    @cached_property
    def fields(self) -> frozenset[str]:
        """The names of the code's fields that the variant reads."""
        return frozenset().union(*[each.fields for each in self.variant.own_functions])

    @cached_property
    def changed_variables(self) -> frozenset[str]:
        """The variables that the variant's statements change, and that an induction could lose.

        The frame of `ready` relies on no value of `next_index`.
        """
        spec = self.variant.proved.ir
        writes = [write for each in spec.actions for write in added_writes(each, DurableRaft.ir)]
        variables = [spec.variable(write.statement.variable) for write in writes]
        return lost_in_an_induction(variables) - VARIABLES[Known.WHEN_SENDING]

    @cached_property
    def changed_in_loops(self) -> frozenset[str]:
        """The variables that no iteration may change, also by a shipped step of `@carries`."""
        spec = self.variant.proved.ir
        chosen = [name for each in self.variant.own_functions for name in each.actions]
        written = [spec.variable(name) for each in chosen for name in ir.written(spec.action(each))]
        renewed = VARIABLES[Known.RENEWED_IN_LOOPS]
        return self.changed_variables | (lost_in_an_induction(written) - renewed)

    def sets_grown_by(self, *actions: str) -> set[str]:
        """The sets to which some steps may add, if a variant's step or function may notice that.

        An induction takes only one of these steps. A guard such as "no such record exists" would
        otherwise pass in each of them. The shipped guards only ask for members.
        """
        if not self.variant.file:
            return set()
        spec = self.variant.proved.ir
        written = [
            spec.variable(name) for each in actions for name in ir.written(spec.action(each))
        ]
        return {each.name for each in written if isinstance(each.type, types.SetType)}

    @cached_property
    def sets_grown_in_loops(self) -> set[str]:
        """The sets to which an iteration may add, by a step that sends or that is chosen."""
        chosen = [name for each in self.variant.functions for name in each.actions]
        return self.sets_grown_by(*STEPS[Taken.IN_ONE_ITERATION], *chosen)

    @cached_property
    def memory_read_in_a_crash(self) -> list[ir.Variable]:
        """The variables of a node that only the variant's `restart` reads."""
        spec = self.variant.proved.ir
        names = ir.reads(spec.action("restart")) - ir.reads(DurableRaft.ir.action("restart"))
        return [each for each in spec.variables if each.name in names and len(each.keys) == 1]

    @contextmanager
    def in_use(self) -> Iterator[None]:
        """Let `current_basis` return this one."""
        token = _current.set(self)
        try:
            yield
        finally:
            _current.reset(token)


_current: ContextVar[Basis | None] = ContextVar("basis", default=None)


@cache
def shipped_basis() -> Basis:
    """`durable-raft` itself."""
    return Basis(load_variant(""), proof_of_the_spec)


def current_basis() -> Basis:
    """The basis of the obligation that is running."""
    return _current.get() or shipped_basis()


def _checked(variant: Variant, proof: ir.ProtocolIR) -> ir.ProtocolIR:
    check_proof_class(variant.proved.ir, proof)
    return proof
