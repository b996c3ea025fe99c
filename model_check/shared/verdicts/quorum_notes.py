"""Says what a verdict assumes about quorums."""

from collections.abc import Collection, Iterator

from ionian.language import ir
from ionian.language.declarations.quorum_kinds import always_meet
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import listed
from ionian.spec.language import Protocol


def quorum_axioms(
    spec: ir.ProtocolIR, called: str = "quorums", majorities: Collection[str] = ()
) -> Iterator[str]:
    """All that a proof knows about quorums."""
    mapped = (value for mapping in spec.refinements for _, value in mapping.assignments)
    nodes = ir.walk_all((spec.init, *spec.actions, *spec.properties, *mapped))
    nodes += [each for group in spec.meetings for each in group]
    plain = (n for n in nodes if isinstance(n, ir.QuorumDomain | ir.IsQuorum) and not n.kind)
    for name in sorted({node.sort.name for node in plain}.difference(majorities)):
        yield f"any two {called} of {name} intersect"
    for name in majorities:
        yield f"the {called} of {name} are its majorities, because the spec also counts"
    for group in spec.meetings:
        yield f"any quorums of {_names(group)} intersect"
    meeting = {each.kind for group in spec.meetings for each in group}
    for kind in spec.quorum_kinds:
        if kind.cls not in meeting:
            yield f"no quorum of {kind.name} is empty"


def unmet(protocol: Protocol) -> list[ir.Meeting]:
    """The groups of `meeting_quorums` that are too small to intersect in a scope."""
    members, sizes = protocol.context.sizes, protocol.context.quorum_sizes
    return [group for group in protocol.ir.meetings if not always_meet(group, members, sizes)]


def quorum_caveats(protocol: Protocol) -> Iterator[Caveat]:
    """The size of each kind of quorum in a scope, and the groups that need not intersect."""
    members, sizes = protocol.context.sizes, protocol.context.quorum_sizes
    kinds = protocol.ir.quorum_kinds
    if each := tuple(f"{k.name} is any {sizes[k.cls]} of {members[k.sort.cls]}" for k in kinds):
        yield Caveat("assumed", "quorums", each, routine=True)
    for group in unmet(protocol):
        found = f"in this scope, quorums of {_names(group)} need not intersect"
        yield Caveat("switched_off", found, routine=True)


def _names(group: ir.Meeting) -> str:
    return listed([each.cls.__name__ for each in group])
