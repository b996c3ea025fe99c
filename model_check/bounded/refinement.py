"""A refinement mapping at a scope, as circuits.

They ask whether a step, seen through the mapping, is a step of the abstract protocol.

The answer is no if every abstract action, with all possible arguments, leads to another state. So
all combinations are written out, and the solver has nothing to choose.
"""

from ionian.language import ir
from ionian.model_check.bounded.circuit import FALSE, TRUE, Literal
from ionian.model_check.bounded.expressions import Evaluator
from ionian.model_check.bounded.steps import Encoder, Executor
from ionian.model_check.bounded.values import Variables
from ionian.spec.language import Protocol


class Abstraction:
    """The abstract protocol at the scope of the concrete one, over the same circuit."""

    def __init__(self, encoder: Encoder, abstract: Protocol, mapping: ir.Refinement) -> None:
        self.concrete, self.mapping = encoder, mapping
        self.encoder = Encoder(abstract, encoder.domains.mask_limit, encoder.circuit)
        self.encoder.domains.coded |= encoder.domains.coded

    def unmatched(self, before: Variables, after: Variables) -> Literal:
        """The condition that a step does not refine the abstract protocol.

        The images of both states have a value. The second image is neither equal to the first, nor
        one abstract step away from it.
        """
        (old, missing), (new, missing_after) = self._image(before), self._image(after)
        allowed = [self.encoder.same(old, new)]
        for action in self.encoder.protocol.ir.actions:
            chosen = Evaluator(self.encoder.algebra, old)
            for _ in chosen.over(action.parameters):
                executor = Executor(self.encoder.algebra, old)
                executor.path = chosen.path
                taken, end = self.encoder.run(
                    executor, action, TRUE, [chosen.names[p.name] for p in action.parameters]
                )
                if taken.enabled != FALSE:
                    allowed.append(
                        self.encoder.circuit.both(taken.enabled, self.encoder.same(end, new))
                    )
        return self.encoder.circuit.all_of(
            (*(-x for x in allowed), *(-x for x in (*missing, *missing_after)))
        )

    def _image(self, state: Variables) -> tuple[Variables, list[Literal]]:
        """The abstract state of a concrete one, and the conditions under which it is undefined."""
        evaluator = Evaluator(self.concrete.algebra, state)
        image = {name: evaluator.value(expr) for name, expr in self.mapping.assignments}
        return image, evaluator.undefined
