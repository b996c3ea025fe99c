"""A long search pauses for one with reductions. That must not cost it a run."""

import time
from unittest.mock import Mock

from ionian import Protocol, action, check, invariant
from ionian.explorer import search


class WithoutMessages(Protocol):
    is_on: bool

    def init(self) -> None:
        self.is_on = False

    @action
    def switch(self) -> None:
        self.is_on = True

    @invariant
    def is_off(self) -> bool:
        return not self.is_on


def test_it_finds_the_run_in_a_spec_that_has_nothing_to_reduce():
    pipe = Mock()

    def long_search(**options):
        """Each search that watches its progress, to stop early, does so."""
        if options["progress"] is not pipe.send:
            return Mock(stopped="interrupted")
        return check(WithoutMessages(), **options | {"engine": "interpreter"})

    checker = search._Checker(pipe, time.monotonic() + search.MAX_SECONDS)
    assert checker.run(long_search, may_hold=True).property == "is_off"
