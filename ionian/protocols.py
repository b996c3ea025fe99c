"""Builds the protocol that the arguments of a command, or a saved trace, describe."""

import os
import re
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from ionian.language import ir
from ionian.language.declarations.optional_parts import sizes_of_parts
from ionian.language.values.context import QuorumSystem
from ionian.model_check.shared.inputs.file import read_text
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.trace import (
    Origin,
    Trace,
    scope_option,
    spec_reference,
)
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import IonianError, Protocol, Scope, ScopeError, SpecError
from ionian.spec.quorums import explicit, majorities, weighted

# With larger sorts, the sets of members and quorums alone do not fit in memory.
_LARGEST, _LARGEST_WITH_QUORUMS = 64, 12
# Compiled code calculates with 64 bits.
_LARGEST_CONSTANT = 10_000

QUORUMS_HELP = (
    "majorities (the default), weighted:2,1,1 (a weight for each member), or explicit:1/2,3 (the "
    "sets {1} and {2,3})."
)


def build(
    reference: str,
    sizes: dict[str, int | None],
    without: Sequence[str],
    quorum_texts: Sequence[str],
) -> Protocol:
    """The protocol that the arguments describe."""
    cls = find_protocol(reference)
    given = {name: size for name, size in sizes.items() if size is not None}
    scope = (cls.default_scope or Scope()).replace(**sizes_of_parts(cls, given) | given)
    missing = [name for name in cls.scope_names() if name not in scope.sizes]
    if missing:
        raise ScopeError(
            f"scope: {cls.ir.name} has no default size for {', '.join(missing)}; "
            f"give {' '.join(f'{scope_option(n)} 2' for n in missing)}"
        )
    limits = largest_sizes(cls)
    for name, size in scope.sizes.items():
        largest = limits.get(name, _LARGEST_CONSTANT)
        if size > largest:
            found = f"{scope_option(name, cls)} {size} is too large for any search"
            raise ScopeError(f"{found}; the greatest number is {largest}")
    rules = tuple(_rule_named(cls, name) for name in without)
    return cls(scope, without=rules, quorums=read_quorums(cls, quorum_texts, scope))


def largest_sizes(cls: type[Protocol]) -> dict[str, int]:
    """The greatest size that a command accepts for each sort and constant."""
    with_sets = _scope_names(cls, ir.sorts_with_quorums(cls.ir) | ir.sorts_with_subsets(cls.ir))
    return (
        dict.fromkeys(dict(cls.ir.constants), _LARGEST_CONSTANT)
        | dict.fromkeys(cls.sort_names(), _LARGEST)
        | dict.fromkeys(with_sets, _LARGEST_WITH_QUORUMS)
    )


def _rule_named(cls: type[Protocol], name: str) -> str:
    try:
        return cls.rule_named(name)
    except SpecError:
        from ionian.shipped_proofs.named import rule_for_search  # noqa: PLC0415  # reads the proof, imports Z3

        if rule := rule_for_search(cls, name):
            return rule
        raise


def read_quorums(
    cls: type[Protocol], texts: Sequence[str], scope: Scope
) -> dict[str, QuorumSystem]:
    """The quorum systems in the values of `--quorums`, by sort."""
    return dict(
        _quorum_system(cls, _scope_names(cls, ir.sorts_with_quorums(cls.ir)), text, scope)
        for text in texts
    )


def _scope_names(cls: type[Protocol], sorts: frozenset[str]) -> list[str]:
    """The names of some sorts in the scope."""
    return [name for name, sort in cls.sort_names().items() if sort.name in sorts]


