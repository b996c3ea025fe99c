"""The words of an exported query: its claim, and what each of its assertions is."""

import ast
import functools
import linecache
from collections.abc import Mapping
from dataclasses import dataclass

from ionian.language.errors import shown_place
from ionian.language.ir.expressions import NOWHERE, Place
from ionian.model_check.prove.encoding.labels import Label, Reason
from ionian.model_check.prove.proof_obligations.cuts import END, IN_BOUNDS, START, Case, Claim
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    UNTOUCHED,
    Encoding,
    Obligation,
)
from ionian.model_check.shared.words.wording import summary_of

_FACTS = {
    Reason.GUARD: "Guard",
    Reason.PARAMETER_FITS: "Bound: a parameter is a value of its type",
    Reason.BOUNDS: "Bound: the values of this statement fit their sorts",
    Reason.EACH_ITERATION: "Guards and bounds of each iteration",
    Reason.IS_TRUE: "Branch where this is true",
    Reason.IS_FALSE: "Branch where this is false",
    Reason.NO_MATCH: "Branch where `first` finds nothing",
    Reason.MATCH: "Branch where `first` finds an element",
    Reason.NO_EARLIER_MATCH: "Branch where no earlier element passes the test of `first`",
    Reason.SHORT: "Bound: the sequences of a variable fit their sort of positions",
    Reason.SAME_LENGTH: "Fact: two sequences that only grow together have the same length",
}
_DEFINITIONS = {
    "the": "a name for this value",
    "next": "the next larger element, or the same one if there is none",
    "before": "the next smaller element, if there is one",
    "only": "the result of a `min` or a `max`, or a neighbour in a ring",
    "": "one field of a new record",
}
"""What each kind of constant is."""


@dataclass(frozen=True)
class Wording:
    """An obligation in words."""

    claim: str
    negation: str


def wording_of(obligation: Obligation, encoding: Encoding) -> Wording:
    """What an obligation claims, and what its negated goal says."""
    action = obligation.action
    name = obligation.lemma
    if name in encoding.arithmetic:
        return Wording(
            f"{name} is true of all sizes and numbers.",
            f"{name} is false. Any `cell` or `region` is the size of one part of a Venn diagram.",
        )
    if name == DEFINED:
        where = "the lemmas and mappings" if action == IMPLICATION else action
        return Wording(
            f"Each expression in {where} has a value wherever it is evaluated, and history "
            "variables block no step.",
            "an expression has no value, as when it reads past the end of a sequence, or a "
            "history variable overflows.",
        )
    if name in encoding.abstractions:
        return _of_refinement(obligation, encoding.abstractions[name].ir.name)
    if action == INITIATION:
        return Wording(
            f"Every initial state satisfies {name}.",
            f"{name} is false in the initial state. Each variable is replaced by its initial "
            "value, and the formula is simplified, often to `false`.",
        )
    if action == IMPLICATION:
        return Wording(
            f"In any state, {name} follows from the lemmas below.",
            f"{name} is false in the same state.",
        )
    new_values = "Each variable that the step assigns is replaced by its new value."
    if encoding.properties[name].on_step:
        return Wording(
            f"Every step of {action} satisfies {name}, if the lemmas below hold before the step.",
            f"the step violates {name}. {new_values}",
        )
    return Wording(
        f"{action} preserves {name}: if the lemmas below hold before a step of {action}, then "
        f"{name} holds after it.",
        f"{name} is false after the step. {new_values}",
    )


def name_of_point(point: int) -> str:
    """Such as `at cut 1`."""
    return {START: "before the step", END: "after the step"}.get(point, f"at cut {point}")


