"""Bugs in the stages around the checker. Each hides a violation, unless the pipeline notices.

The audit is off, and the loops run under CPython, as in `test_mutants.py`.
"""

from dataclasses import replace

import pytest

from ionian import Scope, check, refine
from ionian.cli.main import run
from ionian.model_check.explore import pipeline
from ionian.model_check.explore.choose import entries
from ionian.model_check.explore.common.stages import Certified, ClosedSet
from ionian.model_check.explore.confirm import stage as confirm
from ionian.model_check.explore.confirm.violations import Confirmation
from ionian.model_check.explore.prepare import decided_properties
from ionian.model_check.explore.prepare import stage as prepare
from ionian.model_check.prove.on_demand import prover
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.verdicts.verdict import Bounds, EngineError
from ionian.spec.abstract.replicated_log import ReplicatedLog
from ionian.spec.raft import Raft
from tests.model_check.explore.prepare.reduction.test_decided_properties import ASKED, HEARD
from tests.model_check.explore.prepare.reduction.test_observed_messages import STEPS
from tests.model_check.explore.search.boxes.random_clusters import action, claim, cluster
from tests.model_check.explore.search.boxes.test_box_mutants import mutate

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:overflow")]

STILL = claim("invariant", "still", "all(self.round[n] == 0 for n in Node)")
ABSURD = claim("invariant", "absurd", "self.done and not self.done")
SILENT = "all(Ask(n, Round(0)) in self.asks for n in Node if self.round[n] > 0)"
FINISH = action("finish", "n: Node", ["self.round[n] > 0"], ["self.done = True"])
SPECS = {
    "invariant": cluster(*STEPS, STILL, claim("constraint", "never", "False")),
    "history": cluster(
        *STEPS, FINISH, claim("action_property", "stays", "after.done == self.done")
    ).replace("done: bool", "done: History[bool]"),
    "demand": cluster(*STEPS, claim("invariant", "silent", SILENT)),
    # `implied` follows from `absurd`, which was not requested.
    "assumption": cluster(*STEPS, ABSURD, claim("invariant", "implied", SILENT)),
}
OPTIONS = "return Entry(name, search, options,"
MUTANTS = {
    "prepare forgets action properties": (
        "history",
        prepare.evaluated,
        "if p.name in names or",
        'if (p.name in names and p.kind != "action_property") or',
    ),
    "prepare ignores all history": (
        "history",
        prepare.ignored_history,
        ", *evaluated(protocol, options))",
        ")",
    ),
    "prepare checks no property": (
        "invariant",
        prepare.prepare,
        "ignored=ignored,",
        "ignored=ignored, properties=(),",
    ),
    "prepare adds a constraint": (
        "invariant",
        prepare.prepare,
        "ignored=ignored,",
        'ignored=ignored, constraints=("never",),',
    ),
    "prepare shrinks the scope": (
        "invariant",
        prepare.prepare,
        "    ignored = ",
        "    protocol = type(protocol)(protocol.scope.replace(round=1))\n    ignored = ",
    ),
    "prepare accepts each wanted property": (
        "demand",
        decided_properties._decide,
        "    task = ",
        "    return Decided(tuple(p.name for p in wanted))\n    task = ",
    ),
    "prepare lets the solver assume what nobody checks": (
        "assumption",
        decided_properties._decide,
        "    task = ",
        "    return Decided(prover(protocol, wanted, protocol.ir.safety_properties))\n    task = ",
    ),
    "choose checks no property": (
        "invariant",
        entries.entry_of,
        OPTIONS,
        "return Entry(name, search, replace(options, properties=()),",
    ),
    "choose drops an action": (
        "invariant",
        entries.entry_of,
        "    protocol = ",
        "    from ionian.model_check.explore.common.ir_copies import with_ir\n"
        "    spec = prepared.protocol.ir\n"
        "    smaller = with_ir(prepared.protocol, replace(spec, actions=spec.actions[1:]))\n"
        "    prepared = replace(prepared, protocol=smaller)\n"
        "    protocol = ",
    ),
}


