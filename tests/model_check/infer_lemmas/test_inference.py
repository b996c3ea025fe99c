"""`prove --suggest`: from a spec without lemmas to PROVED, and never to a wrong PROVED."""

import inspect
import itertools
import os
import re
import subprocess
import sys
import time
from pathlib import Path
from types import SimpleNamespace

import pytest

from ionian.cli.main import run
from ionian.model_check.infer_lemmas import inference, plans, stages
from ionian.model_check.infer_lemmas.inference import infer
from ionian.model_check.infer_lemmas.lemmas import Draft, Lemma
from ionian.model_check.infer_lemmas.scopes.sizes import first_scopes
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.platforms import deadline
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft

FOLDER = Path(__file__).parents[3] / "benchmarks" / "inference"
PROTOCOLS = sorted((FOLDER / "protocols").glob("*.py"))
QUICK = ("client_server", "ticket_lock", "sharded_store_no_lost_keys")
LOCK = (
    (FOLDER / "textbook" / "lock_server.py")
    .read_text(encoding="utf-8")
    .partition("\n\nclass Proof")[0]
)
PATIENT = 3_000  # seconds of the clock, on a busy machine

HALVES = """
from ionian import *

class Node(Sort): ...
class Round(Ordered): ...

class Halves(Protocol):
    default_scope = Scope(node=2, round=4)
    now: Round
    odd: bool
    asked: Set[Node]
    served: Set[Node]
    thanked: Set[Node]

    def init(self) -> None:
        self.now = Round(0)
        self.odd = False
        self.asked = Set()
        self.served = Set()
        self.thanked = Set()

    @action
    def up(self) -> None:
        self.now = self.now + 1
        self.odd = not self.odd

    @action
    def down(self) -> None:
        require(self.now > Round(0))
        self.now = self.now - 1
        self.odd = not self.odd

    @action
    def ask(self, n: Node) -> None:
        self.asked |= {n}

    @action
    def serve(self, n: Node) -> None:
        require(n in self.asked)
        self.served |= {n}

    @action
    def thank(self, n: Node) -> None:
        require(n in self.served)
        self.thanked |= {n}

    @invariant
    def thanks_follow_questions(self) -> bool:
        return self.thanked <= self.asked

    @invariant
    def zero_is_even(self) -> bool:
        return self.now > Round(0) or not self.odd
"""


def suggested(capsys, path, *options):
    status = run(["prove", str(path), "--suggest", *options])
    return status, capsys.readouterr().out


def pasted(report):
    return "".join(
        re.findall(r"^(?:    .*)?\n", report.partition("subclass:\n")[2], flags=re.MULTILINE)
    )


@pytest.mark.slow
def test_a_lock_service_goes_from_spec_to_proved(tmp_path, capsys):
    (tmp_path / "lock.py").write_text(LOCK)
    assert run(["prove", str(tmp_path / "lock.py"), "--workers", "1"]) == 3
    capsys.readouterr()
    status, report = suggested(capsys, tmp_path / "lock.py")
    assert status == 0
    assert "PROVED  the properties hold for any number of nodes\n" in report
    assert 1 <= report.count("@lemma") <= 7
    assert max(map(len, report.splitlines())) <= 80
    (tmp_path / "pasted.py").write_text(LOCK + pasted(report))
    assert run(["prove", str(tmp_path / "pasted.py"), "--workers", "1"]) == 0
    assert "The proof needs no further lemma." in suggested(capsys, tmp_path / "pasted.py")[1]


@pytest.mark.slow
@pytest.mark.parametrize("spec", ["toy_consensus.py:ToyConsensus", "commit_with_crashes.py:Commit"])
@pytest.mark.usefixtures("brief_cross_check")
def test_textbook_specs_are_proved(spec):
    found = infer(find_protocol(str(FOLDER / "textbook" / spec)), max_seconds=PATIENT)
    assert found.verdict == "proved"
    assert 1 <= len(found.draft.lemmas) <= 6


@pytest.mark.slow
@pytest.mark.parametrize(
    "path",
    [
        pytest.param(p, id=p.stem, marks=[] if p.stem in QUICK else pytest.mark.long)
        for p in PROTOCOLS
    ],
)
@pytest.mark.usefixtures("brief_cross_check")
def test_protocols_of_the_field_are_proved(path):
    found = infer(find_protocol(str(path)), max_seconds=PATIENT)
    assert found.verdict == "proved"
    assert found.draft.lemmas


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        "termination",
        *(pytest.param(n, marks=pytest.mark.long) for n in ("fenced_lock", "register")),
    ],
)
@pytest.mark.usefixtures("brief_cross_check")
def test_examples_are_proved(name):
    spec = find_protocol(str(FOLDER.parents[1] / "examples" / "protocols" / f"{name}.py"))
    assert infer(spec, max_seconds=PATIENT).verdict == "proved"


@pytest.mark.long
def test_paxos_is_proved_without_a_given_lemma():
    found = infer(Paxos, max_seconds=PATIENT)
    assert found.verdict == "proved"
    assert {"agreement", "validity", "stability", "voting"} <= {
        o.obligation.lemma for o in found.proof.outcomes
    }


