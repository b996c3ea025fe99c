"""A protocol at a scope as a TLA+ module and the configuration that TLC reads."""

from ionian.language import ir
from ionian.language.protocol import refresh
from ionian.language.types import SortType
from ionian.model_check.shared.running.fairness import Fairness
from ionian.model_check.shared.running.history import unread_history, without_history
from ionian.model_check.tla.checksum import PLACEHOLDER, with_checksum
from ionian.model_check.tla.comments import block, prose
from ionian.model_check.tla.module import Module
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import Protocol
from ionian.spec.quorums import symmetric

_LINE = 100


@exclusive
def export(
    protocol: Protocol, symmetry: bool = False, mapping: ir.Refinement | None = None
) -> tuple[str, str]:
    """The text of the module and of the configuration, for `<name>.tla` and `<name>.cfg`.

    With `symmetry`, TLC counts states up to permutations of the elements of unordered sorts. With a
    refinement mapping, TLC checks that every behaviour is one of the abstract protocol.
    `abstract_module` has the module of that one.

    Raises SpecError if the protocol has a name that TLA+ does not allow.
    """
    refresh(protocol)
    ignored = unread_history(protocol.ir, *protocol.ir.properties, *([mapping] if mapping else []))
    module = Module(without_history(protocol, ignored), mapping)
    if module.abstract is not None:
        # Write the abstract module first: this shows what it needs from the current one.
        _module(module.abstract, False, [])
    refinement = module.refinement()
    text = _module(module, symmetry, refinement[:-1], ignored)
    return text, _configuration(module, symmetry, refinement[-1:])


@exclusive
def abstract_module(abstract: Protocol) -> str:
    """The module of a protocol that another one refines.

    It has all history, because the mapping gives a value to each variable.
    """
    return _module(Module(abstract), False, [])


def _module(
    module: Module, symmetry: bool, refinement: list[str], ignored: tuple[str, ...] = ()
) -> str:
    protocol = module.ir
    init = module.init()
    actions = [module.action(a) for a in protocol.actions]
    properties = {p.name: module.property(p) for p in protocol.properties if p.kind != "may_end"}
    following = module.next()
    # These parts come last, because only now is it known what they must define.
    opening = [module.library_text(), module.constants(), module.values(), module.variables()]
    parts = [
        _header(module, ignored),
        *("\n".join(section).strip() for section in opening if section),
    ]
    if module.helpers:
        parts += [_rule("Helpers"), *module.helpers]
    parts += [
        _rule("Behaviours"),
        init,
        *actions,
        *following,
        "Spec == Init /\\ [][Next]_vars",
        *module.fairness(),
    ]
    for kind, title in _KINDS.items():
        found = [properties[p.name] for p in protocol.of_kind(kind)]
        parts += [_rule(title), *found] if found else []
    parts += (
        [_rule("Refinement: every behaviour is one of the abstract protocol's"), *refinement]
        if refinement
        else []
    )
    sorts = permuted(module) if symmetry else []
    if sorts:
        parts += [
            _rule("Symmetry"),
            "Symmetry == " + " \\cup ".join(f"Permutations({s.name})" for s in sorts),
        ]
    return with_checksum("\n\n".join(parts) + f"\n\n{'=' * _LINE}\n")


_KINDS = {
    "invariant": "Invariants: true in every reachable state",
    "action_property": "Action properties: true of every step",
    **dict.fromkeys(ir.TEMPORAL, "Temporal properties: true of every fair behaviour"),
    "witness": "Witnesses: must be reachable, so TLC must find `no_...` violated",
    "constraint": "Constraints that bound a search when named in the configuration",
}


