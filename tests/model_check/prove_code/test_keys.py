"""A dict of any size takes a record as a key only if Python compares all of its fields."""

from dataclasses import dataclass, field

import pytest

from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.values.dicts import open_dict_of
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import Undecided


@dataclass(frozen=True)
class Whole:
    round: int


@dataclass(frozen=True)
class NotCompared(Whole):
    node: int = field(default=0, compare=False)


@dataclass(frozen=True, eq=False)
class Inherited(Whole):
    node: int = 0


@dataclass(frozen=True)
class OwnMethods(Whole):
    def __eq__(self, other):
        return True

    def __hash__(self):
        return 0


def look_up(key):
    with running(next(Search(10, "").paths())):
        return open_dict_of([(key, (True, "found"))])[key]


@pytest.mark.parametrize("key", [Whole(1), (1, Whole(2))])
def test_a_key_with_the_usual_comparison_is_found(key):
    assert look_up(key) == "found"


@pytest.mark.parametrize("key", [NotCompared(1), Inherited(1), OwnMethods(1), (NotCompared(1),)])
def test_any_other_key_is_refused(key):
    with pytest.raises(Undecided, match="as a key"):
        look_up(key)
