"""Lets the proof take a learner whose `votes` has only a set of senders for each key.

The proof's learner keeps `(value, senders)` for each of any number of ballots, so no copy can go
through its dict. The student's handler gets an object that translates each access instead. That
object is code under proof, and a use that it lacks cannot be proved. It has no branches, because
the proof demands that each branch is reached.
"""

from collections import defaultdict
from contextlib import AbstractContextManager, nullcontext
from typing import Any
from unittest.mock import patch

from ionian.conformance.labs.solution import Solution
from ionian.impl.paxos import Accepted, Ballot, Config, Learner

FORMS = (
    "a dict from a Ballot to a tuple (value, set of senders), or a dict or a defaultdict(set) "
    "from a Ballot or a Proposal to a set of senders"
)


def votes_translated(solution: Solution) -> AbstractContextManager[object] | None:
    """The context for the proof. None if, after one vote, `votes` has none of the FORMS."""
    nodes, ballot = (1, 2, 3), Ballot(1, 1)
    with solution.errors_reported():
        own = solution.module.Learner()
        own.config, own.chosen = Config(1, nodes, nodes, nodes), None
        own.votes = first = getattr(own, "votes", {})
        is_defaultdict = type(first) is defaultdict and first.default_factory is set
        if first or not (is_defaultdict or type(first) is dict):
            return None
        own.on_accepted(Accepted(ballot, 2, 1, b"x"))
    if own.votes in ({ballot: {2}}, {(ballot, b"x"): {2}}):
        return patch.multiple(
            Learner,
            create=True,
            _handle=_learner_handles,
            _dict_class=_DefaultSenders if is_defaultdict else _Senders,
            _key_of=_ballot_of if ballot in own.votes else _proposal_of,
        )
    is_the_skeletons = own.votes == {ballot: (b"x", {2})} and not is_defaultdict
    return nullcontext() if is_the_skeletons else None


def _ballot_of(machine: object, m: Accepted) -> object:
    return m.ballot


def _proposal_of(machine: object, m: Accepted) -> object:
    return m.ballot, m.value


def _learner_handles(machine: Any, m: Accepted) -> None:
    own, votes = machine._handlers(machine), machine._dict_class(machine, m)
    own.config, own.votes, own.chosen = machine.config, votes, machine.chosen
    own.on_accepted(m)
    _demand(own.votes is votes)
    machine.chosen = own.chosen


class _Senders:
    """The student's dict, while the learner handles the vote `m`."""

    def __init__(self, machine: Any, m: Accepted) -> None:
        self._tallies, self._m, self._key = machine._votes, m, machine._key_of(m)
        value, _ = self._tallies.get(m.ballot, (m.value, None))
        _demand(value == m.value)  # so one ballot never needs two keys

    def _ballot(self, key: object) -> Ballot:
        _demand(key == self._key)  # for another ballot, the value is unknown
        return self._m.ballot

    def __contains__(self, key: object) -> bool:
        return self._ballot(key) in self._tallies

    def __getitem__(self, key: object) -> Any:
        return self._tallies[self._ballot(key)][1]

    def __setitem__(self, key: object, senders: object) -> None:
        self._tallies[self._ballot(key)] = self._m.value, senders

    def __delitem__(self, key: object) -> None:
        del self._tallies[self._ballot(key)]

    def get(self, key: object, default: object = None, /) -> Any:
        return self._tallies.get(self._ballot(key), (None, default))[1]

    def setdefault(self, key: object, default: object = None, /) -> Any:
        return self._tallies.setdefault(self._ballot(key), (self._m.value, default))[1]

    def clear(self) -> None:
        self._tallies.clear()

    def _refuse(self, *_: object) -> Any:
        _demand(False)

    def __eq__(self, other: object) -> Any:
        """The proof takes this method only under its own name."""
        _demand(False)

    __len__ = __iter__ = __hash__ = _refuse
    keys = values = items = pop = popitem = copy = update = _refuse


class _DefaultSenders(_Senders):
    def __getitem__(self, key: object) -> Any:
        return self.setdefault(key, set())


class _OtherUse(BaseException):
    """The proof leaves a path with this open. An Exception would refute code that may be right."""


def _demand(is_modelled: bool) -> None:
    if not is_modelled:
        raise _OtherUse
