"""The predicates from a spec's own source: quantified parts of its guards and properties.

What an action asks of a quorum is one predicate, "there is such a quorum". It often stays true
after the step, and then explains the step's effect.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from ionian.language import ir
from ionian.language.scope_bounds.inlining import Inliner
from ionian.language.types import BOOL, SetType, SortType, closure
from ionian.model_check.infer_lemmas.language.formulas import (
    joined,
    names_in,
    parameter,
    quantified,
    rewritten,
    split,
    substituted,
)
from ionian.model_check.infer_lemmas.language.predicates import Kind, Predicate

MAX_PARAMETERS = 4


def predicates_of_text(protocol: ir.ProtocolIR) -> list[Predicate]:
    """The quantified subformulas of all actions and properties, each once."""
    phrases: list[ir.Expr] = []
    for action in protocol.actions:
        guards = guards_of(statements_of(action, Inliner(action)))
        phrases += [part for guard in guards for part in _subformulas(guard)]
        for binder in action.parameters:
            asked = [guard for guard in guards if binder.name in names_in(guard)]
            if isinstance(binder.domain, ir.QuorumDomain) and asked:
                phrases.append(quantified("any", [binder], joined("and", asked)))
    for prop in protocol.of_kind("invariant"):
        phrases += [part for part in _subformulas(prop.body) if part is not prop.body]
    found = (_abstracted(subformula) for subformula in phrases)
    return list({p.body: p for p in found if p is not None}.values())


def statements_of(action: ir.Action, inliner: Inliner) -> Iterator[ir.Statement]:
    """The guards and assignments, with local names written out. A branch counts as a guard."""

    def flat(body: Sequence[ir.Statement], names: Mapping[str, ir.Expr]) -> Iterator[ir.Statement]:
        known = dict(names)
        for statement in body:
            match statement:
                case ir.Let(name=name, value=value):
                    known[name] = substituted(value, known)
                case ir.If(condition=condition, then=then, otherwise=otherwise):
                    yield ir.Require(condition=substituted(condition, known))
                    yield from flat(then, known)
                    yield from flat(otherwise, known)
                case ir.ForEach(body=inner):
                    yield from flat(inner, known)
                case ir.Perform():
                    yield from flat(inliner.perform(statement), known)
                case _:
                    yield substituted(statement, known)

    return flat(action.body, {})


def guards_of(statements: Iterable[ir.Statement]) -> list[ir.Expr]:
    """The conjuncts of the guards."""
    guards = (each.condition for each in statements if isinstance(each, ir.Require))
    return [part for guard in guards for part in split("and", guard)]


def _subformulas(expr: ir.Expr) -> Iterator[ir.Expr]:
    """The conditions within an expression that no predicate of a type can express."""
    for node in ir.walk(expr, into_helpers=False):
        match node:
            case ir.Quantifier() | ir.IsQuorum():
                yield node
            case ir.Compare(left=ir.Expr(type=SetType())):
                yield node
            case ir.Call(helper=helper, arguments=arguments) if node.type == BOOL:
                inside = ir.walk(helper.body)
                quantifies = any(isinstance(n, (ir.Quantifier, ir.IsQuorum)) for n in inside)
                if quantifies or all(_root(argument) for argument in arguments):
                    yield node


def _root(expr: ir.Expr) -> str:
    """The name at which `name.field.field` begins. Empty for any other expression."""
    while isinstance(expr, (ir.Field, ir.Unwrap)):
        expr = expr.record if isinstance(expr, ir.Field) else expr.option
    return expr.name if isinstance(expr, ir.Name) else ""


def _abstracted(subformula: ir.Expr) -> Predicate | None:
    """The subformula with a parameter for each element that it takes from outside.

    None if it takes anything else from there, such as a whole message.
    """
    nodes = ir.walk(subformula, into_helpers=False)
    bound = {node.name for node in nodes if isinstance(node, (ir.Binder, ir.LetIn))}
    parameters: dict[ir.Expr, ir.Name] = {}

    def abstract(expr: ir.Expr) -> ir.Expr | None:
        if not isinstance(expr.type, SortType) or _root(expr) in ("", *bound):
            return None
        return parameters.setdefault(expr, parameter(len(parameters), expr.type))

    body = rewritten(subformula, abstract)
    known = bound | {name.name for name in parameters.values()}
    if not known.issuperset(names_in(body)) or len(parameters) > MAX_PARAMETERS:
        return None
    sorts = tuple(p.type for p in parameters.values() if isinstance(p.type, SortType))
    ranges = closure(node.type for node in ir.walk(body) if isinstance(node, ir.Binder))
    leads_on = any(sort.ordered and sort in ranges for sort in sorts)
    return Predicate(sorts, body, Kind.CHAIN if leads_on else Kind.PHRASE)
