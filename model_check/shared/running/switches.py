"""Caveats, errors and values for the optional parts that a scope has switched off."""

from collections.abc import Mapping, Sequence

from ionian.language import ir
from ionian.language.declarations.switches import switches_until
from ionian.language.introspection.parse_record import reading_of
from ionian.language.protocol import with_variables_of
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.running.trace import switch_option
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.spec.language import Protocol, ScopeError, State

SWITCHED_OFF = "switched off"
PARTS_OFF = "properties of parts that are off"


def switches_off(*scopes: Protocol) -> tuple[Caveat, ...]:
    """The caveat that names the switches that are off in all of some scopes, if there are any."""
    on = {name for each in scopes for name in each.scope.sizes}
    off = [name for name, _ in scopes[0].ir.switches if name not in on]
    fix = f"add {_options(dict.fromkeys(off, 1))}"
    return naming("switched_off", SWITCHED_OFF, off, fix, routine=True)


def left_out_properties(whole: ir.ProtocolIR, *parts: ir.ProtocolIR) -> tuple[Caveat, ...]:
    """The properties that must hold in a spec, and that its switches have left out of all parts."""
    kept = {name for part in parts for name in _names(part)}
    claims = (p for p in whole.properties if p.kind != "witness" and not p.topic)
    names = (p.name for p in claims if p.name not in kept)
    return naming("switched_off", PARTS_OFF, names, routine=True)


def refuse_switched_off(protocol: Protocol, name: str) -> None:
    """Raise ScopeError if an option names an action or a property that is switched off."""
    whole = type(protocol).ir
    if name in _names(protocol.ir) or name not in _names(whole):
        return
    needed = switches_until(whole, protocol.scope, lambda found: name in _names(found))
    fix = f"add {_options(needed)}" if needed else "leave it out"
    raise ScopeError(f"`{name}` belongs to a part of {whole.name} that is switched off; {fix}")


def switched_off_reads(protocol: Protocol, claims: Sequence[ir.Property]) -> tuple[Caveat, ...]:
    """The caveat for the switched-off variables that the properties of a question read."""
    whole = type(protocol).ir
    read = ir.reads(*claims) & _variables(whole)
    idle = sorted(read - _variables(protocol.ir))
    if not idle:
        return ()
    needed = switches_until(whole, protocol.scope, lambda found: _variables(found) >= read)
    fix = f"add {_options(needed)}" if needed else ""
    return naming("switched_off", "the question reads a part that is switched off", idle, fix)


def refuse_switched_off_variables(protocol: Protocol, claims: Sequence[ir.Property]) -> None:
    """Raise ScopeError if there are `switched_off_reads`."""
    for caveat in switched_off_reads(protocol, claims):
        raise ScopeError("; ".join(filter(None, [caveat.statement, caveat.fix])))


def switched_off_values(protocol: Protocol, initial: State | None) -> dict[str, object]:
    """The variables that are switched off. Each keeps the value that `init` gives it.

    If `init` has a choice, it is the one that gives `initial`, or else the first.
    """
    kept = {variable.name for variable in protocol.ir.variables}
    defined = reading_of(type(protocol)).whole
    if not defined.switches or len(kept) == len(defined.variables):
        return {}
    with guarded(protocol, "init", None):
        states = with_variables_of(defined, protocol).initial_states(any_history=True)
    known = set(() if initial is None else initial.items())
    fitting = [state for state in states if known <= set(state.items())] or states
    return {
        name: value for state in fitting[:1] for name, value in state.items() if name not in kept
    }


def _names(protocol: ir.ProtocolIR) -> set[str]:
    return {a.name for a in protocol.actions} | {p.name for p in protocol.properties}


def _variables(protocol: ir.ProtocolIR) -> set[str]:
    return {variable.name for variable in protocol.variables}


def _options(switches: Mapping[str, int]) -> str:
    return " ".join(f"{switch_option(name)} {value}" for name, value in switches.items())
