"""The spec's state, in which the commands of the node's log say what its configurations are.

The spec keeps a configuration for each entry. A leader that makes an entry must give it that of
the last marked command in its log, and the spec's proof shows that it never changes afterwards.
All logs with this entry are equal up to it. So each node can read the configuration off its log.

The code has no such variable, only commands. So `StateWithMembers` computes it from the log
whenever a step of the spec reads it. No program checks the argument above; `proofs/trusted-base.md`
lists it. `SnapshotsWithMembers` says which configuration a snapshot must carry for the entries that
it replaces.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, cast

from ionian.model_check.prove_code.paths.last_index import last_where
from ionian.model_check.prove_code.spec.state import Spec
from ionian.model_check.prove_code.spec.values import Group, Members, Universe, equal
from ionian.model_check.prove_code.values.clusters import Cluster, Subset, is_zero, unseen_in
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Claim
from ionian.model_check.prove_code.values.terms import (
    Bytes,
    all_of,
    any_of,
    flag,
    implies,
    ite,
    variable,
)
from ionian.proofs.code.raft.leases.clock import StateWithLeases
from ionian.proofs.code.raft.membership.encoding import Encoding, is_marked, rest_of
from ionian.proofs.code.raft.membership.summaries import decoded
from ionian.proofs.code.raft.world import Log, Snapshots, World, term_at
from ionian.spec.raft_family import members

Configuration: Any = members.Configuration
BUILT_IN_LEMMAS = ("configurations_stay", "logs_follow_leaders")
"""This module's view of the configurations relies on these lemmas, without evaluating them."""
_IS_THE_SPECS = Claim("A new entry has the voters that the spec's step gives it.")


def command_at(log: Log, index: int) -> bytes:
    """The command of an entry."""
    return cast("bytes", log.at(index).value)


class StateWithMembers(StateWithLeases):
    """The spec's state, whose variable `configuration` is a view of the node's log.

    The code encodes a configuration in a command, with `node.append([members.encode()])`, while the
    spec keeps it in a variable of its own. Here each read of that variable decodes the log, and
    each write is a claim that the log already says the same. Without that claim, a leader could
    append other voters than those whose change the spec has allowed.
    """

    def __init__(self, spec: Spec, encoding: Encoding) -> None:
        ids = tuple(encoding.ids) if is_zero(unseen_in(encoding.ids)) else encoding.ids
        super().__init__(spec, Universe({"Node": ids}, strings=("Value",), ids=ids))
        self.encoding = encoding
        self.switch("reads", True)
        self.switch("members", True)
        for name in BUILT_IN_LEMMAS:
            now.run.cite(name)

    @property
    def _log(self) -> Log:
        return cast("Log", self.read("log", (self.universe.own,)))

    def last_change(self, index: int) -> bytes:
        """The last marked command of the log up to an index. It is empty if there is none."""
        log = self._log
        place = last_where(0, index, lambda i: is_marked(command_at(log, i)))
        return ite(place == 0, b"", command_at(log, place))

    def members_at(self, index: int) -> bytes:
        """The configuration of the log up to an index."""
        return self.encoding.in_force(self.last_change(index))

    def set_of(self, group: Subset) -> Members[int]:
        """A group as a set of the spec."""
        if isinstance(self.universe.ids, Cluster):
            return Group(self.encoding.ids, group)
        return Members(list(zip(group.flags, self.encoding.ids, strict=True)))

    def read(self, variable: str, keys: tuple[int, ...] = ()) -> Any:
        """A variable of the spec. `configuration` is decoded from the log, without its learners."""
        if variable != "configuration":
            return super().read(variable, keys)
        term, index = keys
        now.run.claim("The spec reads only the node's own log.", term == term_at(self._log, index))
        groups = self.encoding.groups(self.members_at(index))
        return Configuration(*map(self.set_of, groups[:2]))

    def write(self, variable: str, keys: tuple[int, ...], value: object) -> None:
        """Set a variable. For `configuration`, claim instead that the log already says the same."""
        if variable == "configuration":
            now.run.claim(_IS_THE_SPECS, equal(value, self.read(variable, keys)))
        else:
            super().write(variable, keys, value)


def spec_of(w: World) -> StateWithMembers:
    """The spec's state in a world whose members may change."""
    return cast("StateWithMembers", w.spec)


@dataclass(frozen=True)
class SnapshotsWithMembers(Snapshots):
    """Which data a snapshot may have if the members may change.

    `Raft.snapshot_data` returns `configurations.at(index).encode() + state` after a change, and
    `Configurations.restore` believes those members. So they must be the ones at the snapshot's
    index. Otherwise a snapshot with the latest configuration, which may never be committed, would
    be proved.

    Before any change, the data may begin with the first members. A node writes these if the state
    itself looks like a configuration.
    """

    encoding: Encoding
    change_by: Callable[[int], bytes]
    """The last configuration up to a committed index; not marked if there is none."""

    def any_data(self, name: str, index: int) -> bytes:
        """Any data of a snapshot that ends at an index."""
        change = self.change_by(index)
        state = self.state_after(index)
        has_members = any_of(is_marked(change), is_marked(state), flag(f"members in {name}"))
        if not now.is_symbolic:
            return (
                decoded(self.encoding.in_force(change)).encode() + state if has_members else state
            )
        data = variable(Bytes, name)
        now.run.define(all_of(is_marked(data) == has_members, self.fit(data, index)))
        return data

    def fit(self, data: bytes, index: int) -> bool:
        """Whether a snapshot that ends at an index may have these data."""
        change = self.change_by(index)
        in_force = self.encoding.in_force
        return all_of(
            rest_of(data) == self.state_after(index),
            implies(is_marked(change), is_marked(data)),
            self.encoding.agree(in_force(data), in_force(change)),
        )


def define_snapshot(w: World, index: int) -> None:
    """Assume the definition of `change_by` at a committed index: the log's last change up to it."""
    spec = spec_of(w)
    snapshots = cast("SnapshotsWithMembers", w.snapshots)
    has_them = spec.encoding.begin_alike(snapshots.change_by(index), spec.last_change(index))
    now.run.assume(implies(all_of(index > 0, index <= w.mine.commit_index), has_them))