def test_a_wrong_spec_gets_its_run(tmp_path, capsys):
    (tmp_path / "lock.py").write_text(
        LOCK.replace("self.free and n in self.asked", "n in self.asked")
    )
    status, report = suggested(capsys, tmp_path / "lock.py")
    assert status == 1
    assert "VIOLATED  mutex after 6 steps" in report
    assert "@lemma" not in report


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_a_failed_search_prints_what_it_has_proved(tmp_path, capsys):
    # No formula of orders says that `odd` alternates.
    (tmp_path / "halves.py").write_text(HALVES)
    status, report = suggested(capsys, tmp_path / "halves.py", "--max-time", str(PATIENT))
    assert status == 3
    assert re.search(r'"found".\n.*\n *return all.n in self.asked for n in self.served', report)
    assert re.search(r"^open: down does not preserve \w+$", report, flags=re.MULTILINE)
    assert "NOT PROVED  still open: zero_is_even\n" in report


@pytest.mark.slow
@pytest.mark.parametrize("text", ["False", "all(not self.free for n in self.granted)"])
def test_the_search_is_not_trusted(load_spec, monkeypatch, text):
    spec = load_spec(LOCK).LockServer
    monkeypatch.setattr(inference, "LEVELS", [1])
    monkeypatch.setattr(plans, "larger_scopes", lambda _: [])
    monkeypatch.setattr(
        stages, "draft_of", lambda *_: Draft(spec, (Lemma("wrong", text),), (), ("lemma",))
    )
    found = infer(spec)
    assert (found.verdict, found.open, found.draft.lemmas) == ("not_proved", ("mutex",), ())


def test_a_limit_leaves_the_proof_open(tmp_path, capsys):
    (tmp_path / "lock.py").write_text(LOCK)
    status, report = suggested(capsys, tmp_path / "lock.py", "--max-time", "0.000001")
    assert status == 3
    assert "the time is up; allow more with --max-time" in report


def test_the_last_proof_ends_at_the_limit(tmp_path, monkeypatch):
    def show(text):
        if text.startswith("proving the lemmas"):
            monkeypatch.setattr(deadline, "time", SimpleNamespace(monotonic=lambda: next(later)))

    later = itertools.count(time.monotonic() + 2 * PATIENT, PATIENT * 2)
    (tmp_path / "lock.py").write_text(LOCK)
    spec = find_protocol(str(tmp_path / "lock.py"))
    found = infer(spec, max_seconds=PATIENT, progress=show)
    assert (found.verdict, found.open) == ("not_proved", ("mutex",))
    assert found.stopped == "the time is up; allow more with --max-time"
    assert {lemma.topic for lemma in found.attempt.lemmas} == {"unproved"}
    assert found.obligation.result == "unknown"


def test_a_limit_covers_the_candidates(tmp_path, capsys):
    path = tmp_path / "lock.py"
    path.write_text(LOCK)
    status, report = suggested(capsys, path, "--candidates", str(path), "--max-time", "0.000001")
    assert status == 3
    assert "the time is up; allow more with --max-time" in report


@pytest.mark.slow
def test_an_interrupted_search_ends_in_good_order(load_spec):
    def interrupt(text):
        if text.endswith("3 candidates"):
            raise KeyboardInterrupt

    found = infer(load_spec(LOCK).LockServer, progress=interrupt)
    assert (found.verdict, found.stopped, found.open) == ("not_proved", "interrupted", ("mutex",))
    assert "unproved" in {lemma.topic for lemma in found.attempt.lemmas}
    assert found.obligation.result == "sat"


def test_a_spec_without_an_initial_state_is_not_proved(load_spec):
    spec = load_spec(
        LOCK.replace(
            "def init(self) -> None:", "def init(self, n: Node) -> None:\n        require(n != n)"
        )
    ).LockServer
    assert infer(spec).verdict != "proved"


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_a_guess_that_is_not_enough_joins_the_search(load_spec):
    module = load_spec(
        LOCK
        + """

class Guesses(LockServer):
    @lemma("guess")
    def taken(self) -> bool:
        return not self.free or self.granted | self.holders | self.released == Set()

    @lemma("guess")
    def wrong(self) -> bool:
        return self.free
"""
    )
    found = infer(module.LockServer, module.Guesses)
    assert found.verdict == "proved"
    assert "(self.granted | self.holders) | self.released == Set()" in found.draft.body


@pytest.mark.slow
def test_the_lemmas_do_not_depend_on_hashes(load_spec):
    file = inspect.getfile(load_spec(LOCK).LockServer)
    command = [sys.executable, "-m", "ionian", "prove", file, "--suggest"]
    runs = [
        subprocess.run(
            command,
            env=os.environ | {"PYTHONHASHSEED": seed},
            capture_output=True,
            text=True,
            check=True,
        )
        for seed in "12"
    ]
    assert "@lemma" in pasted(runs[0].stdout)
    assert pasted(runs[0].stdout) == pasted(runs[1].stdout)


def test_raft_is_too_large_for_the_search():
    assert first_scopes(Paxos)
    assert not first_scopes(Raft)


def test_a_time_limit_needs_the_search(capsys):
    assert run(["prove", "paxos", "--max-time", "5"]) == 2
    assert "--max-time needs --suggest" in capsys.readouterr().err
