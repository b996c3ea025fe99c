"""`to_json()` has only built-in types. Strict encoders, such as msgspec, refuse a subclass."""

from dataclasses import replace

import pytest

from ionian import Scope, check, prove, refine
from ionian.checks.check_spec import check_spec
from ionian.checks.request import CheckRequest
from ionian.model_check.checking.default_check import search_plan
from ionian.model_check.checking.scope_plan import ScopePlan
from ionian.model_check.explore.common.stages import Cause
from ionian.model_check.explore.confirm.result import Fallback
from ionian.model_check.histories import MODELS, check_history, read_history
from ionian.platforms.reasons import LackOfMemory
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.voting import Voting
from ionian.spec.paxos import Paxos


def other_types(value):
    if type(value) is dict:
        return other_types([*value, *value.values()])
    if type(value) is list:
        return set().union(*map(other_types, value))
    return {type(value)} - {str, int, float, bool, type(None)}


def test_a_search_that_has_reached_its_memory_limit():
    settings = {"engine": "interpreter", "max_memory": 1}
    stopped = check(Paxos, **settings)
    for result in (
        stopped,
        replace(stopped, fallbacks=(Fallback("boxes", Cause.METHOD, stopped.stopped),)),
        check_spec(CheckRequest(spec=Paxos, protocol=Paxos(), has_sizes=False, settings=settings)),
        refine(Paxos, Voting, engine="interpreter", max_memory=1),
    ):
        assert result.to_json()["stopped"].startswith("memory limit")
        assert other_types(result.to_json()) == set()


def test_a_further_scope_that_has_reached_it():
    first = check(Consensus, engine="interpreter")
    results = iter([first, replace(first, stopped=LackOfMemory("memory limit"))])
    plan = ScopePlan((Scope(value=3), Scope(value=4)))
    found = search_plan(Consensus(), plan, lambda _: next(results))
    assert found.verdict == "inconclusive"
    assert other_types([caveat.to_json() for caveat in found.caveats]) == set()


def test_a_history_whose_first_value_has_many_digits(tmp_path):
    file = tmp_path / "history.edn"
    file.write_text(
        "{:process 0, :type :invoke, :f :read, :value nil}\n"
        "{:process 0, :type :ok, :f :read, :value 0.12345678901234567890123}\n"
    )
    model = MODELS["register"]
    result = check_history(read_history(file, None, model), model, existing_data=True)
    assert result.to_json()["first_values"][0]["value"] == 0.12345678901234568
    assert other_types(result.to_json()) == set()


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_a_proof_whose_solver_has_lacked_memory():
    proof = prove(Consensus).proof
    outcome = replace(proof.outcomes[0], reason=LackOfMemory("out of memory"))
    found = replace(proof, outcomes=[outcome]).to_json()
    assert found["obligations"][0]["reason"] == "out of memory"
    assert other_types(found) == set()
