"""What a proof covers, assumes and leaves out. The verdict and the manual both come from it.

A scope is closed: each part of the package's public interface is either proved by an obligation,
or excluded by name. Any other part leaves the proof open.

Otherwise a new method such as `Raft.reset()` would have no obligation, and the verdict would still
say PROVED. The exceptions are new parts that change no node by their source or by an assumption,
such as getters (`interface.py`).

Options have the same gap. So `any_accepted` runs the real constructor of a `Config` on arbitrary
arguments, and a proof then demands that each accepted one is covered or excluded.
"""

import dataclasses
import importlib
import math
import re
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import partial
from types import FunctionType
from typing import Any, cast, get_args

from ionian.language.errors import short_path
from ionian.model_check.prove_code.code.assignments import declared_type, place_of_field
from ionian.model_check.prove_code.code.loaded_code import EVERYTHING
from ionian.model_check.prove_code.coverage.exclusions import Excluded
from ionian.model_check.prove_code.proving.interface import (
    full_name,
    imported_elsewhere,
    interface_of,
    is_a_records_method,
    is_harmless,
    only_builds_itself,
    place_of,
)
from ionian.model_check.prove_code.proving.obligations import (
    ANY_NODE,
    ANY_SIZE,
    SIZES,
    Coverage,
    Obligation,
    ProofTarget,
    Refused,
    call,
)
from ionian.model_check.prove_code.shapes import FLAG, NUMBER, SHARE, OneOf, Shape, Table, TupleOf
from ionian.model_check.prove_code.shapes.constants import alike
from ionian.model_check.prove_code.shapes.ids import WATCHED, any_ids
from ionian.model_check.prove_code.shapes.kinds import FloatOption
from ionian.model_check.prove_code.values.choices import resolve, same
from ionian.model_check.prove_code.values.clusters import is_unseen
from ionian.model_check.prove_code.values.lists import holds_item
from ionian.model_check.prove_code.values.per_node_containers import all_members
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.values.signals import PathEnd, Unanswered, Undecided
from ionian.model_check.prove_code.values.terms import all_of, flag, not_
from ionian.model_check.prove_code.views.placement import View
from ionian.model_check.prove_code.views.shapeless_fields import naming_new_fields
from ionian.type_hints import short_name

type Body = Callable[[int], None]
"""One path of an obligation, for a number of nodes."""
_IDS = tuple[int, ...]
_OPTIONS: dict[object, Shape] = {int: NUMBER, bool: FLAG, float: SHARE}
_NO_SHARES = OneOf(-1.0, math.nextafter(0, -1), 1.0, 2.0, math.inf, math.nan)
"""A range that is wider than [0, 1) has one of these."""
_A_PLAIN_TYPE = "declare it as int, bool or float"


@dataclass(frozen=True)
class Limit:
    """Something that a proof assumes, or leaves out."""

    words: str
    """The short description, for the verdict."""
    note: str
    """The long description, for the manual."""
    parts: str = ""
    """The parts of the interface that it excludes, with spaces between. `*` is a wildcard."""
    code: Excluded | None = None
    """The code that it allows to stay unreached."""


OF_THE_ENGINE = (
    Limit(
        "arguments and message fields have exactly their declared types",
        "A subclass counts as another type (Raft's requirement 13, and 6 of Paxos). A test shows "
        "that Raft refuses `True` as a member. An argument has the type that the shipped core "
        "declares; the proof refuses most other declarations.",
    ),
    Limit(
        "no handler of a logger uses a node or raises an error",
        "A call of a logger counts as having no effect. The shipped cores do not log.",
    ),
)


DEFENSIVE_CHECKS = Limit(
    "unreachable error handling",
    "Under the assumptions, no path reaches some code that only raises or describes an error, "
    "a guard clause that only returns, or the omitted `else` of a nested `if` or an `elif` chain.",
    code=Excluded(errors=True),
)
PROPERTIES = Limit(
    "the results of getters that you add",
    "A property, method or function whose source shows no effect needs no obligation. The verdict "
    "names it as an assumption, and claims nothing of its value, or of the fields of a new record. "
    "A new setter counts as a field.",
    code=Excluded(properties=True),
)

THE_IMPORT = Limit(
    "code that runs on import",
    "The proof reads the constants that the import has computed, not the functions that did so.",
    code=Excluded(imports=True),
)