@pytest.fixture(autouse=True)
def only_the_certificate(monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    monkeypatch.setattr(entries, "replace", replace, raising=False)  # for the mutants
    monkeypatch.setattr(prepare, "is_affordable", lambda *_: False)


def result_of(case, load_spec):
    """The result of the check. None if it ends with an internal error."""
    properties = ("implied",) if case == "assumption" else None
    try:
        return check(
            load_spec(SPECS[case]).Cluster, cover=True, prover=prover, properties=properties
        )
    except EngineError:
        return None


@pytest.mark.parametrize("case", SPECS)
def test_each_spec_is_violated(case, load_spec):
    assert result_of(case, load_spec).verdict == "violated"


@pytest.mark.parametrize("name", MUTANTS)
def test_prepare_and_choose(name, load_spec, monkeypatch):
    case, *mutation = MUTANTS[name]
    mutate(monkeypatch, *mutation)
    result = result_of(case, load_spec)
    assert result is None or (result.fallbacks and not result.certified)


@pytest.mark.parametrize("ending", [ClosedSet, Certified])
def test_a_search_cannot_certify_itself(ending, load_spec, monkeypatch):
    right = pipeline.search

    def search(*given):
        closed = right(*given)
        closed.outcome.certified = True
        return ending(closed.outcome, closed.audit, closed.certificate)

    monkeypatch.setattr(pipeline, "search", search)
    spec = load_spec(cluster(*STEPS, claim("invariant", "true", "True"))).Cluster
    assert not check(spec, cover=True, certify=False).certified


def test_confirm_loses_the_counterexample(load_spec, monkeypatch):
    monkeypatch.setattr(confirm, "replayed", lambda *_: Confirmation())
    assert result_of("invariant", load_spec) is None


def test_confirm_cannot_certify_or_prove(load_spec, monkeypatch):
    right = pipeline.confirm
    monkeypatch.setattr(
        pipeline, "confirm", lambda *given: replace(right(*given), certified=True, proved=("true",))
    )
    spec = load_spec(cluster(*STEPS, claim("invariant", "true", "True"))).Cluster
    result = check(spec, cover=True, certify=False)
    assert (result.certified, result.proved) == (False, ())


def test_confirm_cannot_widen_the_statement(load_spec, monkeypatch):
    right, spec = pipeline.confirm, load_spec(SPECS["invariant"]).Cluster
    larger = Origin.of(spec(Scope(node=3, round=3)))
    wider = {"origin": larger, "bounds": Bounds(), "properties": ("still", "more")}
    monkeypatch.setattr(pipeline, "confirm", lambda *given: replace(right(*given), **wider))
    result = check(spec, cover=True, constraints=("never",), properties=("still",))
    assert (result.origin.scope, result.properties) == (spec().scope, ("still",))
    assert result.bounds.constraints == ("never",)


def test_no_property_is_lost_when_history_overflows(load_spec, monkeypatch):
    count = action("count", "n: Node", [], ["self.done = self.done + 1"])
    claims = (
        claim("action_property", "low", "after.done < 5"),
        claim("witness", "w", "self.done > 0"),
    )
    text = cluster(*STEPS, count, *claims, claim("invariant", "true", "True"))
    text = text.replace("done: bool", "done: History[Round]").replace("done = False", "done = 0")
    spec = load_spec(text).Cluster
    assert check(spec, cover=True).verdict == "inconclusive"
    mutate(monkeypatch, *MUTANTS["prepare forgets action properties"][1:])
    with pytest.raises(EngineError, match="no search has checked `low`"):
        check(spec, cover=True)


@pytest.mark.parametrize("lost", ["refinement=None", "deadlock=False"])
def test_a_lost_mapping_or_deadlock_check_is_an_error(lost, load_spec, monkeypatch):
    wrong = f"return Entry(name, search, replace(options, {lost}),"
    mutate(monkeypatch, entries.entry_of, OPTIONS, wrong)
    tiny = Raft(Scope(node=1, term=1, index=1, value=1))
    function, arguments = (check, ()) if "deadlock" in lost else (refine, (ReplicatedLog,))
    with pytest.raises(EngineError, match="the search has left out"):
        function(tiny, *arguments, engine="interpreter")


def test_the_verdict_counts_certified_and_proved_properties(tmp_path, capsys):
    claims = [("asked", ASKED), ("heard", HEARD), ("true", "True")]
    text = cluster(*STEPS, *(claim("invariant", *each) for each in claims))
    (spec := tmp_path / "cluster.py").write_text(text)
    assert run(["check", str(spec), "--eager"]) == 0
    verdict = (
        "3 properties are true in every reachable state of this scope; 1 certified, 2 proved by Z3"
    )
    assert verdict in " ".join(capsys.readouterr().out.split())
