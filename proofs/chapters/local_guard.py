"""Refuses an answer to the exercise of chapter 7 that no real follower could evaluate.

A lemma cannot demand this: a guard that reads the leader's log may have the same value as a correct
one in every reachable state.
"""

from ionian.language import ir
from ionian.spec.language import Protocol

_OF_THE_NODE = ("log", "current_term", "acked")
_OF_THE_READ = ("read_index", "read_term")


def require_local(spec: type[Protocol], name: str) -> None:
    """Raises SpecError if the helper with this name looks beyond its own node and the read."""
    calls = (each for each in ir.walk_all(spec.ir.properties) if isinstance(each, ir.Call))
    for guard in (call.helper for call in calls if call.helper.name == name):
        if found := _beyond_the_node(guard):
            raise guard.place.error(
                f"`{name}` reads {found}, which a follower cannot see; use only "
                f"{', '.join(_OF_THE_READ)}, and the node's own {', '.join(_OF_THE_NODE)}"
            )


def _beyond_the_node(guard: ir.Helper) -> str | None:
    if hidden := ir.reads(guard.body) - {*_OF_THE_NODE, *_OF_THE_READ}:
        return f"`{min(hidden)}`"
    # No visible variable holds a node, so only a loop can name a second one.
    node_types = [type_ for _, type_ in guard.parameters]
    if any(isinstance(each, ir.Binder) and each.type in node_types for each in ir.walk(guard.body)):
        return "the state of other nodes"
    return None
