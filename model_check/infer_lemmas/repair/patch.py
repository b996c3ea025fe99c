"""The proof that a repair starts from, and the text that it adds."""

import itertools
import sys
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from ionian.language import ir
from ionian.language.types import RecordType
from ionian.model_check.infer_lemmas.language.history import extension_of
from ionian.model_check.infer_lemmas.language.unparsing import Writer
from ionian.model_check.infer_lemmas.language.wrapping import statement
from ionian.model_check.infer_lemmas.lemmas import Lemma, load_source
from ionian.model_check.infer_lemmas.repair.claims import Guess
from ionian.model_check.infer_lemmas.repair.effects import Write, writes_of
from ionian.model_check.infer_lemmas.repair.expressions import conjunction, free
from ionian.model_check.infer_lemmas.repair.wording import docstring_of, docstring_of_forms, name_of
from ionian.model_check.shared.running.trace import base_suffix
from ionian.spec.language import Protocol


@dataclass(frozen=True, kw_only=True)
class Recorder:
    """How a proof records a write to `variable` in its `history`, after the step.

    The `lines` may have `{key}`, `{value}`, and the fields of a written record.
    """

    variable: str
    history: str
    applies: Callable[[ir.Expr], bool]
    """Whether a written value is worth recording."""
    lines: tuple[str, ...]
    classes: tuple[type, ...] = ()


@dataclass(frozen=True, kw_only=True)
class Inherited:
    """A spec with the lemmas of a shipped proof.

    Attributes:
        written: The class in whose file the repair belongs.
        bases: Those of the class that the file needs. Empty if `written` is a proof already.
        proof: The class with the inherited lemmas.
        parent: The shipped proof, unless its spec was edited in place.
        required: The properties that a check demands a proof of.
        spares: Ready guesses.
    """

    written: type[Protocol]
    bases: tuple[type[Protocol], ...]
    proof: type[Protocol]
    parent: ir.ProtocolIR | None
    required: frozenset[str]
    spares: tuple[Guess, ...] = ()
    recorders: tuple[Recorder, ...] = ()

    @property
    def names(self) -> dict[str, object]:
        """The global names of that file."""
        return vars(sys.modules[self.written.__module__])


