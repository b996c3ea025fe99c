"""`assert_replicates` passes right objects, and names what is wrong with others."""

import logging
import random
import threading
import time
from dataclasses import dataclass

import pytest

from examples.counter import Counter
from ionian import assert_replicates


@dataclass(slots=True)
class Item:
    name: str


class Shelf:
    def __init__(self):
        self.items, self.lock, self.log = {}, threading.Lock(), logging.getLogger("shelf")

    def apply(self, name):
        self.log.warning("got %s", name)
        if self.items.pop(name, None) is None:
            self.items[name] = Item(name)

    def snapshot(self):
        return list(self.items)

    def restore(self, names):
        self.items = {name: Item(name) for name in names}


class AnyOfASet(Shelf):
    def apply(self, name):
        super().apply(name)
        return next(iter(set(self.items)), None)


def shelf_with(**methods):
    return type("Wrong", (Shelf,), methods)


def count_calls(self, name):
    self.calls += 1


@pytest.mark.slow
def test_right_objects_pass():
    covered = assert_replicates(Counter, [1, -5, 2**70, "raises"])
    assert (covered.commands, covered.other_processes) == (312, 3)
    assert min(covered.raised, covered.faults, covered.restores) > 0
    assert (
        assert_replicates(shelf_with(), lambda random: random.choice("abc"), runs=1).other_processes
        == 0
    )
    assert_replicates(
        shelf_with(calls=0, apply=count_calls), "abc", view=lambda shelf: shelf.items, runs=1
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("make", "finding"),
    [
        (
            shelf_with(apply=lambda *_: random.random()),
            "not deterministic: after command 1, 'a', in a second object, the result",
        ),
        (shelf_with(apply=lambda *_: time.time() > 0), "not deterministic: it reads the clock"),
        (
            shelf_with(shared=[], apply=lambda self, name: self.shared.append(name)),
            "not deterministic.*`shared`",
        ),
        (AnyOfASet, "not deterministic.*another process"),
        (shelf_with(calls=0, apply=count_calls), "loses state.*`calls` is 0, not 1"),
        (shelf_with(snapshot=lambda self: list(self.items)[:5]), "loses state: after command 6"),
        (
            shelf_with(restore=lambda self, names: self.items.update({n: Item(n) for n in names})),
            "a used object",
        ),
        (shelf_with(snapshot=lambda self: self.items), "fails.*type Item"),
        (shelf_with(apply=lambda *_: 1 / 0), "nothing was tested"),
    ],
)
def test_wrong_objects_are_reported(make, finding):
    with pytest.raises(AssertionError, match=finding):
        assert_replicates(make, "abcdefgh", runs=2)