def wording_of_part(action: str, claim: Claim, case: Case) -> Wording:
    """The same for one query of a step that is cut."""
    name = claim.lemma
    start = name_of_point(case.start)
    end = name_of_point(claim.point)
    if case.obligation.lemma == DEFINED:
        return Wording(
            f"In {action}, each expression of {name} has a value {end}, by the lemmas below.",
            "an expression has no value, as when it reads past the end of a sequence.",
        )
    if case.obligation.action == IMPLICATION:
        return Wording(
            f"In {action}, {name} follows {end} from the lemmas below.",
            f"{name} is false in the same state.",
        )
    if name == IN_BOUNDS:
        return Wording(
            f"In {action}, if the lemmas below hold {start}, then a variable fits its sorts {end}.",
            f"the variable has a value beyond its sorts {end}.",
        )
    if case.query is UNTOUCHED:
        return Wording(f"In {action}, if {name} holds {start}, then it holds {end}.", "")
    return Wording(
        f"In {action}, if the lemmas below hold {start}, then {name} holds {end}.",
        f"{name} is false {end}. Each variable that this part assigns has its new value.",
    )


def _of_refinement(obligation: Obligation, target: str) -> Wording:
    mapping = f"Under the mapping {obligation.lemma}"
    if obligation.action == INITIATION:
        return Wording(
            f"{mapping}, every initial state is an initial state of {target}.",
            f"the initial state maps to no initial state of {target}.",
        )
    return Wording(
        f"{mapping}, each step of {obligation.action} is a step of {target}, or changes nothing.",
        f"the step changes the state of {target}, and no action of {target} makes that change.",
    )


def statement_of(name: str, encoding: Encoding) -> str:
    """The first paragraph of the docstring of a property or a fact. Empty if there is none."""
    stated = encoding.properties.get(name) or encoding.facts.get(name)
    return summary_of(stated.doc) if stated else ""


def comment_on_lemma(name: str, encoding: Encoding) -> str:
    """The comment on one name of a support."""
    if name in encoding.totality:
        return f"Axiom: {name} has a value wherever its type says so."
    says = statement_of(name, encoding)
    return f"Lemma {name}: {says}" if says else f"Lemma {name}."


def comment_on_fact(label: Label, constants: Mapping[str, str]) -> str:
    """The comment on a fact of a path. `constants` has the script's name for each one in Z3."""
    if label.constant is not None:
        name = constants.get(label.constant.decl().name(), "a value")
        what = f"Definition of {name}: {_DEFINITIONS[label.kind]}"
    else:
        what = _FACTS[label.reason] + (f' of the rule "{label.rule}"' if label.rule else "")
    place = label.place
    if not place.file:
        return f"{what}."
    source = _source_at("".join(linecache.getlines(place.file)), place, label.part)
    return f"{what}, {shown_place(place.file, place.line)}" + (f": {source}" if source else ".")


@functools.lru_cache(maxsize=1024)
def _source_at(text: str, place: Place, part: Place) -> str:
    """The innermost statement at a place, without its body. Of a `require`, only the condition."""
    around = [
        statement
        for statement in _statements(text)
        if statement.lineno <= place.line <= (statement.end_lineno or 0)
    ]
    match max(around, key=lambda statement: statement.lineno, default=None):
        case None:
            return ""
        case ast.If(test=test):
            return ast.unparse(test)
        case ast.Expr(value=ast.Call(func=ast.Name(id="require"), args=[condition, *_])):
            return ast.unparse(
                _conjunct_at(condition, part if part.file == place.file else NOWHERE)
            )
        case statement:
            return ast.unparse(statement).partition("\n")[0].removesuffix(":")


def _conjunct_at(condition: ast.expr, place: Place) -> ast.expr:
    """The operand of an `and` that contains a place. The whole condition if there is none."""
    if isinstance(condition, ast.BoolOp) and isinstance(condition.op, ast.And):
        for operand in condition.values:
            start = (operand.lineno, operand.col_offset)
            end = (operand.end_lineno or 0, operand.end_col_offset or 0)
            if start <= (place.line, place.column - 1) < end:
                return operand
    return condition


@functools.lru_cache(maxsize=32)
def _statements(text: str) -> list[ast.stmt]:
    try:
        return [node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.stmt)]
    except SyntaxError:  # the user may have edited the file during the proof
        return []
