"""The tests bear a refactor of a core."""

from tests.conformance.quoting import requoted
from tests.tiers import ROOT, knows_the_inside, may_depend_on_the_inside


def test_tests_that_plant_mistakes_are_not_in_the_first_tier():
    for name in ("proof/test_mistakes", "against/test_behaviour", "test_mutants"):
        assert knows_the_inside(ROOT / f"tests/conformance/{name}.py")
    safety = ROOT / "tests/impl/paxos/test_safety.py"
    assert may_depend_on_the_inside(safety, patches=True)
    assert not may_depend_on_the_inside(safety, patches=False)
    assert not knows_the_inside(ROOT / "tests/impl/raft/test_elections.py")


def test_a_quotation_follows_new_names_and_comments():
    source = "a = b and c\nok = timely and may_vote  # why\nsend(ok)\n"
    old, new = requoted(source, "ok = timely and free\nsend(ok)", "send(free or m.free)")
    assert source.replace(old, new) == "a = b and c\nsend(may_vote or m.free)\n"


def test_a_quotation_that_fits_two_places_or_none_is_not_guessed():
    assert requoted("f(a)\nf(b)\n", "f(x)", "x") == ("f(x)", "x")
    assert requoted("g(a)\n", "f(x)", "x") == ("f(x)", "x")
