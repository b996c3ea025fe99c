"""Writes clauses as the `@lemma` methods that a user pastes, and loads them as a proof."""

from __future__ import annotations

import itertools
import re
import sys
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from types import ModuleType

from ionian.model_check.infer_lemmas.language.clauses import Clause
from ionian.model_check.infer_lemmas.language.formulas import split
from ionian.model_check.infer_lemmas.language.readable_form import readable
from ionian.model_check.infer_lemmas.language.unparsing import CONJUNCT, Writer
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.language import Protocol, ir
from ionian.spec.language.types import EnumType, RecordType, SortType, closure

_WIDTH = 79
_MAX_CONCLUSIONS = 3
_modules = itertools.count()


@dataclass(frozen=True)
class Lemma:
    """A lemma that was found: its name, and the expression that it returns."""

    name: str
    text: str

    @property
    def method(self) -> str:
        """The method, indented for the body of a class."""
        head = f'    @lemma("found")\n    def {self.name}(self) -> bool:\n'
        line = f"        return {self.text}"
        if len(line) <= _WIDTH:
            return f"{head}{line}\n"
        is_generator = self.text.startswith("all(") and not _breaks(self.text, 0)
        opening, inner = ("all(", self.text[4:-1]) if is_generator else ("(", self.text)
        lines = "".join(f"{each}\n" for each in _wrapped(inner, " " * 12))
        return f"{head}        return {opening}\n{lines}        )\n"


@dataclass(frozen=True)
class Draft:
    """Lemmas for a spec, with what their text needs."""

    spec: type[Protocol]
    lemmas: tuple[Lemma, ...] = ()
    classes: tuple[type, ...] = ()
    """The sorts, enumerations and records that the lemmas name."""
    functions: tuple[str, ...] = ()
    """The names that they take from `ionian`."""
    order: tuple[type, ...] = ()
    """An order of sorts, if the proof needs one other than the default."""
    kept: tuple[str, ...] = ()
    """If `spec` is a class of the user's guesses: those that the proof needs."""
    dropped: frozenset[str] = frozenset()
    """Its other guesses."""

    @property
    def body(self) -> str:
        """The text for the body of the spec's class, or of a subclass."""
        names = ", ".join(sort.__name__ for sort in self.order)
        order = [f"    order = ({names})\n"] if self.order else []
        return "\n".join([*order, *(lemma.method for lemma in self.lemmas)])

    def load(self) -> type[Protocol]:
        """The spec with exactly this source, and without the dropped guesses."""
        loaded = self._with_body()
        return _without(loaded, self.dropped) if self.dropped else loaded

    def _with_body(self) -> type[Protocol]:
        if not self.body:
            return self.spec
        # An import cannot name every class: its file may be called `my-lock.py`.
        named = {cls.__name__: cls for cls in (self.spec, *self.classes, *self.order)}
        classes = ModuleType(f"classes_of_found_lemmas_{next(_modules)}")
        vars(classes).update(named)
        sys.modules[classes.__name__] = classes
        lines = [f"from ionian.spec.language import {', '.join(self.functions)}"]
        lines += [f"from {classes.__name__} import {', '.join(named)}"]
        name = f"{self.spec.__name__}WithLemmas"
        lines += [f"class {name}({self.spec.__name__}):", self.body]
        if vars(self.spec).get("optional_parts"):
            lines += [f"    optional_parts = {self.spec.__name__}.optional_parts"]
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder) / f"found_lemmas_{next(_modules)}.py"
            path.write_text("\n".join(lines), encoding="utf-8")
            return find_protocol(f"{path}:{name}")


def _without(spec: type[Protocol], names: frozenset[str]) -> type[Protocol]:
    """The spec without some of its properties and mappings."""
    properties = tuple(
        replace(p, uses=tuple(name for name in p.uses if name not in names))
        for p in spec.ir.properties
        if p.name not in names
    )
    refinements = tuple(r for r in spec.ir.refinements if r.name not in names)
    attributes = {
        "__module__": spec.__module__,
        "ir": replace(spec.ir, properties=properties, refinements=refinements),
        "theorems": tuple(name for name in spec.theorems if name not in names),
    }
    return type(spec.__name__, (spec,), attributes)


def draft_of_lemmas(spec: type[Protocol], lemmas: Sequence[Lemma]) -> Draft:
    """A draft of lemmas that name only the spec's variables and the classes of their types."""
    types = [*spec.ir.sorts, *closure(variable.type for variable in spec.ir.variables)]
    classes = [t.cls for t in types if isinstance(t, SortType | EnumType | RecordType)]
    words = {word for lemma in lemmas for word in re.findall(r"\w+", lemma.text)}
    named = dict.fromkeys(cls for cls in classes if cls.__name__ in words)
    return Draft(spec, tuple(lemmas), tuple(named), ("lemma",))


