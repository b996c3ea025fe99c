"""The exported files have the formulas that Z3 gets, with comments and the spec's names."""

import re
from functools import cache
from pathlib import Path

import pytest
import z3

from ionian.cli.main import run
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.proof import prove
from ionian.model_check.prove.proof_obligations.obligations import UNTOUCHED
from ionian.model_check.prove.smt_lib.query_files import IMPOSSIBLE, QueryFiles
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover
from ionian.proofs import find_proof
from ionian.proofs.chapters.elections import Stage7
from tests.model_check.prove.smt_lib.same_formulas import answer_of_z3, asserts_exactly

pytestmark = pytest.mark.usefixtures("brief_cross_check")

ROOT = Path(__file__).parents[4]
ELECTIONS = f"{ROOT}/proofs/chapters/elections.py"
KINDS = "Axiom|Lemma|Guards?|Branch|Bound|Definition|Fact|Negated goal"


def formulas_of(prover, file):
    """What the prover builds for a file's query, in the order of the file."""
    encoding = prover.encoding
    if file.obligation.lemma == IMPOSSIBLE:
        return [*encoding.axioms, *encoding.impossible[file.obligation.action][file.path].facts]
    query = encoding.queries(file.obligation)[file.path]
    if query is UNTOUCHED or query.is_arithmetic:
        return [query.goal]
    ordered = [*encoding.axioms, *map(prover.known, file.lemmas), *query.facts, query.goal]
    assert ids_of(ordered) == ids_of(prover.formulas(query, file.lemmas))
    return ordered


def ids_of(formulas):
    return {formula.get_id() for formula in formulas}


def assert_readable(text):
    code = re.sub(r"(?m)^;.*", "", text)
    assert not re.search(r"[!$?]", code)
    assert text.startswith("; Claim: ")
    commented = re.findall(rf"(?m)^; (?:{KINDS})\b.*\n(?:;.*\n)*\(assert", text)
    assert len(commented) == code.count("(assert")


@pytest.mark.slow
def test_each_file_has_the_formulas_that_z3_has_refuted(monkeypatch):
    refuted = []
    original = Prover._ask

    def watching(self, solver, formulas, seconds, tracked=()):
        answer = original(self, solver, formulas, seconds, tracked)
        if answer == z3.unsat and not tracked:
            refuted.append(formulas)
        return answer

    monkeypatch.setattr(Prover, "_ask", watching)
    proof = prove(lambda: Stage7, jobs=IN_THIS_PROCESS)
    prover = Prover(Stage7, frozenset(), Limits())
    files = list(QueryFiles(Stage7).of_all(proof.outcomes))
    assert len(files) == 49
    for file in files:
        formulas = formulas_of(prover, file)
        assert asserts_exactly(file.text, formulas), file.name
        if not z3.is_false(formulas[-1]):
            assert any(ids_of(asked) <= ids_of(formulas) for asked in refuted), file.name
        assert_readable(file.text)


def proof_case(name, every, *marks, actions=()):
    return pytest.param(name, every, actions, marks=marks, id=f"{name}-{every}")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "every", "actions"),
    [
        proof_case("paxos", 2),
        proof_case("raft", 23, actions=("handle_request_vote", "append_entries")),
        proof_case("raft", 3, pytest.mark.long),
        proof_case("multi-paxos", 1, pytest.mark.long),
        proof_case("deployed-raft", 23, pytest.mark.long),
        proof_case("durable-raft", 23, pytest.mark.long),
        proof_case("examples/protocols/byzantine_broadcast.py", 1),
        proof_case("examples/protocols/token_ring.py", 1),
        proof_case("examples/protocols/leader_leases_proof.py", 1, pytest.mark.long),
        proof_case("examples/protocols/register_proof.py", 1, pytest.mark.long),
        proof_case("examples/protocols/termination_proof.py", 1, pytest.mark.long),
    ],
)
def test_all_kinds_of_query_are_written_faithfully(spec, every, actions, monkeypatch):
    """The supports are arbitrary, so this needs no proof."""
    monkeypatch.chdir(ROOT)
    protocol = provable_part(lambda: find_proof(spec))
    queries = QueryFiles(protocol)
    prover = Prover(protocol, frozenset(), Limits())
    if "token_ring" in spec:
        # Z3 simplifies its counts, and then orders the operands of an `or` differently each time.
        queries.encoding.queries = cache(queries.encoding.queries)
        prover.encoding = queries.encoding
    chosen = [each for each in prover.encoding.obligations if each.action in actions or not actions]
    chosen = chosen[::-every]
    outcomes = (Discharge(each, "unsat", 0, (prover.everything(each)[-3:],)) for each in chosen)
    files = 0
    written_paths = 0
    for file in queries.of_all(outcomes):
        assert asserts_exactly(file.text, formulas_of(prover, file)), file.name
        assert_readable(file.text)
        if file.obligation.lemma == IMPOSSIBLE:
            assert answer_of_z3(file.text) == "unsat"
            written_paths += 1
        files += 1
    assert files > 5
    impossible = prover.encoding.impossible  # it is filled as the actions are encoded
    exported = {each.action for each in chosen}
    assert written_paths == sum(len(impossible.get(action, ())) for action in exported)


