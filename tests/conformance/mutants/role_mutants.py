"""Mutants of `impl/paxos` that confuse the roles, or that leave a field stale.

They wrap only public methods, and change only public fields and messages.
"""

from dataclasses import replace
from functools import partial

from ionian.impl.paxos import Accepted, Acceptor, Nack, Phase, Proposer
from tests.conformance.mutants.injection import Replacement, keeping

_mutant = partial(Replacement, package="paxos")


def _votes_go_to(receivers):
    def instead(make_ready, machine):
        ready = make_ready(machine)
        messages = [
            replace(m, receiver=n)
            for m in ready.messages
            for n in (receivers(machine, m) if type(m) is Accepted else [m.receiver])
        ]
        return replace(ready, messages=[*dict.fromkeys(messages)])

    return instead


def _first_receivers(a, m):
    return vars(a).setdefault("receivers", (*a.config.learners, m.ballot.proposer))


def _counts_old_votes(step, machine, m):
    if isinstance(machine, Proposer) and type(m) is Accepted and machine.ballot:
        m = replace(m, ballot=machine.ballot)
    step(machine, m)


def _counts_one_ballot(step, machine, m):
    if (
        isinstance(machine, Acceptor | Proposer)
        or vars(machine).setdefault("b", m.ballot) == m.ballot
    ):
        step(machine, m)


def _always_backs_off(step, machine, m):
    step(machine, m)
    if type(m) is Nack and m.ballot == machine.ballot:
        machine.phase = Phase.BACKING_OFF


FIRST_RECEIVERS = _mutant(
    "an acceptor keeps the receivers of its first vote",
    "machine.Machine.ready",
    _votes_go_to(_first_receivers),
)
BY_CHECK = {
    "service": [FIRST_RECEIVERS],
    "all-learn": [
        _mutant(
            "votes go to the proposers instead of the learners",
            "machine.Machine.ready",
            _votes_go_to(lambda a, _: a.config.proposers),
        )
    ],
    "receivers": [
        _mutant(
            "votes also go to the acceptors",
            "machine.Machine.ready",
            _votes_go_to(lambda a, m: (*a.config.acceptors, m.receiver)),
        )
    ],
    "chosen": [
        _mutant("a late vote counts in the next ballot", "machine.Receiver.step", _counts_old_votes)
    ],
    "learns": [
        _mutant(
            "a learner counts only its first ballot", "machine.Receiver.step", _counts_one_ballot
        )
    ],
    "public-fields": [
        _mutant("a late refusal ends the phase DONE", "machine.Receiver.step", _always_backs_off),
        _mutant("only the first round is saved", "proposer.Proposer.tick", keeping("state")),
        _mutant(
            "a Ready lacks the state of a proposer",
            "machine.Machine.ready",
            lambda f, p: replace(f(p), state=None) if isinstance(p, Proposer) else f(p),
        ),
    ],
}
"""By the name of the check that finds them."""
