"""A random body is refused, or its IR, the interpreter and its own text take the same steps."""

import re
import sys
from random import Random

from ionian import Scope, SpecError, State
from ionian.language.introspection.parse_record import reading_of
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.model_check.as_written.comparison import Comparison
from ionian.model_check.as_written.program import Program
from tests.language.parsing.idiom_specs import as_written, plain, variables
from tests.model_check.all_methods.bodies import FURTHER, GENERAL, PATTERNS, random_body
from tests.model_check.all_methods.parser_rewrites import applied_rewrites
from tests.model_check.bounded.agreement import agree_folded
from tests.model_check.explore.native.differential import random_state
from tests.spec_files import load

BODIES = "bodies"
_STATES, _FOLDED_STATES = 12, 2
_ONLY_UNDEFINED_IN_IONIAN = re.compile("has no element|is below 0|beyond the| tie, |no case of")
"""The manual says so of a negative element, a key or a range beyond the scope, a tie, and a `match`
that lacks a case.
"""


def compare_bodies(seed, folder, tally, grammars=(GENERAL, FURTHER, PATTERNS)):
    for grammar in grammars:
        count = grammar.bodies_of_a_seed
        for number in range(seed * count, (seed + 1) * count):
            body = random_body(number, grammar)
            with tally.attempt(seed, BODIES, f"body {number} ({grammar.name})\n{body.lines}"):
                tally.tried[BODIES] += 1
                _compare(body, Random(number), folder, tally)


def _compare(body, chance, folder, tally):
    sizes = {"node": chance.randint(2, 3), "term": 3, "index": chance.randint(2, 4), "level": 7}
    try:
        with applied_rewrites() as applied:
            module = load(body.spec, folder)
        protocol = module.P(Scope(**{name: sizes.get(name, 2) for name in module.P.scope_names()}))
    except SpecError:
        return
    tally.answered[BODIES] += 1
    comparison, has_step = Comparison(protocol, Program(module.P)), False
    differences = [each for each in reading_of(module.P).warnings if "slice" not in each.found]
    is_plain_python = body.is_plain_python and not differences
    for number in range(_STATES):
        state = random_state(protocol, chance)
        for step in chance.sample(protocol.choices(protocol.ir.action("act"), state), 3):
            try:
                outcome = protocol.outcome(state, step)
            except UNDEFINED as error:
                _demand_error(comparison.program, state, step, error)
                continue
            comparison.step(state, step, outcome)
            has_step |= isinstance(outcome, State)
            if is_plain_python and isinstance(outcome, State):
                _compare_without_hooks(module, state, step, outcome)
        if number < _FOLDED_STATES:
            agree_folded(protocol, state)
    tally.rewrites.update(applied if has_step else ())
    del sys.modules[module.__name__]


def _demand_error(program, state, step, error):
    """The cross-check leaves an undefined step to the engines. Here it must fail in Python, too."""
    if _ONLY_UNDEFINED_IN_IONIAN.search(str(error)):
        return
    frame = program.frame({name: program.plain(value) for name, value in state.items()})
    try:
        frame.act(*(value for _, value in step.arguments))
    except Exception:
        return
    raise AssertionError(f"only Ionian finds {step} undefined in\n{state}") from error


def _compare_without_hooks(module, state, step, after):
    """A second opinion on the cross-check: the action's own bytecode, on Python's own classes."""
    try:
        found = as_written(module, state, step)
    except Exception:
        return  # these classes lack Ionian's members, and no set can hold them
    for name, expected in variables(after).items():
        assert _equal(plain(found[name]), expected), f"{name} = {found[name]}: {step} in\n{state}"


def _equal(found, expected):
    """Equality, once the variable's type has converted each list and tuple."""
    if isinstance(expected, dict):
        return all(_equal(plain(found[key]), entry) for key, entry in expected.items())
    if isinstance(expected, list):
        return len(found) == len(expected) and all(map(_equal, found, expected))
    if isinstance(expected, set):
        return set(found) == expected
    return plain(found) == plain(expected)
