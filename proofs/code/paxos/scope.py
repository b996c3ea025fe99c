"""What the proof of `impl/paxos` covers, assumes and leaves out.

The obligations, the verdict and `docs/explanation/evidence.md` come from this file. After a change
here, run `python -m ionian.generate`.
"""

from dataclasses import fields, replace
from typing import Any

from ionian.impl import paxos
from ionian.impl.options import options_of
from ionian.impl.paxos import Config
from ionian.model_check.prove_code.coverage.exclusions import Excluded
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE
from ionian.model_check.prove_code.proving.scope import (
    DEFENSIVE_CHECKS,
    OF_THE_ENGINE,
    PROPERTIES,
    THE_IMPORT,
    Limit,
    Scope,
)
from ionian.model_check.prove_code.shapes import NUMBER, Table
from ionian.model_check.shared.words.wording import counted
from ionian.proofs.code.options import declared_shapes


def _is_corrected(name: str) -> bool:
    """Whether Config replaces a value below an option's range, instead of refusing it."""
    least = options_of(Config)[name].least
    if least is None:
        return False
    given: dict[str, Any] = {name: least - 1}
    try:
        return bool(getattr(Config(0, (0,), (0,), (0,), **given), name) >= least)
    except Exception:  # the obligation `config` reports any other error than a refusal
        return False


def _needs_a_role() -> bool:
    try:
        Config(2, (1,), (1,), (1,))
    except Exception:
        return True
    return False


NEEDS_A_ROLE = _needs_a_role()
"""Whether Config seems to refuse a node without a role. The obligation `config` then proves it."""
_NUMBERS = [name for name, option in options_of(Config).items() if type(option.default) is int]
OPTIONS: Table = {
    **dict.fromkeys(_NUMBERS, NUMBER),
    **declared_shapes(Config),
    # The constructor may use such a value before it corrects it.
    **dict.fromkeys(filter(_is_corrected, _NUMBERS), NUMBER),
}
"""Each obligation holds for all of these values that the constructor of Config accepts."""
SIZES = ("phase_1_quorum", "phase_2_quorum")
_COMPUTED = [each.name for each in fields(Config) if not each.init]


def _fields_of(name: str) -> str:
    return " ".join(f"{name}.{each.name}" for each in fields(getattr(paxos, name)))


SCOPE = Scope(
    "ionian.impl.paxos",
    __file__,
    covers="safety and validity for any id, ballot, value, roles and quorum sizes",
    proved={
        "config": " ".join(
            f"Config.{name}"
            for name in ("id", "proposers", "acceptors", "learners", *OPTIONS, *SIZES, *_COMPUTED)
        ),
        "acceptor": f"""Acceptor(state) Acceptor.step Acceptor.has_ready Acceptor.ready
            Acceptor.advance {_fields_of("AcceptorState")} Ready.state Ready.messages Prepare.*
            Accept.* *.step(message:Message)""",
        "proposer": f"""Proposer(state) Proposer.step Proposer.propose Proposer.tick
            Proposer.has_ready Proposer.ready Proposer.advance {_fields_of("ProposerState")}
            Promise.* Nack.* majority majority(acceptors:* Ballot.round Ballot.proposer
            Proposal.ballot Proposal.value""",
        "learner": "Learner Learner.step Accepted.*",
        "first start": "Acceptor Proposer",
    },
    assumptions=(
        Limit(
            "the caller meets requirements 1 to 3 and 6, and writes a state atomically",
            "[The caller's contract](../../impl/paxos/__init__.py) lists the "
            "requirements. `PaxosHost` is tested, not proved.",
        ),
        Limit(
            "all nodes have the same quorum sizes, and the same distinct ids for a role",
            "There is a proposer. A node may have any of the roles, and run the other machines "
            "too, which may refuse or assert. With `--nodes N`, each role has N nodes.",
        ),
        Limit(
            "a message reaches only its receiver, and its numbers are below 2^63",
            "A message may come from a non-member, or be meant for another role.",
        ),
        *OF_THE_ENGINE,
    ),
    exclusions=(
        Limit(
            "weighted and listed quorums",
            "The refinement tests cover `Config.quorums`.",
            "Config.quorums explicit explicit(* weighted weighted(*",
            Excluded(
                off={"quorums": None},
                holders="Config",
                functions="*:explicit *:weighted *:check_intersection",
            ),
        ),
        Limit("liveness and timers", "The proof accepts a machine that never answers."),
        DEFENSIVE_CHECKS,
        PROPERTIES,
        THE_IMPORT,
    ),
)
MAX_PROMISES = 3
"""With `--nodes`, the proof tries each order of the promises. With a fourth, Z3 takes too long."""
FEW_PROMISES = Limit(
    f"phase_1_quorum is at most {MAX_PROMISES}, or a majority, since the number of nodes is fixed",
    "Such a proof tries each order of the promises. That for any number has no such limit.",
)
_ANY_SIZES = Limit(
    "quorum sizes, because the variant does not extend FlexiblePaxos",
    "A spec with one kind of quorum says nothing about a size for each phase.",
    code=Excluded(off=dict.fromkeys(SIZES), holders="Config"),
)
ONLY_MAJORITIES = replace(
    SCOPE,
    covers="safety and validity for any id, ballot, value and roles",
    exclusions=(_ANY_SIZES, *SCOPE.exclusions),
)
"""The scope of a variant of `paxos`."""


def equal_roles(count: int) -> Limit:
    """What a proof for a fixed size assumes."""
    return Limit(
        f"each role has exactly {counted(count, 'node')}: proposers, acceptors and learners",
        "Only the proof for any number of nodes covers roles of different sizes.",
    )


def scope_for(count: int, has_sizes: bool) -> Scope:
    """The scope for a number of nodes or for ANY_SIZE, with or without quorum sizes."""
    scope = SCOPE if has_sizes else ONLY_MAJORITIES
    if count == ANY_SIZE:
        return scope
    assumptions = [*scope.assumptions, equal_roles(count)]
    if has_sizes and count > MAX_PROMISES:
        assumptions.append(FEW_PROMISES)
    values = "id, ballot, value and quorum sizes" if has_sizes else "id, ballot and value"
    return replace(
        scope, covers=f"safety and validity for any {values}", assumptions=tuple(assumptions)
    )
