"""What a verdict says about its certificate."""

import json

import pytest

from ionian import Scope, check, refine
from ionian.cli.main import run
from ionian.model_check.explore.certify.checker.checking import Checker
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.common.contract import Save, Stopped
from ionian.model_check.explore.native.generating.actions import ActionTranslator
from ionian.model_check.explore.search.boxes.program import BoxProgram
from ionian.model_check.explore.search.covering import certificate
from ionian.spec.abstract.replicated_log import ReplicatedLog
from ionian.spec.raft import Raft
from tests.model_check.explore.prepare.reduction import test_generated_invariants as generated
from tests.model_check.explore.prepare.reduction.test_observed_messages import PAIRS, STEPS
from tests.model_check.explore.search.boxes.random_clusters import Truth, action, claim, cluster
from tests.model_check.explore.search.boxes.small_clusters import CASES, SWITCH, TICK, safe
from tests.model_check.explore.search.boxes.test_box_mutants import mutate


@pytest.fixture
def election(load_spec):
    return load_spec(CASES["election"]).Cluster()


@pytest.mark.parametrize(
    "options",
    [{"boxes": True}, {"cover": True}, {"eager": True}, {"eager": True, "engine": "interpreter"}],
    ids=str,
)
def test_each_search_that_drops_messages_is_certified(options, election):
    result = check(election, **options)
    assert (result.verdict, result.certified, result.warnings) == ("holds", True, [])


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ("--eager", "of this scope; certified"),
        ("--eager --no-certify", "not certified: --no-certify"),
        ("--no-deadlock", ""),
        ("--no-deadlock --no-certify", ""),
    ],
)
def test_the_report(options, words, tmp_path, capsys):
    (spec := tmp_path / "election.py").write_text(CASES["election"])
    command = ["check", str(spec), *options.split()]
    assert run(command) == 0
    text = " ".join(capsys.readouterr().out.split()).partition("HOLDS")[2]
    assert words in text if words else "certif" not in text
    assert run([*command, "--json", str(tmp_path / "result.json")]) == 0
    assert json.loads((tmp_path / "result.json").read_text())["certified"] is (options == "--eager")


@pytest.mark.slow
@pytest.mark.parametrize("reduction", ["boxes", "eager"])
def test_a_saved_search_is_certified_unless_it_is_resumed(reduction, load_spec, tmp_path):
    once = action(
        "ask",
        "n: Node",
        ["not self.on[n]"],
        ["self.on[n] = True", "self.asks |= {Ask(n, self.round[n])}"],
    )
    text = cluster(TICK, once, *STEPS[2:], safe(f"all(x == y {PAIRS} if x.node == y.node)"))
    protocol, folder = load_spec(text).Cluster(), tmp_path / "search"
    for save in (None, Save(folder)):
        result = check(protocol, save=save, **{reduction: True})
        assert (result.certified, result.fallbacks) == (True, ())
    resumed = check(protocol, save=Save(folder, resume=True), **{reduction: True})
    assert (resumed.verdict, resumed.certified) == ("holds", False)
    assert "resumed" in resumed.not_certified


def test_a_constraint_bounds_the_certificate(load_spec):
    bound = claim("constraint", "early", "not any(self.on[n] for n in Node)")
    spec = load_spec(cluster(SWITCH, bound, safe("not all(self.on[n] for n in Node)"))).Cluster
    assert check(spec, cover=True, constraints=("early",)).certified


def raising(error):
    def fail(*_):
        raise error

    return fail


@pytest.mark.slow
def test_after_rejections_only_a_search_with_all_messages_holds(election, monkeypatch):
    monkeypatch.setattr(Checker, "run", raising(Rejected("it is wrong")))
    result = check(election, boxes=True)
    assert (result.verdict, result.eager, result.certified) == ("holds", False, False)
    tried = [fallback.search for fallback in result.fallbacks]
    assert tried == ["boxes", "boxes with dead messages", "covering with dead messages"]


@pytest.mark.parametrize("error", [Stopped("time limit of 1 s"), KeyboardInterrupt, MemoryError])
def test_an_unfinished_check_is_inconclusive(error, election, monkeypatch):
    monkeypatch.setattr(Checker, "run", raising(error))
    result = check(election, boxes=True)
    assert (result.verdict, result.certified) == ("inconclusive", False)
    assert "certification did not finish" in result.so_far()


def test_beyond_a_limit_of_the_checker_the_verdict_is_not_certified(election, monkeypatch):
    monkeypatch.setattr(certificate, "MAX_MESSAGES", 2)
    result = check(election, cover=True)
    assert (result.verdict, result.certified) == ("holds", False)
    assert "not certified: the spec sends more than 2" in " ".join(map(str, result.caveats))


@pytest.mark.slow
def test_the_refinement_mapping_is_certified(load_spec, monkeypatch):
    scope = Scope(node=2, term=1, index=1, value=1)
    assert refine(Raft(scope), ReplicatedLog, boxes=True).certified
    forget = action("forget", "n: Node", [], ["self.committed = Seq.empty(Index)"])
    spec = load_spec(f"from ionian.spec.raft import *\nclass Forgetful(Raft):{forget}").Forgetful
    mutate(monkeypatch, BoxProgram._probed, "self.protocol.ir.refinements", "()")
    result = refine(spec(scope), ReplicatedLog, boxes=True)
    assert result.verdict == "violated"
    assert "one of its steps violates" in result.warnings[0]


def test_the_audit_tests_the_generated_code_that_the_checker_trusts(load_spec, monkeypatch):
    monkeypatch.setattr(ActionTranslator, "_Store", lambda *_: None)
    result = check(load_spec(CASES["pair"]).Cluster, boxes=True)
    assert result.verdict == "violated"
    assert "compiled code and CPython take different steps" in result.warnings[0]


@pytest.mark.long
@pytest.mark.parametrize("seed", range(12))
def test_true_invariants_over_messages_are_certified_at_once(seed, load_spec):
    protocols = (
        generated.protocol_with([text], load_spec) for text in generated.generated(seed, 200)
    )
    protocol = next(each for each in protocols if not Truth(each, 10_000).is_violated)
    for reduction in ("boxes", "cover"):
        result = check(protocol, symmetry=True, **{reduction: True})
        assert (result.certified, result.fallbacks) == (True, ())
