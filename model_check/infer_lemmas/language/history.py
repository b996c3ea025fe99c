"""Adds history for a quorum test whose voters forget their votes.

If a test asks for `self.last_ballot[n] == b`, a later ballot destroys the evidence that it was
passed. A history variable keeps all nodes that have ever voted, for each choice of the parameters.
"""

import itertools
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.scope_bounds.conditions import compare
from ionian.language.types import BOOL, SetType
from ionian.model_check.infer_lemmas.language.formulas import joined, parameter, split
from ionian.model_check.infer_lemmas.language.quorum_predicates import is_round, rounds_of
from ionian.model_check.infer_lemmas.language.quorum_tests import QuorumTest
from ionian.model_check.infer_lemmas.language.unparsing import Writer
from ionian.model_check.infer_lemmas.language.wrapping import statement
from ionian.spec.language import Protocol


@dataclass(frozen=True)
class History:
    """A history variable, and the test whose voters it collects."""

    name: str
    test: QuorumTest

    @property
    def lasting_test(self) -> QuorumTest:
        """The same test, of the nodes that have ever voted."""
        keys = tuple(parameter(i, sort) for i, sort in enumerate(self.test.sorts))
        voters = ir.Read(type=SetType(self.test.voter.type), variable=self.name, keys=keys)
        return replace(self.test, vote=ir.Member(type=BOOL, element=self.test.voter, set=voters))


def histories_for(spec: type[Protocol], tests: Sequence[QuorumTest]) -> list[History]:
    """A history for each test with a round whose votes a step may overwrite."""
    changes = ir.walk_once(spec.ir.actions)
    overwritten = {each.variable for each in changes if isinstance(each, ir.Store | ir.Remove)}
    taken = {*dir(spec), *(variable.name for variable in spec.ir.variables)}
    found: list[History] = []
    for test in tests:
        parts = split("and", test.vote)
        exact = [p for p in parts if not isinstance(p, ir.Compare) or p.operator == "=="]
        if forgotten := ir.reads(*exact) & overwritten:
            for each in _with_a_round(test, spec.ir):
                name = f"ever_{min(forgotten)}"
                names = itertools.chain([name], (f"{name}_{n}" for n in itertools.count(2)))
                name = next(x for x in names if taken.isdisjoint([x, f"record_{x}"]))
                taken.add(name)
                found.append(History(name, each))
    return found


def _with_a_round(test: QuorumTest, spec: ir.ProtocolIR) -> Iterator[QuorumTest]:
    """The test, if it has a round. Else the test in the round of the node that it is about."""
    if any(map(is_round, test.sorts)):
        yield test
        return
    for number, sort in enumerate(test.sorts):
        for own in rounds_of(parameter(number, sort), test.sorts, spec):
            if ir.reads(own.value).isdisjoint(ir.reads(test.vote)):
                now = parameter(len(test.sorts), own.sort)
                vote = joined("and", [test.vote, *own.guards, compare(own.value, "==", now)])
                yield replace(test, vote=vote, sorts=(*test.sorts, own.sort))
                return


def source_of(histories: Sequence[History], writer: Writer) -> str:
    """The text for a subclass: the variables, their updates, and the steps that need these."""
    if not histories:
        return ""
    writer.functions.update(("History", "Map", "Set", "action"))
    parts = [_Source(history, writer) for history in histories]
    spec = writer.spec.ir
    start = extension_of(spec.init, writer) + "".join(part.start for part in parts)
    methods = ["".join(part.declaration for part in parts), start]
    for action in spec.actions:
        written = ir.written(action)
        if calls := [p.call for p in parts if written & ir.reads(p.history.test.vote)]:
            methods.append(f"    @action\n{extension_of(action, writer)}{''.join(calls)}")
    return "\n".join([*methods, *(part.update for part in parts)])


def extension_of(action: ir.Action, writer: Writer) -> str:
    """The beginning of a method that extends an action, or `init`."""
    typed = "".join(f", {p.name}: {writer.annotation(p)}" for p in action.parameters)
    call = f"super().{action.name}({', '.join(p.name for p in action.parameters)})"
    return f"    def {action.name}(self{typed}) -> None:\n        {call}\n"


class _Source:
    """The lines for one history variable."""

    def __init__(self, history: History, writer: Writer) -> None:
        self.history, name, test = history, history.name, history.test
        for number, sort in enumerate(test.sorts):
            writer = writer.binding(f"${number}", sort)
        keys = [writer.write(parameter(i, sort)) for i, sort in enumerate(test.sorts)]
        sorts = [writer.type_text(sort) for sort in test.sorts]
        loops = [f"for {key} in {sort}" for key, sort in zip(keys, sorts, strict=True)]
        key, key_type = keys[0], sorts[0]
        if keys[1:]:
            key, key_type = f"({', '.join(keys)})", f"tuple[{', '.join(sorts)}]"
        voters = writer.type_text(SetType(test.voter.type))
        self.declaration = f"    {name}: History[Map[{key_type}, {voters}]]\n"
        self.start = statement(f"self.{name} = {{{key}: set() {' '.join(loops)}}}", depth=2)
        self.call = f"        self.record_{name}()\n"
        self.update = f"    def record_{name}(self) -> None:\n"
        for depth, loop in enumerate(loops, start=2):
            self.update += statement(f"{loop}:", depth)
        added = f"self.{name}[{', '.join(keys)}] |= {writer.bare_set(test.voters)}"
        self.update += statement(added, depth=2 + len(loops))
