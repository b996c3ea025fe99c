"""Keeps a proof from resting on the last element of a sort in which steps count upwards.

There, a step with `x + 1` is possible but never happens, so the rule would prove anything. A
theorem says nothing about such runs. This must neither empty it, nor hide a run of the spec.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from model_check.behaviour.evaluation import guarded, outcome
from model_check.behaviour.history import ir_without_history, unread_history
from model_check.progress.reading import statements_of
from model_check.progress.runs import Instance, with_all_variables
from model_check.progress.theorems import Theorem
from spec.language import NotEnabled, Protocol, State, Step, ir
from spec.language.choices import initial_choices
from spec.language.types import MapType, SeqType, Type, closure


def growing_sorts(protocol: ir.ProtocolIR) -> set[Type]:
    """The sorts in which steps count upwards."""
    return set(map(_sort_of, ir.leaving_scope(*protocol.actions)))


def _sort_of(sum_: ir.Expr) -> Type:
    return sum_.type.index if isinstance(sum_.type, SeqType) else sum_.type


def refuse_added_sums(spec: type[Protocol], theorem: Theorem) -> None:
    """Raise SpecError if history, or what a proof adds to an action, can stop a spec's step."""
    for whole in _specs_of(spec, theorem):
        plain = ir_without_history(whole, unread_history(whole, theorem.stated))
        nodes = ir.walk_all((plain.init, *plain.actions, *theorem.stated.parameters))
        nodes += ir.walk_all((theorem.start.helper.body, theorem.goal.helper.body))
        sorts = closure(node.type for node in nodes if isinstance(node, ir.Expr | ir.Binder))
        # If the spec itself counts in a sort, the verdict assumes that the sort has no end.
        ending = set(sorts) - growing_sorts(plain)
        for sum_ in _added_sums(spec.ir, plain):
            if (sort := _sort_of(sum_)) in ending:
                raise sum_.place.error(
                    f"at the last {sort}, this would hide a step of {plain.name} from the proof; "
                    "count in a sort of its own, or copy a value that the step has computed"
                )


def _specs_of(spec: type[Protocol], theorem: Theorem) -> Iterator[ir.ProtocolIR]:
    """A class, and the bases for which its proof of a theorem counts, too."""
    yield spec.ir
    for base in () if spec.is_variant else spec.__bases__:
        if "__reading__" in vars(base) and theorem.name in statements_of(base):
            yield from _specs_of(base, theorem)


def _added_sums(extended: ir.ProtocolIR, plain: ir.ProtocolIR) -> Iterator[ir.Expr]:
    actions = {action.name: action for action in (extended.init, *extended.actions)}
    for action in (each for each in (plain.init, *plain.actions) if each.name in actions):
        known = {node.place for node in ir.walk(action) if isinstance(node, ir.Statement)}
        for node in ir.walk(actions[action.name]):
            if isinstance(node, ir.Statement) and node.place not in known:
                own = [part for part in ir.children(node) if isinstance(part, ir.Expr)]
                yield from ir.leaving_scope(*own)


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
