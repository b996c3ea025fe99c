"""A proof that is ended and continued has the outcome of one that runs through."""

import random
from contextlib import suppress

import pytest

from ionian.checks import proof
from ionian.checks.listener import Listener
from ionian.model_check.prove.solving.prover import Prover
from ionian.spec.paxos import Paxos
from tests.ionian.checks.lone_proof import proof_of
from tests.ionian.checks.proved_locks import LOCK, WEAK_LEMMA, WRONG_FOR_THREE

pytestmark = pytest.mark.slow
OPEN_INVARIANT = f"""{LOCK}
    @invariant
    def nobody_waits_inside(self) -> bool:
        return all(n not in self.waiting for n in self.inside)
"""


class Ended(Exception):
    pass


class EndingAfter(Listener):
    def __init__(self, count):
        self.count = count

    def task(self, text):
        if int(text.partition(": ")[2].split()[0]) > self.count:
            raise Ended


@pytest.fixture
def attempt(tmp_path_factory, monkeypatch):
    """Prove a spec, and return the outcome with the obligations that were encoded."""
    monkeypatch.delenv("IONIAN_OBLIGATION_CACHE")
    monkeypatch.setattr(proof, "_BATCH", 1)
    work_on, encoded = Prover.work_on, []

    def counted(self, job, *others, **options):
        encoded.append(job)
        return work_on(self, job, *others, **options)

    monkeypatch.setattr(Prover, "work_on", counted)

    def finish(spec, listener=None):
        encoded.clear()
        return proof_of(spec, listener, in_this_process=True), len(encoded)

    def outcome(spec, ended_after=None):
        monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path_factory.mktemp("cache")))
        if ended_after is not None:
            with suppress(Ended):
                finish(spec, EndingAfter(ended_after))
        return finish(spec)

    return outcome


@pytest.mark.parametrize("text", [LOCK, WEAK_LEMMA, WRONG_FOR_THREE, OPEN_INVARIANT], ids=len)
def test_the_outcome_does_not_depend_on_where_the_first_attempt_ends(text, attempt, load_spec):
    spec = load_spec(text).Lock
    plain, count = attempt(spec)
    for cut in random.Random(0).sample(range(count), 4):
        assert attempt(spec, cut)[0] == plain


def test_the_second_attempt_encodes_only_the_rest(attempt):
    plain, count = attempt(Paxos)
    continued, rest = attempt(Paxos, count - 3)
    assert plain.is_proved
    assert continued == plain
    assert 0 < rest < count / 2
