"""Takes the spec's steps for a membership change.

It extends `../refinement.py` with the entries that hold a configuration, with notices of removal,
and with the members in snapshots and Readys.

As there, the steps are chosen from what the real call has changed, and each of their guards is a
claim. So a wrong choice can fail correct code, but cannot pass wrong code.
"""

from ionian.conformance.raft.refinement.rules.removal_contexts import REMOVAL_ANSWER
from ionian.impl.raft import Members, Ready, Role, messages
from ionian.model_check.prove_code.values.choices import mapped, resolve, scalar
from ionian.model_check.prove_code.values.clusters import same_flags
from ionian.model_check.prove_code.values.lists import holds_item, length
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import all_of, any_of, not_
from ionian.proofs.code.raft import reads
from ionian.proofs.code.raft.inner import INDEX
from ionian.proofs.code.raft.leases import steps as leases
from ionian.proofs.code.raft.membership.encoding import Goal, is_marked, rest_of
from ionian.proofs.code.raft.membership.pre_state import MembershipPreState
from ionian.proofs.code.raft.membership.quorums import flags_of
from ionian.proofs.code.raft.membership.state import command_at, define_snapshot, spec_of
from ionian.proofs.code.raft.refinement import APPLIED_MEMBERS, Refinement
from ionian.proofs.code.raft.world import term_at

_MAX_CHANGES = 3
"""The limit for one call. The spec refuses a second change of voters anyway."""


class MembershipRefinement(Refinement):
    """Checks a call at a node whose membership may change.

    `_append` in `impl/raft/membership.py` appends a configuration like any other command. The spec
    has a separate action for that, whose guards allow one change at a time, and demand a joint
    configuration. If such an entry passed as a `client_request`, replacing all voters in one entry
    would go unchecked.
    """

    pre_state: MembershipPreState
    goal: Goal | None = None
    """If this call may append a configuration: the voters and learners that it must lead to."""
    may_renew = False
    """Whether empty entries may follow, which renew a lease."""

    def __init__(self, pre_state: MembershipPreState) -> None:
        super().__init__(pre_state)
        self._notice = self.w.node.removed_index, self.w.node.removed_term

    def approach(self) -> None:
        """Take the usual steps. At a leader, the spec also forgets each node that is no follower.

        `_track_followers` drops the Progress of a removed node. If that node returns, its
        `match_index` begins at 0 again, and so must the spec's.
        """
        super().approach()
        w = self.w
        if w.has_role(Role.LEADER):
            for peer, stays in zip(w.peers, flags_of(w.peers, w.node.progress), strict=True):
                w.spec.take("forget_follower", w.me, peer, when=not_(stays))

    def _append(self) -> None:
        """Take `change_members` for each new configuration, then the steps for other entries."""
        w = self.w
        encoding = self.pre_state.encoding
        for _ in range(_MAX_CHANGES):
            index = w.mine.log.last + 1
            if self.goal is None or w.tail.last < index:
                break
            command = command_at(w.tail, index)
            if self.may_renew and command == b"":
                break
            leases.catch_up(w)
            is_plain = all_of(is_marked(command), rest_of(command) == b"")
            now.run.claim("The entry of a change holds a configuration, and no command.", is_plain)
            groups = encoding.groups(command)
            voters = spec_of(w).set_of(groups.voters)
            w.spec.take("change_members", w.me, command, voters, groups.old_voters.is_filled())
            sentence = "Each entry of a change leads to the members that the caller has named."
            now.run.claim(sentence, all_of(*map(same_flags, groups.goal, self.goal)))
        super()._append()

    def _read_reply(self, m: messages.ReadReply) -> None:
        if type(m) is not messages.ReadReply:
            super()._read_reply(m)
        elif m.context == REMOVAL_ANSWER:
            self._removal(m)
        else:
            reads.answer(self.w, m.receiver, m.context, m.read_index)

    def _removal(self, m: messages.ReadReply) -> None:
        """Check a notice of removal, after which the receiver may stop permanently."""
        mine = self.w.mine
        encoding = self.pre_state.encoding
        index = m.read_index
        sentence = "A node is told of its removal only by a committed entry that leaves it out."
        now.run.claim(sentence, all_of(index > 0, index <= mine.commit_index))
        now.run.claim(sentence, m.term == term_at(mine.log, index))
        nodes = encoding.groups(spec_of(self.w).members_at(index)).nodes
        is_member = any_of(*map(all_of, nodes, flags_of(encoding.ids, (m.receiver,))))
        now.run.claim(sentence, not_(is_member))

    def finish(self) -> None:
        """Also claim that the node has recorded a removal only as a notice has named it.

        The sender's claim about a notice holds only for its exact index and term.
        """
        super().finish()
        allowed = [self._notice, (0, 0)]
        m = self.arrival.message if self.arrival and self.arrival.is_from_a_peer else None
        if type(m) is messages.ReadReply and m.context == REMOVAL_ANSWER:
            allowed.append((m.read_index, m.term))
        noted = self.w.node.removed_index, self.w.node.removed_term
        sentence = "A node considers itself removed only at the entry that a notice has named."
        now.run.claim(sentence, holds_item(allowed, noted))

    # --- What the state machine gets

    def for_the_machine(self, data: bytes) -> bytes:
        """What the state machine must get of a command: the bytes after any configuration."""
        return rest_of(data)

    def snapshot_data(self, index: int) -> bytes:
        """Let the node make a snapshot's data, and claim that they have its members and state."""
        define_snapshot(self.w, index)
        data = super().snapshot_data(index)
        sentence = "A snapshot has the members and the state after its last entry."
        now.run.claim(sentence, self.w.snapshots.fit(data, index))
        return data

    def bare_state(self, index: int) -> bytes:
        """The state alone, as the data of a snapshot that the caller makes without the node.

        This assumes that the members have never changed, and that the state is not marked.
        """
        define_snapshot(self.w, index)
        state = super().bare_state(index)
        changed = getattr(self.w.node.log.configurations, INDEX)
        now.run.assume(all_of(changed == 0, not_(is_marked(state))))
        return state

    def may_refuse_to_compact(self, index: int) -> bool:
        """Whether the storage may refuse a snapshot at this index.

        Only if the stored snapshot has members although they have never changed.
        """
        stored = mapped(self.w.storage._snapshot, lambda snapshot: is_marked(snapshot.data))
        return all_of(scalar(stored, False), not_(is_marked(spec_of(self.w).last_change(index))))

    def check_applied_members(self, members: Members) -> None:
        """Claim that these are the members of the spec's log at `handed_index`."""
        wanted = spec_of(self.w).members_at(self.w.node.handed_index)
        now.run.claim(APPLIED_MEMBERS, self.pre_state.encoding.agree(members, wanted))

    def check_members(self, work: Ready) -> None:
        """If its snapshot or committed entries hold configurations, the Ready names the last."""
        w = self.w
        sentence = "A Ready has the members after its entries, if these change them."
        run = resolve(work.committed)
        members = resolve(work.members)
        snapshot = resolve(work.snapshot)
        if members is not None:
            now.run.claim(sentence, run is not None)
            wanted = spec_of(w).members_at(w.applied)
            now.run.claim(sentence, self.pre_state.encoding.agree(members, wanted))
            return
        if snapshot is not None:
            now.run.claim(sentence, not_(is_marked(spec_of(w).last_change(snapshot.last_index))))
        if run is not None:
            first = run.first_index
            last = run.first_index + length(run.terms) - 1
            log = w.mine.log
            has_none = now.run.for_all(first, last, lambda i: not_(is_marked(command_at(log, i))))
            now.run.claim(sentence, has_none)