@dataclass(frozen=True)
class Scope:
    """The scope of one core's proof. It names parts of the interface as `interface_of` does."""

    package: str
    file: str
    """The file that defines the scope."""
    covers: str
    proved: Mapping[str, str]
    """For each kind of obligation: the parts that it calls or has a claim for."""
    assumptions: tuple[Limit, ...]
    exclusions: tuple[Limit, ...]
    inner_class: str = ""
    """A base class whose methods only the package may call, by one of the assumptions."""
    inputs: tuple[type, ...] = dataclasses.field(default=(), kw_only=True)
    """Classes of messages that each get an obligation, although `proved` does not name them."""

    def subject(self, nodes: int, bodies_of: Callable[[str], Mapping[str, Body]]) -> ProofTarget:
        """The proof. `bodies_of` gives the obligations of a kind, by their names."""
        bodies: dict[str, Body] = {"interface": lambda _: self.check_interface()}
        methods: dict[str, tuple[str, ...]] = {}
        for kind, parts in self.proved.items():
            if not bodies_of(kind):
                raise NameError(f"the scope names the obligation `{kind}`, but there is none")
            bodies |= bodies_of(kind)
            methods |= dict.fromkeys(bodies_of(kind), _methods_in(parts))
        new = [each for each in self.unknown_parts().values() if isinstance(each, FunctionType)]
        new += imported_elsewhere(self.package)
        excluded = {
            limit.words: replace(
                limit.code,
                holders=self._as_defined(limit.code.holders),
                functions=self._as_defined(limit.code.functions),
                queries=frozenset(map(full_name, new)),
            )
            for limit in (*self.assumptions, *self.exclusions)
            if limit.code
        }
        is_large = nodes == ANY_SIZE or nodes >= WATCHED  # some code needs a third node
        return ProofTarget(
            self.package.rpartition(".")[2],
            self.package,
            nodes,
            [
                replace(_obligation(name, body, nodes), methods=methods.get(name, ()))
                for name, body in bodies.items()
            ],
            covers=self.covers,
            assumptions=(*[limit.words for limit in self.assumptions], *self._about_new_calls()),
            limits=self.assumptions,
            leaves_out=tuple(limit.words for limit in self.exclusions),
            coverage=Coverage(frozenset(bodies), excluded, self.file) if is_large else None,
            joins=True,
        )

    def _about_new_calls(self) -> list[str]:
        """The verdict's assumption about new public functions, if there are any.

        No path makes these calls. A reading of their source finds most effects, but not all.
        """
        parts = self.unknown_parts().items()
        new = [part for part, source in parts if isinstance(source, FunctionType)]
        names = ", ".join(sorted(part for part in new if not re.search("[(=]", part)))
        return [f"the caller changes no node through these new names: {names}"] if names else []

    @property
    def _exported(self) -> dict[str, Any]:
        found = vars(importlib.import_module(self.package)).items()
        return {name: value for name, value in found if isinstance(value, type | FunctionType)}

    def _as_defined(self, text: str) -> str:
        """Replace each public alias in a text by the name under which the source defines it."""
        names = {name: value.__name__ for name, value in self._exported.items()}
        return re.sub(r"\w+", lambda word: names.get(word[0], word[0]), text)

    @property
    def names(self) -> list[str]:
        """All parts that are proved or excluded."""
        limits = (*self.assumptions, *self.exclusions)
        return " ".join([*self.proved.values(), *[limit.parts for limit in limits]]).split()

    def unknown_parts(self) -> dict[str, object]:
        """The parts of the interface that are neither proved nor excluded, with their sources."""
        named = self.names
        patterns = [name for name in named if "*" in name]
        exported = self._exported
        heads = set(map(_head_of, named))
        known = [value for name, value in exported.items() if name in heads]
        aliases = {name for name, value in exported.items() if value in known} - heads
        return {
            part: source
            for part, source in interface_of(self.package)
            if part not in named
            if is_a_records_method(exported.get(_head_of(part)), source)
            or not any(fnmatchcase(part, each) for each in patterns)
            if _head_of(part) not in aliases
        }

    def check_interface(self) -> None:
        """The obligation that there is no unknown part. Raises Undecided."""
        if now.is_symbolic:
            now.path.search.dependencies.add(EVERYTHING)
        unknown = self.unknown_parts()
        for part, source in unknown.items():
            is_new = re.split("[(=]", part)[0] in unknown  # not a new keyword of a proved call
            is_a_setter = part.endswith("=")  # a caller sets no field, by an assumption
            # The package may give its messages helpers. The verdict says that callers use none.
            owner = _head_of(part) if f"{_head_of(part)}.*" in self.names else self.inner_class
            if is_new and (is_a_setter or is_harmless(source, owner)):
                continue
            if self._is_a_new_record(source) and only_builds_itself(source):
                continue
            reason = f"`{part}` is public, but neither proved nor excluded"
            advice = f"name it in {short_path(self.file)}, with an obligation or as an exclusion"
            if is_new and isinstance(source, FunctionType):
                reason += ", and it may have an effect"
                advice = f"if callers do not need it, begin its name with `_`; otherwise {advice}"
            raise Undecided(reason, advice, place_of(source))

    def _is_a_new_record(self, source: object) -> bool:
        """Whether this is a class that neither the scope nor an exported union names.

        A new class in a union such as `Message` is an input, which needs an obligation. One that
        has its obligation may be exported like any other record.
        """
        exported = vars(importlib.import_module(self.package))
        known = [exported.get(_head_of(name)) for name in self.names]
        in_unions = [each for value in exported.values() for each in get_args(value)]
        known += [each for each in in_unions if each not in self.inputs]
        return isinstance(source, type) and source not in known

    def demand_inside(self, is_inside: bool) -> None:
        """Raises Undecided if a configuration may be neither covered nor excluded.

        That counts as an open claim, because such a configuration may be unsafe.
        """
        if now.run.may_be(not_(is_inside)):
            reason = "a Config may have values that are neither proved nor excluded"
            raise Unanswered(reason, f"refuse them, or add them to {short_path(self.file)}")


