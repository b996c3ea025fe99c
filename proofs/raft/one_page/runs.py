"""The two endings of Figure 8 in Raft without messages, for the chapter on Leader Completeness."""

from ionian.model_check.explain_proofs.property_record import Phase, Scenario
from ionian.spec.language import Scope

_SCOPE = Scope(node=3, term=4, index=2, value=1)

_BEGINNING = (
    Phase("n1 wins term 1 with n2's vote", ("elect(n=n1, t=1, q={n1, n2})",)),
    Phase("(a) n1 appends an entry", ("append(n=n1)",)),
    Phase("n2 wins term 2 with n3's vote", ("elect(n=n2, t=2, q={n2, n3})",)),
    Phase("(b) n2 appends another entry", ("append(n=n2)",)),
    Phase("n1 wins term 3 with n3's vote", ("elect(n=n1, t=3, q={n1, n3})",)),
    Phase("(c) n3 copies n1's old entry", ("copy(n=n3, t=3)",)),
)

BY_NAME = {
    "lost": Scenario(
        _SCOPE,
        (
            *_BEGINNING,
            Phase("n1 commits it, against the rule", ("commit(n=n1, t=3, i=1)",)),
            Phase("(d) n2 wins term 4 without it", ("elect(n=n2, t=4, q={n2, n3})",)),
        ),
        without="commit only entries of the current term",
    ),
    "kept": Scenario(
        _SCOPE,
        (
            Phase("as above", tuple(step for phase in _BEGINNING for step in phase.steps)),
            Phase("n1 appends an entry of its own term", ("append(n=n1)",)),
            Phase("(e) n3 copies both entries", ("copy(n=n3, t=3)",)),
            Phase("n1 commits both", ("commit(n=n1, t=3, i=2)",)),
        ),
    ),
}
