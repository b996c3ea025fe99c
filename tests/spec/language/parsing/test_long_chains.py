"""A long chain of `elif` does not make the parser slow. The tests count calls, not seconds."""

import cProfile

import pytest

SPEC = """
from ionian import *

class Chain(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    def choose(self) -> {returns}:
        if self.done:
            {statement}
{links}
        else:
            {statement}
"""


@pytest.mark.parametrize(
    ("statement", "returns", "growth"),
    [("return True", "bool", 2), ("self.done = True", "None", 4), ("chosen = True", "None", 4)],
)
def test_twice_the_links(statement, returns, growth, load_spec):
    def calls(length):
        links = f"        elif self.done:\n            {statement}\n" * length
        with cProfile.Profile() as profile:
            load_spec(SPEC.format(statement=statement, returns=returns, links=links))
        return sum(entry.callcount for entry in profile.getstats())

    calls(1)  # the imports
    assert calls(60) <= growth * calls(30)
