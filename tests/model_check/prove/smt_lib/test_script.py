"""Generated formulas keep their meaning when they are printed, whatever their names are."""

import random

import pytest
import z3

from ionian.generate.second_solver import ask
from ionian.model_check.prove.smt_lib.script import Assertion, ScriptWriter, Section
from ionian.model_check.prove.smt_lib.symbols import Meanings
from ionian.model_check.prove.smt_lib.terms import Reader
from ionian.spec.abstract.consensus import Consensus
from tests.model_check.prove.smt_lib.same_formulas import asserts_exactly
from tests.second_solver import require_cvc5
from tests.seeds import shifted

NAMES = (
    *(
        "x",
        "x!1",
        "x!2",
        "x_2",
        "part",
        "x.term",
        "x!",
        "größe",
        "choice",
        "a b",
        "a|b",
        "1st",
        ".x",
    ),
    *("and", "let", "select", "store", "exp", "set.card", "seq.len", "tuple", "bvadd", "_", "is"),
)
SORTS = ("Node", "Set", "String", "Table", "Kind!kind", "Kind_kind", "Größe")


def script_of(formulas, comment="", table=None):
    reader = Reader()
    assertions = [Assertion(reader.read(each), comment, table or {}) for each in formulas]
    writer = ScriptWriter(Meanings(Consensus.ir))
    return writer.script([comment], [Section("All", assertions)], table or {})


class Generator:
    """Few names for many sorts, so that symbols clash and variables shadow each other."""

    def __init__(self, seed):
        self.chance = random.Random(seed)
        context = z3.Context()
        self.names = self.chance.sample(NAMES, 4)
        colour, self.members = z3.EnumSort("Colour", ["RED", "select", "x"], context)
        self.sorts = [z3.DeclareSort(name, context) for name in self.chance.sample(SORTS, 2)]
        self.truth = z3.BoolSort(context)
        self.number = z3.IntSort(context)
        self.colour = colour
        self.sorts += [self.truth, self.number, colour]
        self.made = []

    def constant(self, sort):
        return z3.Const(self.chance.choice(self.names), sort)

    def term(self, sort, depth):
        chance = self.chance
        earlier = [each for each in self.made if each.sort() == sort]
        if earlier and chance.random() < 0.3:
            return chance.choice(earlier[-4:])
        self.made.append(self._new(sort, depth - 1) if depth else self.constant(sort))
        return self.made[-1]

    def _new(self, sort, depth):
        chance = self.chance
        other = chance.choice(self.sorts)

        def several(least):
            return [self.term(sort, depth) for _ in range(chance.randint(least, 3))]

        forms = [
            lambda: z3.Function(chance.choice(self.names), other, sort)(self.term(other, depth)),
            lambda: z3.If(*(self.term(each, depth) for each in (self.truth, sort, sort))),
        ]
        if sort == self.truth:
            bound = [self.constant(chance.choice(self.sorts)) for _ in range(chance.randint(1, 2))]
            forms += [
                lambda: chance.choice((z3.And, z3.Or))(several(1)),
                lambda: z3.Not(self.term(sort, depth)),
                lambda: self.term(other, depth) == self.term(other, depth),
                lambda: z3.ForAll(bound, self.term(sort, depth)),
                lambda: z3.Exists(bound, self.term(sort, depth)),
            ]
        if sort == self.number:
            forms += [lambda: z3.Sum(several(1)), lambda: sort.cast(chance.randint(-2, 2))]
        if sort == self.colour:
            forms.append(lambda: chance.choice(self.members))
        return chance.choice(forms)()


def generated(seed):
    generator = Generator(seed)
    formulas = [generator.term(generator.truth, 1 + seed % 7) for _ in range(3)]
    table = {name: (generator.chance.choice(NAMES),) for name in ("x!1", "x!2")}
    return formulas, script_of(formulas, table=table)


@pytest.mark.slow
def test_a_script_has_the_formulas_that_it_was_given():
    texts = []
    for seed in map(shifted, range(120)):
        formulas, text = generated(seed)
        assert asserts_exactly(text, formulas), seed
        texts.append(text)
    assert any("(let" in text for text in texts)


@pytest.mark.slow
def test_cvc5_reads_such_scripts():
    require_cvc5()
    for seed in map(shifted, range(60)):
        _, text = generated(seed)
        assert ask(text.replace("(check-sat)", "(assert false)(check-sat)"), (), 10) == "unsat"


def test_the_comparison_sees_a_captured_variable():
    x, y = z3.Bools("x y")
    assert asserts_exactly(
        "(declare-const a Bool)(assert (forall ((b Bool)) (or a b)))", [z3.ForAll([y], z3.Or(x, y))]
    )
    assert not asserts_exactly(
        "(declare-const a Bool)(assert (forall ((a Bool)) (or a a)))", [z3.ForAll([y], z3.Or(x, y))]
    )


def test_a_text_does_not_double_with_each_use_of_a_part():
    formula = z3.Bool("start")
    for number in range(40):
        formula = z3.If(z3.Bool(f"test{number}"), formula, z3.Not(formula))
    text = script_of([formula])
    assert len(text) < 20_000
    assert asserts_exactly(text, [formula])


def test_no_comment_becomes_a_command():
    formula = z3.Bool("p")
    text = script_of([formula], comment="one\n(assert false)\r(assert false)\x0c\x1b[2J")
    assert asserts_exactly(text, [formula])
    assert "\x1b" not in text
