"""The rules of `candidates.py`. Unlike all others, they are needed for liveness."""

from ionian.spec.language import Scope
from ionian.spec.rules.record import Rule, Search

_A_FOURTH_VOTER = Search(Scope(node=4, term=2, index=2))

NEXT_VOTERS_CAMPAIGN = Rule(
    "next voters stand",
    says="A new voter may start an election while it is still catching up.",
    paper="",
    why=(
        "Another node may already hold the joint configuration, and need its vote. If the new "
        "voter has the newer log, it refuses that vote, and only it can win."
    ),
    breaks_at=_A_FOURTH_VOTER,
)

CAMPAIGN_UNTIL_COMMITTED = Rule(
    "stand until the removal is committed",
    says=(
        "A removed node may still start elections until the configuration without it is committed."
    ),
    paper="dissertation, section 4.2.2",
    why=(
        "Nodes that lack this configuration may need its vote, which it refuses because its log "
        "is newer. This also holds for a new voter whose change is cancelled."
    ),
    breaks_at=_A_FOURTH_VOTER,
)

RULES = (NEXT_VOTERS_CAMPAIGN, CAMPAIGN_UNTIL_COMMITTED)
