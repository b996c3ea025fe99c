"""A digest of a module's source outside its functions, for the cache of proved obligations.

After an edit of a function, only the obligations that depend on it are proved again. An edit of a
constant, a class or a type alias may affect any obligation, so it changes this digest, and all are
repeated. Comments and docstrings do not count.

`loaded_code.py` also digests the objects that the import has made. But that may omit something that
a proof reads, such as an alias within a quoted type. The source omits no such edit.
"""

import ast
import hashlib
from functools import lru_cache
from pathlib import Path


def digest_of_top_level(file: str) -> str:
    """Empty for a module without a readable source, whose functions the proof refuses."""
    try:
        return _digest_of(Path(file).read_bytes())
    except OSError, SyntaxError, ValueError:
        return ""


@lru_cache(maxsize=256)
def _digest_of(text: bytes) -> str:
    tree = ast.parse(text)
    _drop_functions(tree)
    return hashlib.sha256(ast.dump(tree).encode()).hexdigest()


def _drop_functions(owner: ast.Module | ast.ClassDef) -> None:
    owner.body = [each for each in owner.body if _affects_all(each)]
    for statement in owner.body:
        if isinstance(statement, ast.ClassDef):
            _drop_functions(statement)
        elif isinstance(statement, ast.FunctionDef):
            statement.body = []


def _affects_all(statement: ast.stmt) -> bool:
    """A plain function or import matters only to the obligations that use its name."""
    match statement:
        case ast.FunctionDef(decorator_list=[]) | ast.Expr(ast.Constant()) | ast.Pass():
            return False
        case ast.Import(names=names) | ast.ImportFrom(names=names):
            return any(each.asname for each in names)
    return True
