"""Short names for terms, which are the same in each process. Only hints use them.

Z3's own ids and hashes depend on the order in which terms were made. Two different terms may get
the same fingerprint, so no conclusion may rest on one.

A *hint* is a note from an earlier proof, such as "these ten facts proved that claim". It is stored
in a file, so it names each formula by a hash of its structure.
"""

import re
from hashlib import blake2s

import z3

from ionian.model_check.prove_code.values.terms import Key
from ionian.model_check.prove_code.values.z3_c_api import CONTEXT

type Fingerprint = str
"""Eight hexadecimal digits."""

_COMMUTATIVE = frozenset({"and", "or", "=", "distinct", "+", "*"})
"""Z3 sorts the operands of these by their ids."""
_SERIAL_NUMBER = re.compile(r" no\. \d+>$")
"""In a variable's name, it depends on what the process has proved before (`last_index.py`)."""

# These go by addresses, which stay valid because `terms.py` frees no term.
_of_asts: dict[int, Fingerprint] = {}
_names: dict[int, str] = {}


def fingerprint_of_words(*words: str) -> Fingerprint:
    """One fingerprint for some strings, in their order."""
    return blake2s(" ".join(words).encode(errors="replace"), digest_size=4).hexdigest()


class _ByKey(dict[object, Fingerprint]):
    def __missing__(self, key: object) -> Fingerprint:
        if not isinstance(key, Key):
            return fingerprint_of_words(repr(key))
        found = self[key] = _of_ast(key.term.z.ast)
        return found


fingerprint = _ByKey().__getitem__
"""The fingerprint of a term or a plain value, given its key."""


def _of_ast(root: z3.Ast) -> Fingerprint:
    """Hash an expression from its leaves up.

    This does not recurse, because a RecursionError would be blamed on the code under proof.
    """
    waiting = [(root, _operands(root))]
    while waiting:
        ast, operands = waiting[-1]
        for operand in operands:
            if operand.value not in _of_asts:
                waiting.append((operand, _operands(operand)))
                break
        else:
            waiting.pop()
            name = _name(ast, is_leaf=not operands)
            parts = [_of_asts[operand.value] for operand in operands]
            if name in _COMMUTATIVE:
                parts.sort()
            _of_asts[ast.value] = fingerprint_of_words(name, *parts)
    return _of_asts[root.value]


def _operands(ast: z3.Ast) -> list[z3.Ast]:
    """No term has a quantifier, so each is an application."""
    count = z3.Z3_get_app_num_args(CONTEXT, ast)
    return [z3.Z3_get_app_arg(CONTEXT, ast, position) for position in range(count)]


def _name(ast: z3.Ast, is_leaf: bool) -> str:
    if is_leaf and z3.Z3_get_ast_kind(CONTEXT, ast) == z3.Z3_NUMERAL_AST:
        return str(z3.Z3_get_numeral_string(CONTEXT, ast))
    function = z3.Z3_get_app_decl(CONTEXT, ast)
    if function.value not in _names:
        name = z3.Z3_get_symbol_string(CONTEXT, z3.Z3_get_decl_name(CONTEXT, function))
        _names[function.value] = _SERIAL_NUMBER.sub(">", name)
    return _names[function.value]
