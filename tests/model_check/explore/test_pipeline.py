"""The list of searches, the fallback to the next entry, and the result that is built once."""

from dataclasses import replace

import pytest

from ionian import Result, check, refine
from ionian.model_check.explore import pipeline
from ionian.model_check.explore.choose.stage import choose
from ionian.model_check.explore.common.contract import Options, Save
from ionian.model_check.explore.common.stages import Cause, Failure, Request, Unsuited
from ionian.model_check.explore.prepare.stage import prepare
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.voting import Voting
from ionian.spec.language import Scope
from tests.model_check.explore.search.boxes import small_clusters as small
from tests.model_check.explore.search.boxes.random_clusters import claim, cluster

BOXES = Options(eager=True, cover=True, boxes=True)


@pytest.fixture
def election(load_spec):
    return load_spec(small.CASES["election"]).Cluster()


def tried(protocol, options, *causes):
    """The searches that run if one after the other fails for these causes."""
    failures, names = [], []
    for entry in choose(prepare(Request(protocol, options))):
        if entry.may_follow(failures):
            names.append(entry.name + " eager" * (entry.options.eager and not entry.options.cover))
            if len(failures) == len(causes):
                break
            failures.append(Failure(entry, Unsuited(causes[len(failures)], "a reason")))
    return ", ".join(names)


@pytest.mark.parametrize(
    ("causes", "names"),
    [
        ([], "boxes"),
        ([Cause.METHOD, Cause.STUTTER], "boxes, covering, breadth-first"),
        ([Cause.REJECTED] * 3, "boxes, covering, breadth-first"),
        ([Cause.NOT_COMPILABLE, Cause.REJECTED], "boxes, interpreter eager, interpreter"),
        ([Cause.STUTTER, Cause.NOT_COMPILABLE], "boxes, breadth-first, interpreter"),
        ([Cause.AUDIT, Cause.METHOD], "boxes, interpreter"),
    ],
)
def test_a_failure_skips_the_searches_that_would_repeat_it(causes, names, election):
    assert tried(election, BOXES, *causes) == names


def test_a_saved_search_has_no_covering_and_no_interpreter(election, tmp_path):
    saved = replace(BOXES, save=Save(tmp_path / "saved"))
    names = tried(election, saved, Cause.METHOD, Cause.NOT_COMPILABLE)
    assert names == "boxes, breadth-first eager"


def reject(monkeypatch, condition):
    def certify(obligations, entry, closed):
        rejection = Unsuited(Cause.REJECTED, "it is not closed", f"{entry.name} was rejected")
        return rejection if condition(entry) else closed

    monkeypatch.setattr(pipeline, "certify", certify)


@pytest.mark.slow
def test_a_rejected_set_leads_to_fewer_reductions_and_is_recorded(election, monkeypatch):
    reject(monkeypatch, lambda entry: entry.options.eager)
    result = check(election, boxes=True)
    assert (result.verdict, result.eager, result.boxes) == ("holds", False, False)
    names = ("boxes", "boxes with dead messages", "covering with dead messages")
    assert result.warnings == [f"{name} was rejected" for name in names]
    assert result.to_json()["fallbacks"] == [
        {"search": name, "cause": "rejected", "reason": "it is not closed"} for name in names
    ]


def test_there_is_no_verdict_if_every_set_is_rejected(election, monkeypatch):
    reject(monkeypatch, lambda _: True)
    with pytest.raises(EngineError, match="no search gives a verdict: it is not closed"):
        check(election, engine="interpreter", eager=True)


def test_no_result_changes_after_it_is_built(load_spec, monkeypatch):
    def set_once(result, name, value):
        assert name not in vars(result)
        vars(result)[name] = value

    monkeypatch.setattr(Result, "__setattr__", set_once)
    spec = load_spec(cluster(small.SWITCH, claim("eventually", "ends", "self.done"))).Cluster
    assert check(spec, engine="interpreter", symmetry=True).property == "ends"
    assert refine(Voting(Scope(acceptor=2, ballot=1, value=1)), Consensus, engine="interpreter")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "unused"),
    [
        ({}, "--symmetry --eager --cover --boxes"),
        ({"symmetry": True, "cover": True}, "--boxes"),
        ({"max_depth": 5}, "--symmetry"),
        ({"engine": "interpreter"}, "--symmetry --eager"),
        ({"symmetry": True, "properties": ("deadlock",)}, ""),
    ],
)
def test_a_stopped_search_names_the_unused_reductions(options, unused, election):
    result = check(election, max_memory=1, **options)
    assert result.verdict == "inconclusive"
    assert [name for caveat in result.caveats for name in caveat.names] == unused.split()


def test_reductions_that_do_not_apply_are_not_named(load_spec):
    spec = load_spec(cluster(small.TICK, small.safe("True"), sort="Ordered")).Cluster
    result = check(spec, engine="interpreter", max_memory=1)
    assert (result.verdict, result.unused_reductions) == ("inconclusive", ())
