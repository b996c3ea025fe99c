"""`play`: each kind of line passes and fails when it should, and says why."""

import json
import runpy
import sys
from functools import partial
from pathlib import Path

import pytest

from ionian import Scope, Trace, check, expect, play, refuses, violates
from ionian.cli.main import run as command
from ionian.errors import IonianError
from ionian.model_check.bounded.bmc import bmc
from ionian.proofs.paxos.properties.arguments import IGNORED_REPORT
from ionian.protocols import read_trace
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft

SCOPE = Scope(acceptor=3, ballot=2, value=2)
ALL_PROMISE = ("phase_1a(b=0)", "phase_1b(a=a1)", "phase_1b(a=a2)", "phase_1b(a=a3)")
PROPOSED = (*ALL_PROMISE, "phase_2a(v=v1, q={a2, a1})")
COUNTER = """
from ionian import *

class Node(Sort): pass
class Count(Ordered): pass

class Counter(Protocol):
    default_scope = Scope(node=2, count=3)
    owner: Node
    count: Count

    def init(self, first: Node) -> None:
        self.owner = first
        self.count = Count(0)

    @action
    def add(self, n: Node) -> None:
        require(n == self.owner)
        self.count = self.count + 1

    @invariant
    def small(self) -> bool:
        return self.count < 1

    @action_property
    def slow(self, after: Counter) -> bool:
        return after.count < 2
"""


def failure(*script, start=None, kind=AssertionError):
    with pytest.raises(kind) as caught:
        play(start or Paxos(SCOPE), *script)
    return " ".join(str(caught.value).split())