@pytest.fixture
def folder(tmp_path):
    return tmp_path / "queries"


def export(folder, stage="Stage7", *options):
    return run(["prove", f"{ELECTIONS}:{stage}", "--workers", "1", "--smt", str(folder), *options])


def texts_in(folder):
    return {file.name: file.read_text(encoding="utf-8") for file in folder.iterdir()}


@pytest.mark.slow
def test_the_files_of_a_proof(folder, monkeypatch, tmp_path, capsys):
    monkeypatch.delenv("IONIAN_OBLIGATION_CACHE", raising=False)
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    assert export(folder) == export(tmp_path / "again") == 0
    assert "42 from the cache" in capsys.readouterr().out
    texts = texts_in(folder)
    assert texts_in(tmp_path / "again") == texts

    index = texts.pop("index.md")
    assert sorted(re.findall(r"\]\((.*?)\)", index)) == sorted(texts)
    assert "hold for any cluster size" in index
    assert "Assumed: any two quorums of Node intersect." in index

    vote = " ".join(texts["handle_request_vote.one_vote_per_term.0.smt2"].split())
    source = Path(ELECTIONS).read_text(encoding="utf-8").splitlines()
    line = int(re.search(r"elections.py:(\d+): n != m.candidate \(assert \(not \(= n m\.", vote)[1])
    assert "n != m.candidate" in source[line - 1]
    assert "m in self.vote_requests (assert (vote_requests m.term m.candidate))" in vote

    win = texts["become_leader.election_safety.0.smt2"]
    assert answer_of_z3(win) == "unsat"
    assert 'Guard of the rule "leader needs a majority of votes"' in win
    for name in ("one_vote_per_term", "leaders_were_elected", "counted_votes_were_cast"):
        (lemma,) = (each for each in win.split("\n\n") if each.startswith(f"; Lemma {name}:"))
        assert answer_of_z3(win.replace(lemma, "")) == "sat"


def test_an_open_proof_exports_its_open_queries_and_leaves_no_outdated_one(folder):
    folder.mkdir()
    older = "(set-logic ALL)\n; benchmark generated from python API\n(assert false)\n"
    reopened, outdated, mine = "become_leader.election_safety.0", "gone.lemma.0", "my-copy"
    for name in (reopened, outdated, mine):
        (folder / f"{name}.smt2").write_text(older)
    (folder / "index.md").write_text("mine")
    assert export(folder, "Stage1") == 3
    solver = z3.Solver(ctx=z3.Context())
    solver.from_file(str(folder / f"{reopened}.smt2"))
    assert solver.check() == z3.sat
    assert not (folder / f"{outdated}.smt2").exists()
    assert (folder / "index.md").read_text() == "mine"
    index = " ".join((folder / "index-of-queries.md").read_text().split())
    assert "Z3 did not prove all of these queries" in index
    assert f"not part of this proof: {mine}.smt2." in index
    assert f"| become_leader | **open**: [{reopened}.smt2]" in index


def test_a_folder_that_cannot_be_made_is_refused_before_the_proof(tmp_path, capsys):
    (tmp_path / "file").touch()
    assert export(tmp_path / "file" / "queries") == 2
    printed = capsys.readouterr()
    assert "cannot be written" in printed.err
    assert not printed.out
