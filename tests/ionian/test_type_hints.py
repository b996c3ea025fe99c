"""Users' specs and replicated classes mean the same with and without the future import."""

import pytest

from ionian import check
from ionian.service.replica.machine.declared_types import Declared
from ionian.type_hints import field_types, short_name, signature_of

pytestmark = pytest.mark.parametrize("header", ["", "from __future__ import annotations\n"])

CLASSES = """
from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal

if TYPE_CHECKING:
    from decimal import Decimal

@dataclass
class Order:
    items: list[Item]
    price: Decimal | None = None
    state: Literal["open", "paid"] = "open"

@dataclass
class Item:
    count: int
"""
SPEC = """
from typing import TYPE_CHECKING, ClassVar
from ionian import *

if TYPE_CHECKING:
    from collections.abc import Sequence

class Lamp(Protocol):
    AUTHORS: ClassVar[Sequence[str]] = ()
    default_scope = Scope()
    on: bool

    def init(self) -> None:
        self.on = False

    @action
    def flip(self) -> None:
        self.on = not self.on

class Careful(Lamp):
    @invariant
    def is_off(self) -> bool:
        return not self.on
"""


def test_a_field_has_its_type_although_another_is_undefined(header, load_spec):
    module = load_spec(header + CLASSES)
    types = field_types(module.Order)
    assert types["items"] == list[module.Item]
    assert short_name(types["items"]) == "list[Item]"
    assert short_name(types["state"]) == "Literal['open', 'paid']"
    assert [*signature_of(module.Order).parameters] == ["items", "price", "state"]


def test_a_known_class_needs_no_import(header, load_spec):
    from decimal import Decimal

    module = load_spec(header + CLASSES)
    assert field_types(module.Order, known=[Decimal])["price"] == Decimal | None


def test_a_replica_finds_the_classes_of_fields(header, load_spec):
    module = load_spec(header + CLASSES)
    assert module.Item in Declared([module.Order]).records


def test_a_spec_may_name_what_only_type_checkers_import(header, load_spec):
    result = check(load_spec(header + SPEC).Careful, engine="interpreter")
    assert (result.verdict, result.property) == ("violated", "is_off")
