"""The generator has every type of the language, in every place that allows it."""

import re
from random import Random

import pytest

from ionian import SpecError
from ionian.language import ir, types
from ionian.language.types import MapType, RecordType, SetType, closure
from ionian.spec import language
from ionian.spec.language import Ordered, Position, Sort
from tests.model_check.all_methods.drafts import class_text, definitions, method
from tests.model_check.all_methods.kinds import KINDS, SHAPES, Types
from tests.model_check.all_methods.specs import draft_of

pytestmark = pytest.mark.slow

NOT_STORED = {types.IntType, types.NoneType}
"""Only expressions have these types."""
SEEDS = range(600)
WITH_ALL_KINDS = (32, 37, 41, 46, 63, 86, 129, 152, 156, 209, 229, 246, 266, 322, 362)
"""Trying these first only saves time. After a change of the generator, other seeds take over."""


def subclasses(cls):
    own = [each for each in cls.__subclasses__() if each.__module__.startswith("ionian.")]
    return {*own, *(below for each in own for below in subclasses(each))}


def test_each_class_of_types_has_a_kind():
    assert {kind.cls for kind in KINDS} == subclasses(types.Type) - NOT_STORED


def test_each_base_of_sorts_has_a_sort():
    bases = {Sort, Ordered, *subclasses(Sort), *subclasses(Ordered)}
    of_language = {cls for cls in bases if ".language." in cls.__module__}
    only_for_channels = {types.ChannelSlot}
    assert of_language - only_for_channels == {Sort, Ordered, Position}
    assert {Sort, Ordered, Position} <= {cls.__base__ for cls in SHAPES}


def test_each_name_for_annotations_is_used():
    no_annotations = {"Protocol", "Scope", "State", "Step", "NotEnabled"}
    no_annotations |= {"ThoroughScope", "Rung", "Recovery"}  # the values of a class's settings
    names = {name for name in language.__all__ if name[0].isupper() and "Error" not in name}
    used = {word for seed in SEEDS[:100] for word in re.findall(r"\w+", draft_of(seed).text)}
    assert names - no_annotations - used == set()


def is_allowed(kind, place, load_spec):
    """Asks the parser about the places that do not take every type."""
    type_ = kind.draw(Types(Random(0)), 0)
    declared = f"Map[{type_}, bool]" if place == "key" else "bool"
    first = f"self.x = {{k: False for k in {type_}}}" if place == "key" else "self.x = False"
    init = method("init", [("given", type_)] if place == "parameter" else [], [first])
    idle = "@action\n" + method("idle", [], ["require(True)"])
    spec = class_text("Spec(Protocol)", [f"x: {declared}\n", init, idle])
    try:
        return bool(load_spec("\n".join([*definitions([type_]), spec])).Spec.ir)
    except SpecError:
        return False


def places(spec):
    """The types in each place. Variables and messages count only with what is nested in them."""
    for variable in spec.variables:
        whole = variable.type
        for type_ in closure([whole]):
            yield from (("key", key) for key in (type_.keys if isinstance(type_, MapType) else ()))
        own = variable.value_type
        if variable.channels or (isinstance(own, SetType) and variable.name.endswith("s")):
            inner = [own.of.fields[-1][1]] if isinstance(own.of, RecordType) else []
            yield from (("message", type_) for type_ in closure(inner))
        else:
            is_local = variable.keys and str(variable.keys[0]) == "Node"
            place = "history" if variable.kind == "history" else "local" if is_local else "shared"
            yield from ((place, type_) for type_ in closure([own]) if type_ != own)
    for action in (spec.init, *spec.actions):
        chosen = [p.type for p in action.parameters if not isinstance(p.domain, ir.SetDomain)]
        yield from (("parameter", type_) for type_ in closure(chosen))


def test_each_kind_is_nested_in_each_place_that_allows_it(load_spec):
    everywhere = [(p, k) for p in ("local", "shared", "history", "message") for k in KINDS]
    limited = [(p, k) for p in ("key", "parameter") for k in KINDS if is_allowed(k, p, load_spec)]
    assert {place for place, _ in limited} == {"key", "parameter"}
    missing = {(p, k.name) for p, k in (*everywhere, *limited)}
    for seed in (*WITH_ALL_KINDS, *SEEDS):
        found = places(load_spec(draft_of(seed).text).Draft.ir)
        missing -= {(place, k.name) for place, t in found for k in KINDS if k.describes(t)}
        if not missing:
            break
    assert not missing, sorted(missing)


def test_a_seed_gives_one_text():
    assert all(draft_of(seed).text == draft_of(seed).text for seed in range(20))
