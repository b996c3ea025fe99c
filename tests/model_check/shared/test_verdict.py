"""What the results of all engines have in common: the keys of `--json`, and the exit status for a
verdict.
"""

import json
from collections.abc import Callable

import pytest

from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.induction import induct
from ionian.model_check.checking.check import check
from ionian.model_check.checking.refine import refine
from ionian.model_check.shared.verdicts.verdict import EngineResult, worst_status
from ionian.model_check.simulation.simulate import simulate
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.voting import Voting
from ionian.spec.language import Protocol, Scope

ORIGIN = "caveats spec scope quorums without verdict stopped seconds"
BROKEN = Consensus(Scope(value=2), without=("choose only once",))
SMALL = Voting(Scope(acceptor=1, ballot=1, value=1))


@pytest.mark.parametrize(
    ("run", "protocol", "keys"),
    [
        pytest.param(
            lambda protocol: check(protocol, engine="interpreter"),
            BROKEN,
            "ignored unfair vacuous needs_history proved scope_ends endless_ends "
            "engine symmetry eager bounds properties distinct_states generated_states depth "
            "compile_seconds memory collision_chance"
            " property explanation trace coverage witnesses warnings search cover objection "
            "not_checked untested_rules unjudged hidden audited_states boxes loose no_boxes "
            "rounds no_rounds cross_checked "
            "diagrams no_diagrams depths_are_bounds "
            "certified certified_properties not_certified certify_seconds fallbacks found_by_walk",
            id="check",
        ),
        pytest.param(
            lambda protocol: refine(protocol, Consensus, engine="interpreter"),
            SMALL,
            "abstract mapping engine symmetry eager max_depth distinct_states transitions depth "
            "compile_seconds trace images ignored warnings"
            " cover objection hidden audited_states boxes loose no_boxes rounds no_rounds"
            " certified not_certified certify_seconds fallbacks cross_checked",
            id="refine",
        ),
        pytest.param(
            lambda protocol: simulate(protocol, engine="interpreter"),
            BROKEN,
            "engine seed walks steps distinct_states compile_seconds property explanation trace "
            "coverage witnesses"
            " taken never_taken never_reached warnings uniform properties not_checked objection "
            "audited_states",
            id="simulate",
        ),
        pytest.param(
            lambda protocol: bmc(protocol, 2),
            BROKEN,
            "engine max_depth depth bounds symmetry property explanation trace depth_seconds "
            "clauses properties not_checked cross_check objection",
            id="bmc",
        ),
        pytest.param(
            induct,
            BROKEN,
            "engine k goals counterexample_to_induction violation bounded not_checked "
            "cross_check objection",
            id="induct",
        ),
    ],
)
def test_the_keys_of_json_stay(
    run: Callable[[Protocol], EngineResult], protocol: Protocol, keys: str
) -> None:
    result = run(protocol)
    found = json.loads(json.dumps(result.to_json()))
    assert set(found) == {*ORIGIN.split(), *keys.split()}
    assert found["verdict"] == result.verdict == ("violated" if protocol is BROKEN else "holds")
    if "explanation" in found:
        assert set(found["explanation"]) == {
            "place",
            "conjunct",
            "conjunct_place",
            "given",
            "values",
        }


def test_the_worst_of_several_verdicts_decides_the_exit_status() -> None:
    assert [worst_status(statuses) for statuses in ({0}, {0, 3}, {0, 1, 3}, {0, 1, 2, 3})] == [
        0,
        3,
        1,
        2,
    ]
