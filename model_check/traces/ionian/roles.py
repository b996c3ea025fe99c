"""Finds the steps by which a Raft node reaches a term and a role, if only these two are known."""

from collections.abc import Iterator
from typing import Any

from ionian.model_check.shared.given_steps.run import Run
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.raft import Node, Role

_INTO = {Role.LEADER: "become_leader", Role.FOLLOWER: "abdicate", Role.CANDIDATE: "timeout"}


def steps_to_role(
    run: Run, n: Node, term: int, role: Role, for_itself: bool
) -> Iterator[tuple[Any, ...]]:
    """The steps to a term and a role. Take each step before you ask for the next one.

    `for_itself` says whether the node has voted for itself in that term.
    """
    own = run.peek("current_term", n)
    if own < term:
        if for_itself and role is not Role.FOLLOWER:
            if own + 1 < term:
                yield "adopt_term", n, Term(term - 1)
            elif run.peek("role", n) is Role.LEADER:
                yield "abdicate", n
            yield "timeout", n
        else:
            yield "adopt_term", n, Term(term)
    if run.peek("role", n) is not role:
        yield _INTO[role], n
