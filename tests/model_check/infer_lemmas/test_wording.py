"""A repair's docstrings say what its lemmas mean, and never more."""

import pytest

from ionian.model_check.infer_lemmas.language.unparsing import Writer
from ionian.model_check.infer_lemmas.repair.claims import Claim, Guess, Kind
from ionian.model_check.infer_lemmas.repair.guesses import Guesser
from ionian.model_check.infer_lemmas.repair.weakening import weaker_forms
from ionian.model_check.infer_lemmas.repair.wording import docstring_of, docstring_of_forms, name_of
from tests.model_check.infer_lemmas.worded_lemmas import Facts, Inherited

RECORDED = "m.index <= self.acked[m.follower, m.term]"
EARLIER = "m.term < self.current_term[m.follower]"
HEARD = "m.follower in self.heard[m.term]"
RETIRED = "m.term in self.retired"
EMPTY = "m.index == Index(0)"


@pytest.fixture(scope="module")
def lemma():
    (stated,) = Inherited.ir.properties
    return Claim(stated.name, stated.body)


@pytest.fixture(scope="module")
def guesser(lemma):
    return Guesser(Inherited.ir, Inherited.ir, ["retired"], [lemma])


def by_text(guesses):
    return {Writer(Inherited).write(each.body): each for each in reversed(list(guesses))}


@pytest.mark.parametrize("stated", Facts.ir.properties, ids=lambda each: each.name)
def test_a_fact_is_named_and_described(stated):
    guess = Guess(body=stated.body, kind=Kind.FACT, about=stated.topic)
    assert (name_of(guess, Facts), docstring_of(guess, Facts)) == (stated.name, stated.doc)


@pytest.mark.parametrize(
    ("claims", "doc"),
    [
        ([RECORDED], "Each `Ack`'s `index` is at most `acked` of its follower and term."),
        (
            [EARLIER.replace("<", "<=")],
            "Each `Ack`'s `term` is at most `current_term` of its follower.",
        ),
        ([RECORDED, EARLIER], "As inherited, without what it says about `heard`."),
        (
            [f"{RECORDED} or {RETIRED}", f"{RECORDED} or {EMPTY}", EARLIER, HEARD],
            "As inherited, unless `m.term` is in `retired` and `m.index` is 0.",
        ),
        (
            [f"{RECORDED} or {RETIRED}", f"{EARLIER} or {EMPTY}", HEARD],
            "As inherited, unless `m.term` is in `retired` or `m.index` is 0.",
        ),
        (
            [f"{RECORDED} or {RETIRED}"],
            "Part of the inherited lemma, unless `m.term` is in `retired`.",
        ),
        ([RECORDED, EARLIER.replace("<", "<=")], "Relates `acked` to `acks` and `current_term`."),
    ],
)
def test_a_weakened_lemma_says_what_is_left(claims, doc, lemma, guesser):
    forms = by_text(weaker_forms(lemma, guesser))
    chosen = [forms[f"all({claim} for m in self.acks)"] for claim in claims]
    assert docstring_of_forms(chosen, Inherited) == doc


@pytest.mark.slow
def test_every_guess_gets_a_name_and_one_line(lemma):
    new = ["heartbeats", "ceiling", "heard", "retired"]
    guesser = Guesser(Inherited.ir, Inherited.ir, new, [lemma])
    guesses = [*guesser.simple(), *guesser.with_partners(["acks"])]
    assert {each.kind for each in guesses} == {Kind.FACT, Kind.ANALOGY, Kind.GUARD}
    for guess in guesses:
        assert name_of(guess, Inherited).isidentifier()
        assert len(f'        """{docstring_of(guess, Inherited)}"""') <= 100