def draft_of_source(spec: type[Protocol], texts: Mapping[str, ir.Expr]) -> Draft:
    """A draft of unnamed lemmas, given as source. Each is named after its expression."""
    taken = _names_in(spec)
    lemmas = []
    for text, expr in texts.items():
        lemmas.append(Lemma(_name([expr], taken), text))
        taken.add(lemmas[-1].name)
    return draft_of_lemmas(spec, lemmas)


def _names_in(spec: type[Protocol]) -> set[str]:
    return {*dir(spec), *(variable.name for variable in spec.ir.variables)}


def draft_of(spec: type[Protocol], clauses: Sequence[Clause]) -> Draft:
    """The clauses as lemmas, simple ones first. Clauses with the same premises share a lemma."""
    writer = Writer(spec)
    groups: dict[str, list[ir.Expr]] = {}
    for clause in sorted(clauses, key=lambda each: each.cost):
        expr = readable(clause)
        groups.setdefault(_written(writer, expr).loops, []).append(expr)
    taken = _names_in(spec)
    lemmas = []
    for loops, exprs in groups.items():
        for start in range(0, len(exprs), _MAX_CONCLUSIONS):
            joint = exprs[start : start + _MAX_CONCLUSIONS]
            parts = [_written(writer, expr) for expr in joint]
            conjuncts = dict.fromkeys(text for part in parts for text in part.conjuncts)
            claim = " and ".join(conjuncts) if len(parts) > 1 else parts[0].claim
            name = _name(joint, taken)
            taken.add(name)
            lemmas.append(Lemma(name, f"all({claim} {loops})" if loops else claim))
    functions = tuple(sorted({"lemma", *writer.functions}))
    return Draft(spec, tuple(lemmas), tuple(writer.classes.values()), functions)


@dataclass(frozen=True)
class _Written:
    """The text of `all(claim loops)`. `conjuncts` is the claim in parts that `and` can join."""

    claim: str
    conjuncts: list[str]
    loops: str


def _written(writer: Writer, expr: ir.Expr) -> _Written:
    binders: tuple[ir.Binder, ...] = ()
    if isinstance(expr, ir.Quantifier) and expr.operator == "all":
        binders, expr = expr.binders, expr.body
    claim, *loops = writer.generator(binders, expr)
    conjuncts = [writer.generator(binders, part, CONJUNCT)[0] for part in split("and", expr)]
    return _Written(claim, conjuncts, " ".join(loops))


def _name(exprs: Sequence[ir.Expr], taken: set[str]) -> str:
    """A new name after the first variables that a lemma reads."""
    nodes = [node for expr in exprs for node in reversed(ir.walk(expr))]
    read = list(dict.fromkeys(node.variable for node in nodes if isinstance(node, ir.Read)))
    name = f"about_{'_and_'.join(read[:2]) or 'sorts'}"
    numbered = (f"{name}_{number}" for number in itertools.count(2))
    return next(each for each in itertools.chain([name], numbered) if each not in taken)


def _breaks(text: str, depth: int, words: str = "for|if|or|and") -> list[int]:
    """The positions of some keywords at a given depth of brackets."""
    depths = list(itertools.accumulate((c in "([{") - (c in ")]}") for c in text))
    return [m.start() for m in re.finditer(f" ({words}) ", text) if depths[m.start()] == depth]


def _wrapped(text: str, indent: str) -> list[str]:
    """Wrap bracketed source into lines, before its outermost, weakest keywords."""
    if len(indent + text) <= _WIDTH:
        return [indent + text]
    for words in ("for|if", "or", "and"):
        if places := _breaks(text, 0, words):
            parts = [text[a:b].strip() for a, b in itertools.pairwise([0, *places, len(text)])]
            return [line for part in parts for line in _wrapped(part, indent)]
    if text.endswith(")") and _breaks(text, 1):
        depths = list(itertools.accumulate((c == "(") - (c == ")") for c in text[:-1]))
        opening = max((i for i, depth in enumerate(depths) if depth == 0), default=-1) + 2
        inside = _wrapped(text[opening:-1], indent + "    ")
        return [indent + text[:opening], *inside, indent + ")"]
    places = [] if text.startswith("for ") else _breaks(text, 0, "not in|in|[<>=!]=|[<>]")
    cuts = [0, *places[:1], len(text)]
    return [indent + text[a:b].strip() for a, b in itertools.pairwise(cuts)]
