"""`from ionian import prove, lemma`: proofs in a user's tests."""

import inspect
import re
import subprocess
import sys
from pathlib import Path

import pytest

from ionian import (
    IonianError,
    Protocol,
    Scope,
    Set,
    Sort,
    SpecError,
    action,
    assert_proved,
    invariant,
    lemma,
    prove,
    require,
)
from ionian.model_check.prove.encoding import formulas
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.solving import processes
from ionian.model_check.prove.solving.prover import Limits
from tests.docs.test_references import API, table


class Client(Sort):
    """A client of the lock."""


class Lock(Protocol):
    """A server grants a lock."""

    default_scope = Scope(client=2)
    order = (Client,)
    free: bool
    holders: Set[Client]

    def init(self) -> None:
        self.free = True
        self.holders = Set()

    @action
    def acquire(self, c: Client) -> None:
        require(self.free, rule="wait")
        self.free = False
        self.holders |= {c}

    @action
    def release(self, c: Client) -> None:
        require(c in self.holders)
        self.free = True
        self.holders -= {c}

    @invariant
    def exclusion(self) -> bool:
        return all(c == d for c in self.holders for d in self.holders)


class LockProof(Lock):
    @lemma("lock")
    def nobody_holds_a_free_lock(self) -> bool:
        return not self.free or self.holders == Set()


class BrokenLock(LockProof):
    @action
    def steal(self, c: Client) -> None:
        self.free = False
        self.holders |= {c}


class Empty(LockProof, variant=True):
    def init(self) -> None:
        require(False)
        self.free = True
        self.holders = Set()


class Counting(Lock):
    @lemma("lock")
    def few_hold_it(self) -> bool:
        return len(self.holders) % 2 == 0


def test_a_class_of_the_tests_own_module_is_proved():
    result = assert_proved(LockProof)
    assert result
    assert (result.verdict, result.open, repr(result)) == ("proved", [], "<LockProof: proved>")
    assert any(each["states"] for each in result.to_json()["cross_check"]["searched"])
    assert "PROVED  the properties hold for any number of clients\n" in str(result)
    assert result.to_json()["verdict"] == "proved"


def test_a_missing_lemma_gives_a_false_result_that_names_the_step():
    result = prove(Lock)
    assert not result
    assert result.open == [Obligation("acquire", "exclusion")]
    assert repr(result) == "<Lock: not_proved; open: acquire/exclusion>"


@pytest.mark.parametrize(
    ("spec", "options", "verdict", "detail"),
    [
        (Lock, {}, "not proved", "Counterexample to induction"),
        (LockProof, {"without": "wait"}, "not proved", "without the rule: wait"),
        (LockProof, {"actions": ["release"]}, "partly proved", "no step of release breaks a lemma"),
        (BrokenLock, {}, "violated", "steal(c="),
    ],
)
def test_every_other_verdict_fails_with_the_report(spec, options, verdict, detail):
    with pytest.raises(AssertionError, match=f"^{spec.__name__}: {verdict}\n") as failure:
        assert_proved(spec, **options)
    assert detail in str(failure.value)


def test_one_lemma_is_proved_with_what_it_needs():
    result = assert_proved(LockProof, lemmas=("exclusion",))
    assert "checked: exclusion, and 1 lemma that this needs" in result.report


def test_the_gate_refuses_a_spec_without_an_initial_state():
    result = prove(Empty)
    assert (result.verdict, result.open) == ("inconclusive", [])
    assert "initial state" in repr(result)


def test_cpython_overrules_a_wrong_translation(monkeypatch):
    monkeypatch.setattr(formulas.Formulas, "holds", lambda *_: formulas.FALSE)
    result = prove(BrokenLock)
    assert (result.verdict, result.open) == ("violated", [])


def test_ctrl_c_ends_the_tests(monkeypatch):
    def interrupt(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(processes, "_work_on", interrupt)
    assert prove(LockProof).verdict == "inconclusive"
    with pytest.raises(KeyboardInterrupt):
        assert_proved(LockProof)


@pytest.mark.parametrize(
    ("spec", "options", "message"),
    [
        (LockProof(), {}, "so it takes a class; write prove(LockProof)"),
        ("paxos", {}, "takes a subclass of Protocol with its lemmas; got 'paxos'"),
        (Protocol, {}, "takes a subclass of Protocol"),
        (LockProof, {"timeout": float("nan")}, "`timeout` must be a number of seconds above 0"),
        (LockProof, {"seed": -1}, "`seed` must be a whole number from 0"),
        (LockProof, {"lemmas": [Lock.exclusion]}, "`lemmas` takes names"),
        (LockProof, {"lemmas": "exclusoin"}, "did you mean `exclusion`?"),
        (LockProof, {"without": ["luck"]}, "LockProof has no rule `luck`"),
    ],
)
def test_a_wrong_argument_is_named(spec, options, message):
    with pytest.raises(IonianError, match=re.escape(message)):
        prove(spec, **options)


def test_a_construct_without_an_unbounded_form_is_named_with_its_place():
    with pytest.raises(
        SpecError, match=r"test_proving.py:\d+:\d+: `prove` cannot translate .* for"
    ):
        prove(Counting)


def test_the_defaults_are_the_commands_and_the_page_names_what_exists():
    parameters = inspect.signature(prove).parameters
    assert Limits(parameters["timeout"].default, parameters["seed"].default) == Limits()
    first, *by_name = parameters
    assert f"`prove({first}, *, {', '.join(by_name)})`" in API
    fields = {
        name.removesuffix("()")
        for names, _ in table(API, "field of `ProofResult`")
        for name in names
    }
    assert fields <= set(dir(prove(Lock)))


@pytest.mark.slow
def test_a_star_import_does_not_load_the_solver():
    program = "from ionian import *; import sys; assert prove and 'z3' not in sys.modules"
    subprocess.run([sys.executable, "-c", program], check=True)


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["prepend", "importlib"])
def test_pytest_shows_the_counterexample_in_a_users_folder(mode, tmp_path):
    classes = "\n\n".join(map(inspect.getsource, (Client, Lock, LockProof)))
    tests = (
        "def test_good():\n    assert prove(LockProof)\n\ndef test_bad():\n"
        "    assert_proved(Lock)\n"
    )
    (tmp_path / "test_lock.py").write_text(f"from ionian import *\n\n{classes}\n\n{tests}")
    command = [sys.executable, "-m", "pytest", "-q", f"--import-mode={mode}"]
    out = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False).stdout
    assert "1 failed, 1 passed" in out
    assert "open: acquire does not preserve exclusion" in out
    assert Path(inspect.getfile(assert_proved)).name not in out
