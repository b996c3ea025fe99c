"""What the default scopes of two shipped specs cannot show. No larger scope of theirs finishes."""

from ionian.model_check.shared.running.trace import shipped_name, spec_reference
from ionian.model_check.shared.words.caveats import TO_SEE_IT, Caveat
from ionian.platforms.shell import quoted
from ionian.spec.language import Protocol

_THREE_NODES = "--nodes 3 --terms 2 --index 2"


def limits_of_default_scope(spec: type[Protocol]) -> tuple[Caveat, ...]:
    """The caveats of a check without sizes. A variant with its own default scope has none."""
    owner = next(base for base in spec.__mro__ if "default_scope" in vars(base))
    sizes = spec.default_scope.sizes if spec.default_scope else {}
    match shipped_name(owner), sizes.get("node"):
        case "etcd-raft", 1:
            what = "one node says nothing about elections, and no search of two finishes"
            command = f"ionian simulate {quoted(spec_reference(spec))} {_THREE_NODES}"
            return (
                Caveat("skipped", what, effect="not_green"),
                Caveat(
                    "skipped", "random runs of three nodes give evidence", (), TO_SEE_IT + command
                ),
            )
        case "durable-raft", 2:
            what = "the search has only two nodes, so each quorum is the whole cluster"
            return (Caveat("skipped", what, (), "no search of three finishes"),)
    return ()