@pytest.fixture
def counter(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(tmp_path)
    Path("played_counter.py").write_text(COUNTER)
    yield __import__("played_counter").Counter
    del sys.modules["played_counter"]


def test_a_step_may_be_named_in_full_or_in_part():
    run = play(Paxos(SCOPE), *PROPOSED, "phase_2b(a=a1, m=Accept(value=v1))")
    assert type(run) is Trace
    assert str(run.steps[-1][0]) == "phase_2b(a=a1, m=Accept(ballot=0, value=v1))"
    assert play(Paxos(SCOPE), *(str(step) for step, _ in run.steps)) == run
    assert play(run.until(5), "phase_2b(a=a1, m.value=v1)") == run


def test_if_several_steps_fit_they_are_listed():
    text = failure(*ALL_PROMISE, "phase_2a(v=v1)")
    assert text.startswith("after 4 steps, 3 steps fit `phase_2a(v=v1)`")
    assert "a3 promises ballot 0" in text
    assert "phase_2a(b=0, v=v1, q={a2, a3})" in text


def test_if_none_fits_the_guard_or_the_other_steps_are_named():
    text = failure(*PROPOSED, "phase_2a(b=0, v=v2)")
    assert "spec/paxos.py" in text
    assert '(rule "one value per ballot"): m.ballot != b' in text
    text = failure(*PROPOSED, "phase_2b(m.value=v2)")
    assert "possible steps of phase_2b: phase_2b(a=a1, m=Accept(ballot=0, value=v1))" in text


@pytest.mark.parametrize(
    ("step", "message"),
    [
        ("phase_1c(b=0)", "Paxos has no action `phase_1c`; did you mean"),
        ("phase_1b(acceptor=a1)", "phase_1b has no parameter or field `acceptor`; it has a, m"),
        ("phase_1b(m.balot=0)", "did you mean `ballot`"),
        ("phase_1b(m=Accept(ballot=0))", "is no Prepare"),
        ("phase_1b(a=a4)", "this scope has no Acceptor `a4`; it has a1, a2, a3"),
        ("phase_1b(a1)", "`a1` has no name; write a=..., m=..."),
        ("phase_2a(q=a1)", "is no set"),
        ("phase_2a(q={a1, b2})", "no Acceptor `b2`"),
        ("phase_2a(q={a1, a2, a3})", "`q` must be a minimal quorum: {a1, a2}, {a1, a3}, {a2, a3}"),
        ("phase_2a(q={a1, a1})", "`q` must be a minimal quorum"),
        ("phase_1a(b=0, b=1)", "`b` is given twice"),
        ("phase_1b(m=Prepare(ballot=0), m.ballot=1)", "`m.ballot` is given twice"),
        ("phase_1a(b=0)phase_1a(b=1)", "write one step in each string"),
        ("a1 promises ballot 0", "write action(parameter=value, ...)"),
    ],
)
def test_a_misspelled_step_never_counts_as_refused(step, message):
    assert message in failure(refuses(step), kind=IonianError)
    assert message in failure(step, kind=IonianError)


def test_refuses():
    play(Paxos(SCOPE), refuses("phase_1b"), *PROPOSED, refuses("phase_2a", rule="one value"))
    assert "`phase_2b(a=a3)` is not refused" in failure(*PROPOSED, refuses("phase_2b(a=a3)"))
    text = failure(*PROPOSED, refuses("phase_2a(b=1)", rule="one value per ballot"))
    assert 'also refused without the rule "one value per ballot"' in text
    assert '(rule "promises from a quorum")' in text


def test_a_value_whose_spelling_is_not_checked_never_counts_as_refused():
    raft = Raft(Scope(node=2, term=1, index=1, value=1))
    line = refuses("handle_append_entries(m.entries=nothing)")
    assert "`nothing`, which may be a typo" in failure(line, start=raft, kind=IonianError)


@pytest.mark.slow
def test_expect():
    everyone = expect("all(max_bal[a] == 0 for a in Acceptor)")
    play(Paxos(SCOPE), *ALL_PROMISE, everyone, expect("not a_value_is_chosen"))
    assert "unknown name `al`" in failure(expect("max_bal[al] is None"), kind=IonianError)
    text = failure(*ALL_PROMISE[:2], everyone)
    assert "max_bal[a] = {a1: 0, a2: None, a3: None}" in text
    assert "It is 0" in failure(*ALL_PROMISE, expect("max_bal[a1]"))
    assert "expect('maxbal'): unknown name" in failure(expect("maxbal"), kind=IonianError)


def test_a_stored_scenario_is_a_script_and_its_violation_must_be_expected():
    broken = Paxos(IGNORED_REPORT.scope, without=(IGNORED_REPORT.without,))
    steps = IGNORED_REPORT.steps
    for script in (steps, [*steps, "phase_1a(b=0)"]):
        text = failure(*script, start=broken)
        assert text.startswith("after 12 steps, the run violates agreement")
        assert "At most one value is chosen" in text
        assert text.endswith('violates("agreement")')
    run = play(broken, *steps, violates("agreement"), "phase_1a(b=0)")
    assert run.violates == "agreement"
    assert len(play(run, "phase_1a(b=0)").steps) == 14
    assert "does not violate validity" in failure(*steps, violates("validity"), start=broken)
    assert "does not violate" in failure(*steps[:-1], violates("agreement"), start=broken)
    assert "did you mean" in failure(violates("agrement"), kind=IonianError)


def test_a_search_continues_from_a_scenario():
    broken = Paxos(SCOPE, without=(IGNORED_REPORT.without,))
    run = play(broken, *IGNORED_REPORT.steps[:-2])
    found = check(broken, start=run, engine="interpreter")
    assert found.property == "agreement"
    assert run.states[-1] in found.trace.states


@pytest.mark.parametrize("search", [check, partial(bmc, depth=1)])
def test_a_search_starts_only_from_a_run_that_its_protocol_allows(search):
    run = play(Paxos(SCOPE, without=(IGNORED_REPORT.without,)), *IGNORED_REPORT.steps[:-2])
    for protocol, message in (
        (Paxos(SCOPE), "`start`: step .* is not a step of the protocol"),
        (Paxos(SCOPE.replace(acceptor=2)), r"is a run of paxos at Scope\(acceptor=3"),
        (Raft(), "is a run of paxos at .*, which raft at .* does not allow"),
    ):
        with pytest.raises(IonianError, match=message):
            search(protocol, start=run)


def test_a_larger_scope_continues_a_run():
    run, larger = play(Paxos(SCOPE), *PROPOSED), Paxos(SCOPE.replace(ballot=3))
    found = check(larger, start=run, engine="interpreter", max_depth=1)
    assert (found.trace, found.distinct_states > 1) == (None, True)


def test_a_run_that_violates_nothing_is_not_printed_as_a_test(tmp_path, capsys):
    play(Paxos(SCOPE), *PROPOSED, save=tmp_path / "run.json")
    assert command(["replay", str(tmp_path / "run.json"), "--as-test"]) == 2
    assert "a test would assert nothing" in capsys.readouterr().err


def test_a_failing_run_is_saved(tmp_path):
    with pytest.raises(AssertionError):
        play(Paxos(SCOPE), *ALL_PROMISE, "phase_2b", save=tmp_path / "run.itf.json")
    _, saved = read_trace(str(tmp_path / "run.itf.json"))
    assert saved == play(Paxos(SCOPE), *ALL_PROMISE)


def test_initial_states_and_the_bounds_of_the_scope(counter):
    assert "init(first=n1) init(first=n2)" in failure("add", start=counter, kind=IonianError)
    assert "violates small" in failure("init(first=n2)", "add", start=counter)
    run = play(counter, "init(first=n2)", "add", violates("small"))
    assert "violates slow" in failure("add", start=run)
    assert "only the scope refuses" in failure("add", violates("slow"), refuses("add"), start=run)
    assert "only the first line" in failure("init", start=run, kind=IonianError)
    assert "put * before" in failure(["add"], start=run, kind=IonianError)


def test_a_counterexample_is_printed_as_a_test_that_passes_until_the_fix(counter, capsys):
    options = ["--engine", "interpreter", "--property", "slow", "--itf", "run.itf.json"]
    assert command(["check", "played_counter.py", *options]) == 1
    capsys.readouterr()
    assert command(["replay", "run.itf.json", "--as-test"]) == 0
    Path("test_bug.py").write_text(capsys.readouterr().out)
    runpy.run_path("test_bug.py")["test_slow"]()
    Path("played_counter.py").write_text(COUNTER.replace("(n == self.owner)", "(self.count < 1)"))
    with pytest.raises(AssertionError, match=r"`add\(n=n1\)` is not possible"):
        runpy.run_path("test_bug.py")["test_slow"]()


@pytest.mark.parametrize("line", [expect("1 == 2"), refuses("phase_1a"), violates("agreement")])
def test_a_line_cannot_be_asserted_outside_a_script(line):
    with pytest.raises(IonianError, match="check nothing by themselves"):
        assert line


@pytest.fixture
def saved(tmp_path, monkeypatch, capsys):
    """Writes a spec, and saves a counterexample as `run.json`."""
    monkeypatch.chdir(tmp_path)

    def save(file, text=COUNTER, options=("--property", "slow")):
        Path(file).parent.mkdir(exist_ok=True)
        Path(file).write_text(text)
        assert (
            command(["check", file, "--engine", "interpreter", "--itf", "run.json", *options]) == 1
        )
        capsys.readouterr()

    return save


def run_printed_test(capsys, file="test_bug.py"):
    assert command(["replay", "run.json", "--as-test"]) == 0
    Path(file).write_text(capsys.readouterr().out, encoding="utf-8")
    (test,) = (each for name, each in runpy.run_path(file).items() if name.startswith("test_"))
    test()


@pytest.mark.parametrize("file", ["my-lock.py", "2pl.py", "token.py", "it's here/lock.py"])
def test_a_printed_test_loads_any_file(file, saved, capsys):
    saved(file)
    run_printed_test(capsys)
    run_printed_test(capsys, str(Path(file).with_name("test_beside.py")))


def test_a_printed_test_prefers_the_spec_beside_it(saved, tmp_path, capsys, monkeypatch):
    saved("lock.py")
    run_printed_test(capsys)
    (tmp_path / "other").mkdir()
    monkeypatch.chdir(tmp_path / "other")
    Path("lock.py").write_text("raise SystemExit")
    runpy.run_path(str(tmp_path / "test_bug.py"))["test_slow"]()


@pytest.mark.parametrize(
    "text",
    [
        COUNTER + "print('not Python')\n",
        COUNTER.replace("Counter", "play"),
        COUNTER.replace("Node", "Pass").replace("node=2,", '**{"pass": 2},'),
    ],
    ids=["prints", "name of a function", "keyword"],
)
def test_a_printed_test_runs_for_an_awkward_spec(text, saved, capsys):
    saved("awkward.py", text)
    Path("awkward.py").write_text(text + "# so that it is executed again\n")
    run_printed_test(capsys)


@pytest.mark.parametrize("name", ["a(): pass\nopen('marker', 'w')\ndef test_b", "small"])
def test_no_test_is_printed_for_a_run_that_replay_refuses(name, saved, capsys):
    saved("lock.py", COUNTER.replace("count=3", "count=4"))
    Path("lock.py").write_text(COUNTER.replace("def small", "def other"))
    document = json.loads(Path("run.json").read_text())
    document["#meta"]["ionian"]["property"] = name
    Path("run.json").write_text(json.dumps(document))
    assert command(["replay", "run.json", "--as-test"]) == 1
    printed = capsys.readouterr()
    assert (printed.out, "the run does not violate" in printed.err) == ("", True)


def test_a_printed_test_does_not_copy_the_quorums_of_the_file(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    play(
        Paxos(SCOPE, without=(IGNORED_REPORT.without,)),
        *IGNORED_REPORT.steps,
        violates("agreement"),
        save="run.json",
    )
    text = Path("run.json").read_text()
    Path("run.json").write_text(
        text.replace('"quorums": {}', '"quorums": {"acceptor": "weighted:1,1,1"}')
    )
    assert "weighted" in Path("run.json").read_text()
    run_printed_test(capsys)


def test_a_printed_test_has_the_rules_and_the_quorums(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    options = "--acceptors 2 --ballots 1 --quorums explicit:1 --engine interpreter --itf run.json"
    assert command(["check", "paxos", "--without", "one value", *options.split()]) == 1
    capsys.readouterr()
    assert command(["replay", "run.json", "--as-test"]) == 0
    names = {}
    exec(capsys.readouterr().out, names)
    names["test_agreement"]()
