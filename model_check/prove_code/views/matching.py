"""Compares a view with the classes before any solving, and guesses the renames that it omits.

A *view* says where the real node keeps each field that the invariant reads. Suppose that a refactor
renames `Raft.votes` to `Raft.replies`, and leaves the view alone. A new node then lacks `votes`,
and has one unexplained field of the same type, `dict[int, bool]`. So the result is the path
`votes -> replies`, as if the view had `MOVED = {"Raft.votes": "replies"}`, and the report notes
"Raft.votes is taken to be `replies` now".

A guess is a default line of the view, so it needs no more trust than one that is written. But a
claim may fail because of a wrong guess. So a replay that depends on one refutes nothing.

It makes a sample node, and lists the abstract fields that are *gone* from it, and the real fields
that are *new*. It pairs them by equal names, then by properties that return them, and last by type
and position. If a needed field is still missing, the proof stops at once, and shows the lines to
add. The result is a `Placement` for each class; `placement.py` defines *path* and *holder*.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from difflib import get_close_matches
from pathlib import Path
from textwrap import wrap
from types import NoneType

from ionian.language.errors import did_you_mean, short_path
from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.code.assignments import (
    declared_type,
    place_of_field,
    position_of_field,
)
from ionian.model_check.prove_code.shapes.inference import NoShape, guessed_shape, shape_of_field
from ionian.model_check.prove_code.shapes.kinds import CONSTANT
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import Guess, Undecided
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.model_check.prove_code.views.abstract import Abstraction, Use
from ionian.model_check.prove_code.views.drafts import Drafter, as_python
from ionian.model_check.prove_code.views.file import (
    EDIT_THE_VIEW,
    EXAMPLES,
    FORGOTTEN_DATA,
    SECTION,
    Function,
    Line,
    Mark,
    ViewFile,
    read_view,
)
from ionian.model_check.prove_code.views.inner_names import InnerNames
from ionian.model_check.prove_code.views.likeness import Kind, fits, kind_of, returned_path, word_of
from ionian.model_check.prove_code.views.placement import (
    Placement,
    View,
    slot_at,
    value_at,
    within,
)
from ionian.model_check.shared.words.wording import listed

_COMMENT_WIDTH = 77
_NEEDED = (Use.READ, Use.PUBLIC, Use.STORED)


def load_view(
    file: Path,
    inner: InnerNames,
    abstractions: Sequence[Abstraction],
    values: tuple[type, ...],
    limit: str = "",
) -> View:
    """The view in a file, for the classes as they are now. It may have a `problem`."""
    placements = {each.real: Placement(each) for each in abstractions}
    view = View(inner.package, placements, values, limit=limit)
    try:
        written = read_view(file, inner.package, inner.get)
        view.text = written.text
        _take_inner_names(view, written, inner)
        _check_classes(written, [each.name for each in view.all])
        matches = [_Match(view, each, written, short_path(str(file))) for each in view.all]
        if unfit := [each for each in matches if each.missing]:
            lines = _lines_to_write(unfit, short_path(str(file)), view.text)
            lines.code_line = unfit[0].place_of_the_change()
            raise lines
        view.drafts = _builder_drafts(matches, short_path(str(file)), view)
    except Undecided as problem:
        view.problem = problem
    return view


def _take_inner_names(view: View, written: ViewFile, inner: InnerNames) -> None:
    """Move the lines of `MOVED` that rename classes or functions out of the table of fields.

    Their lines have had their effect when the proof was imported.
    """
    view.inner_names = inner.found
    view.guesses = inner.guesses
    view.notes += [f"{guess.meant} is taken to be `{guess.field}` now" for guess in inner.guesses]
    for label in [label for label in inner.found if label in written.moved]:
        line = written.moved.pop(label)
        if label not in inner.lines or inner.lines[label].value != line.value:
            reason = f"the line for `{label}` has changed since the proof was imported"
            raise Undecided(reason, "start Python again", line.place)
        view.edited.append(line.place)


def _check_classes(written: ViewFile, known: list[str]) -> None:
    tables: list[Mapping[str, Line | Function]]
    tables = [written.moved, written.shared, written.readers, written.builders]
    for key, entry in [item for table in tables for item in table.items()]:
        cls, *names = key.split(".")
        if cls not in known or not names or not all(map(str.isidentifier, names)):
            reason = f"expected a class and a field, found `{key}`; the classes are {listed(known)}"
            raise Undecided(reason, EDIT_THE_VIEW, entry.place)


class _Match:
    """Completes the placement of one class, and finds what it still lacks."""

    def __init__(self, view: View, placement: Placement, written: ViewFile, file: str) -> None:
        self._view = view
        self.placement = placement
        self._file = file
        self.missing: list[str] = []
        """The abstract fields that are not stored, and not computed from what the view builds."""
        self.new: list[str] = []
        """The paths that nothing explains."""
        self._only_moves = all(each.use is Use.STORED for each in placement.fields.values())
        """Such an object is the caller's, and the proof copies it field by field."""
        self._moved = self._own(written.moved)
        placement.paths = {name: line.value for name, line in self._moved.items()}
        placement.readers = self._own(written.readers)
        placement.builders = self._own(written.builders)
        placement.shared = self._own(written.shared)
        self._check_entries()
        self._note_edits()
        real = placement.abstraction.real
        placement.holders = dict.fromkeys(["", *self._needed_holders()], real)
        self._sample = None
        # If the constructor raises an error, the obligations report that, with its inputs.
        with running(None), suppress(Exception):
            self._other, self._sample = (placement.abstraction.sample() for _ in range(2))
        if self._sample is not None:
            self._compare()
        elif placement.paths or placement.readers:
            raise Undecided(f"a new {placement.name} raises an error", "fix its constructor", file)

    def _own[T: (Line, Function)](self, table: Mapping[str, T]) -> dict[str, T]:
        prefix = f"{self.placement.name}."
        return {k.removeprefix(prefix): v for k, v in table.items() if k.startswith(prefix)}

    def _error(self, place: str, name: str, problem: str) -> Undecided:
        return Undecided(f"`{self.placement.name}.{name}` {problem}", EDIT_THE_VIEW, place)

    def _check_entries(self) -> None:
        fields = self.placement.fields
        for name, line in self._moved.items():
            if name not in fields:
                raise self._error(line.place, name, f"is unknown{did_you_mean(name, fields)}")
        for name, reader in self.placement.readers.items():
            use = fields[name].use if name in fields else None
            if name in self._moved:
                raise self._error(reader.place, name, "is in MOVED too")
            if use in (Use.PUBLIC, Use.STORED):
                why = "callers read it" if use is Use.PUBLIC else "the proof needs the real one"
                raise self._error(reader.place, name, f"can have no reader, because {why}")
            if use is None:
                self._check_private(name, reader)
        if self._only_moves:
            entries = {**self.placement.readers, **self.placement.builders}
            for name, each in entries.items():
                raise self._error(each.place, name, "can only move: a write never passes a view")

    def _check_private(self, name: str, reader: Function) -> None:
        fields = self.placement.fields
        try:
            if not name.isidentifier() or name in self._needed_holders():
                raise NoShape
            shape_of_field(reader.result, (), None)
        except NoShape, NameError, IndexError:
            problem = "is no field that the proof reads"
            private = "; a private value needs a new, plain name and a type, as in `-> int`"
            hint = did_you_mean(name, fields) or private
            raise self._error(reader.place, name, problem + hint) from None

    def _note_edits(self) -> None:
        placement = self.placement
        usual = self.placement.abstraction.usually_built
        entries: list[Line | Function] = [*self._moved.values(), *placement.readers.values()]
        entries += [each for path, each in placement.builders.items() if path not in usual]
        self._view.edited += [each.place for each in entries]

    def _needed_holders(self) -> list[str]:
        """The holders along the paths that are in use. Each comes after its owner."""
        placement = self.placement
        paths = [*map(placement.path_of, placement.fields), *placement.builders]
        return sorted({path[:i] for path in paths for i, c in enumerate(path) if c == "."})

    # --- The comparison with a new object

    def _compare(self) -> None:
        placement = self.placement
        placement.holders = {}
        self._find_holders("", self._sample)
        leaves = placement.leaves(self._sample)
        for name, line in self._moved.items():
            if line.value not in leaves:
                rule = "; a path ends at a field, and passes through no frozen or optional object"
                fix = did_you_mean(line.value, leaves) or rule
                raise self._error(line.place, name, f"is not at `{line.value}`{fix}")
        stored = [name for name in placement.fields if name not in placement.readers]
        explicit = {*placement.paths.values(), *placement.builders}
        gone = [n for n in stored if n not in self._moved and (n not in leaves or n in explicit)]
        taken = {*explicit, *[placement.path_of(name) for name in stored]}
        self.new = sorted(sorted(leaves.keys() - taken), key=self._position)
        stale = [path for path in placement.builders if path not in leaves]
        self._pair_all(gone, stale)
        for path in [path for path in placement.builders if path not in leaves]:
            place = placement.builders.pop(path).place
            self._view.notes.append(f"{place} is ignored: there is no {placement.name}.{path}")
        placement.shared = {path: line for path, line in self._shared() if path in leaves}
        for line in placement.shared.values():
            if line.value and line.value not in leaves:
                raise self._error(line.place, line.value, "is no field of the code")
        self._drop_plain_holders()

    def _find_holders(self, holder: str, thing: object) -> None:
        placement = self.placement
        placement.holders[holder] = type(thing)
        for name, value in fields_of(thing).items():
            path = within(holder, name)
            earlier = [each for each in placement.holders if value_at(self._sample, each) is value]
            if earlier:
                placement.links[path] = earlier[0]
            elif self._may_hold_fields(path, value):
                self._find_holders(path, value)

    def _may_hold_fields(self, path: str, value: object) -> bool:
        cls = type(value)
        view = self._view
        if is_python(cls.__module__) or isinstance(value, tuple) or path in self.placement.builders:
            return False
        is_own = (
            not self._only_moves
            and value is not value_at(self._other, path)
            and cls not in view.placements
        )
        return is_own and cls.__setattr__ is object.__setattr__ and cls not in view.values

    def _drop_plain_holders(self) -> None:
        """An object without abstract fields stays a value, if a shape is inferred for it."""
        placement = self.placement
        needed = ["", *self._needed_holders()]
        for path in [path for path in placement.holders if path not in needed]:
            owner, name = slot_at(self._sample, path)
            is_plain = guessed_shape(type(owner), name, getattr(owner, name), ()) is not CONSTANT
            if is_plain or path.rpartition(".")[0] not in placement.holders:
                del placement.holders[path]

    def _shared(self) -> Iterator[tuple[str, Line]]:
        for path, line in self.placement.shared.items():
            condition = self._renamed.get(line.value, line.value)
            yield self._renamed.get(path, path), line._replace(value=condition)

    def _position(self, path: str) -> list[tuple[int, int]]:
        """The line and column that set each part of a path."""
        parts = path.split(".")
        slots = [slot_at(self._sample, ".".join(parts[: n + 1])) for n in range(len(parts))]
        return [position_of_field(type(owner), name)[1:] for owner, name in slots]

    # --- Guesses

    def _pair_all(self, gone: list[str], stale: list[str]) -> None:
        """Find a new field for each one that is gone, and for each builder of a former field."""
        placement = self.placement
        kinds = {name: kind_of(placement.fields[name].type) for name in gone}
        for path in stale:
            builder = placement.builders[path]
            kinds[path] = kind_of(builder.result) | (
                {NoneType} if builder.mark is Mark.CACHES else set()
            )
        self._renamed: dict[str, str] = {}
        for name, kind in kinds.items():
            for path in self._that_fit(kind):
                if word_of(path) == word_of(name) and name not in self._renamed:
                    self._pair(name, path, is_a_guess=False)
        for name in [name for name in gone if name not in self._renamed]:
            path = within(name.rpartition(".")[0], returned_path(placement.getter_of(name)))
            if path in self.new:
                self._pair(name, path, is_a_guess=False)
        left = [name for name in kinds if name not in self._renamed]
        computed = [name for name in left if name in gone and self._is_a_property(name)]
        placement.properties = [n for n in computed if placement.fields[n].use is not Use.UNREAD]
        left = [name for name in left if name not in computed and not self.is_lost(name)]
        # A record without an annotation also fits an optional one, so narrow kinds choose first.
        for kind in sorted(dict.fromkeys(kinds[name] for name in left), key=len):
            self._pair_by_order([name for name in left if kinds[name] == kind], kind)
        found = {*self._renamed, *computed}
        self.missing = [n for n in gone if n not in found and placement.fields[n].use in _NEEDED]
        self.missing += filter(self._reads_a_new_field, placement.properties)
        self.missing += [n for n in placement.paths if self.is_lost(n) and n not in self.missing]

    def _pair_by_order(self, names: list[str], kind: Kind) -> None:
        paths = self._that_fit(kind)
        if len(paths) == len(names):
            for name, path in zip(names, paths, strict=True):
                self._pair(name, path)
            return
        fields = self.placement.fields
        for name in [name for name in names if name not in fields or fields[name].use in _NEEDED]:
            for path in get_close_matches(name, self._that_fit(kind), 1, 0):
                self._pair(name, path)

    def _pair(self, name: str, path: str, is_a_guess: bool = True) -> None:
        placement = self.placement
        self._renamed[name] = path
        self.new.remove(path)
        field = placement.fields.get(name)
        label = f"{placement.name}.{name}"
        if field is None:
            placement.builders[path] = placement.builders.pop(name)
        elif field.use is Use.UNREAD:
            return  # it gets an inferred shape, like any new field
        else:
            placement.paths[name] = path
        self._view.notes.append(f"{label} is taken to be `{path}` now")
        if is_a_guess:
            owner, own = slot_at(self._sample, path)
            taken = f"`{placement.name}.{path}`, matched by its type and position"
            line = f'put "{label}": "{path}" into MOVED' if field else "use its new name"
            advice = f"if it is, {line} in {self._file}; otherwise see {SECTION}"
            placement.guesses.append(Guess(type(owner), own, taken, name, advice=advice))

    def _that_fit(self, kind: Kind) -> list[str]:
        return [path for path in self.new if fits(kind_of(self._type_at(path)), kind)]

    def _type_at(self, path: str) -> object:
        """The annotation of a real field, or else the class of its first value."""
        owner, name = slot_at(self._sample, path)
        return declared_type(type(owner), name) or type(getattr(owner, name))

    def _is_a_property(self, name: str) -> bool:
        placement = self.placement
        return bool(placement.getter_of(name)) and placement.fields[name].use is not Use.STORED

    def _reads_a_new_field(self, name: str) -> bool:
        """Whether a property reads a new field that changes.

        Without a builder, that field would have nothing to do with the property's value.
        """
        getter = self.placement.getter_of(name)
        read = getter.__code__.co_names if getter else ()
        return any(path.rpartition(".")[2] in read for path in self._that_change())

    def _that_change(self) -> Iterator[str]:
        for path in self.new:
            owner, name = slot_at(self._sample, path)
            if guessed_shape(type(owner), name, getattr(owner, name), ()) is not CONSTANT:
                yield path

    # --- Drafts

    def drafter(self, gone: list[str], is_shared: bool) -> Drafter:
        """What drafts the lines for these abstract fields, and for all new real ones."""
        new = {path: self._type_at(path) for path in self.new}
        return Drafter(self.placement, gone, new, is_shared)

    def label_at(self, path: str) -> str:
        """What a report calls a real field, as in `Log._cache`."""
        owner, name = slot_at(self._sample, path)
        return f"{type(owner).__name__}.{name}"

    def place_of_the_change(self) -> str:
        """The line of the first new field, or else of the class."""
        owner, name = slot_at(self._sample, self.new[0] if self.new else "")
        return place_of_field(type(owner), name)

    def is_lost(self, name: str) -> bool:
        """Whether callers can no longer read a public field under its name."""
        field = self.placement.fields.get(name)
        if field is None or field.use is not Use.PUBLIC:
            return False
        return not (self._is_a_property(name) or name in self.placement.leaves(self._sample))


