"""Writes clauses as the `@lemma` methods that a user pastes, and loads them as a proof."""

import itertools
import re
import sys
import tempfile
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from types import ModuleType

from ionian.language import ir
from ionian.language.types import EnumType, RecordType, SortType, closure
from ionian.model_check.infer_lemmas.language.clauses import Clause
from ionian.model_check.infer_lemmas.language.formulas import split
from ionian.model_check.infer_lemmas.language.history import History, source_of
from ionian.model_check.infer_lemmas.language.naming import names_for
from ionian.model_check.infer_lemmas.language.readable_form import readable
from ionian.model_check.infer_lemmas.language.unparsing import CONJUNCT, Writer
from ionian.model_check.infer_lemmas.language.wrapping import statement
from ionian.model_check.infer_lemmas.scopes.induction import Goal
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.language import Protocol

_MAX_CONCLUSIONS = 3
_modules = itertools.count()


@dataclass(frozen=True)
class Lemma:
    """A lemma that was found: its name, and the expression that it returns."""

    name: str
    text: str
    uses: tuple[str, ...] = ()
    """The lemmas and invariants with which it is inductive in the small scopes."""
    topic: str = "found"
    clauses: tuple[Clause, ...] = field(default=(), compare=False, repr=False)
    doc: str = field(default="", kw_only=True)

    @property
    def method(self) -> str:
        """The method, indented for the body of a class."""
        names = ", ".join(f'"{name}"' for name in self.uses) + "," * (len(self.uses) == 1)
        topic = self.topic and f'"{self.topic}"'
        uses = names and f"uses=({names})"
        arguments = ", ".join(filter(None, [topic, uses]))
        mark = statement(f"@lemma({arguments})" if arguments else "@lemma", depth=1)
        returned = statement(f"return {self.text}", depth=2)
        doc = f'        """{self.doc}"""\n' if self.doc else ""
        return f"{mark}    def {self.name}(self) -> bool:\n{doc}{returned}"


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
    history: str = ""
    """The source of the history variables that the lemmas read, and of their updates."""

    @property
    def body(self) -> str:
        """The text for the body of the spec's class, or of a subclass."""
        names = ", ".join(sort.__name__ for sort in self.order)
        order = [f"    order = ({names})\n"] if self.order else []
        history = [self.history] if self.history else []
        return "\n".join([*order, *history, *(lemma.method for lemma in self.lemmas)])

    def load(self) -> type[Protocol]:
        """The spec with exactly this source, and without the dropped guesses."""
        loaded = self._with_body()
        return _without(loaded, self.dropped) if self.dropped else loaded

    def _with_body(self) -> type[Protocol]:
        if not self.body:
            return self.spec
        named = {cls.__name__: cls for cls in (self.spec, *self.classes, *self.order)}
        lines = [f"from ionian.spec.language import {', '.join(self.functions)}"]
        name = f"{self.spec.__name__}WithLemmas"
        lines += [f"class {name}({self.spec.__name__}):", self.body]
        if vars(self.spec).get("optional_parts"):
            lines += [f"    optional_parts = {self.spec.__name__}.optional_parts"]
        return load_source(named, lines, name)


def load_source(names: Mapping[str, object], lines: Sequence[str], name: str) -> type[Protocol]:
    """The class that some lines define, in a file that already has some global names."""
    # An import cannot name every class: its file may be called `my-lock.py`.
    given = ModuleType(f"classes_of_found_lemmas_{next(_modules)}")
    imported = {key: value for key, value in names.items() if not key.startswith("__")}
    vars(given).update(imported)
    sys.modules[given.__name__] = given
    text = "\n".join([f"from {given.__name__} import {', '.join(imported)}", *lines])
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / f"found_lemmas_{next(_modules)}.py"
        path.write_text(text, encoding="utf-8")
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
    names = names_for(list(texts.values()), _names_in(spec))
    return draft_of_lemmas(spec, [Lemma(*each) for each in zip(names, texts, strict=True)])


def _names_in(spec: type[Protocol]) -> set[str]:
    return {*dir(spec), *(variable.name for variable in spec.ir.variables)}


def draft_of_history(spec: type[Protocol], histories: Sequence[History]) -> Draft:
    """A draft of history variables, without lemmas."""
    return _draft(Writer(spec), (), histories)


def draft_of(
    spec: type[Protocol],
    clauses: Sequence[Clause],
    supports: Mapping[Clause, Sequence[Goal]] | None = None,
    histories: Sequence[History] = (),
    apart: Collection[Clause] = (),
) -> Draft:
    """The clauses as lemmas, simple ones first, with the history that they read.

    Clauses with the same premises share a lemma, unless only one of them is to be kept `apart`.
    """
    writer = Writer(spec)
    exprs = {clause: readable(clause) for clause in sorted(clauses, key=lambda each: each.cost)}
    written = {clause: _written(writer, expr) for clause, expr in exprs.items()}
    alike: dict[tuple[str, bool], list[Clause]] = {}
    for clause, each in written.items():
        alike.setdefault((each.loops, clause in apart), []).append(clause)
    groups = [
        tuple(group[start : start + _MAX_CONCLUSIONS])
        for group in alike.values()
        for start in range(0, len(group), _MAX_CONCLUSIONS)
    ]
    names = names_for([exprs[group[0]] for group in groups], _names_in(spec))
    name_of = {clause: name for name, group in zip(names, groups, strict=True) for clause in group}
    lemmas = []
    for name, group in zip(names, groups, strict=True):
        used = [goal for clause in group for goal in (supports or {}).get(clause, ())]
        uses = {name_of[goal] if isinstance(goal, Clause) else goal for goal in used} - {name}
        text = _joint([written[clause] for clause in group])
        lemmas.append(Lemma(name, text, tuple(sorted(uses)), clauses=group))
    read = ir.reads(*exprs.values())
    return _draft(writer, tuple(lemmas), [h for h in histories if h.name in read])


def _draft(writer: Writer, lemmas: tuple[Lemma, ...], histories: Sequence[History]) -> Draft:
    history = source_of(histories, writer)
    functions = tuple(sorted({"lemma", *writer.functions}))
    return Draft(writer.spec, lemmas, tuple(writer.classes.values()), functions, history=history)


def _joint(parts: Sequence[_Written]) -> str:
    """The text of some claims that have the same loops."""
    conjuncts = dict.fromkeys(text for part in parts for text in part.conjuncts)
    for text in list(conjuncts):
        left, _, right = text.partition(" >= ")
        if differs := conjuncts.keys() & {f"{left} != {right}", f"{right} != {left}"}:
            conjuncts = dict.fromkeys(c for c in conjuncts if c not in (text, *differs))
            conjuncts[f"{left} > {right}"] = None
    claim = " and ".join(conjuncts) if parts[1:] else parts[0].claim
    return f"all({claim} {parts[0].loops})" if parts[0].loops else claim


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
