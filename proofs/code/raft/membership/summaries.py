"""Summaries of `Members`, `Voters` and their encoding. `contracts.py` checks the real code.

Each object is the rank of a string with its groups, so lists and joins can hold it.

A *summary* is a formula that a node's calls use in place of some code. A summary that differed from
the code would prove a node that does not exist. So each has a contract, and anything that it does
not cover either runs the real code or leaves the proof open.
"""

import inspect
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from types import FunctionType
from typing import Any, cast

from ionian.impl.raft import Members, members_in
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.shapes.ids import any_cluster
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.choices import resolve, type_of
from ionian.model_check.prove_code.values.clusters import Subset
from ionian.model_check.prove_code.values.lists import holds_item, is_open, items_of
from ionian.model_check.prove_code.values.per_node_containers import PerNodeContainer, ids_in
from ionian.model_check.prove_code.values.rows import as_set
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.tables import elements_of
from ionian.model_check.prove_code.values.terms import Term, all_of, any_of, implies
from ionian.proofs.code.raft.byte_strings import ByteStrings, is_the_pattern
from ionian.proofs.code.raft.inner import OF_VOTERS, Voters, has_members, without_members
from ionian.proofs.code.raft.membership.encoding import (
    ROLE,
    USUAL_MARK,
    Encoding,
    Flags,
    Groups,
    are_equal,
    is_marked,
    rest_of,
)
from ionian.proofs.code.raft.membership.quorums import (
    flags_of,
    is_quorum,
    is_veto,
    reached_by_quorum,
    values_of,
)
from ionian.type_hints import signature_of


def summaries() -> OfMembers:
    """The summaries of the current path."""
    return cast("OfMembers", now.path.summaries)


def _encoding() -> Encoding:
    return summaries().encoding


def _groups(term: Term) -> Groups:
    return _encoding().groups(cast("bytes", term))


def _group(nodes: Subset) -> tuple[int, ...]:
    return ids_in(_encoding().ids, nodes)


def _itself(rank: object) -> object:
    return rank


def string_in(term: Term) -> bytes:
    """The marked string whose rank an object is."""
    return terms.make(terms.Bytes, _itself, term)


@dataclass
class Bound(hooks.Trusted):
    """A method of the code, with a summary as its `self`.

    The core may add a method to `Members` or `Voters`, as it has `is_settled`. That method runs as
    real code, and so stays under the proof without a summary of its own.

    A method with a summary keeps the real names of its parameters. A call with a keyword that the
    real method lacks must raise TypeError here too, or it would be proved.
    """

    function: FunctionType
    thing: object
    summary: Callable[..., object] | None = None

    def __call__(self, *given: object, **named: object) -> object:
        """Call the summary, or else the real method."""
        if self.summary:
            return call_as(self.function, self.summary, self.thing, *given, **named)
        return hooks.callee(self.function)(self.thing, *given, **named)


def own_attribute(cls: type, thing: object, name: str) -> object:
    """A method or a property of a class, for the summary of one of its objects."""
    if name.startswith("__"):  # Python and libraries probe for these
        raise AttributeError(name)
    found = vars(cls).get(name)
    if isinstance(found, property):
        return hooks.callee(found.fget)(thing)
    if isinstance(found, staticmethod | classmethod):
        return getattr(cls, name)
    if not isinstance(found, FunctionType):
        advice = f"compute it in a method or a property of {cls.__name__}"
        raise Undecided(f"the field `{name}` of {cls.__name__} has no model", advice)
    return Bound(found, thing)


def call_as(real: Any, summary: Callable[..., Any], /, *given: object, **named: object) -> Any:
    """Call a summary with the keywords of the real code. Its contract knows only positions."""
    if named:
        function = inspect.getattr_static(real, "__init__") if isinstance(real, type) else real
        hooks.program.prepare(function)  # so a renamed parameter repeats this obligation
        signature = signature_of(real)
        signature.bind(*given, **named)
        own = dict(zip(signature.parameters, signature_of(summary).parameters, strict=False))
        _demand(named.keys() <= own.keys(), "only the parameters of its summary")
        named = {own[name]: value for name, value in named.items()}
    return summary(*given, **named)


