"""Refuses a class in which a clash of names would drop a part of the spec.

Python resolves a clash silently: the first base class wins. That is intended where a class replaces
a method of a class that it extends. Between two unrelated classes, it is an accident, and a verdict
would be about a different protocol from the one that was written.
"""

import ast
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from itertools import combinations, product
from types import CodeType, FunctionType

from ionian.language.errors import SpecError, shown_place
from ionian.language.introspection.added_properties import added_to, is_shipped_class, not_inherited
from ionian.language.introspection.functions import Definition, name_after_super, names_of
from ionian.language.introspection.inline_names import is_inline
from ionian.language.introspection.marks import is_generated, kind_within, mark_within
from ionian.language.ir import Place
from ionian.language.source import class_text, find_class_text
from ionian.type_hints import annotations_of


def refuse_other_kind(method: Definition) -> None:
    """Raise SpecError if a method hides a marked one of another kind."""
    above = method.above
    if above is None or not method.kind or above.kind in ("", "column", method.kind):
        return
    found = f"`{method.tree.name}` is marked @{method.kind}, and would hide the @{above.kind}"
    raise method.place.error(f"{found} of the base class; choose another name")


def refuse_names_of_added_properties(cls: type) -> None:
    """Raise SpecError if a user's class has the name of an added property, and is no override.

    That class may be older than the property, so only an evident override counts as one.
    """
    lacking = not_inherited(cls)
    for owner in cls.__mro__:
        others = [c for c in cls.__mro__ if not is_shipped_class(c) and not issubclass(owner, c)]
        for name, other in product(sorted(added_to(owner) - lacking), others):
            is_member = name in vars(other) and not _overrides(other, owner, name)
            if is_member or name in annotations_of(other):
                kind = kind_within(vars(owner)[name])
                found = f"`{name}` is the name of a @{kind} of {owner.__name__}"
                fix = "rename yours, or mark it @override to replace that one"
                raise place_of_member(other, name, cls).error(f"{found}; {fix}")


def _overrides(other: type, owner: type, name: str) -> bool:
    if getattr(vars(other)[name], "__override__", False):
        return True
    kind = kind_within(vars(other)[name])
    # `prove` adds the shipped lemmas to a variant, which therefore need not extend their class.
    knows_it = issubclass(other, owner) or kind == "lemma"
    is_variant = bool(vars(other).get("is_variant"))
    return knows_it and is_variant and kind == kind_within(vars(owner)[name])


@contextmanager
def blaming_edited_spec(cls: type) -> Iterator[None]:
    """If a shipped proof is refused, and its spec has gained one of its names, say that instead.

    The proof is the subclass, so the error would point there, and not at the user's edit.
    """
    try:
        yield
    except SpecError as error:
        if not cls.__module__.startswith("ionian.proofs."):
            raise
        proofs = [owner for owner in cls.__mro__ if owner.__module__.startswith("ionian.proofs.")]
        specs = [owner for owner in cls.__mro__ if owner.__module__.startswith("ionian.spec.")]
        for proof, spec in product(map(find_class_text, proofs), map(find_class_text, specs)):
            if proof and spec and (shared := _own_names(proof.cls) & _own_names(spec.cls)):
                name = min(shared)
                place = place_of_member(proof.cls, name, cls)
                found = f"the proof has its own `{name}` ({shown_place(place.file, place.line)})"
                edited = place_of_member(spec.cls, name, cls)
                raise edited.error(f"{found}; choose another name") from error
        raise


def place_of_member(owner: type, name: str, protocol: type) -> Place:
    """Where a class declares or sets a name. For a class without text, where the protocol is."""
    text = find_class_text(owner) or class_text(protocol)
    for line in text.tree.body:
        if isinstance(line, ast.AnnAssign) and ast.unparse(line.target) == name:
            return text.source.place(line)
    return text.place_of(name)


def _own_names(owner: type) -> set[str]:
    """The variables, properties and helpers of a class. Its steps are there to be extended."""
    names = {name for name in annotations_of(owner) if name not in vars(owner)}
    for name, member in vars(owner).items():
        if isinstance(member, FunctionType) and not is_generated(member) and name != "init":
            mark = mark_within(member)
            if mark is None or mark.kind not in ("action", "inline", "column"):
                names.add(name)
    return names


def refuse_hiding(method: Definition, may_hide: Callable[[Definition, Definition], bool]) -> None:
    """Raise SpecError if a marked method never runs, because an unrelated class has its name."""
    if method.above is None:
        return
    last = next((each for each in method.chain() if not calls_super(each)), None)
    if last is None or last.above is None:
        return
    for hidden in last.above.chain():
        if hidden.kind in ("", "column") or hidden.code is last.code or may_hide(last, hidden):
            continue
        winner, loser = _name(last.owner), _name(hidden.owner)
        kind = "" if hidden.kind == "init" else f"the @{hidden.kind} "
        raise last.place.error(
            f"`{last.tree.name}` of {winner} would hide {kind}`{hidden.tree.name}` of {loser}; "
            f"rename one of the two, or let {winner} extend {loser} to replace it"
        )


def calls_super(method: Definition) -> bool:
    """Whether a method runs the one above it."""
    return method.tree.name in map(name_after_super, ast.walk(method.tree))


def shared_helpers(owners: Sequence[type], used: set[str]) -> Iterator[tuple[str, type, type]]:
    """Each name of a helper or a value that two unrelated classes define and use for themselves.

    It comes with the class that wins, and the one that would run with the other's member.
    """
    for loser, winner in combinations(owners, 2):
        if issubclass(winner, loser):
            continue
        for name in sorted(_own_helpers(loser, used) & _own_helpers(winner, used)):
            is_inherited = any(name in vars(base) for base in winner.__mro__[1:])
            if not is_inherited and not _alike(vars(loser)[name], vars(winner)[name]):
                yield name, winner, loser


def _own_helpers(owner: type, used: set[str]) -> set[str]:
    members = {name: m for name, m in vars(owner).items() if name in used and not is_generated(m)}
    codes = [member.__code__ for member in members.values() if isinstance(member, FunctionType)]
    # A method that calls super() names itself, but hides nothing.
    called = {name for code in codes for name in names_of(code) if name != code.co_name}
    return {
        name
        for name in called & members.keys()
        if isinstance(members[name], FunctionType | int) and not is_inline(members[name])
    }


def _alike(one: object, other: object) -> bool:
    if isinstance(one, FunctionType) and isinstance(other, FunctionType):
        # The copy of a helper is on other lines, and still means the same.
        codes = one.__code__, other.__code__
        return len({(code.co_code, code.co_names, _constants(code)) for code in codes}) == 1
    return one == other


def _constants(code: CodeType) -> tuple[object, ...]:
    return tuple(
        (part.co_code, part.co_names, _constants(part)) if isinstance(part, CodeType) else part
        for part in code.co_consts
    )


def _name(owner: type | None) -> str:
    return "another class" if owner is None else owner.__name__
