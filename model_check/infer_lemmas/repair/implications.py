"""Takes a formula apart into its loops, its conditions and one conclusion, to put it in words."""

from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.model_check.infer_lemmas.language.formulas import negated, split
from ionian.model_check.infer_lemmas.repair.expressions import instantiated

_MIRRORED = {"<": ">", "<=": ">=", ">": "<", ">=": "<=", "==": "==", "!=": "!="}
_AROUND_A_COMPARISON = (ir.Junction, ir.Not, ir.IsNone, ir.Name, ir.Unwrap, ir.Field)


@dataclass(frozen=True)
class Implication:
    """For all values of the binders, the conditions imply the conclusion."""

    binders: tuple[ir.Binder, ...]
    conditions: tuple[ir.Expr, ...]
    conclusion: ir.Expr

    @classmethod
    def of(cls, formula: ir.Expr) -> Implication:
        """One that follows from a formula. It has all of its conditions."""
        binders: list[ir.Binder] = []
        premises: list[ir.Expr] = []
        while True:
            match formula := main_claim(formula):
                case ir.Quantifier(operator="all", binders=loops, body=formula):
                    binders += loops
                    premises += (each for loop in loops for each in loop.filters)
                case ir.Junction(operands=(*others, formula)):
                    premises += map(negated, others)
                case _:
                    break
        parts = (_unfolded(part) for premise in premises for part in split("and", premise))
        conditions = (each for part in parts for each in split("and", part))
        return cls(tuple(binders), tuple(dict.fromkeys(conditions)), formula)


def main_claim(formula: ir.Expr) -> ir.Expr:
    """The last operand of an `and`. The others mostly say that it has a value."""
    last = split("and", _unfolded(formula))[-1]
    return last if last is formula else main_claim(last)


def mirrored(comparison: ir.Compare) -> ir.Compare:
    """The same claim with its sides swapped."""
    operator = _MIRRORED[comparison.operator]
    return replace(comparison, left=comparison.right, operator=operator, right=comparison.left)


def path_of(term: ir.Expr) -> tuple[ir.Expr, tuple[str, ...]]:
    """The root of a term such as `log[n].last`, and the names after its dots."""
    match term:
        case ir.Some(value=inner) | ir.Unwrap(option=inner):
            return path_of(inner)
        case ir.Field(record=inner, name=name) | ir.Bound(sequence=inner, which=name):
            root, names = path_of(inner)
            return root, (*names, name)
    return term, ()


def _unfolded(formula: ir.Expr) -> ir.Expr:
    """The body of a helper that only compares, such as `below`. It says more than the name."""
    match formula:
        case ir.Not(operand=call) if (body := _unfolded(call)) is not call:
            return negated(body)
        case ir.Call(helper=helper, arguments=arguments) if _only_compares(helper):
            names = (name for name, _ in helper.parameters)
            found: ir.Expr = instantiated(helper.body, dict(zip(names, arguments, strict=True)))
            return found
    return formula


def _only_compares(helper: ir.Helper) -> bool:
    others = [node for node in ir.walk(helper.body) if not isinstance(node, _AROUND_A_COMPARISON)]
    return len(others) == 1 and isinstance(others[0], ir.Compare)