def _header(module: Module, ignored: tuple[str, ...]) -> str:
    protocol, found = module.protocol, module.ir
    title = f" MODULE {found.name} "
    side = "-" * ((_LINE - len(title)) // 2)
    scope = ", ".join(f"{name}={size}" for name, size in protocol.scope.sizes.items())
    lines = [f"{side}{title}{side}", *block(prose(found.doc)), "\\*"]
    lines.append(
        "\\* Written by `ionian export tla` from the executable specification; "
        f"the configuration has the scope {scope}."
    )
    lines.append(PLACEHOLDER)
    lines.append("\\* An action that would leave the scope is not enabled.")
    lines += [
        f"\\* No property reads the history variable {name}. "
        "It is left out, so the bounds of the scope do not apply to it."
        for name in ignored
    ]
    removed = (name for rule, name in found.rules if rule in protocol.without)
    lines += block(tuple(f'The rule "{name}" is removed.' for name in removed))
    return "\n".join([*lines, "", "EXTENDS Integers, Sequences, FiniteSets, TLC"])


def _rule(title: str) -> str:
    return f"{'-' * _LINE}\n\\* {title}"


def elements_of(module: Module) -> dict[str, list[str]]:
    """The model values of each unordered sort: n1, n2, ...

    If the initials of two sorts are equal, the whole name is used.
    """
    sorts = [s for s in module.sorts if not s.ordered]
    initials = [s.name[0].lower() for s in sorts]
    stems = {
        s.name: i if initials.count(i) == 1 else s.name.lower()
        for s, i in zip(sorts, initials, strict=True)
    }
    return {
        s.name: [f"{stems[s.name]}{n + 1}" for n in range(module.protocol.context.sizes[s.cls])]
        for s in sorts
    }


def permuted(module: Module) -> list[SortType]:
    """The sorts that TLC may permute.

    Such a sort is unordered and has more than one element, and its quorum system treats all
    elements alike.
    """
    context = module.protocol.context
    sorts = [s for s in module.sorts if not s.ordered and context.sizes[s.cls] > 1]
    return [s for s in sorts if symmetric(context.quorums[s.cls], context.sizes[s.cls])]


def _configuration(module: Module, symmetry: bool, refined: list[str]) -> str:
    context, elements = module.protocol.context, elements_of(module)
    lines: list[str] = []
    for sort in module.sorts:
        if sort.ordered:
            size = context.sizes[sort.cls]
            number = size if sort.position else size + sort.cls.beyond - 1
            lines.append(f"    Max{sort.name} = {number}")
        else:
            lines.append(f"    {sort.name} = {{{', '.join(elements[sort.name])}}}")
    for sort in (
        s for s in module.sorts if s.name in module.quorum_sorts and not module.by_majority(s)
    ):
        members = elements.get(sort.name) or [str(i) for i in range(context.sizes[sort.cls])]
        quorums = [
            "{" + ", ".join(members[i] for i in sorted(q)) + "}"
            for q in context.quorums[sort.cls](len(members))
        ]
        lines.append(f"    {module.quorum(sort)} = {{{', '.join(quorums)}}}")
    lines += [f"    {name} = {context.constants[name]}" for name, _ in module.ir.constants]
    lines += ["    None = None"] if module.has_none else []
    # Symmetry would merge loops, so TLC must not check temporal properties with it.
    temporal = [] if symmetry else [p.name for kind in ir.TEMPORAL for p in module.ir.of_kind(kind)]
    fair = temporal and Fairness(module.protocol).entries
    lines = [
        f"SPECIFICATION {'FairSpec' if fair else 'Spec'}",
        *(["", "CONSTANTS", *lines] if lines else []),
    ]
    lines += [
        "",
        "INVARIANT TypeOK",
        *(f"INVARIANT {p.name}" for p in module.ir.of_kind("invariant")),
    ]
    lines += [
        f"PROPERTY {name}"
        for name in (
            *(p.name for p in module.ir.of_kind("action_property")),
            *temporal,
            *refined,
        )
    ]
    lines += ["", "SYMMETRY Symmetry"] if symmetry and permuted(module) else []
    return with_checksum("\n".join([*lines, *_optional(module.ir), "", PLACEHOLDER]) + "\n")


def _optional(protocol: ir.ProtocolIR) -> list[str]:
    """Commented lines that a user can activate.

    They name the constraints, and the witnesses as properties that TLC should find violated.
    """
    lines = [f"\\* CONSTRAINT {c.name}" for c in protocol.of_kind("constraint")]
    lines += [
        f"\\* {'PROPERTY' if w.on_step else 'INVARIANT'} no_{w.name}"
        for w in protocol.of_kind("witness")
    ]
    return ["", *lines] if lines else []
