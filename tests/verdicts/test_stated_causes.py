"""A report states a cause or a coverage as a fact only if a check has established it."""

import time

import pytest

from ionian.cli.shared.internal_error import report_internal_error
from ionian.errors import InternalError
from ionian.explorer.address import Address
from ionian.explorer.search import Search
from ionian.model_check.bounded import induction
from ionian.model_check.shared.loading.specs import find_protocol
from tests.verdicts.test_sums import BY_KEY

EVEN = """
from __future__ import annotations
from ionian import *

class Level(Ordered): pass

class Even(Protocol):
    default_scope = Scope(level=5)
    level: Level

    def init(self) -> None:
        self.level = Level(0)

    @action
    def jump(self) -> None:
        self.level = self.level + 2

    @invariant
    def skips_three(self) -> bool:
        return self.level != 3
"""


def test_induct_calls_a_state_unreachable_only_after_a_whole_search(ionian, load_spec, monkeypatch):
    command = f"induct {load_spec(EVEN).__file__}"
    assert "no violation found; add an invariant that excludes state 0" in ionian(command)[1]

    def stopped(*_):
        return induction.Outcome(stopped="memory limit of 1 GB"), False

    monkeypatch.setattr(induction._Attempt, "_searched", stopped)
    status, text = ionian(command)
    assert (status, "It is not known whether state 0 is reachable" in text) == (3, True)
    assert "no violation found if state 0 is unreachable, add an invariant" in text


def explorers_answer(protocol):
    search = Search(protocol, Address.of(protocol))
    try:
        while search.ended is None:
            time.sleep(0.05)
            search.update()
        return search.ended
    finally:
        search.cancel()


@pytest.mark.slow
def test_the_explorer_rules_out_no_violation_after_an_inconclusive_search(changed, load_spec):
    whole = explorers_answer(load_spec(EVEN).Even())
    assert whole.message.startswith("No safety property can break from here.")
    chain = find_protocol(f"{changed('sum_chain.py', BY_KEY)}:ChainProof")
    assert explorers_answer(chain()).message.startswith("The search is inconclusive: answers_are")


@pytest.mark.parametrize(
    ("error", "words"),
    [(InternalError("x"), "This is a bug"), (PermissionError("x"), "This is probably a bug")],
)
def test_only_a_failed_self_check_is_surely_a_bug(error, words, capsys):
    report_internal_error(error)
    assert words in capsys.readouterr().err


@pytest.mark.parametrize(("name", "is_shipped"), [("raft", True), ("specs", False)])
def test_not_each_folder_in_impl_is_an_implementation(name, is_shipped, ionian, tmp_path):
    (folder := tmp_path / "impl" / name).mkdir(parents=True)
    status, text = ionian(f"check {folder}")
    assert (status, "is an implementation" in text) == (2, is_shipped)
