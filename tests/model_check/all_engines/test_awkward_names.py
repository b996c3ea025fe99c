"""Any name will do, in every engine and report: the verdict and the statistics stay the same."""

import io
import re
import sys
from pathlib import Path

import numpy as np
import pytest
from rich.console import Console

from tests.tiers import long_except

sys.path.insert(0, str(Path(__file__).parent))
from awkward_names import CLASSES, ONLY_VARIABLES, WORDS

from ionian import Scope, SpecError, check
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.induction import induct
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.model_check.tla import export
from ionian.report.model_checking.check import print_result

SPEC = """
import enum
from ionian import *

class {sort}(Sort):
    pass

class {enumeration}(enum.Enum):
    {member} = 1
    SECOND = 2

@record
class {record}:
    {field}: {sort}
    shade: {enumeration}

class Example(Protocol):
    {messages}: Set[{record}]
    {table}: Map[{sort}, bool]
    {flag}: bool

    def init(self) -> None:
        self.{messages} = Set()
        self.{table} = Map({{{bound}: False for {bound} in {sort}}})
        self.{flag} = False

    def {helper}(self, {parameter}: {sort}) -> bool:
        {local} = self.{table}[{parameter}]
        return {local}

    @action
    def {action}(self, {parameter}: {sort}) -> None:
        self.{messages} |= {{{record}({field}={parameter}, shade={enumeration}.{member})}}

    @action
    def deliver(self, {parameter}: {record}) -> None:
        require({parameter} in self.{messages})
        self.{table}[{parameter}.{field}] = True
        self.{flag} = True

    @invariant
    def {invariant}(self) -> bool:
        return not self.{flag} or not all(self.{helper}({bound}) for {bound} in {sort})
"""
ROLES = (
    "messages",
    "table",
    "flag",
    "field",
    "helper",
    "action",
    "invariant",
    "parameter",
    "local",
    "bound",
)


def names_from(turn):
    """In as many turns as there are words, each word takes each role."""
    names = {role: WORDS[(turn + i) % len(WORDS)] for i, role in enumerate(ROLES)}
    free = [name for name in CLASSES if name not in names.values()]
    return names | {
        role: free[(turn + i) % len(free)]
        for i, role in enumerate(("sort", "enumeration", "record"))
    }


def assert_true_verdicts(names, load_spec):
    cls = load_spec(SPEC.format(**{"member": names["record"].strip("_"), **names})).Example
    cls.order = tuple(sort.cls for sort in cls.ir.sorts)
    protocol = cls(Scope(**dict.fromkeys(cls.scope_names(), 2)))
    results = [
        check(protocol, engine="interpreter"),
        check(protocol),
        check(protocol, symmetry=True),
    ]
    assert [result.distinct_states for result in results] == [9, 9, 6]
    results += [check(protocol, eager=True), check(protocol, cover=True)]
    assert [result.warnings for result in results] == [[]] * 5
    for result in (*results, bmc(protocol, 4)):
        assert (result.verdict, result.property) == ("violated", names["invariant"])
        assert result.to_json()["trace"]
    assert induct(protocol).goals[names["invariant"]][0] == "not inductive"
    print_result(Console(file=io.StringIO()), results[0])
    assert re.search("MODULE Example|TLA.*; rename", exported(protocol))
    if names["invariant"] == "defined":
        with pytest.raises(SpecError, match="reserved in proofs; rename"):
            check_provable(cls)
        return
    prover = Prover(cls, frozenset(), Limits())
    answers = [
        prover.discharge(Obligation(name, names["invariant"])).result
        for name in (names["action"], "deliver")
    ]
    assert answers == ["unsat", "sat"]


def exported(protocol):
    try:
        return export(protocol)[0]
    except SpecError as error:
        return error.message


@pytest.fixture(autouse=True)
def uncompiled(monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    with np.errstate(over="ignore"):
        yield


@pytest.mark.parametrize("turn", long_except((0, 1, 25), range(len(WORDS))))
def test_each_word_in_each_role(turn, load_spec):
    assert_true_verdicts(names_from(turn), load_spec)


@pytest.mark.parametrize("turn", range(0, len(ONLY_VARIABLES), 3))
def test_a_variable_may_have_the_name_of_a_method_of_every_protocol(turn, load_spec):
    variables = dict(zip(ROLES[:4], ONLY_VARIABLES[turn:], strict=False))
    assert_true_verdicts(names_from(turn) | variables, load_spec)


@pytest.mark.parametrize("role", ["table", "flag"])
def test_one_name_in_several_roles(role, load_spec):
    assert_true_verdicts(
        names_from(0) | dict.fromkeys((role, "field", "parameter", "bound", "member"), "same"),
        load_spec,
    )


ZERO = """
from ionian import *

class Term(Ordered):
    pass

class Example(Protocol):
    order = (Term,)
    Term_0: Term
    seen: bool

    def init(self, t: Term) -> None:
        self.Term_0 = t
        self.seen = False

    @action
    def look(self) -> None:
        self.seen = self.Term_0 != 0

    @invariant
    def unseen(self) -> bool:
        return not self.seen
"""


def test_a_variable_with_the_solvers_name_for_zero(load_spec):
    prover = Prover(load_spec(ZERO).Example, frozenset(), Limits())
    assert prover.discharge(Obligation("look", "unseen")).result == "sat"
