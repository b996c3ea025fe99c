"""A proof without counting facts leaves out the parts of its spec that it could never prove."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from itertools import combinations

from ionian.language import ir
from ionian.language.declarations.switches import without_switches
from ionian.language.protocol import refresh
from ionian.model_check.prove.preparation.history import counters_of_their_own, idle_history
from ionian.model_check.prove.preparation.small_numbers import without_numbers
from ionian.model_check.prove.proof_obligations.counting import monotonicity
from ionian.model_check.shared.running.history import class_without_history, with_history
from ionian.model_check.shared.running.scope_bounds import history_as_bound
from ionian.model_check.shared.running.switches import left_out_properties
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.spec.language import Protocol, SpecError

_FIX = "the proof has no counting_facts"


def provable_part(
    load: Callable[[], type[Protocol]],
    also_read: Callable[[type[Protocol]], Iterable[ir.Expr]] = lambda _: (),
) -> type[Protocol]:
    """The protocol without the switches that bring quorums about which it states no fact.

    History that counts in a sort of its own is a plain variable in it. Unread history is left out,
    unless the expressions of `also_read` need it (`history.py`). Its numbers are elements.
    """
    base = spec = load()
    if whole_of(spec) is not spec:
        return spec
    refresh(spec)
    names = _with_configurations(spec)
    counters, idle = counters_of_their_own(spec.ir), idle_history(spec.ir)
    if not (names or counters or idle) and without_numbers(spec.ir) is spec.ir:
        return spec
    if idle := idle and idle_history(spec.ir, *also_read(spec)):
        base = class_without_history(spec, spec.ir, idle)
    part = without_numbers(without_switches(history_as_bound(base, counters).ir, names))
    kept = {p.name for p in part.properties}
    lost = {p.name for p in spec.ir.properties} - kept
    properties = (
        replace(p, uses=tuple(n for n in p.uses if n not in lost)) for p in part.properties
    )
    attributes = {
        "__module__": spec.__module__,
        "__whole__": spec,
        "ir": replace(part, properties=tuple(properties)),
        "theorems": tuple(name for name in spec.theorems if name not in lost),
        "dropped_switches": (*spec.dropped_switches, *names),
        "default_scope": spec.default_scope
        and spec.default_scope.replace(**dict.fromkeys(names, 0)),
    }
    return type(spec.__name__, (base,), attributes | dict.fromkeys(names, False))


def whole_of(part: type[Protocol]) -> type[Protocol]:
    """The protocol from which `provable_part` has made this one."""
    whole: type[Protocol] = vars(part).get("__whole__", part)
    return whole


def with_idle_history(part: type[Protocol], trace: Trace) -> Trace:
    """A run of a part as one of the whole protocol, so that it can be saved and replayed."""
    whole, origin = whole_of(part), trace.origin
    if not idle_history(whole.ir):
        return trace
    return with_history(whole(origin.scope, without=tuple(origin.without)), trace) or trace


def left_off(part: type[Protocol]) -> tuple[Caveat, ...]:
    """The switches that a proof has turned off, and the properties that it has lost with them."""
    whole = whole_of(part)
    if not _turned_off(part):
        return ()
    return (
        *naming("switched_off", "switched off", _turned_off(part), _FIX, routine=True),
        *left_out_properties(whole.ir, part.ir),
    )


def refuse_left_off(part: type[Protocol], names: Iterable[str]) -> None:
    """Raise SpecError if the user asks for a lemma or an action that the proof has lost."""
    whole, kept = (
        {p.name for p in c.ir.properties} | {a.name for a in c.ir.actions}
        for c in (whole_of(part), part)
    )
    for name in names:
        if name in whole - kept:
            found = f"`{name}` needs {' or '.join(_turned_off(part))}, which this proof leaves off"
            raise SpecError(f"{found}; list facts about the configurations in `counting_facts`")


def _turned_off(part: type[Protocol]) -> list[str]:
    return [name for name, _ in whole_of(part).ir.switches if name not in dict(part.ir.switches)]


def _with_configurations(spec: type[Protocol]) -> tuple[str, ...]:
    """The fewest switches without which a proof needs no counting facts. Empty if none help."""
    if not spec.ir.switches or spec.ir.counting_facts or not monotonicity(spec.ir):
        return ()
    names = [name for name, _ in spec.ir.switches]
    # Proofs about the shipped specs are older than their switches, and have lemmas for none.
    shipped = {
        name
        for cls in spec.__mro__
        if cls.__module__.startswith("ionian.spec.")
        for name in vars(cls)
    }
    for count in range(1, len(names) + 1):
        for some in combinations(names, count):
            if not monotonicity(without_switches(spec.ir, some)):
                return tuple(name for name in names if name in some or name in shipped)
    return ()
