"""Refuses the theorems and proofs that the argument in `proof_rule.py` does not cover."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ionian.language import ir
from ionian.language.types import BOOL, EnumType, SetType, SortType, Type
from ionian.model_check.prove.encoding.opaque_helpers import is_opaque
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.encoding.unsupported import (
    refuse_unknown,
    refuse_what_needs_a_scope,
)
from ionian.model_check.prove_liveness.parsing import statements_of
from ionian.model_check.prove_liveness.sort_bounds import growing_sorts
from ionian.model_check.prove_liveness.theorems import Help, RankPart, Stage, Theorem
from ionian.model_check.shared.running.sort_ends import ordered_in, sorts_with_an_end
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.spec.language import Protocol


def refuse_foreign_parts(protocol: ir.ProtocolIR, theorem: Theorem) -> None:
    """Raise SpecError if a theorem refers to something that its protocol does not have."""
    variables = {variable.name for variable in protocol.variables}
    voters = ir.sorts_with_quorums(protocol)
    own = [binder for stage in theorem.stages for binder in stage.parameters]
    bodies = [each.helper.body for each in theorem.helpers()]
    for node in ir.walk_all((*theorem.stated.parameters, *own, *bodies)):
        match node:
            case ir.Read(variable=name) if name not in variables:
                found = f"`{name}`, which is switched off"
            case ir.QuorumDomain(sort=sort) | ir.IsQuorum(sort=sort) if sort.name not in voters:
                found = f"quorums of {sort}, which {protocol.name} does not have"
            case ir.Binder(type=SortType() as sort) | ir.Expr(type=SortType() as sort) if (
                sort not in protocol.sorts
            ):
                found = f"the sort {sort}, which {protocol.name} does not have"
            case _:
                continue
        raise theorem.stated.place.error(f"`{theorem.name}` uses {found}; leave that out")


def refuse_unsound(protocol: ir.ProtocolIR, theorem: Theorem) -> None:
    """Raise SpecError if the claims of the rule would not imply the theorem."""
    refuse_foreign_parts(protocol, theorem)
    helpers = [each.helper for each in theorem.helpers()]
    whole = _with_helpers(protocol, [theorem])
    refuse_unknown(whole)
    refuse_what_needs_a_scope(whole)
    _refuse_ends_of_growing_sorts(whole)
    # The encoding assumes that tests of configurations are monotonic. Only the spec's are proved.
    for test in {*filter(is_opaque, helpers), *_tests_in(whole)} - _tests_in(protocol):
        found = f"only a liveness proof uses the test `{test.name}`"
        raise test.place.error(f"{found}; use it in a lemma, too")
    for stage in theorem.stages:
        _check_stage(protocol, theorem, stage)
    for other in theorem.through:
        _check_link(theorem, other)


def _nodes(protocol: ir.ProtocolIR) -> list[object]:
    return ir.walk_all((protocol.init, *protocol.actions, *protocol.safety_properties))


def _tests_in(protocol: ir.ProtocolIR) -> set[ir.Helper]:
    return {n.helper for n in _nodes(protocol) if isinstance(n, ir.Call) and is_opaque(n.helper)}


def _with_helpers(protocol: ir.ProtocolIR, theorems: Sequence[Theorem]) -> ir.ProtocolIR:
    """The IR with each helper of some theorems among its properties."""
    helpers = [each.helper for theorem in theorems for each in theorem.helpers()]
    added = [ir.Property(h.name, "invariant", False, h.body, "", h.place) for h in helpers]
    return replace(protocol, properties=(*protocol.safety_properties, *added))


def finite_sorts(protocol: ir.ProtocolIR, theorems: Sequence[Theorem]) -> list[SortType]:
    """The sorts that a proof takes to be finite."""
    ending = _ending(_with_helpers(protocol, theorems))
    return [sort for sort in protocol.sorts if not sort.ordered or sort in ending]


def _ending(protocol: ir.ProtocolIR) -> dict[Type, ir.Place]:
    """The sorts with a last element. A sort with a size has one."""
    found = sorts_with_an_end(protocol)
    found.update(inventory_of(protocol).sized.items())
    return found


def _refuse_ends_of_growing_sorts(protocol: ir.ProtocolIR) -> None:
    """Steps that count upwards in a sort with a bound could be shown to stop. They never do."""
    growing = growing_sorts(protocol)
    for sort, place in _ending(protocol).items():
        if sort in growing:
            found = f"this needs a last {sort}, but steps count upwards in {sort} without bound"
            raise place.error(f"{found}; iterate over the nodes, or over a set of messages")


def _check_stage(protocol: ir.ProtocolIR, theorem: Theorem, stage: Stage) -> None:
    place = stage.condition.helper.place
    for binder in stage.parameters:
        is_element = isinstance(binder.type, SortType | EnumType) or binder.type == BOOL
        if not is_element or ordered_in(binder.type):
            raise place.error(
                f"the stage `{stage.name}` would have to be reached for each {binder.type}, and "
                f"there may be infinitely many; make `{binder.name}` a parameter of the theorem, "
                "or use an unordered sort"
            )
    for part in stage.rank:
        _check_rank(part)
    for each in filter(None, (*stage.by, stage.unless)):
        _check_help(protocol, each, place)
    if stage.unless is None:
        return
    fair, named = stage.unless.fair, stage.unless.named
    if stage.by or stage.rank:
        raise place.error(f"`{stage.name}` has `unless`; leave out `by` and `rank`")
    if not fair.strong:
        raise place.error(f"`unless` needs strong fairness; add `{fair.name}` to `strongly_fair`")
    known = (*theorem.stated.parameters, *stage.parameters)
    for binder in protocol.action(named.action).parameters:
        # Among infinitely many fair steps, each might be possible only once.
        is_fixed = binder in known and isinstance(binder.domain, ir.SortDomain)
        if binder.name in named.each and not is_fixed:
            found = f"`unless` needs one `{binder.name}` of `{named.action}`"
            raise place.error(f"{found}; give the theorem or the stage a parameter of this name")


def _check_rank(part: RankPart) -> None:
    helper, type_ = part.value.helper, part.value.helper.body.type
    is_ordered = isinstance(type_, SortType) and type_.ordered
    if part.bound is not None and not (is_ordered and part.bound.helper.body.type == type_):
        found = f"`{helper.name}` cannot rise to `{part.bound.name}`"
        raise helper.place.error(f"{found}; let both return the same ordered sort")
    is_finite_set = isinstance(type_, SetType) and not ordered_in(type_)
    if not (is_ordered or is_finite_set or type_ == BOOL):
        raise helper.place.error(
            f"the rank `{helper.name}` is a {type_}, which is not well-founded; "
            "return a bool, an element of an ordered sort, or a set of an unordered sort"
        )


def _check_help(protocol: ir.ProtocolIR, helpful: Help, place: ir.Place) -> None:
    for part in helpful.fair.parts:
        for binder in protocol.action(part.action).parameters:
            if isinstance(binder.domain, ir.SubsetDomain):
                found = f"`{part.action}` chooses among all subsets, so a stage cannot name it"
                raise place.error(f"{found}; let it take a quorum, or one element")
            keys = {node.name for node in ir.walk(binder.domain) if isinstance(node, ir.Name)}
            if binder.name in part.each and (missing := keys.difference(part.each)):
                found = f"`{binder.name}` of `{part.action}` depends on `{min(missing)}`"
                raise place.error(f"{found}; name both in `each`")
            unbound = [key for key in keys.difference(part.each) if not helpful.takes(key)]
            if part == helpful.named and helpful.takes(binder.name) and unbound:
                found = f"`{binder.name}` of `{part.action}` depends on `{min(unbound)}`"
                raise place.error(f"{found}; let the helper in `by` take both")


def _check_link(theorem: Theorem, other: Theorem) -> None:
    place, given = theorem.stated.place, {b.name: b for b in theorem.stated.parameters}
    for binder in other.stated.parameters:
        if given.get(binder.name, binder) != binder:
            found = f"`{binder.name}` has one type in `{theorem.name}`, another in `{other.name}`"
            raise place.error(f"{found}; rename one of the two")
    for fair in other.fair:
        if fair not in theorem.fair and replace(fair, strong=True) not in theorem.fair:
            found = f"`{other.name}` needs fairness of `{fair.name}`, which `{theorem.name}` lacks"
            instead = "strongly_fair" if fair.strong else "weakly_fair"
            raise place.error(f"{found}; add it to `{instead}`")


def restated(spec: type[Protocol], theorems: Sequence[Theorem]) -> Iterator[Caveat]:
    """The theorems of base classes that mean something else here, as after added fairness."""
    classes = [c for c in spec.__mro__ if issubclass(c, Protocol) and c is not Protocol]
    names, said = [theorem.name for theorem in theorems], set[str]()
    statements = {cls: statements_of(cls) for cls in classes if "__reading__" in vars(cls)}
    for cls, own in statements.items():
        for base in (base for base in cls.__bases__ if base in statements):
            changed = [n for n in names if statements[base].get(n, own.get(n)) != own.get(n)]
            what = f"{cls.__name__} changes the conditions or the fairness of"
            if cls.is_variant:
                yield from naming("replaced", what, [n for n in changed if n not in said])
                said.update(changed)
            else:
                fix = f"change {base.__name__} itself, or declare a variant: `variant=True`"
                yield from naming("replaced", what, changed, fix, "not_green")