class AnyMembers(Term):
    """The summary of `Members`: any configuration, with each group's ids in any order.

    `Configurations` keeps `Members` in a list of any length, whose items must be single terms. So
    this object is one number, and `voters`, `nodes` and the other fields are functions of it.
    `contracts.members` checks the real class. Without that contract, a `nodes` that forgets the old
    voters would be proved. Other methods run unchanged.
    """

    __slots__ = ()
    stands_for = Members
    __dataclass_fields__ = Members.__dataclass_fields__

    @classmethod
    def of(cls, data: object) -> Members:
        """The configuration in a marked string."""
        return cast("Members", terms.make(cls, _itself, data))

    def __getattr__(self, name: str) -> Any:
        if name == "nodes":
            return _group(_encoding().union(string_in(self), len(Groups._fields)))
        if name in Groups._fields:
            return _group(getattr(_groups(self), name))
        return own_attribute(Members, self, name)

    def __bool__(self) -> bool:
        _demand(not (hasattr(Members, "__bool__") or hasattr(Members, "__len__")), "`is None`")
        return True

    def encode(self) -> bytes:
        """The command of an entry."""
        return _encoding().encoded(string_in(self))


def has_usual_fields() -> bool:
    """Whether `Voters` seems to have `_ids` and `_old`. If so, its contract claims their values."""
    with running(None):
        sample = Voters((2, 1), (3,))
    return getattr(sample, "_ids", None) == (2, 1) and type(getattr(sample, "_old", None)) is Voters


class AnyVoters(Term):
    """The summary of `Voters`, which answers with the formulas of `quorums.py`.

    `count_vote`, `advance_commit` and `confirm_reads` all ask `Voters`, and its sorting and
    counting would multiply their paths. `contracts.quorums` explores that code once. Without that
    contract, any wrong majority would be proved, because no call runs the real one. Other methods
    run unchanged.
    """

    __slots__ = ()
    stands_for = Voters

    @classmethod
    def of(cls, held: object) -> Voters:
        """The quorums of a configuration."""
        return cast("Voters", terms.make(cls, _itself, held))

    def __getattr__(self, name: str) -> Any:
        if name == OF_VOTERS["nodes"]:  # in an unknown order
            return _group(_encoding().union(string_in(self), 2))
        if name == OF_VOTERS["majority"]:
            return _groups(self).voters.size() // 2 + 1
        if name in _OF_METHODS:
            return Bound(getattr(Voters, name), self, _OF_METHODS[name])
        if name == "_ids" and has_usual_fields():
            return _group(_groups(self).voters)
        if name == "_old" and has_usual_fields():
            old = _groups(self).old_voters
            return _voters(_group(old)) if old.is_filled() else None
        return own_attribute(Voters, self, name)


def _reached_by_quorum(voters: Term, reached: Mapping[int, int]) -> int:
    """The highest number that a quorum has reached, given a dict with each voter's."""
    ids = _encoding().ids
    groups = _groups(voters)
    _demand(type_of(reached) is dict and _are_ids(reached), "a dict by the ids of the cluster")
    has_all = all_of(*map(implies, groups.deciding, flags_of(ids, reached)))
    now.run.claim("A count has a number for each voter.", has_all)
    return reached_by_quorum(groups, values_of(ids, reached))


_OF_METHODS: dict[str, Callable[..., object]] = {
    OF_VOTERS["is_quorum"]: lambda voters, nodes: is_quorum(_groups(voters), _supporters(nodes)),
    OF_VOTERS["is_veto"]: lambda voters, nodes: is_veto(_groups(voters), _supporters(nodes)),
    OF_VOTERS["reached_by_quorum"]: _reached_by_quorum,
}
terms.KINDS.update({AnyMembers: AnyMembers, AnyVoters: AnyVoters})


def count_alike(voters: Voters, members: Members | bytes) -> bool:
    """Whether `Voters` have the quorums of a configuration."""
    groups = _encoding().groups
    return are_equal(groups(cast("bytes", voters))[:2], groups(members)[:2])


def _demand(holds: bool, wanted: str) -> None:
    if not holds:
        raise Undecided(f"the model of members needs {wanted} here")


def _are_ids(nodes: Collection[int]) -> bool:
    ids = _encoding().ids
    return all_of(*[implies(present, holds_item(ids, n)) for present, n in elements_of(nodes)])


def _supporters(nodes: Collection[int]) -> Flags:
    is_known = type_of(nodes) in (set, frozenset, list, tuple)
    _demand(is_known and _are_ids(nodes), "a set, a list or a tuple of ids")
    return flags_of(_encoding().ids, nodes)