def _builder_drafts(matches: list[_Match], file: str, view: View) -> dict[str, str]:
    """A builder for each new field, in case a claim depends on it.

    Fields with one name share a text, so that a report about both defines no function twice.
    """
    new = [(match, path) for match in matches for path in match.new]
    head = f"# If other fields determine it, append this to {file}."
    texts = {}
    for match, path in new:
        alike = [(other, at) for other, at in new if word_of(at) == word_of(path)]
        drafts = [other.drafter([], is_shared=len(alike) > 1).builder(at) for other, at in alike]
        is_complete = all(each.is_complete for each in drafts)
        limit = wrap(f"{view.limit}.", _COMMENT_WIDTH) if view.limit and not is_complete else []
        comments = [*(f"# {line}" for line in limit), head]
        texts[match.label_at(path)] = "\n".join([*comments, as_python(drafts, view.text)])
    return texts


def _lines_to_write(matches: list[_Match], file: str, view: str) -> Undecided:
    """One message with all that is missing or new."""
    missing = []
    new = []
    lost = []
    drafts = []
    for match in matches:
        name = match.placement.name
        fields = match.placement.fields
        missing += [f"{name}.{each}" for each in match.missing]
        lost += [f"{name}.{each}" for each in match.missing if match.is_lost(each)]
        new += [f"{name}.{path}" for path in match.new]
        gone = [each for each in fields if each in match.missing]
        drafts += match.drafter(gone, is_shared=len(matches) > 1).all()
    reason = f"the code no longer has {listed(missing)} in the form that the proof reads"
    reason += f". Its new fields are {listed(new)}" if new else ""
    steps = [f"keep {listed(lost)} as a field or a property, for callers"] if lost else []
    if missing == lost or not drafts:
        return Undecided(reason, "; ".join(steps) or EDIT_THE_VIEW, file)
    is_complete = all(each.is_complete for each in drafts)
    verb = "append these lines to" if is_complete else "complete these lines in"
    # If no field holds what a reader must return, the reader has to remember it.
    readers = [each for each in drafts if each.decorator.startswith(f"@{Mark.READS.value}")]
    may_be_forgotten = not all(each.is_complete for each in readers)
    pages = f"{FORGOTTEN_DATA}, and {EXAMPLES}" if may_be_forgotten else EXAMPLES
    steps.append(f"{verb} the view; see {pages}")
    return Undecided(reason, "; ".join(steps), file, as_python(drafts, view))
