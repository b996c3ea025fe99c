"""What a passing verdict must establish, taken from the request and from no other stage.

`prepare` and `choose` shrink the problem: they leave out history, and properties that Z3 has
proved. A bug there could drop a property, so their choices count only as hints, which are verified
here.
"""

from collections.abc import Iterator
from dataclasses import replace

from ionian.language import ir
from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.common.stages import Claims, Entry, Request
from ionian.model_check.explore.prepare.normal_form.steps import normalized
from ionian.model_check.shared.running.evaluation import DEADLOCK
from ionian.model_check.shared.running.history import projected, unread_history, without_history
from ionian.spec.language import Protocol


class Obligations:
    """The properties of one request, and the proofs that the solver has given for some of them."""

    def __init__(self, request: Request) -> None:
        self.request = request
        chosen, safety = request.options.properties, request.protocol.ir.safety_properties
        self._requested = tuple(p for p in safety if chosen is None or p.name in chosen)
        self._proved: set[str] = set()

    def observed_request(self) -> Request:
        """The request for the other stages. Its prover reports each answer to this object."""
        if self.request.prover is None:
            return self.request
        return replace(self.request, prover=self._prove)

    def _prove(self, protocol: Protocol, wanted: Claims, invariants: Claims) -> tuple[str, ...]:
        assert self.request.prover is not None
        names = self.request.prover(protocol, wanted, invariants)
        # The induction begins in the initial states, and needs every assumption checked or proved.
        is_about_request = protocol is self.request.protocol and self.request.start is None
        if is_about_request and all(p in self._requested for p in (*wanted, *invariants)):
            self._proved.update(p.name for p in wanted if p.name in names)
        return names

    @property
    def proved(self) -> tuple[str, ...]:
        """The requested properties that hold for as long as the other requested ones do."""
        return tuple(p.name for p in self._requested if p.name in self._proved)

    @property
    def unproved(self) -> tuple[ir.Property, ...]:
        """The requested properties that a search must check."""
        return tuple(p for p in self._requested if p.name not in self._proved)

    def left_out_by(self, entry: Entry) -> Iterator[str]:
        """What was requested and not proved, but is not in the task of a search."""
        asked, given = self.request.options, entry.options
        searched = {p.name for p in entry.protocol().ir.safety_properties}
        if given.properties is not None:
            searched &= set(given.properties)
        yield from (p.name for p in self.unproved if p.name not in searched)
        if asked.refinement is not None and given.refinement != asked.refinement:
            yield asked.refinement
        if asked.deadlock and (given.eager or not given.deadlock):
            yield DEADLOCK
        yield from (f"not {name}" for name in given.constraints if name not in asked.constraints)
        if given.max_depth != asked.max_depth:
            yield f"depth > {given.max_depth}"

    def claim_for(self, entry: Entry) -> Claim:
        """What a search's certificate must prove. Raises Rejected if it lacks needed history."""
        request, hints = self.request, entry.options
        self._demand_unread(hints.ignored)
        smaller = without_history(request.protocol, hints.ignored)
        protocol = normalized(smaller, hints.cover, hints.with_counts)
        properties = {p.name: p for p in protocol.ir.properties}
        if request.start is None:
            initial_states = tuple(protocol.initial_states())
        else:
            initial_states = (projected(request.start.states[-1], protocol),)
        return Claim(
            protocol,
            initial_states,
            properties=tuple(properties[p.name] for p in self.unproved),
            refinement=next(iter(self._mappings(protocol)), None),
            constraints=tuple(properties[name] for name in request.options.constraints),
        )

    def _demand_unread(self, ignored: tuple[str, ...]) -> None:
        protocol, names = self.request.protocol, self.request.options.constraints
        constraints = (p for p in protocol.ir.of_kind("constraint") if p.name in names)
        conditions = (*self.unproved, *constraints)
        unread = unread_history(protocol.ir, *conditions, *self._mappings(protocol))
        if needed := set(ignored).difference(unread):
            raise Rejected(f"it lacks the variable `{min(needed)}`")

    def _mappings(self, protocol: Protocol) -> list[ir.Refinement]:
        return [r for r in protocol.ir.refinements if r.name == self.request.options.refinement]