def with_view(target: ProofTarget, view: View) -> ProofTarget:
    """A proof that reads the code through a view. If that does not fit, nothing is solved."""
    names = {f".{word}" for word in re.findall(r"\w+", view.text)}

    def run(body: Callable[[], None]) -> None:
        if now.is_symbolic:  # the code decides which function a name in the view means
            now.path.search.dependencies.update(names)
        for guess in view.guesses:
            now.run.note_guess(guess)
        with view.in_use(), naming_new_fields(view.drafts, offers_drafts=not target.variant):
            body()

    def in_use(obligation: Obligation) -> Obligation:
        def prepare() -> Callable[[], None]:
            if view.problem is not None:
                raise view.problem
            return partial(run, obligation.prepare())

        return replace(obligation, prepare=prepare, instances=[*map(in_use, obligation.instances)])

    if view.problem is not None:
        only = replace(target.obligations[0], name="the view", instances=())
        target = replace(target, obligations=[only], coverage=None, is_unreadable=True)
    return replace(
        target,
        obligations=[*map(in_use, target.obligations)],
        digest=target.digest + view.digest,
        view_notes=tuple(view.notes),
        view_lines=tuple(view.edited),
        view_drafts={} if target.variant else view.drafts,
    )


def by_name[T](events: Iterable[T]) -> dict[str, T]:
    """A distinct name for each call or class of messages, so that none loses its obligation."""
    found: dict[str, T] = {}
    for event in events:
        name = str(getattr(event, "__name__", event))
        while name in found:
            name += "'"
        found[name] = event
    return found


def _head_of(part: str) -> str:
    return re.split(r"[.(]", part)[0]


def _methods_in(parts: str) -> tuple[str, ...]:
    """Each member of a class among these parts of an interface, with and without its class."""
    members = re.findall(r"\b\w+\.\w+", parts)
    return (*members, *[member.partition(".")[2] for member in members])


def _obligation(name: str, body: Body, nodes: int) -> Obligation:
    instances = [_obligation(name, body, size) for size in SIZES if nodes == ANY_SIZE]
    return Obligation(name, ANY_NODE, lambda: partial(body, nodes), nodes, tuple(instances))


