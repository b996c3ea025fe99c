"""Runs the scenarios of docs/how-to/check-a-spec.md, and those of examples/scenarios."""

import re

import pytest

from examples.scenarios import test_paxos_duel as duel
from examples.scenarios import test_raft_figures as figures
from tests.docs.pages import section

pytestmark = pytest.mark.slow
EXAMPLES = {name: test for file in (duel, figures) for name, test in vars(file).items()}


def test_the_tests_of_the_guide_pass():
    text = section("how-to/check-a-spec.md", "Replay an incident")
    (program,) = re.findall(r"```python\n(.*?)```", text, flags=re.DOTALL)
    names = {}
    exec(program, names)
    names["test_the_second_candidate_loses"]()
    names["test_a_second_vote_elects_it"]()


@pytest.mark.parametrize("name", [name for name in EXAMPLES if name.startswith("test_")])
def test_the_examples_pass(name):
    EXAMPLES[name]()
