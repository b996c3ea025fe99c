"""What the proof of `impl/paxos` covers, assumes and leaves out.

The obligations, the verdict and `docs/explanation/evidence.md` come from this file. After a change
here, run `python -m ionian.generate`.
"""

from __future__ import annotations

from ionian.model_check.symbolic.coverage.exclusions import Excluded
from ionian.model_check.symbolic.proving.scope import (
    DEFENSIVE_CHECKS,
    OF_THE_ENGINE,
    PROPERTIES,
    THE_IMPORT,
    Limit,
    Scope,
)
from ionian.model_check.symbolic.shapes import AtLeast, Table

OPTIONS: Table = {"retry_ticks": AtLeast(1), "backoff_ticks": AtLeast(1)}
"""Each obligation holds for all of these values. A Config accepts no others."""

SCOPE = Scope(
    "ionian.impl.paxos",
    __file__,
    covers="safety and validity for any id, ballot and value; roles may be separate",
    proved={
        "config": " ".join(
            f"Config.{name}" for name in ("id", "proposers", "acceptors", "learners", *OPTIONS)
        ),
        "acceptor": """Acceptor(state) Acceptor.step Acceptor.has_ready Acceptor.ready
            Acceptor.advance AcceptorState.max_bal AcceptorState.max_vote Ready.state
            Ready.messages Prepare.* Accept.* *.step(message:Message)""",
        "proposer": """Proposer(state) Proposer.step Proposer.propose Proposer.tick
            Proposer.has_ready Proposer.ready Proposer.advance ProposerState.round Promise.*
            Nack.* Config.is_quorum majority majority(acceptors:* Ballot.round Ballot.proposer
            Proposal.ballot Proposal.value""",
        "learner": "Learner Learner.step Accepted.*",
        "first start": "Acceptor Proposer",
    },
    assumptions=(
        Limit(
            "the caller meets requirements 1 to 3 and 6, and writes a state atomically",
            "[The caller's contract](../../impl/paxos/__init__.py) lists the requirements. "
            "`PaxosHost` is tested, not proved.",
        ),
        Limit(
            "all nodes list the same distinct ids for a role, including all that have it",
            "A node may have any of the roles. With `--nodes N`, each role has N nodes.",
        ),
        Limit(
            "a message reaches only its receiver, and its numbers are below 2^63",
            "A message may come from a non-member, or be meant for another role.",
        ),
        *OF_THE_ENGINE,
    ),
    exclusions=(
        Limit(
            "quorums other than majorities",
            "The refinement tests cover other quorum systems.",
            "Config.quorums explicit explicit(* weighted weighted(*",
            Excluded(off={"quorums": None}, holders="Config", functions="*:explicit *:weighted"),
        ),
        Limit("liveness and timers", "The proof accepts a machine that never answers."),
        DEFENSIVE_CHECKS,
        PROPERTIES,
        THE_IMPORT,
    ),
)