def _quorum_system(
    cls: type[Protocol], voting: list[str], text: str, scope: Scope
) -> tuple[str, QuorumSystem]:
    if not voting:
        raise ScopeError(f"--quorums {text}: {cls.ir.name} has no quorums; leave the option out")
    name, equals, system = text.rpartition("=")
    if not equals:
        if len(voting) != 1:
            raise ScopeError(
                f"--quorums {text}: {cls.ir.name} has quorums of {', '.join(voting)}; "
                f"write --quorums SORT={text}"
            )
        name = voting[0]
    elif name not in voting:
        raise ScopeError(
            f"--quorums {text}: {cls.ir.name} has no quorums of `{name}`, "
            f"but of {', '.join(voting)}"
        )
    try:
        found = _read_system(system)
    except ValueError:
        raise ScopeError(f"--quorums {text}: not a quorum system; write {QUORUMS_HELP}") from None
    # Raises an error if the system does not fit the number of members.
    found(scope.sizes[name])
    return name, found


def _read_system(text: str) -> QuorumSystem:
    kind, _, argument = text.partition(":")
    if text == "majorities":
        return majorities
    if kind == "weighted":
        return weighted([int(weight) for weight in argument.split(",")])
    if kind == "explicit":
        return explicit(
            *([int(member) for member in quorum.split(",")] for quorum in argument.split("/"))
        )
    raise ValueError(text)


def rebuild(origin: Origin) -> Protocol:
    """The protocol of a trace."""
    # A scope names only the switches that are on. The others must not fall back to the default.
    switches = dict.fromkeys(dict(find_protocol(origin.spec).ir.switches), 0)
    quorums = [f"{sort}={text}" for sort, text in origin.quorums]
    return build(origin.spec, {**switches, **origin.scope.sizes}, origin.without, quorums)


@exclusive
def load_spec(
    spec: str | os.PathLike[str], *, near: str | os.PathLike[str] | None = None
) -> type[Protocol]:
    """The class that a command takes for SPEC, such as `"raft"` or `"my-lock.py:Lock"`.

    The file need not be importable. With `near=__file__`, it is first looked for beside your test
    and in the folder above, so the test runs from any folder. Raises SpecError.
    """
    reference = os.fspath(spec)
    nearby = None if near is None else _nearby(Path(near).parent, reference)
    return find_protocol(nearby or reference)


def _nearby(folder: Path, reference: str) -> str | None:
    """A reference to the spec's file in or above a folder, if that file is there."""
    parts = re.fullmatch(r"(?s)(?P<file>.*\.py)(?P<rest>(:\w+)?(@[\w-]+)?)", reference)
    if parts is None:
        return None
    file = Path(parts["file"])
    places = (folder / file, folder / file.name, folder.absolute().parent / file)
    return next((f"{place}{parts['rest']}" for place in places if os.path.isfile(place)), None)


def _found_from(folder: Path, origin: Origin) -> Origin:
    """The origin of a trace in a folder.

    The path of its spec is relative to where the trace was made.
    """
    file = origin.spec.rpartition(":")[0] or origin.spec
    if not Path(file).is_file() and (nearby := _nearby(folder, origin.spec)):
        return replace(origin, spec=spec_reference(find_protocol(nearby)))
    return origin


def with_sizes_of_run(
    reference: str, sizes: dict[str, int | None], path: str
) -> dict[str, int | None]:
    """The sizes that the user gave, and those of a saved run of the same spec for the rest."""
    if not Path(path).is_file():
        return sizes  # a pipe can be read only once, and the search needs its run
    origin = read_trace(path)[1].origin
    if origin.spec != spec_reference(find_protocol(reference)):
        return sizes
    of_run = origin.scope.sizes
    return {name: of_run.get(name) if size is None else size for name, size in sizes.items()}


def read_trace(path: str) -> tuple[Protocol, Trace]:
    """The trace in a file, and its protocol.

    Raises IonianError with the file's name if it has no trace.
    """
    text = read_text(Path(path))
    try:
        document = itf.parse(text)
        document = replace(document, origin=_found_from(Path(path).parent, document.origin))
        protocol = rebuild(document.origin)
        return protocol, itf.read(document, protocol)
    except OSError as error:
        raise IonianError(f"{path}: its spec cannot be read: {error.strerror}") from None
    except IonianError as error:
        raise IonianError(f"{path}: {error}") from None
