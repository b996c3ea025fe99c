"""The shipped hints still apply, and no hint changes the verdict about a mutant."""

from dataclasses import replace
from functools import partial

import pytest

from ionian.checks.code_proofs import PROVABLE, subject_of
from ionian.generate import code_hints
from ionian.model_check.prove_code.paths.hints import Example, Fork
from ionian.model_check.prove_code.proving import hint_files
from ionian.model_check.prove_code.proving.hint_files import read_hints, shipped_file, text_of
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE
from ionian.model_check.prove_code.proving.trusted_files import trusted_files
from tests.model_check.prove_code.kinds_of_hints import hints_of, only_hints, verdict_with_any_hints
from tests.proofs.code.editing import prove_calls
from tests.proofs.code.test_mutants import CASES, INJECTED, LEFT_OPEN, WITH_FOUR_NODES

pytestmark = [pytest.mark.inside, pytest.mark.slow]
MIN_SHARE = 0.8
"""Of the hints that a proof needs, this share must be shipped."""
IN_CI = {"a vote is not saved", "a promise erases the vote", "a restart forgets the vote"}


@pytest.mark.parametrize(
    ("name", "calls"),
    [
        ("paxos", ["proposer, Promise", "acceptor, Accept"]),
        ("raft", ["RequestVote, not leading", "propose, leading"]),
        *[pytest.param(name, [], marks=pytest.mark.long) for name in PROVABLE],
    ],
)
def test_most_shipped_hints_still_apply(name, calls):
    shipped = set(read_hints(shipped_file(name)))
    with only_hints(shipped):
        needed = hints_of(prove_calls(name, *calls, nodes=ANY_SIZE))
    share = len(needed & shipped) / len(needed)
    assert share >= MIN_SHARE, f"run `python -m ionian.generate.code_hints {name}`"


@pytest.mark.parametrize("name", PROVABLE)
def test_a_shipped_file_is_sorted_whole_and_not_trusted(name):
    file, target = shipped_file(name), subject_of(name, 3)
    assert file.read_text() == text_of(set(read_hints(file)))
    assert file not in trusted_files(target.sources, target.package).values()


def test_the_command_drops_unused_hints_and_then_changes_nothing(monkeypatch):
    def prove_one_call(*_):
        with only_hints(file.read_bytes()):
            return prove_calls("paxos", "acceptor, Accept")

    unused = Fork("no", "such")
    with only_hints([unused]):
        file = hint_files.shipped_file("paxos")
        monkeypatch.setattr(code_hints, "shipped_file", lambda _: file)
        monkeypatch.setattr(code_hints, "prove_all", prove_one_call)
        monkeypatch.setattr(code_hints, "SIZES", [3])
        code_hints.main(["paxos"], standalone_mode=False)
        first = read_hints(file)
        code_hints.main(["paxos"], standalone_mode=False)
        assert read_hints(file) == first != []
    assert unused not in first


@pytest.mark.parametrize("wrong", [1, 10**30])
def test_a_false_example_still_leads_to_a_replay_of_the_path(wrong):
    def falsified(hint):
        if not isinstance(hint, Example):
            return hint
        return replace(hint, values=frozenset((name, wrong) for name, _ in hint.values))

    with only_hints(map(falsified, read_hints(shipped_file("raft")))):
        proof = prove_calls("raft", "time_passes, not leading", nodes=ANY_SIZE)
    assert [outcome.replays for outcome in proof.proved] == [1]
    assert Example in map(type, hints_of(proof))


def _case(package, call, name):
    marks = () if name in IN_CI else pytest.mark.long
    return pytest.param(package, call, name, id=name, marks=marks)


@pytest.mark.mutants
@pytest.mark.parametrize(("package", "call", "name"), [_case(*each) for each in CASES])
@pytest.mark.usefixtures("unshortened_counterexamples")
def test_no_hint_saves_a_mutant(package, call, name):
    (bug,) = [m for m in INJECTED if (m.package, m.name) == (package, name)]
    prove = partial(prove_calls, package, call, nodes=4 if name in WITH_FOUR_NODES else bug.nodes)
    with bug.in_place():
        verdict = verdict_with_any_hints(prove, stale=read_hints(shipped_file(package)))
    assert verdict == ("inconclusive" if name in LEFT_OPEN else "refuted")