def any_accepted[T](
    cls: type[T],
    refusal: type[Exception],
    nodes: int,
    kept: Collection[str],
    shapes: Table | None = None,
    shares: Collection[str] = (),
) -> tuple[T, Mapping[str, object]]:
    """Any configuration that the constructor of its dataclass accepts, and its arguments.

    It must keep its nodes, and the `kept` options, which say who the node is or what is excluded.
    Of a cluster of any size, the result has only the watched nodes. `shapes` has the values of
    the options of the type `int | None`. `shares` names the floats that are meant to be in [0, 1).
    """
    is_large = nodes == ANY_SIZE and flag("has many nodes")
    given: dict[str, object] = {}
    clusters: dict[str, tuple[int, ...]] = {}
    fields = dataclasses.fields(cast("Any", cls))
    declared = {field.name: declared_type(cls, field.name) for field in fields}
    roles = [field for field in fields if field.init and declared[field.name] == _IDS]
    for field in fields:
        name = field.name
        if field in roles:
            clusters[name] = _any_role(name, nodes, is_large, is_only_role=len(roles) == 1)
            given[name] = all_members(clusters[name])
        elif shapes and name in shapes:
            if declared[name] != int | None or field.default is not None:
                reason = f"the option `{name}` has another type or default than the proof passes"
                raise Unanswered(
                    reason, "declare it as `int | None = None`", place_of_field(cls, name)
                )
            given[name] = shapes[name].any(name)
        elif field.init:
            if declared[name] not in _OPTIONS and not (name in kept and field.default is None):
                reason = f"the type of the option `{name}` has no shape"
                raise Undecided(reason, _A_PLAIN_TYPE, place_of_field(cls, name))
            given[name] = _any_option(cls, field, declared[name], is_share=name in shares)
    for ids in clusters.values():
        now.run.assume(not_(is_unseen(ids, cast("int", given["id"]))))
    keywords = {each.name: given[each.name] for each in fields if each.init and each.kw_only}
    others = [value for name, value in given.items() if name not in keywords]
    found = call(cls, *others, may_raise=(refusal,), keywords=keywords)
    if isinstance(found, Refused):
        raise PathEnd
    for name in kept:
        now.run.claim(f"A Config keeps its `{name}`.", same(getattr(found, name), given[name]))
    for name, ids in clusters.items():
        held = getattr(found, name)
        if given[name] is ids:
            is_kept = all_of(len(held) == len(ids), *[holds_item(held, n) for n in ids])
        else:
            is_kept = alike(held, given[name])
            object.__setattr__(found, name, ids)
        now.run.claim("A Config keeps the nodes that it was given.", is_kept)
    return found, given


def shape_of_a_float(default: float, is_share: bool) -> Shape:
    """The values of a float option: [0, 1) for a share with such a default, else any float.

    Config accepts its default. If a shape lacked that, Config might refuse all of its values.
    """
    return FloatOption(float(default)) if not is_share or not SHARE.fits(default) else SHARE


def _any_option(
    cls: type, option: dataclasses.Field[Any], declared: object, is_share: bool
) -> object:
    """Any value of the declared type, which must include the default."""
    name = option.name
    factory = option.default_factory
    with running(None):  # it has no inputs, so it needs no model
        default = option.default if factory is dataclasses.MISSING else factory()
    shape = _OPTIONS.get(declared, OneOf(None))
    if declared in _OPTIONS and default is not dataclasses.MISSING:
        kind = type(default)
        if kind is not declared and (kind, declared) != (int, float):
            written = short_name(declared)
            reason = f"the option `{name}` is declared as {written}, but its default is not"
            raise Undecided(reason, "give it a default of that type", place_of_field(cls, name))
        if declared is float:
            shape = shape_of_a_float(default, is_share)
    value = shape.any(name)
    if shape is SHARE and flag(f"{name} is no share"):
        return resolve(_NO_SHARES.any(name))
    return value


def _any_role(name: str, nodes: int, is_large: bool, is_only_role: bool) -> tuple[int, ...]:
    """The ids that a caller gives for a role. For ANY_SIZE, all paths together have each size.

    A single role has a path for each small size. Several would need one for each combination, so
    their sizes stay symbolic: one may have many nodes while another has one, or none.
    """
    if is_large:
        return any_ids(name, ANY_SIZE, lowest=0, at_least=WATCHED if is_only_role else 0)
    count = nodes or WATCHED
    if flag(f"has no {name}"):
        count = 0
    elif nodes == ANY_SIZE and is_only_role:
        count = resolve(OneOf(*range(WATCHED, 0, -1)).any(f"size of {name}"))
    ids: tuple[int, ...] = TupleOf(*[NUMBER] * count).any(name)
    return ids
