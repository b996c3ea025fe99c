"""A long chain of `elif` does not make the parser slow. The tests count calls, not seconds."""

import cProfile

import pytest

from ionian import Protocol
from ionian.language.parsing.questions import QuestionError, parse_question
from ionian.spec.raft import Raft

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


@pytest.mark.slow
@pytest.mark.parametrize(
    "text", ["abs(" * 24 + "1" + ")" * 24, "log[n1]" + "[:-1]" * 40, "{n1}" + "^{n1}" * 50]
)
def test_a_question_that_doubles_with_each_level_is_refused(text):
    with pytest.raises(QuestionError, match="nested too deeply"):
        parse_question(Raft, Protocol, text)
