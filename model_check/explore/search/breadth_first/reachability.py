"""Asks whether a given state is reachable."""

from ionian.model_check.explore.common.contract import Options, Outcome
from ionian.model_check.explore.search.breadth_first.explorer import Explorer
from ionian.spec.language import Protocol, State


def explore_for(protocol: Protocol, options: Options, state: State) -> tuple[Outcome, bool]:
    """A compiled search, and whether it visited a state (or, with symmetry, a permutation of it).

    States are compared by fingerprint.
    """
    explorer = Explorer(protocol, options)
    outcome = explorer.run()
    return outcome, explorer.visited(state)
