"""Decides from the spec and the options whether a search can keep boxes."""

import math

from ionian.language import ir
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.cost import is_costly
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.native.generating.symmetry import symmetric_sorts
from ionian.model_check.explore.prepare.reduction.locality import Locality, NotLocal, Unsuited
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.model_check.explore.search.boxes.kernel.records import MAX_NODES, MAX_WORDS
from ionian.spec.language import Protocol

MAX_FLAGS = 60
MAX_ORDERS = 720


def locality_of(protocol: Protocol, options: Options) -> Locality:
    """The split of the spec. Raises NotLocal if there is none, or if it exceeds a limit."""
    if options.constraints:
        raise NotLocal("a constraint may hold in only part of a box")
    spec, layout = protocol.ir, Layout(protocol)
    locality = Locality.of(spec, message_sets(protocol, options))
    if not 2 <= layout.size(locality.node) <= MAX_NODES:
        raise NotLocal(f"boxes need 2 to {MAX_NODES} nodes")
    for slot in layout.tagged:
        if slot.variable.name not in locality.sent:
            reason = f"`{slot.variable.name}` is a large set, but not one of messages"
            instead = "give its members fewer fields, or keep them in a map from nodes"
            raise Unsuited(reason, slot.variable.place, instead)
    leaving = sum(map(ir.may_leave_scope, spec.actions))
    if len(spec.actions) + leaving + len(spec.of_kind("witness")) > MAX_FLAGS:
        counted = "an action that may leave the scope counts twice"
        raise NotLocal(f"the spec has more than {MAX_FLAGS} actions and witnesses; {counted}")
    if layout.fixed_words >= MAX_WORDS or is_costly(protocol):
        raise NotLocal("a single state is too large")
    sorts = symmetric_sorts(layout) if options.symmetry else []
    if math.prod(math.factorial(layout.size(sort)) for sort in sorts) > MAX_ORDERS:
        raise NotLocal(f"a state has more than {MAX_ORDERS} renamings")
    return locality
