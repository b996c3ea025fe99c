"""Counterexamples that show a gap in the invariant, and not necessarily a bug in the code.

The invariant was written for the fields and the assertions that the code had then. A state that
breaks a new `assert`, or that needs a certain value in a new field, is often unreachable.

So the prover reports such a failure as a doubt with advice, and not as a refutation.
`guessed_field_in` finds the new field on which it depends. `clause_for` translates the condition of
the `assert` from Z3 back into Python, as a clause that the user can add. Neither can make a proof
pass.
"""

import re
from collections.abc import Iterable, Mapping
from typing import Any

import z3

from ionian.model_check.prove_code.paths.path import Path
from ionian.model_check.prove_code.values.terms import Term

_SIGNS = {"=": "==", "distinct": "!=", "<=": "<=", ">=": ">=", "+": "+", "*": "*"}
_OPPOSITES = {"=": "!=", "<=": ">", ">=": "<"}
_CONNECTIVES = {"and": "all_of", "or": "any_of", "not": "not_", "if": "ite"}


def guessed_field_in(path: Path, goal: bool) -> str:
    """A field that no clause reads, and on which a path or its goal depends; or an empty string."""
    if not path.for_report.guessed:
        return ""
    facts = [fact for key, fact in path.facts.items() if key not in path.for_report.bounds]
    names = "\n".join(_names_in([*facts, *[each.formula for each in path.universals], goal]))
    for name, field in path.for_report.guessed.items():
        if re.search(rf"(?<![\w.]){re.escape(name)}\b", names):
            return field
    return ""


def _names_in(formulas: Iterable[object]) -> set[str]:
    seen: dict[int, str] = {}
    waiting = [formula.z for formula in formulas if isinstance(formula, Term)]
    while waiting:
        term = waiting.pop()
        if term.get_id() not in seen:
            seen[term.get_id()] = term.decl().name()
            waiting += term.children()
    return set(seen.values())


def clause_for(path: Path) -> str:
    """What the latest `assert` needs of the first state, in Python; empty if it reads more."""
    condition: object = path.for_report.asserted
    spellings = {key.term.z.get_id(): words for key, words in path.for_report.spellings.items()}
    try:
        return _python(condition.z, spellings) if isinstance(condition, Term) else ""
    except KeyError:
        return ""


def _python(term: Any, spellings: Mapping[int, str]) -> str:
    """A Z3 expression as Python. Raises KeyError for a variable or operator without a spelling."""
    if z3.is_int_value(term):
        return str(term)
    if term.get_id() in spellings:
        return spellings[term.get_id()]
    name = term.decl().name()
    signs = _SIGNS
    if name == "not" and term.arg(0).decl().name() in _OPPOSITES:
        term = term.arg(0)
        name = term.decl().name()
        signs = _OPPOSITES
    parts = [_python(part, spellings) for part in term.children()]
    if name in _CONNECTIVES:
        return f"{_CONNECTIVES[name]}({', '.join(parts)})"
    if name == "*" or (parts and z3.is_bool(term.arg(0))):
        parts = [f"({part})" if " " in part else part for part in parts]
    return f" {signs[name]} ".join(parts)
