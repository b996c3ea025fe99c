"""The quick builders give the terms of Z3's Python API, as objects of the same classes."""

import random

import pytest
import z3

from ionian.model_check.prove.encoding import terms
from tests.seeds import shifted

COLOUR, _ = z3.EnumSort("QuickColour", ["quick_red", "quick_blue"])
SORTS = (z3.BoolSort(), z3.IntSort(), z3.DeclareSort("A"), z3.DeclareSort("B"), COLOUR)


def random_pair(chance, known):
    """A new term from earlier ones, built quickly and plainly."""
    parts = chance.choices([*filter(z3.is_bool, known)], k=chance.randint(1, 3))
    match chance.choice(["and", "or", "not", "call", "call"]):
        case "and":
            return terms.conjunction(parts), z3.And(parts)
        case "or":
            return terms.disjunction(parts), z3.Or(parts)
        case "not":
            return terms.negation(parts[0]), z3.Not(parts[0])
    arguments = chance.choices(known, k=chance.randint(0, 3))
    declared = (chance.choice("fg"), *(each.sort() for each in arguments), chance.choice(SORTS))
    return terms.Function(*declared)(*arguments), z3.Function(*declared)(*arguments)


def test_random_terms_are_those_of_the_python_api():
    chance = random.Random(shifted(0))
    known = [z3.BoolVal(True), z3.BoolVal(False), *(z3.Const("x", sort) for sort in SORTS)]
    for _ in range(300):
        quick, plain = random_pair(chance, known)
        assert quick.eq(plain)
        assert type(quick) is type(plain)
        known.append(quick)
    for term in known:
        assert terms.sort_of(term).eq(term.sort())
        assert (terms.is_true(term), terms.is_false(term)) == (z3.is_true(term), z3.is_false(term))
        for other in chance.sample(known, 5):
            assert terms.is_identical(term, other) == term.eq(other)


def test_the_library_still_checks_the_sorts():
    number = z3.Int("number")
    with pytest.raises(z3.Z3Exception):
        terms.Function("f", SORTS[2], SORTS[2])(number)
    with pytest.raises(z3.Z3Exception):
        terms.negation(number)
