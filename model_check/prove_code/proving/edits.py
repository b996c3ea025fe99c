"""Compares a core and its proof with the shipped ones, to say what deserves a review by eye.

The prover has passed unsafe edits before. Most of them changed what the proof must say, and not
just the code that it is about: a Config, a message, a public name, a trusted file or a variant. So
a verdict names these. The comparison only informs: it changes no verdict.
"""

import ast
import hashlib
import importlib
import json
import sys
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path

from ionian.folders import folder_of, path_of
from ionian.model_check.prove_code.proving.interface import interface_of
from ionian.model_check.prove_code.proving.trusted_files import trusted_files
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import abridged

_STATE_THE_PROOF = ("proofs/code/", "model_check/prove_code/", "conformance/", "impl/", "spec/")
_FOR_OTHER_CHECKS = ("spec/language.py", "conformance/oracles/")
_MAX_NAMES = 3


@dataclass(frozen=True)
class Digests:
    """The parts of a core and of its proof. Comments and docstrings of the core do not count."""

    core_files: Mapping[str, str] = field(default_factory=dict)
    public_classes: Mapping[str, str] = field(default_factory=dict)
    """The data that crosses the interface. A node's class is left out: the paths run its code."""
    public_names: list[str] = field(default_factory=list)
    trusted_files: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Edits:
    """What differs from the shipped code. It is false if nothing does."""

    core_files: tuple[str, ...] = ()
    public_classes: tuple[str, ...] = ()
    new_public_names: tuple[str, ...] = ()
    trusted_files: tuple[str, ...] = ()
    variant: str = ""

    def __bool__(self) -> bool:
        return any(vars(self).values())

    def to_json(self) -> dict[str, object]:
        """Each group of edits, with all its names."""
        return {k: list(v) if type(v) is tuple else v or None for k, v in asdict(self).items()}

    @property
    def caveat(self) -> Caveat:
        """The warning in a passing verdict."""
        files = tuple(filter(None, [*self.core_files, *self.trusted_files, self.variant]))
        review = self.to_review()
        what = "PROVED is weaker evidence for edited code"
        return Caveat("assumed", what, files, review and f"review by eye: {review}")

    def to_review(self, full: bool = True) -> str:
        """The edits to review, in words. Empty if only the core's inside has changed."""
        groups = {
            "changed public classes": self.public_classes,
            "new public names": self.new_public_names,
            "trusted files": self.trusted_files,
            "the variant": (self.variant,) if self.variant else (),
        }
        return "; ".join(
            f"{words} ({', '.join(names if full else abridged(list(names), _MAX_NAMES))})"
            for words, names in groups.items()
            if names
        )


def record_of(name: str) -> Path:
    """The digests of a shipped core, from `python -m ionian.generate.shipped_code`."""
    return folder_of("proofs") / "_records" / f"{name}.shipped.json"


def edits_of(name: str, present: Digests, variant: str = "") -> Edits:
    """What differs from the shipped record of a core. If that is unreadable, everything does."""
    try:
        shipped = Digests(**json.loads(record_of(name).read_bytes()))
    except OSError, ValueError, TypeError:
        shipped = Digests()
    classes = _differing(shipped.public_classes, present.public_classes)
    new = {*present.public_names} - {*shipped.public_names}
    return Edits(
        _differing(shipped.core_files, present.core_files),
        tuple(each for each in classes if each not in new),
        tuple(sorted(each for each in new if each.rpartition(".")[0] not in new)),
        _differing(shipped.trusted_files, present.trusted_files),
        variant,
    )


def _differing(old: Mapping[str, str], new: Mapping[str, str]) -> tuple[str, ...]:
    return tuple(sorted(name for name in {*old, *new} if old.get(name) != new.get(name)))


def digests_of(package: str, sources: Iterable[str]) -> Digests:
    """The digests of the files as they are now. `sources` are the modules that state the proof."""
    root = importlib.import_module(package)
    folder = Path(root.__path__[0])
    trees = {file: ast.parse(file.read_bytes()) for file in folder.rglob("[!.]*.py")}
    definitions = [x for tree in trees.values() for x in tree.body if isinstance(x, ast.ClassDef)]
    classes: dict[str, str] = {}
    for module in (root, sys.modules.get(f"{package}.messages", root)):
        for name, cls in vars(module).items():
            if isinstance(cls, type) and not name.startswith("_") and not hasattr(cls, "step"):
                own = [x for base in cls.__mro__ for x in definitions if x.name == base.__name__]
                classes |= {name: _digest(*_code_in(own))} if own else {}
    return Digests(
        {
            f"{path_of(package)}/{file.relative_to(folder).as_posix()}": _digest(*_code_in(tree))
            for file, tree in trees.items()
        },
        classes,
        sorted({*classes, *[name for name, _ in interface_of(package) if _is_public(name)]}),
        dict(_trusted(package, sources)),
    )


def _is_public(name: str) -> bool:
    member = name.partition(".")[2]
    return not member.startswith("_") or member.startswith("__")


def _trusted(package: str, sources: Iterable[str]) -> Iterator[tuple[str, str]]:
    """The path and the digest of each trusted file that a verdict should name if it changes.

    No view is trusted. Of the specs, only those count that the proof imports.
    """
    sources = [each for each in sources if each not in ("ionian.spec", "ionian.language")]
    for module, file in trusted_files(sources, package).items():
        path = path_of(module) + ("/__init__.py" if file.stem == "__init__" else ".py")
        is_left_out = file.stem == "view" or path.startswith(_FOR_OTHER_CHECKS)
        if path.startswith(_STATE_THE_PROOF) and not is_left_out:
            yield path, _digest(*file.read_bytes().splitlines())


def _code_in(node: object) -> Iterator[object]:
    """A syntax tree as data, without docstrings and positions.

    Unlike `ast.dump`, this omits empty parts, in which the versions of Python differ.
    """
    match node:
        case None | ast.Expr(ast.Constant()) | ast.Constant(""):
            pass
        case list():
            for each in node:
                yield from _code_in(each)
        case ast.AST():
            yield type(node).__name__
            for name, value in ast.iter_fields(node):
                if name == "is_lazy" and not value:  # each import has this from Python 3.15 on
                    continue
                if parts := [*_code_in(value)]:
                    yield name, parts
        case _:
            yield node


def _digest(*parts: object) -> str:
    return hashlib.sha256(ascii(parts).encode()).hexdigest()[:12]
