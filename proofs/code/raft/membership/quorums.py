"""What the methods of `Voters` compute, as formulas. `contracts.py` checks the real methods.

For a given number of ids, the formulas are exact. For any number, they say only what safety needs:
a quorum has both majorities. The nodes of each majority are left as a tally for the spec.

These formulas replace `is_quorum`, `is_veto` and `reached_by_quorum` in a node's calls. A set of
nodes is given as `Flags`: one truth value for each watched id. Any number of a group's unseen ids
may count too, so the real count is always among those that a path considers.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import reduce

from ionian.model_check.prove_code.values.choices import resolve
from ionian.model_check.prove_code.values.clusters import Subset, Tally, at_most, is_zero
from ionian.model_check.prove_code.values.dicts import entries_of
from ionian.model_check.prove_code.values.per_node_containers import PerNodeContainer
from ionian.model_check.prove_code.values.rows import go_through_all_nodes
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.tables import elements_of
from ionian.model_check.prove_code.values.terms import all_of, any_of, flag, implies, ite, least
from ionian.proofs.code.raft.membership.encoding import ROLE, Flags, Groups


def flags_of(ids: Sequence[int], nodes: Collection[int]) -> Flags:
    """Which of the ids are among some nodes."""
    if not now.is_symbolic:
        return tuple(n in nodes for n in ids)
    found: object = resolve(nodes)
    if isinstance(found, PerNodeContainer):
        return tuple(map(found.has, ids))
    cases = elements_of(nodes)
    return tuple(any_of(*[all_of(c, _is(ids, n, x)) for c, x in cases]) for n in ids)


def values_of(ids: Sequence[int], numbers: Mapping[int, int]) -> list[int]:
    """The number of each id, or 0."""
    values = [0] * len(ids)
    for key, (present, value) in entries_of(numbers):
        for place, n in enumerate(ids):
            values[place] = ite(all_of(present, _is(ids, n, key)), value, values[place])
    return values


def _is(ids: Sequence[int], n: int, other: int) -> bool:
    return n is other if any(other is each for each in ids) else n == other


def is_exact(groups: Groups) -> bool:
    """Whether the formulas are exact, because no node is unseen."""
    return is_zero(groups.voters.unseen)


def _is_majority(nodes: Flags, of: Subset) -> bool:
    flags = tuple(map(all_of, nodes, of.flags))
    counted = Subset(flags, at_most("unseen supporters", of.unseen))
    if not is_zero(of.unseen):
        go_through_all_nodes()
        now.path.tallies.append(Tally(ROLE, flags[-1], counted.unseen, counted.size(), of))
    return 2 * counted.size() > of.size()


def _has_both_majorities(groups: Groups, nodes: Flags) -> bool:
    of_old = implies(groups.old_voters.is_filled(), _is_majority(nodes, groups.old_voters))
    return all_of(_is_majority(nodes, groups.voters), of_old)


def is_quorum(groups: Groups, nodes: Flags) -> bool:
    """Whether the nodes are a majority of the voters, and of the old voters if there are any.

    For any number of ids, the answer may also be no although there is a quorum. The contract then
    has to show only that the real method never says yes wrongly.
    """
    return all_of(is_exact(groups) or flag("sees a quorum"), _has_both_majorities(groups, nodes))


def is_veto(groups: Groups, nodes: Flags) -> bool:
    """Whether the nodes are a majority of the voters, or of the old voters."""
    if not is_exact(groups):
        return flag("sees a veto")
    return any_of(_is_majority(nodes, groups.voters), _is_majority(nodes, groups.old_voters))


def reached_by_quorum(groups: Groups, values: Sequence[int]) -> int:
    """The highest number that a quorum has reached, given that of each watched id."""

    def is_reached(number: int) -> bool:
        return _has_both_majorities(groups, tuple(value >= number for value in values))

    if not is_exact(groups):
        reached = now.run.new("reached by a quorum", int)
        tallies = now.path.tallies
        tally_count = len(now.path.tallies)
        now.run.define(is_reached(reached))
        tallies[tally_count:] = [replace(each, has_reached=True) for each in tallies[tally_count:]]
        return reached
    reached = reduce(least, values)
    for value in values:
        reached = ite(all_of(is_reached(value), value > reached), value, reached)
    return reached
