"""Mutants that only a whole old exchange shows: a request, followed by its old replies."""

from dataclasses import replace

from ionian.impl.raft import reads
from ionian.impl.raft.messages import AppendReply
from tests.conformance.mutants.injection import Replacement


def _confirms_by_context():
    """A reply names a read, not a round. A quorum for one read also answers all earlier ones."""
    named, heard = {}, {}

    def instead(handle, node, m):
        if type(m) is AppendReply and m.term == node.current_term:
            for read_round, _, _, context in node.reads:
                if read_round == m.read_round:
                    named.setdefault((node, repr(m)), context)
        handle(node, m)
        contexts = [context for *_, context in node.reads]
        context = named.get((node, repr(m)))
        if context not in contexts or node.commit_index < node.term_start:
            return
        done = node.reads[: contexts.index(context) + 1]
        voters = heard.setdefault((node, done[-1]), {node.id})
        voters.add(m.sender)
        if m.term == node.current_term and node.voters.is_quorum(voters):
            del node.reads[: len(done)]
            for _, index, requester, context in done:
                reads._answer(node, requester, context, index)

    return instead


def _counts_by_command():
    """A vote counts for any open run with the same commands, whatever its slots."""
    voted = {}

    def instead(accepted, leads, m, out):
        if (own := leads._pending.get(m.first_slot)) is not None:
            voted[leads, m.first_slot] = own.run.commands
        else:
            for pending in leads._pending.values():
                run = pending.run
                if all(run.commands) and run.commands == voted.get((leads, m.first_slot)):
                    m = replace(m, first_slot=run.first_slot, last_slot=run.last_slot)
        accepted(leads, m, out)

    return instead


OLD_EXCHANGES = (
    Replacement(
        "a read is confirmed by its context, not by a round",
        "replication.handle_append_reply",
        _confirms_by_context(),
    ),
    Replacement(
        "a vote counts for its command, not for its slot",
        "leadership.Leadership.accepted",
        _counts_by_command(),
        package="multi_paxos",
    ),
)
