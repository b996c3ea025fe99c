"""Builds terms through Z3's C API, because its Python operators check each sort many times.

Z3 may free a bare result at its next call. So each one is wrapped at once, which increments its
reference count.
"""

import ctypes
import operator
from collections.abc import Callable, Sequence
from decimal import Decimal

import z3

from ionian.platforms.z3_context import allow_frees_from_any_thread

allow_frees_from_any_thread()

type Build = Callable[..., z3.ExprRef]
"""Makes a term of Z3 from others."""
type _Builder = Callable[[Sequence[z3.ExprRef]], z3.Ast]

_MAIN = z3.main_ctx()
CONTEXT = _MAIN.ref()
_OPTIONS = z3.args2params((), {"sort_sums": True}, _MAIN)


def array(terms: Sequence[z3.ExprRef]) -> ctypes.Array[z3.Ast]:
    """Terms for a C function. The caller keeps them alive."""
    kind: type[ctypes.Array[z3.Ast]] = z3.Ast * len(terms)
    return kind(*[term.ast for term in terms])


def _of_many(function: Callable[..., z3.Ast]) -> _Builder:
    return lambda parts: function(CONTEXT, len(parts), array(parts))


def _of_few(function: Callable[..., z3.Ast]) -> _Builder:
    return lambda parts: function(CONTEXT, *[part.ast for part in parts])


_BUILDERS: dict[object, _Builder] = {
    z3.And: _of_many(z3.Z3_mk_and),
    z3.Or: _of_many(z3.Z3_mk_or),
    z3.Not: _of_few(z3.Z3_mk_not),
    z3.If: _of_few(z3.Z3_mk_ite),
    z3.Implies: _of_few(z3.Z3_mk_implies),
    operator.add: _of_many(z3.Z3_mk_add),
    operator.sub: _of_many(z3.Z3_mk_sub),
    operator.mul: _of_many(z3.Z3_mk_mul),
    operator.ne: _of_many(z3.Z3_mk_distinct),
    operator.eq: _of_few(z3.Z3_mk_eq),
    operator.lt: _of_few(z3.Z3_mk_lt),
    operator.le: _of_few(z3.Z3_mk_le),
    operator.gt: _of_few(z3.Z3_mk_gt),
    operator.ge: _of_few(z3.Z3_mk_ge),
}


def built(build: Build, *parts: z3.ExprRef) -> z3.ExprRef:
    """`build(*parts)`. The result may lack the operators of its sort."""
    builder = _BUILDERS.get(build)
    return build(*parts) if builder is None else z3.ExprRef(builder(parts), _MAIN)


def substituted(term: z3.ExprRef, old: z3.ExprRef, new: z3.ExprRef) -> z3.ExprRef:
    """A term with one part in place of another."""
    return z3.ExprRef(z3.Z3_substitute(CONTEXT, term.ast, 1, array([old]), array([new])), _MAIN)


def simplified(term: z3.ExprRef, is_formula: bool) -> z3.ExprRef | int:
    """A simpler term, or a plain value if it is constant."""
    wrap = z3.BoolRef if is_formula else z3.ArithRef
    found = wrap(z3.Z3_simplify_ex(CONTEXT, term.ast, _OPTIONS.params), _MAIN)
    if is_formula:
        value = z3.Z3_get_bool_value(CONTEXT, found.ast)
        return found if value == z3.Z3_L_UNDEF else value == z3.Z3_L_TRUE
    if z3.Z3_is_numeral_ast(CONTEXT, found.ast):
        digits = z3.Z3_get_numeral_string(CONTEXT, found.ast)
        return found if "/" in digits else int(Decimal(digits))  # `int` limits a string's length
    return found
