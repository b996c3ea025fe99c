"""Keeps a proof from relying on the last element of a sort in which steps count upwards.

There, a step that stores `x + 1` is possible but never happens, so the rule would prove anything. A
theorem says nothing about such runs. This must not make it vacuous.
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
from ionian.spec.language import NotEnabled, State, Step


def growing_sorts(protocol: ir.ProtocolIR) -> set[Type]:
    """The sorts at whose end a step may leave the scope."""
    found = exceeding(protocol, *protocol.actions)
    return {s for name in found if protocol.variable(name).kind != "history" for s in found[name]}


def starts_with_more_room(instance: Instance, initial: State, steps: Sequence[Step]) -> bool:
    """Whether a run still leads to the start if each growing sort has one more element."""
    small = instance.protocol
    # An argument of `init` would lack an entry for the new key.
    maps = [t for t in closure(b.type for b in small.ir.init.parameters) if isinstance(t, MapType)]
    growing = growing_sorts(small.ir).difference(*(each.keys for each in maps))
    names = [name for name, sort in small.sort_names().items() if sort in growing]
    if not names:
        return True
    scope = small.scope.replace(**{name: small.scope.sizes[name] + 1 for name in names})
    large = with_all_variables(type(small)(scope, without=tuple(small.without)))
    state: State | NotEnabled | None = None
    for arguments in initial_choices(small.ir.init, small.context):
        with suppress(NotEnabled), guarded(large, "init", None):
            if small.initial_state(*arguments) == initial:
                state = large.initial_state(*arguments)
                break
    for step in steps:
        if isinstance(state, State):
            state = outcome(large, state, step)
    return isinstance(state, State) and replace(instance, protocol=large).starts(state, not steps)
