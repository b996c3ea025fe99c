"""Claims about one state or one step, as expressions of the IR that two engines can translate."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.types import BOOL
from ionian.model_check.prove_liveness.theorems import Applied, Steps

TRUE = ir.Const(type=BOOL, value=True)


@dataclass(frozen=True)
class Disabled:
    """The fact that some steps are all disabled. `fixed` names the values of some parameters."""

    steps: Steps
    fixed: Mapping[str, str]


@dataclass(frozen=True)
class Claim:
    """The claim that some facts are never true together, for any values of the `parameters`.

    Attributes:
        subject: The stage or the theorem that needs it.
        denies: What would be wrong if they were, in words. It is also the claim's name.
        fix: What the author of the proof can do then.
        action: If not empty, the facts describe a step of this action.
        watched: If given, the facts contradict each other unless the step writes one of these.
        disabled: Further facts.
        undefined: A further fact: this expression has no value.
    """

    subject: str
    denies: str
    fix: str
    parameters: tuple[ir.Binder, ...]
    facts: tuple[ir.Expr, ...]
    action: str = ""
    watched: frozenset[str] | None = None
    disabled: tuple[Disabled, ...] = ()
    undefined: ir.Expr | None = None


def call(
    applied: Applied | None, *, after: bool = False, renamed: Mapping[str, str] | None = None
) -> ir.Expr:
    """The value of a helper, before the step or after it. No helper means true."""
    if applied is None:
        return TRUE
    helper = applied.helper
    arguments = tuple(
        ir.Name(type=type_, name=(renamed or {}).get(name, name))
        for name, (_, type_) in zip(applied.arguments, helper.parameters, strict=True)
    )
    return ir.Call(type=helper.body.type, helper=helper, arguments=arguments, primed=after)


def no(condition: ir.Expr) -> ir.Expr:
    """The negation."""
    return ir.Not(type=BOOL, operand=condition)


def all_of(*conditions: ir.Expr) -> ir.Expr:
    """The conjunction."""
    return ir.Junction(type=BOOL, operator="and", operands=conditions) if conditions else TRUE


def any_of(*conditions: ir.Expr) -> ir.Expr:
    """The disjunction."""
    return no(all_of(*map(no, conditions)))


def for_all(binders: tuple[ir.Binder, ...], body: ir.Expr) -> ir.Expr:
    """A universal quantifier, if there are binders."""
    return ir.Quantifier(type=BOOL, operator="all", binders=binders, body=body) if binders else body


def value_of(binder: ir.Binder) -> ir.Expr:
    """The name that a binder binds."""
    return ir.Name(type=binder.type, name=binder.name)


def is_offered(binder: ir.Binder, *, after: bool = False) -> ir.Expr:
    """The guard `m in self.sent`, which the parser has moved from an action into its parameter."""
    match binder.domain:
        case ir.SetDomain(set=ir.Read() as sent):
            return ir.Member(type=BOOL, element=value_of(binder), set=replace(sent, primed=after))
    return TRUE


def renamed_parameters(action: ir.Action, names: Mapping[str, str]) -> tuple[ir.Binder, ...]:
    """Some parameters of an action under new names, in the order of `names`."""
    binders, renamed = {binder.name: binder for binder in action.parameters}, []
    for old, new in names.items():
        binder = replace(binders[old], name=new)
        match binder.domain:
            case ir.SetDomain(set=ir.Read() as sent):
                keys = [replace(k, name=names[k.name]) for k in sent.keys if isinstance(k, ir.Name)]
                binder = replace(binder, domain=ir.SetDomain(replace(sent, keys=tuple(keys))))
        renamed.append(binder)
    return tuple(renamed)


def variables_in(nodes: Iterable[object]) -> frozenset[str]:
    """The variables that some parts of the IR read."""
    return frozenset(ir.reads(*nodes))
