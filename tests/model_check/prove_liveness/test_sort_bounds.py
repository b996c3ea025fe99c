"""At the last element of a sort, a fair step with `x + 1` would prove anything."""

import pytest

from ionian import SpecError
from ionian.model_check.prove.preparation.provable import check_provable
from tests.model_check.prove_liveness.fair_locks import proof_of

LOCK = """
from ionian import *

class Client(Ordered): pass
class Time(Ordered): pass

class Lock(Protocol):
    default_scope = Scope(client=3)
    weakly_fair = ("grant(c)",)
    served: Set[Client]

    def init(self) -> None:
        self.served = Set()

    @action
    def grant(self, c: Client) -> None:
        if any(c < d for d in Client):  # the last client starves
            self.served |= {c}

    @eventually
    def is_served(self, c: Client) -> bool: return c in self.served

class Proof(Lock):
    seen: History[Client]

    def init(self) -> None:
        super().init()
        self.seen = Client(0)

    @action
    def grant(self, c: Client) -> None:
        super().grant(c)
        self.seen = c + 1

    @stage(Lock.is_served, by=Lock.grant)
    def has_it(self, c: Client) -> bool: return c in self.served
"""

COUNTER = """
from ionian import *

class Count(Ordered): pass

class Proof(Protocol):
    default_scope = Scope(count=3)
    weakly_fair = ("up",)
    x: Count
    done: bool

    def init(self) -> None:
        self.x = Count(0)
        self.done = False

    @action
    def up(self) -> None: self.x += 1

    @action
    def finish(self) -> None: self.done = True

    @leads_to
    def ends(self) -> tuple[bool, bool]: return all(c <= self.x for c in Count), self.done

    @stage(ends, by=up)
    def is_done(self) -> bool: return self.done
"""


@pytest.mark.parametrize("bases", ["(Lock)", "(Lock, variant=True)"])
def test_an_added_sum_cannot_hide_a_starving_client(bases, load_spec):
    assert proof_of(load_spec(LOCK.replace("(Lock)", bases)).Proof).verdict == "violated"


def test_a_sum_in_a_plain_variable_of_a_proof_is_refused(load_spec):
    with pytest.raises(SpecError, match="`seen` could hide a step"):
        proof_of(load_spec(LOCK.replace("History[Client]", "Client")).Proof)
    variant = LOCK.replace("History[Client]", "Client").replace("(Lock)", "(Lock, variant=True)")
    for followed in (LOCK, variant):
        check_provable(load_spec(followed).Proof)


def test_history_may_count_in_its_own_sort_and_the_verdict_names_all_assumptions(load_spec):
    text = LOCK.replace("c < d", "c <= d").replace("= c + 1", "+= 1")
    text = text.replace("History[Client]", "History[Time]").replace("Client(0)", "Time(0)")
    text += "    default_scope = Scope(client=2, time=4)\n    rests_on = ('clocks agree',)\n"
    found = proof_of(load_spec(text).Proof)
    assert found.verdict == "proved"
    assert any(c.what.endswith("; Time is unbounded; clocks agree") for c in found.caveats)


def test_a_start_that_needs_a_last_element_is_empty(load_spec):
    found = proof_of(load_spec(COUNTER).Proof)
    assert found.verdict == "inconclusive"
    assert any("needs the last element" in caveat.fix for caveat in found.caveats)


def test_the_room_beyond_a_sort_offers_no_step(load_spec, monkeypatch):
    """Z3 alone must see that no client follows the last one."""
    monkeypatch.setattr("ionian.model_check.prove_liveness.proof._sample", lambda *_: None)
    text = LOCK.replace("c: Client) -> None", "c: Client, d: Client) -> None")
    text = text.replace("super().grant(c)", "super().grant(c, d)")
    text = text.replace("if any(c < d for d in Client):", "require(GUARD)\n        if True:")
    for guard, is_open in (("d == c + 1 - 1", False), ("d == c + 1 + 1 - 1", True)):
        assert bool(proof_of(load_spec(text.replace("GUARD", guard)).Proof).open) == is_open
