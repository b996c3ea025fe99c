"""Finds the source of a running function, and compiles its rewritten form.

Rewriting needs a syntax tree, which only the file has. But the file may have been edited since the
import, and the proof would then be about other code than what runs. So the file is compiled again,
and a definition is used only if its bytecode equals that of the running function.
"""

import ast
import hashlib
import pickle
import warnings
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from types import CodeType

from ionian.language.errors import short_path
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.blocks import Definition, Marked, mark_blocks
from ionian.model_check.prove_code.code.rewriting import Rewriter
from ionian.model_check.prove_code.code.syntax import HOOKS
from ionian.model_check.prove_code.code.walrus import lower_walruses
from ionian.model_check.prove_code.values.signals import Undecided


@dataclass(frozen=True)
class Rewritten:
    """A function, ready for a proof."""

    code: CodeType
    source: Marked


def codes_in(code: CodeType) -> Iterator[CodeType]:
    """A code object, and all that it defines."""
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from codes_in(constant)


def digest_of(code: CodeType) -> str:
    """A digest of a function's behaviour, independent of its position in the file."""
    parts = []
    for inner in codes_in(code):
        constants = [_stable(c) for c in inner.co_consts if not isinstance(c, CodeType)]
        names = inner.co_names, inner.co_varnames, inner.co_freevars, inner.co_cellvars
        counts = inner.co_argcount, inner.co_posonlyargcount, inner.co_kwonlyargcount
        parts.append(
            (inner.co_code, inner.co_exceptiontable, inner.co_flags, constants, names, counts)
        )
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:32]


def _stable(constant: object) -> object:
    return sorted(map(repr, constant)) if isinstance(constant, frozenset) else constant


class Source:
    """A file of Python."""

    def __init__(self, file: str) -> None:
        self._file = file
        try:
            self._tree = ast.parse(Path(file).read_bytes(), file)
        except (OSError, SyntaxError) as error:
            advice = "define the function in a file"
            raise Undecided(f"{short_path(file)} cannot be read as Python", advice) from error
        self._codes = list(codes_in(compile(self._tree, file, "exec", dont_inherit=True)))
        self._definitions = list(_definitions(self._tree))

    def rewritten(self, code: CodeType, name: str) -> Rewritten:
        """The rewritten form of a function of this file. Its blocks get the name."""
        pickled = pickle.dumps(self._definition(code))  # much faster than deepcopy
        node = pickle.loads(pickled)
        kept = pickle.loads(pickled)
        lower_walruses(node)
        lower_walruses(kept)
        mark_blocks(node, name)
        source = Marked(name, self._file, kept, mark_blocks(kept, name))
        return Rewritten(self._compiled(node, code, name), source)

    def _definition(self, code: CodeType) -> Definition:
        """The syntax tree that compiles to this code. Raises Undecided if the file has none."""
        place = code.co_name, code.co_firstlineno
        codes = [c for c in self._codes if (c.co_name, c.co_firstlineno) == place]
        nodes = [node for node in self._definitions if _place_of(node) == place]
        nodes = self._as_compiled(nodes) if len(nodes) > 1 else nodes
        if len(codes) == len(nodes):
            for compiled, node in zip(codes, nodes, strict=True):
                names = {a.arg for a in ast.walk(node.args) if isinstance(a, ast.arg)}
                if digest_of(compiled) == digest_of(code) and names <= {*code.co_varnames}:
                    return node
        where = f"{short_path(self._file)}:{code.co_firstlineno}"
        advice = "start Python again, and delete __pycache__ if that does not help"
        raise Undecided(f"{where} is not the source of the running `{code.co_name}`", advice)

    def _as_compiled(self, nodes: list[Definition]) -> list[Definition]:
        """The lambdas of one line, in the compiler's order. A line of its own identifies each."""
        lines = [(node.lineno, node.end_lineno) for node in nodes]
        by_line = dict(enumerate(nodes, (self._tree.body[-1].end_lineno or 0) + 1))
        try:
            for line, node in by_line.items():
                node.lineno = line
                node.end_lineno = line + 1
            module = compile(self._tree, self._file, "exec", dont_inherit=True)
        finally:
            for node, old in zip(nodes, lines, strict=True):
                node.lineno, node.end_lineno = old
        return [by_line[c.co_firstlineno] for c in codes_in(module) if c.co_firstlineno in by_line]

    def _compiled(self, node: Definition, code: CodeType, name: str) -> CodeType:
        """Compile the function inside a wrapper that gives it the same free variables."""
        names = [n for each in codes_in(code) for n in (*each.co_names, *each.co_varnames)]
        private = [n for n in names if _is_mangled(n, code)]
        node.args.defaults = []
        node.args.kw_defaults = [None] * len(node.args.kwonlyargs)
        enter = ast.parse(f"{HOOKS!r}.enter({name!r})", mode="eval").body
        if private:
            enter = ast.parse(
                f"{HOOKS!r}.refuse('a name with `__` is not modelled')", mode="eval"
            ).body
        for part in ast.walk(enter):
            ast.copy_location(part, node)
        if isinstance(node, ast.FunctionDef):
            node.decorator_list = []
            node.returns = None
            inner: ast.stmt = Rewriter().visit(node)  # type: ignore[assignment]  # it stays one
            node.body.insert(0, ast.Expr(enter))
            node.name = "_function_"  # its own name stays a global
        else:
            node.body = ast.BoolOp(ast.Or(), [enter, Rewriter().visit(node.body)])  # type: ignore[list-item]  # it stays an expression
            inner = ast.Expr(node)
        shell = ast.parse(f"def shell({', '.join(code.co_freevars)}): pass")
        shell.body[0].body = [ast.copy_location(inner, node)]  # type: ignore[attr-defined]  # a function
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", SyntaxWarning)
            module = compile(
                ast.fix_missing_locations(shell), self._file, "exec", dont_inherit=True
            )
        function_code = list(codes_in(module))[2]
        if function_code.co_freevars != code.co_freevars:
            raise Undecided(f"the closure of `{code.co_qualname}` is not modelled")
        return _with_hooks(function_code).replace(
            co_name=code.co_name, co_qualname=code.co_qualname
        )


def _is_mangled(name: str, code: CodeType) -> bool:
    classes = code.co_qualname.split(".")[:-1]
    return any(name.startswith(f"_{cls.lstrip('_')}__") for cls in classes)


def _with_hooks(code: CodeType) -> CodeType:
    """Put the module `hooks` in place of its placeholder, so that the code needs no new global."""
    constants = [
        _with_hooks(c) if isinstance(c, CodeType) else hooks if c == HOOKS else c
        for c in code.co_consts
    ]
    return code.replace(co_consts=tuple(constants))


def _definitions(node: ast.AST) -> Iterator[Definition]:
    for child in ast.iter_child_nodes(node):
        if isinstance(child, Definition):
            yield child
        yield from _definitions(child)


def _place_of(node: Definition) -> tuple[str, int]:
    if isinstance(node, ast.Lambda):
        return "<lambda>", node.lineno
    return node.name, min([node.lineno, *[d.lineno for d in node.decorator_list]])
