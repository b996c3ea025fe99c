"""Builds the most frequent terms through Z3's C API. Its Python API builds the same ones.

That API looks up the sort of each operand, and converts it if necessary, in a dozen calls of the
library. This would be most of the time of encoding. The library itself still checks the sorts.
All terms belong to the main context, which keeps only one copy of equal terms.
"""

import ctypes
from collections.abc import Sequence

import z3

from ionian.platforms.z3_context import allow_frees_from_any_thread

allow_frees_from_any_thread()

_MAIN = z3.main_ctx()
_CONTEXT = _MAIN.ref()
_TRUE, _FALSE = z3.BoolVal(True), z3.BoolVal(False)

_sorts: dict[int, z3.SortRef] = {}
"""Each sort by its address, which Z3 does not reuse while the sort is kept here."""


def is_true(term: z3.ExprRef) -> bool:
    """Whether a term is the constant true."""
    return bool(term.ast.value == _TRUE.ast.value)


def is_false(term: z3.ExprRef) -> bool:
    """Whether a term is the constant false."""
    return bool(term.ast.value == _FALSE.ast.value)


def is_identical(a: z3.ExprRef, b: z3.ExprRef) -> bool:
    """Whether two terms are the same term."""
    return bool(a.ast.value == b.ast.value)


def sort_of(term: z3.ExprRef) -> z3.SortRef:
    """The sort of a term."""
    address = z3.Z3_get_sort(_CONTEXT, term.ast).value
    if address not in _sorts:
        _sorts[address] = term.sort()
    return _sorts[address]


def conjunction(parts: Sequence[z3.BoolRef]) -> z3.BoolRef:
    """`z3.And`."""
    return z3.BoolRef(z3.Z3_mk_and(_CONTEXT, len(parts), _array(parts)), _MAIN)


def disjunction(parts: Sequence[z3.BoolRef]) -> z3.BoolRef:
    """`z3.Or`."""
    return z3.BoolRef(z3.Z3_mk_or(_CONTEXT, len(parts), _array(parts)), _MAIN)


def negation(part: z3.BoolRef) -> z3.BoolRef:
    """`z3.Not`."""
    return z3.BoolRef(z3.Z3_mk_not(_CONTEXT, part.ast), _MAIN)


class Function(z3.FuncDeclRef):  # type: ignore[misc]  # Z3 has no types
    """`z3.Function`, for arguments that are terms of the right sorts."""

    def __init__(self, name: str, *sorts: z3.SortRef) -> None:
        declared = z3.Function(name, *sorts)
        super().__init__(declared.ast, _MAIN)
        self._result_class = type(z3.Const(name, sorts[-1]))

    def __call__(self, *arguments: z3.ExprRef) -> z3.ExprRef:
        """The function's value at some arguments."""
        applied = z3.Z3_mk_app(_CONTEXT, self.ast, len(arguments), _array(arguments))
        return self._result_class(applied, _MAIN)


def _array(terms: Sequence[z3.ExprRef]) -> ctypes.Array[z3.Ast]:
    kind: type[ctypes.Array[z3.Ast]] = z3.Ast * len(terms)
    return kind(*[term.ast for term in terms])