@dataclass(frozen=True)
class Patch:
    """Lemmas to add or to restate, claims to go without, and actions that must record history."""

    inherited: Inherited
    guesses: Sequence[Guess] = ()
    given_up: Collection[str] = ()
    recording: Collection[str] = ()
    _writer: Writer = field(init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "_writer", Writer(self.inherited.proof))

    @property
    def name(self) -> str:
        """The name of the class that has the repair."""
        written = self.inherited.written.__name__
        return f"{written}Proof" if self.inherited.bases else written

    @cached_property
    def lemma_names(self) -> dict[Guess, str]:
        """The lemma of each guess. Only the forms of an inherited one share a name."""
        proof = self.inherited.proof
        taken = {*dir(proof), *(variable.name for variable in proof.ir.variables)}
        found = {each: each.name for each in self.guesses if each.restates}
        for guess in (each for each in self.guesses if not each.restates):
            wanted = name_of(guess, proof)
            names = itertools.chain([wanted], (f"{wanted}_{n}" for n in itertools.count(2)))
            found[guess] = next(each for each in names if each not in taken)
            taken.add(found[guess])
        return found

    @cached_property
    def lemmas(self) -> list[Lemma]:
        """The new lemmas, and then the restated ones."""
        proof = self.inherited.proof
        found = []
        for guess in (each for each in self.guesses if not each.restates):
            text = self._writer.write(guess.body)
            uses = tuple(each for each in guess.uses if hasattr(proof, each))
            doc = docstring_of(guess, proof)
            found.append(Lemma(self.lemma_names[guess], text, uses, "", doc=doc))
        for old in proof.ir.properties:
            if forms := [each for each in self.guesses if each.restates and each.name == old.name]:
                text = self._writer.write(conjunction(each.body for each in forms))
                doc = docstring_of_forms(forms, proof)
                found.append(Lemma(old.name, text, topic=old.topic, doc=doc))
        return found

    @property
    def dropped(self) -> list[str]:
        """The inherited lemmas that the proof goes without."""
        lost = set(self.given_up) - {lemma.name for lemma in self.lemmas}
        return [p.name for p in self.inherited.proof.ir.properties if p.topic and p.name in lost]

    @cached_property
    def body(self) -> str:
        """The text for the body of the class."""
        methods = [*self._recordings(), *(lemma.method for lemma in self.lemmas)]
        return "\n".join(filter(None, ["".join(self._settings()), *methods]))

    @property
    def text(self) -> str:
        """The new class, or else the body."""
        bases = ", ".join(each.__name__ for each in self.inherited.bases)
        return f"class {self.name}({bases}):\n{self.body or '    pass\n'}" if bases else self.body

    @property
    def imports(self) -> list[str]:
        """The lines for what the text names, and the file lacks."""
        names = self.inherited.names
        wanted = dict[str, list[str]]()
        # Writing the body has told the writer what it names.
        marks = {"lemma"} if self.body and self.lemmas else set()
        for name in sorted(marks | self._writer.functions):
            wanted.setdefault("ionian", []).append(name)
        for cls in dict.fromkeys([*self.inherited.bases, *self._writer.classes.values()]):
            wanted.setdefault(cls.__module__, []).append(cls.__name__)
        lacking = {m: sorted(n for n in each if n not in names) for m, each in wanted.items()}
        return [f"from {m} import {', '.join(each)}" for m, each in sorted(lacking.items()) if each]

    def load(self) -> type[Protocol]:
        """The proof with exactly this text."""
        inherited = self.inherited
        name = self.name
        text = self.text
        if not self.body:
            return inherited.proof
        if not inherited.bases:
            text = f"class Repaired{name}({name}):\n{text}"
            name = f"Repaired{name}"
        return load_source(
            inherited.names, [*self.imports, text], name + base_suffix(inherited.proof)
        )

    def _settings(self) -> Iterator[str]:
        """Those that differ from what the class would inherit."""
        proof = self.inherited.proof
        dropped = self.dropped
        settings = {
            "order": proof.order,
            "theorems": tuple(name for name in proof.theorems if name not in dropped),
            "dropped_lemmas": (*proof.dropped_lemmas, *dropped),
        }
        for name, values in settings.items():
            owners = (each for base in self.inherited.bases or (proof,) for each in base.__mro__)
            stated = (vars(c)[name] for c in owners if name in vars(c) and c is not Protocol)
            if values != next(stated, ()):
                self._writer.classes.update({v.__name__: v for v in values if isinstance(v, type)})
                words = [v.__name__ if isinstance(v, type) else f'"{v}"' for v in values]
                yield statement(f"{name} = ({', '.join(words)}{',' * (len(words) == 1)})", depth=1)

    def _recordings(self) -> Iterator[str]:
        """An extension of each action that has a write which the proof does not record."""
        for action in (
            each for each in self.inherited.proof.ir.actions if each.name in self.recording
        ):
            writes = writes_of(action)
            blocks = dict[str, None]()
            for number, write in enumerate(writes):
                later = {each.variable for each in writes[number:]}
                for recorder in self.inherited.recorders:
                    if recorder.variable == write.variable and recorder.history not in later:
                        blocks[self._recording(recorder, write, action)] = None
            if lines := "".join(blocks):
                self._writer.functions.add("action")
                doc = '        """Also record the history that the lemmas read."""\n'
                header, call = extension_of(action, self._writer).splitlines(keepends=True)
                yield f"    @action\n{header}{doc}{call}{lines}"

    def _recording(self, recorder: Recorder, write: Write, action: ir.Action) -> str:
        parameters = [each.name for each in action.parameters]
        parts = dict(zip(["value", "key"], [write.value, *write.keys], strict=False))
        if isinstance(write.value, ir.RecordExpr) and isinstance(write.value.type, RecordType):
            parts |= dict(zip(dict(write.value.type.fields), write.value.fields, strict=True))
        used = {n: part for n, part in parts.items() if f"{{{n}}}" in "".join(recorder.lines)}
        if not recorder.applies(write.value) or not free(*used.values()) <= set(parameters):
            return ""
        texts = {n: self._writer.keeping(parameters).write(part) for n, part in used.items()}
        self._writer.classes.update({cls.__name__: cls for cls in recorder.classes})
        return "".join(f"        {line.format(**texts)}\n" for line in recorder.lines)
