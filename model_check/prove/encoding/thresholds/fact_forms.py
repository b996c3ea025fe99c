"""The conclusions that the search for facts tries. A false one is never assumed.

A fact speaks of some sets, in the order of its thresholds. A threshold that compares two counts has
a *pair* of sets: first one within the larger count, then one outside the smaller count. Each
function here gives its forms from the strongest to the weakest.
"""

from dataclasses import dataclass

from ionian.model_check.prove.encoding.thresholds.facts import Conclusion, Covers, Has, Region


@dataclass(frozen=True)
class Form:
    """The claim that one of some conclusions holds. A fact's name has the `ending`."""

    ending: str
    conclusions: tuple[Conclusion, ...]


@dataclass(frozen=True)
class _Set:
    """A region that is written with `&` and `|`."""

    region: Region

    def __and__(self, other: _Set) -> _Set:
        return _Set(tuple(own + theirs for own in self.region for theirs in other.region))

    def __or__(self, other: _Set) -> _Set:
        return _Set(self.region + other.region)


def _sets(count: int) -> list[_Set]:
    """The sets of a fact."""
    return [_Set(((number,),)) for number in range(count)]


def _has_members(some: _Set, least: int = 1) -> Has:
    return Has(some.region, least)


def _is_everything(some: _Set, but: int = 0) -> Covers:
    return Covers(some.region, but)


def intersection_of(count: int) -> Region:
    """What all sets of a fact have in common. Without sets, that is the whole sort."""
    return (tuple(range(count)),)


def common_members(count: int, *, most: int, least: int) -> list[Form]:
    """`count` sets have at least so many members in common."""
    verb = "share" if count > 1 else "has"
    numbers = range(most, least - 1, -1)
    return [Form(f"{verb}_{k}", (Has(intersection_of(count), k),)) for k in numbers]


def single_element() -> list[Form]:
    """The sort has only one element."""
    nothing = _Set(())
    return [Form("has_only_1", (_is_everything(nothing, but=1),))]


def nearly_meeting() -> list[Form]:
    """Two sets can be disjoint only if together they are the whole sort, or nearly."""
    one, other = _sets(2)
    meet = _has_members(one & other)
    return [
        Form("meet_or_cover_all", (meet, _is_everything(one | other))),
        # A candidate that counts its own vote apart: `len(peers) + 1 > len(Node) // 2`.
        Form("meet_or_cover_all_but_1", (meet, _is_everything(one | other, but=1))),
    ]


def larger_exceeds_smaller() -> list[Form]:
    """The larger count of a pair has a member that the smaller one lacks."""
    larger, outside_smaller = _sets(2)
    exceeds = _has_members(larger & outside_smaller)
    return [
        Form("exceeds", (exceeds,)),
        Form("exceeds_or_is_empty", (exceeds, _is_everything(outside_smaller))),
        Form("exceeds_or_equals", (exceeds, _is_everything(larger | outside_smaller))),
    ]


def larger_has_a_member() -> list[Form]:
    """The larger count of a pair is not 0."""
    larger, _ = _sets(2)
    return [Form("has_a_member", (_has_members(larger),))]


def most_frequent() -> list[Form]:
    """As in Fast Paxos: the nodes that two quorums share outnumber those outside the first one.

    So if the smaller count of a pair has all shared nodes, the larger one meets the first quorum.
    """
    larger, outside_smaller, first, second = _sets(4)
    witnesses = (larger & first) | (outside_smaller & first & second)
    return [Form("outnumber_the_rest", (_has_members(witnesses),))]


def majorities_meet() -> list[Form]:
    """Majorities of two configurations meet, unless these differ in two voters, or else in one.

    For `is_majority(s, c)`, the pair is a set within `s & c`, and one outside c.
    """
    old_voters, outside_old, new_voters, outside_new = _sets(4)
    shared, voters = old_voters & new_voters, old_voters | new_voters
    outside_one = voters & (outside_old | outside_new)
    outside_both = voters & outside_old & outside_new
    across_a_change = _has_members(shared | outside_both), _has_members(outside_one, least=2)
    return [
        Form("meet_across_a_change", across_a_change),
        Form("meet_within_a_set", (_has_members(shared | outside_one),)),
    ]


def not_opposite() -> list[Form]:
    """Two counts cannot each be larger than the other."""
    larger, outside_smaller, other_larger, outside_other_smaller = _sets(4)
    witnesses = (larger & outside_other_smaller) | (other_larger & outside_smaller)
    return [Form("are_not_opposite", (_has_members(witnesses),))]
