"""Advice keeps what plain Python computes, also where it replaces an index by a position."""

import ast
import itertools

import pytest

from ionian import Scope, SpecError

SPEC = """
from ionian import *

class Term(Ordered): pass
class Index(Position): pass

class P(Protocol):
    flag: bool
    out: Seq[Index, Term]

    def init(self) -> None:
        self.flag = False
        self.out = []

    @action
    def act(self, a: Term, b: Term, t: Term, at: Term) -> None:
        log: Seq[Index, Term] = [a, b, at]
        self.out = log
        pair = (a, b)
        """
ARGUMENTS = list(itertools.product(range(2), repeat=4))


def in_python(line, a, b, t, at):
    names = {"a": a, "b": b, "t": t, "at": at, "pair": (a, b), "flag": False}
    names |= {"log": [a, b, at], "out": [a, b, at]}
    exec(line.replace("self.", ""), names)
    return names["flag"], names["out"]


def assert_same(followed, original, load_spec):
    protocol = load_spec(SPEC + followed).P(Scope(term=2, index=6))
    (state,) = protocol.initial_states()
    found = [(after.flag, list(after.out)) for _, after in protocol.successors(state)]
    assert found == [in_python(original, *each) for each in ARGUMENTS]


def refusal_of(line, load_spec):
    try:
        load_spec(SPEC + line)
    except SpecError as error:
        return error.message
    return None


def with_advice(line, load_spec):
    """Replace the quoted text by the advised one, until the line is accepted."""
    line = ast.unparse(ast.parse(line)).replace("\n", "; ")
    for _ in range(4):
        if (message := refusal_of(line, load_spec)) is None:
            return line
        quoted = message.split("`")[1]
        quoted = "set(pair)" if quoted == "Set" else quoted  # that message quotes only the name
        assert quoted in line, message
        line = line.replace(quoted, message.rpartition("write ")[2], 1)
    pytest.fail(f"the advice does not end: {line}")


@pytest.mark.parametrize(
    "line",
    [
        "self.out = log[: log.index(b)]",
        "self.out = log[log.index(b) :]",
        "self.out = log[: log.index(b) + 1]",
        "self.out = log[log.index(at) + 1 :]",
        "self.out = log[: log.index(a if t > 0 else b)]",
        "del self.out[self.out.index(b) :]",
        "del self.out[self.out.index(b)]",
        "i = log.index(at); self.out = log[:i]",
        "self.flag = log.index(b) == 1",
        "self.flag = len(log) - log.index(at) == 1",
        "self.flag = log[1:].index(at) == 1",
        "self.out = [log[log.index(b)]]",
        "self.out = [log[log.index(b) + 1]]",
        "self.out = [log[1 + log.index(b)]]",
        "self.flag = t in set(pair)",
        "self.out.extend(pair)",
        "self.out.extend((t, b))",
    ],
)
def test_the_advised_text_computes_the_same(line, load_spec):
    assert refusal_of(line, load_spec)
    assert_same(with_advice(line, load_spec), line, load_spec)


def test_a_stored_index_needs_the_advised_correction_to_select_an_entry(load_spec):
    line = "i = log.index(b); self.out = log[:i] + [log[i]]"
    assert "add 1 wherever you use the result as in log[i]" in refusal_of(line, load_spec)
    assert_same(with_advice(line, load_spec).replace("log[i]", "log[i + 1]"), line, load_spec)


@pytest.mark.parametrize(
    ("loop", "advised"),
    [
        ("i, _ in enumerate(log)", "i, _ in enumerate(log, 1)"),
        ("i in range(len(log))", "i in range(1, len(log) + 1)"),
    ],
)
def test_a_loop_over_positions_says_how_to_correct_a_slice(loop, advised, load_spec):
    line = "self.flag = any(log[i] == t and t not in log[:{}] and b in log[:{}] for {})"
    original = line.format("i", "i", loop)
    message = refusal_of(original, load_spec)
    assert advised.partition(" in ")[2] in message
    assert "keep log[i], but subtract 1 elsewhere" in message
    assert_same(line.format("i - 1", "i - 1", advised), original, load_spec)


@pytest.mark.parametrize(
    "line",
    [
        "batch = sorted({a, b}); self.out.extend(batch)",
        "self.out.extend({a, b})",
        "self.flag = list(log).index(b) == 0",
    ],
)
def test_the_lack_of_a_rewrite_is_stated(line, load_spec):
    assert "no rewrite" in refusal_of(line, load_spec)
