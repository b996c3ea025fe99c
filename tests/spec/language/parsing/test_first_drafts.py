"""Lines that people write first mean the same in every engine as in Python."""

import os
from random import Random

import pytest

from ionian import State, check
from ionian.model_check.as_written.comparison import Comparison
from ionian.model_check.as_written.program import Program
from tests.model_check.bounded.agreement import agree_folded
from tests.model_check.explore.native.differential import random_state
from tests.model_check.tlc import JAR, check_with_tlc
from tests.spec.language.parsing.draft_specs import CHOICES, OTHERS, spec_with

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("body", CHOICES + OTHERS)
def test_the_ir_and_the_interpreter_do_what_the_text_does(body, load_spec):
    protocol, chance = load_spec(spec_with(body)).P(), Random(0)
    comparison, steps = Comparison(protocol, Program(type(protocol))), 0
    for _ in range(10):
        state = random_state(protocol, chance)
        agree_folded(protocol, state)
        for step in protocol.choices(protocol.ir.action("a0"), state):
            if (outcome := comparison.outcome(state, step)) is not None:
                comparison.step(state, step, outcome)
                steps += isinstance(outcome, State)
    assert steps


@pytest.mark.long
@pytest.mark.parametrize("body", CHOICES + OTHERS)
def test_the_searches_reach_the_same_states(body, load_spec):
    protocol = load_spec(spec_with(body)).P()
    expected = check(protocol, engine="interpreter").distinct_states
    assert check(protocol, engine="native").distinct_states == expected
    if JAR in os.environ:
        assert check_with_tlc(protocol).distinct_states == expected