def subset_of(ids: Sequence[int], group: tuple[int, ...]) -> Subset:
    """The nodes in a tuple. It must not name one twice, which would then count twice."""
    found: object = resolve(group)
    _demand(type_of(found) is tuple, "a tuple of ids")
    if isinstance(found, PerNodeContainer):
        nodes = as_set(found.rows).subset()
        count = sum(present for present, _ in found.watched_items())
    else:
        _demand(all_of(*[holds_item(ids, n) for n in group]), "the ids of the cluster")
        nodes = Subset(flags_of(ids, group))
        count = len(group)
    now.run.claim("No group names a node twice.", sum(nodes.flags) == count)
    return nodes


def _members(
    voters: tuple[int, ...],
    old_voters: tuple[int, ...] = (),
    learners: tuple[int, ...] = (),
    next_voters: tuple[int, ...] = (),
) -> Members:
    encoding = _encoding()
    given = (voters, old_voters, learners, next_voters)
    groups = Groups(*[subset_of(encoding.ids, group) for group in given])
    has_the_first = groups.voters.equals(encoding.groups(encoding.first).voters)
    if has_the_first is True and all(group.is_filled() is False for group in groups[1:]):
        return AnyMembers.of(encoding.first)  # without a new input, so all paths share a template
    _demand(groups.voters.is_filled(), "a voter")
    return AnyMembers.of(encoding.with_groups(groups))


def _voters(voters: tuple[int, ...], old_voters: tuple[int, ...] = ()) -> Voters:
    return AnyVoters.of(_members(voters, old_voters))


def _string(data: bytes) -> bytes:
    _demand(type_of(data) is bytes, "bytes")
    return resolve(data)


def _members_in(data: bytes) -> Members | None:
    data = _string(data)
    return AnyMembers.of(data) if is_marked(data) else None


def _has_members(commands: list[bytes]) -> bool:
    _demand(type_of(commands) is list and bool(commands), "a list with a command")
    if not is_open(commands):
        return any_of(*[is_marked(_string(command)) for command in commands])
    items = items_of(commands)
    found = now.run.first(0, items.size - 1, lambda i: is_marked(_string(items.read(i))))
    return found is not None and bool(is_marked(_string(items.read(found))))


class _Match(terms.Opaque):
    """The result of matching a pattern. The code may only test its truth.

    `has_members` uses `_ENCODED.match` in that way. The groups of a match have no model, so code
    that reads one leaves the proof open, and is not proved with a made-up value.
    """

    __slots__ = ()

    def __bool__(self) -> bool:
        return True


class OfMembers(ByteStrings):
    """Tells the engine which functions of `impl/raft/members.py` and `quorum.py` to replace.

    It also models `encode() + state` in `Raft.snapshot_data`. Each function in `functions` never
    runs in a node's calls, so it needs a contract or a test in `contracts.py`. One without either
    could do anything and be proved.
    """

    orders_bytes = True

    def __init__(self, encoding: Encoding) -> None:
        super().__init__(USUAL_MARK)
        self.encoding = encoding
        self.functions: dict[int, Callable[..., Any]] = {
            id(Members): _members,
            id(Voters): _voters,
            id(members_in): _members_in,
            id(without_members): lambda data: rest_of(_string(data)),
            id(has_members): _has_members,
        }

    def instead_of(self, function: object) -> Callable[..., Any] | None:
        """The pattern matches the marked strings."""
        if is_the_pattern(function):
            return lambda data, /: _Match() if is_marked(_string(data)) else None
        real = Members if function is AnyMembers else function  # for `dataclasses.replace`
        summary = self.functions.get(id(real))
        return None if summary is None else partial(call_as, real, summary)

    def concatenate(self, left: bytes, right: bytes) -> bytes:
        """The data of a snapshot."""
        right = _string(right)
        fits = all_of(is_marked(left), rest_of(left) == b"")
        _demand(fits, "a configuration and a state")
        return self.encoding.encoded(left, right)

    def plain(self, rank: int, value: Callable[[Any], Any]) -> bytes | None:
        """A real configuration, if the rank is marked."""
        return self.encoding.plain(rank, value) or super().plain(rank, value)


def any_encoding(nodes: int, lowest: int | None = 1) -> Encoding:
    """Choose the ids, the node's first, and the initial members. The path gets its summaries."""
    encoding = Encoding(any_cluster(ROLE, nodes, lowest))
    if now.is_symbolic:
        now.path.summaries = OfMembers(encoding)
        now.run.approximate()  # the length of a configuration has no model
    return encoding


def decoded(data: bytes) -> Members:
    """The members in a marked string."""
    return AnyMembers.of(data) if now.is_symbolic else cast("Members", members_in(data))
