"""Changes of a variant's source that cannot change its true answer."""

import ast
import re
from dataclasses import asdict, dataclass, replace

from tests.ordinary_edits.answers import ADDED


@dataclass(frozen=True)
class Family:
    """What the additions need to know of a spec."""

    proof_module: str
    proof_class: str
    imports: str
    inductive: str
    not_inductive: str
    """A true condition that needs a further lemma."""
    reachable: str
    action: str
    """An action with one parameter, which begins a ballot or an election."""
    parameter: str
    sort: str


_WERE_PREPARED = "all(any(p.ballot == m.ballot for p in self.prepares) for m in self.{})"
_HAVE_A_TERM = "all(self.current_term[n] > 0 for n in Node if {})"
_PAXOS = Family(
    proof_module="ionian.proofs.paxos.proof",
    proof_class="PaxosProof",
    imports="from ionian.spec.paxos import Ballot",
    inductive=_WERE_PREPARED.format("promises"),
    not_inductive=_WERE_PREPARED.format("accepts"),
    reachable="len(self.prepares) == 2",
    action="phase_1a",
    parameter="b",
    sort="Ballot",
)
_FAMILIES = {
    "paxos": _PAXOS,
    "multi_paxos": replace(
        _PAXOS,
        proof_module="ionian.proofs.paxos.multi_paxos.proof",
        proof_class="MultiPaxosProof",
    ),
    "raft": Family(
        proof_module="ionian.proofs.raft.proof",
        proof_class="RaftProof",
        imports="from ionian.spec.raft import Node, Role",
        inductive=_HAVE_A_TERM.format("self.role[n] != Role.FOLLOWER"),
        not_inductive=_HAVE_A_TERM.format("self.voted_for[n] is not None"),
        reachable="all(self.current_term[n] > 0 for n in Node)",
        action="timeout",
        parameter="n",
        sort="Node",
    ),
}

_IMPORTS = """
from ionian import History, Set, action, invariant, lemma, witness
{imports}
"""

ADDITIONS = {
    "inductive_invariant": """
    @invariant
    def {added}invariant(self) -> bool:
        return {inductive}
""",
    "open_invariant": """
    @invariant
    def {added}invariant(self) -> bool:
        return {not_inductive}
""",
    "lemma": """
    @lemma("added")
    def {added}lemma(self) -> bool:
        return {inductive}
""",
    "witness": """
    @witness
    def {added}witness(self) -> bool:
        return {reachable}
""",
    "history": """
    begun: History[Set[{sort}]]

    def init(self) -> None:
        super().init()
        self.begun = Set()

    @action
    def {action}(self, {parameter}: {sort}) -> None:
        super().{action}({parameter})
        self.begun |= {{{parameter}}}
""",
    "renamed_action": """
    dropped_actions = ("{action}",)

    @action
    def begin(self, {parameter}: {sort}) -> None:
        super().{action}({parameter})
""",
    "wrapped_action": """
    @action
    def {action}(self, {parameter}: {sort}) -> None:
        super().{action}({parameter})
""",
    "proof_class": """

from {proof_module} import {proof_class}


class Proof({variant}, {proof_class}):
    @lemma("added")
    def {added}lemma(self) -> bool:
        return {inductive}
""",
}
"""Each continues the variant's class, which must be the last statement of its file."""


def _last_class(source):
    *_, last = ast.parse(source).body
    assert isinstance(last, ast.ClassDef)
    return last


def _with_imports(source, imports):
    return source.replace("\nfrom ionian", f"{imports}from ionian", 1)


def with_addition(variant, addition):
    family = _FAMILIES[variant.family]
    words = asdict(family) | {"added": ADDED, "variant": _last_class(variant.source).name}
    source = _with_imports(variant.source, _IMPORTS.format(**words))
    source += ADDITIONS[addition].format(**words)
    members = [
        member.targets[0].id if isinstance(member, ast.Assign) else member.name
        for member in _last_class(source).body
        if isinstance(member, ast.Assign | ast.FunctionDef)
    ]
    assert len(members) == len(set(members)), "the addition would replace a part of the variant"
    return replace(variant, source=source)


def with_class_name(variant, name):
    old = _last_class(variant.source).name
    return replace(variant, source=re.sub(rf"\b{old}\b", name, variant.source))


def with_other_container(variant, variable):
    """Store a `Map` of booleans as a `Set`, or a `Set` as a `Map` of booleans."""
    own = f"self.{variable}"
    container, sort = re.search(rf"{variable}: (Set|Map)\[(\w+)", variant.source).groups()
    to_set = {
        rf"{variable}: .*": f"{variable}: Set[{sort}]",
        rf"{own} = .*": f"{own} = Set()",
        rf"{own}\[(\w+)\] = True": rf"{own} |= {{\1}}",
        rf"{own}\[(\w+)\]": rf"(\1 in {own})",
    }
    to_map = {
        rf"{variable}: .*": f"{variable}: Map[{sort}, bool]",
        rf"{own} = .*": f"{own} = Map({{key: False for key in {sort}}})",
        rf"{own} \|= \{{(.*)\}}": rf"{own}[\1] = True",
        rf"{own} -= \{{(.*)\}}": rf"{own}[\1] = False",
        rf"([\w.]+) not in {own}": rf"not {own}[\1]",
        rf"([\w.]+) in {own}": rf"{own}[\1]",
    }
    source = _with_imports(variant.source, "\nfrom ionian import Map, Set\n")
    for pattern, replacement in (to_map if container == "Set" else to_set).items():
        source = re.sub(pattern, replacement, source)
    return replace(variant, source=source)
