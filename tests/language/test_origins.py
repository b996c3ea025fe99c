"""A method that Ionian copies and compiles again takes the same steps as the spec's own.

The parser rewrites some idioms, and the nodes that it makes share one place in the text. Only their
origins tell which of them needs a conversion. A copy that loses them stores a plain value.
"""

import ast

import pytest

from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.origins import copy_tree
from ionian.language.rewriting.templates import expression
from ionian.model_check.checking.branches.conditions import branches_of
from ionian.model_check.checking.branches.probes import Probes
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.shared.running.history import without_history

SPEC = """
from ionian import *

class Node(Sort): pass
class Term(Ordered): pass
class Count(Ordered): pass

@record
class Vote:
    voter: Node
    term: Term

class Tally(Protocol):
    default_scope = Scope(node=1, term=2, count=2)
    votes: Set[Vote]
    term: Term
    count: Count
    seen: History[Set[Node]]

    def init(self) -> None:
        self.votes = set()
        self.term = 1
        self.count = 1
        self.seen = set()

    @action
    def vote(self, n: Node) -> None:
        require(not any(m.voter == n for m in self.votes))
        self.votes |= {Vote(n, self.term)}
        self.seen |= {n}
        self.term = self.count = 0  # one `0` in the text, but two conversions
"""


def sites(tree):
    return [Site.of(node) for node in ast.walk(tree) if isinstance(node, ast.expr)]


def test_the_nodes_of_a_template_stay_distinct_in_a_copy():
    tree = expression(ast.parse("x").body[0], "0 + 0")
    assert len(set(sites(tree))) == 3
    assert sites(copy_tree(tree)) == sites(tree)


def after_first_step(protocol):
    (start,) = protocol.initial_states()
    (step,) = protocol.enabled(start)
    return protocol.step(start, step)


def with_lookups(protocol):
    (step,) = protocol.enabled(*protocol.initial_states())
    run = Run(protocol)
    assert run.take_all([step])
    return run.state


COPIES = {
    "conversions": after_first_step,
    "no history": lambda spec: after_first_step(without_history(spec, ("seen",))),
    "probes": lambda spec: after_first_step(Probes(branches_of([spec])).watching(spec)),
    "lookups": with_lookups,
}


@pytest.mark.parametrize("copy", COPIES)
def test_a_copy_of_a_rewritten_method_converts_its_values(copy, load_spec):
    module = load_spec(SPEC)
    state = COPIES[copy](module.Tally())
    assert (int(state.term), int(state.count)) == (0, 0)
    assert isinstance(state.term, module.Term)
    assert isinstance(state.count, module.Count)
