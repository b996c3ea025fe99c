"""The spec's steps for one arbitrary read, the *watched* one: its arrival, and each answer to it.

The read begins in the spec when it arrives at a leader. An answer is right if a quorum has
confirmed the leader since then, or if the leader has a lease. Either way, the read must have
arrived. An answer in advance could wait in the network, and meet a later read with the same
context.

A read may arrive twice, because the network duplicates its request. The spec begins it only once in
a leader's term, and each answer must be right for that beginning.
"""

from ionian.impl.raft import Role
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Claim
from ionian.model_check.prove_code.values.terms import all_of, implies, ite, not_
from ionian.proofs.code.raft.leases import steps as leases
from ionian.proofs.code.raft.world import Variables, World

_HAS_ARRIVED = Claim("A node answers only a read that has arrived from that requester.")
_IS_NOT_BEHIND = Claim(
    "The index of a read is at least that at which the spec has begun it.",
    rule="read at the commit index or later",
)


def arrive(w: World, requester: int, context: bytes) -> None:
    """A read arrives. The spec begins it if it is the watched one, and the node leads.

    The index is the lowest that is safe. The proof gets it from the spec, and `answer` compares the
    code's index with it.
    """
    if w.has_role(Role.LEADER):
        begins = all_of(w.watched.is_read(requester, context), not_(w.mine.reading))
        index = w.read_index
        w.spec.take("begin_read", w.me, index, when=begins)
        w.watched.index = ite(begins, index, w.watched.index)


def answer(w: World, requester: int, context: bytes, index: int, when: bool = True) -> None:
    """Claim that the spec can answer a read now, if it is the watched one.

    The spec counts the followers whose `read_round` is later than all rounds that were sent before
    the read arrived. Its guards then demand their echoes, and a majority.
    """
    is_watched = all_of(when, w.watched.is_read(requester, context))
    # The spec's `read_by_lease` has no arrival of its own: the read begins and ends in that step.
    # That is right only if the client began it earlier. `reading` records this, through `arrive`.
    now.run.claim(_HAS_ARRIVED, implies(is_watched, w.mine.reading))
    is_watched = all_of(is_watched, not_(leases.answer(w, index, when=is_watched)))
    # The steps end the read, so a copy takes them: a duplicate may need them again.
    spec = w.spec.copy()
    awaited = Variables(spec, w.me).awaited_round
    spec.take("confirm_read", w.me, w.me, when=is_watched)
    for follows, p in w.possible_followers:
        has_confirmed = all_of(is_watched, follows, p.read_round > awaited)
        spec.take("confirm_read", w.me, p.id, when=has_confirmed)
    with spec.with_quorum(when=is_watched):
        spec.take("answer_read", w.me, when=is_watched)
    now.run.claim(_IS_NOT_BEHIND, implies(is_watched, w.watched.index <= index))
