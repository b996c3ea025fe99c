"""Makes any world in which the members may have changed."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass
from itertools import compress, product
from typing import Any, cast

from ionian.impl.raft import Config, Raft
from ionian.impl.raft.configurations import Configurations
from ionian.impl.raft.progress import Flow, Progress
from ionian.model_check.symbolic.shapes import FLAG, NUMBER, OneOf, Record, Shaped, Table
from ionian.model_check.symbolic.values.choices import cases_of, choice, resolve, same
from ionian.model_check.symbolic.values.lists import List
from ionian.model_check.symbolic.values.run import Fact, now
from ionian.model_check.symbolic.values.tables import dict_of
from ionian.model_check.symbolic.values.terms import all_of, any_of, flag, implies, key_of, not_
from ionian.proofs.code.raft import fields
from ionian.proofs.code.raft.arbitrary import Scene, proof_of_the_spec
from ionian.proofs.code.raft.invariant import INVARIANT, only_a_leader_has_followers
from ionian.proofs.code.raft.members.encoding import is_marked
from ionian.proofs.code.raft.members.invariant import OF_MEMBERS, ends_of, uses_the_latest
from ionian.proofs.code.raft.members.rows import (
    Rows,
    checked_rows,
    describe,
    new_configurations,
    rows_in,
    table_of,
)
from ionian.proofs.code.raft.members.state import StateWithMembers, command_at, define_snapshot
from ionian.proofs.code.raft.members.summaries import any_encoding, decoded, summaries
from ionian.proofs.code.raft.scope import OPTIONS
from ionian.proofs.code.raft.world import Log, World, durable_raft

NODE: Table = {"changing": FLAG, "removed_index": NUMBER, "removed_term": NUMBER}
"""These fields vary only if the members do."""


@dataclass(frozen=True)
class _Start:
    """What the clauses have read before a call."""

    rows: Rows
    log: Log
    ends: Mapping[Any, int]

    def stays_up_to(self, end: int, rows: Rows, log: Log) -> bool | Fact:
        """That a beginning of the rows and of the commands is as it was."""

        def stays(i: int) -> bool:
            has_the_command = any_of(i == 0, command_at(log, i) == command_at(self.log, i))
            old, new = self.rows.at(i), rows.at(i)
            has_the_row = implies(any_of(is_marked(old), is_marked(new)), old == new)
            return all_of(has_the_command, has_the_row)

        return now.run.for_all(0, end, stays)


class SceneWithMembers(Scene):
    """`voters` are all ids that may ever be members, the node's own first."""

    def _any_cluster(self, nodes: int) -> Config:
        self.encoding = any_encoding(nodes)
        self.me, *self.peers = self.voters = tuple(self.encoding.ids)
        if now.is_symbolic:
            summaries().functions[id(Configurations)] = new_configurations
        self.fields = fields.Fields(self.voters, self.peers)
        self.fields.node = {**self.fields.node, **NODE}
        self.spec = StateWithMembers(durable_raft(proof_of_the_spec, "members"), self.encoding)
        self._start: _Start | None = None
        self._all: list[Progress] = []
        self._some: list[Progress] | None = None
        given = {"id": self.me, "voters": decoded(self.encoding.first).voters}
        return cast(
            "Config", Record(Config, **OPTIONS).any("config", dynamic_members=True, **given)
        )

    def _any_node(self, leads: bool) -> Raft:
        rows = Rows.any("configurations")
        if now.is_symbolic:
            now.path.anchors |= {("", key_of(end)): end for end in (rows.first, rows.last)}
        table = table_of(rows, self.templates.node.log.configurations)
        self.fields.log = {**fields.LOG, "configurations": _Any(table)}
        return super()._any_node(leads)

    def assume_invariant(self) -> World:
        """The world, from now on with the clauses and what follows from them."""
        w = self.assume_clauses()
        now.run.assume(uses_the_latest(w))
        return w

    def assume_clauses(self) -> World:
        """The clauses of fixed members hold as if each peer were a follower."""
        w = super().assume_invariant()
        self._drop_any_followers()
        with now.path.for_few_claims() if now.is_symbolic else nullcontext():
            OF_MEMBERS.assume(w)
        if now.is_symbolic:
            self._start = _Start(rows_in(w.node.log.configurations), w.mine.log, ends_of(w))
        for end in ends_of(w).values():
            define_snapshot(w, end)
        now.run.show("members", lambda: describe(w.node.log.configurations))
        return w

    def _drop_any_followers(self) -> None:
        """The list of followers is a choice. So only the calls that read it fork on it."""
        node = self.world.node
        self._all = list(node.followers)
        if not self._all:
            return
        stay = [not_(flag(f"p{place} is no follower")) for place, _ in enumerate(self._all, 1)]
        pairs = list(zip(stay, self._all, strict=True))
        for stays, p in pairs:
            # Such a Progress satisfies each clause, and counts for nothing.
            now.run.assume(any_of(stays, all_of(p.read_round == 0, same(p.flow, Flow.PROBE))))
        options = []
        for chosen in product((True, False), repeat=len(stay)):
            when = all_of(*[c if yes else not_(c) for c, yes in zip(stay, chosen, strict=True)])
            some = list(compress(self._all, chosen))
            options.append((when, _as_list(some)))
        node.followers = self._some = choice(options)
        node.progress = dict_of([(p.id, (stays, p)) for stays, p in pairs])

    @contextmanager
    def with_each_follower(self) -> Iterator[None]:
        """For claims: while the list of followers is the first choice, it has all peers."""
        node = self.world.node
        found = node.followers
        lists: list[Any] = [each for _, each in cases_of(found)]
        is_first = now.is_symbolic and found is self._some and not any(x.has_changed for x in lists)
        node.followers = _as_list(self._all) if is_first else resolve(found)
        try:
            yield
        finally:
            node.followers = found

    def claim_invariant(self) -> None:
        """The further clauses replace the one that makes each peer a follower."""
        w = self.world
        now.run.show("members", lambda: describe(w.node.log.configurations))
        kept = [each for each in INVARIANT.clauses if each is not only_a_leader_has_followers]
        with self.with_each_follower():
            INVARIANT.claim(w, only=kept)
        self._claim_further_clauses()

    def _claim_further_clauses(self) -> None:
        """A clause holds again if nothing that it reads has changed. Z3 shows that much sooner."""
        w, start, ends = self.world, self._start, ends_of(self.world)
        rows = checked_rows(w.node.log.configurations)
        unmoved = {}
        if start and rows.first is start.rows.first:
            same_ends = [(clause, end) for clause, end in ends.items() if end is start.ends[clause]]
            unmoved = {c: start.stays_up_to(end, rows, w.mine.log) for c, end in same_ends}
        for clause, end in ends.items():
            if clause not in unmoved:
                define_snapshot(w, end)
        for clause, claim in OF_MEMBERS.clauses.items():
            if clause in unmoved:
                now.run.claim(claim, unmoved[clause])
            else:
                OF_MEMBERS.claim(w, only=[clause])

    def shaped(self) -> dict[str, Shaped]:
        """With each Progress that the node may have."""
        with self.with_each_follower():
            return super().shaped()


def _as_list(followers: list[Progress]) -> list[Progress]:
    return cast("list[Progress]", List([*followers])) if now.is_symbolic else followers


class _Any(OneOf):
    """The shape of a field that holds any object of one class."""

    def has(self, value: object) -> bool:
        return type(value) is type(self.any(""))
