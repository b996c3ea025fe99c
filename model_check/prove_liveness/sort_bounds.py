"""The sorts that a liveness proof takes to be unbounded, and the theorems that this makes vacuous.

A sort is *growing* if a step can store a value beyond its last element, as `self.x += 1` can. A
proof must assume that such a sort has no last element. Suppose that it had one, and `x` had reached
it. The step would still count as enabled, so fairness would demand it. But no run can take it,
because its result does not fit. So no fair run would continue from there, and the proof rule could
conclude any goal. `soundness.py` therefore refuses a proof that uses the end of a growing sort.

The assumption has a price. A theorem may start with `all(c <= self.x for c in Count)`, which says
that `x` is the last element. In an unbounded sort that is never true, so the theorem is vacuous.
The cross-check would not notice, because its scopes are finite, and do reach this start. So it asks
`starts_in_larger_scope` whether the start is still reached if the sort has one more element.
"""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ionian.language import ir
from ionian.language.execution.action_arguments import initial_choices
from ionian.language.types import MapType, Type, closure
from ionian.model_check.prove_liveness.semantics import Instance, with_all_variables
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.scope_bounds import exceeding
from ionian.spec.language import NotEnabled, Protocol, State, Step


def growing_sorts(protocol: ir.ProtocolIR) -> set[Type]:
    """The sorts beyond whose last element a step can store a value.

    History variables do not count, because they never stop a step.
    """
    growing = set[Type]()
    for name, sorts in exceeding(protocol, *protocol.actions).items():
        if protocol.variable(name).kind != "history":
            growing.update(sorts)
    return growing


def starts_in_larger_scope(instance: Instance, initial: State, steps: Sequence[Step]) -> bool:
    """Whether a run to a theorem's start still leads there if each growing sort is one larger."""
    small = instance.protocol
    large = _enlarged(small)
    if large is None:
        return True
    state = _same_initial_state(initial, small, large)
    if state is None:
        return False
    for step in steps:
        after = outcome(large, state, step)
        if not isinstance(after, State):
            return False
        state = after
    return replace(instance, protocol=large).starts(state, is_initial=not steps)


def _enlarged(small: Protocol) -> Protocol | None:
    """The protocol with one more element of each growing sort. None if no sort can get one."""
    # The run is repeated with the same arguments of `init`. A map among them would lack a new key.
    sorts = growing_sorts(small.ir) - _keys_in_parameters(small.ir.init)
    sizes = {
        name: small.scope.sizes[name] + 1
        for name, sort in small.sort_names().items()
        if sort in sorts
    }
    if not sizes:
        return None
    large = type(small)(small.scope.replace(**sizes), without=tuple(small.without))
    return with_all_variables(large)


def _keys_in_parameters(action: ir.Action) -> set[Type]:
    """The types of the keys of all maps within an action's parameters."""
    types = closure(parameter.type for parameter in action.parameters)
    return {key for each in types if isinstance(each, MapType) for key in each.keys}


def _same_initial_state(initial: State, small: Protocol, large: Protocol) -> State | None:
    """The initial state of `large` for the arguments of `init` that give `initial` in `small`.

    A state does not record those arguments, so all are tried. None if a guard of `init` refuses
    them in the larger scope.
    """
    for arguments in initial_choices(small.ir.init, small.context):
        with suppress(NotEnabled), guarded(large, "init", None):
            if small.initial_state(*arguments) == initial:
                return large.initial_state(*arguments)
    return None
