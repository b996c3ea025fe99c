"""Obligations as SMT-LIB scripts: complete, read back by Z3, and confirmed by a second solver."""

from itertools import islice

import pytest
import z3

from ionian.generate import second_solver
from ionian.generate.lemma_pages import supports
from ionian.generate.second_solver import STRATEGIES, ask, opinions, script
from ionian.model_check.prove.encoding.sorts import _enumeration
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.proofs.paxos.proof import PaxosProof
from ionian.proofs.paxos.voting.proof import VotingProof
from ionian.proofs.raft.proof import RaftProof
from tests.second_solver import require_cvc5


def read_back(text: str) -> z3.CheckSatResult:
    solver = z3.Solver()
    solver.set("timeout", 10_000)
    solver.from_string(text)
    return solver.check()


@pytest.mark.slow
@pytest.mark.parametrize(("proof", "action"), [(PaxosProof, None), (RaftProof, "client_request")])
def test_each_query_is_a_complete_script_that_z3_refutes(proof, action):
    """All of Paxos, and one action of Raft, which has enumerations and sequences too."""
    prover, known = Prover(proof, frozenset(), Limits()), supports(proof)
    for obligation in (o for o in prover.encoding.obligations if action in (None, o.action)):
        for query, support in zip(
            prover.encoding.queries(obligation), known[obligation], strict=True
        ):
            assert read_back(script(prover, query, support)) == z3.unsat


def test_two_enumerations_with_one_name_are_read_back():
    for members in (("IDLE", "BUSY"), ("IDLE", "BUSY", "DOWN")):
        sort, (idle, busy, *_) = _enumeration("SharedName", members)
        solver = z3.Solver()
        solver.add(z3.Const("x", sort) == idle, z3.Const("x", sort) == busy)
        assert read_back(solver.to_smt2()) == z3.unsat


def test_a_support_that_does_not_suffice_is_not_refuted():
    """Without its lemmas an obligation has a model: the file says what it says, not
    just `unsat`.
    """
    prover = Prover(PaxosProof, frozenset(), Limits())
    obligation = Obligation("phase_2b", "votes_bind")
    (query,) = prover.encoding.queries(obligation)
    assert read_back(script(prover, query, ())) == z3.sat
    assert read_back(script(prover, query, supports(PaxosProof)[obligation][0])) == z3.unsat


@pytest.mark.slow
@pytest.mark.parametrize(
    "protocol",
    [
        VotingProof,
        *(pytest.param(each, marks=pytest.mark.long) for each in (PaxosProof, RaftProof)),
    ],
)
def test_the_second_solver_confirms(protocol):
    """cvc5 refutes every query, too."""
    require_cvc5()
    assert {
        (o.obligation, o.path): o.answer for o in opinions(protocol) if o.answer != "unsat"
    } == {}


def test_the_second_solver_finds_a_model_where_lemmas_are_missing():
    require_cvc5()
    prover = Prover(PaxosProof, frozenset(), Limits())
    obligation = Obligation("phase_2b", "votes_bind")
    (query,) = prover.encoding.queries(obligation)
    assert ask(script(prover, query, ()), STRATEGIES[0], 10.0) == "sat"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "proofs"),
    [([], 4), (["--deployed"], 1), pytest.param(["--durable"], 1, marks=pytest.mark.long)],
)
def test_the_command_renews_only_its_rows(options, proofs, tmp_path, monkeypatch):
    """With two queries of each proof."""
    require_cvc5()
    stored = second_solver.PAGE.read_text()
    page = tmp_path / "page.md"
    page.write_text(stored)
    monkeypatch.setattr(second_solver, "PAGE", page)
    monkeypatch.setattr(second_solver, "opinions", lambda proof: islice(opinions(proof), 2))
    second_solver.main(options, standalone_mode=False)
    lines = zip(stored.splitlines(), page.read_text().splitlines(), strict=True)
    assert ["| 2 | 2 | 0 | 0 |" in new for old, new in lines if old != new] == [True] * proofs


def test_the_page_names_the_effort_for_each_query():
    page = " ".join(second_solver.PAGE.read_text(encoding="utf-8").split())
    assert f"up to {len(STRATEGIES)} settings of cvc5" in page
    assert f"for {second_solver.SECONDS:g} s each" in page
