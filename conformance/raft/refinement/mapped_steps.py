"""Evaluates the mapping functions at the nodes of Raft, in a run."""

from collections.abc import Sequence
from typing import Any

from ionian.conformance.mappings.evaluation import Subject
from ionian.conformance.mappings.in_runs import PLAIN, Chosen, RunMapping
from ionian.conformance.mappings.variants import Variant
from ionian.conformance.oracles.former_fields import read
from ionian.conformance.raft.refinement.explanations import effects_at_a_node, explanations_of
from ionian.conformance.raft.refinement.mapping import RaftNode, View
from ionian.conformance.raft.refinement.translation import Translation
from ionian.impl.raft.messages import Message
from ionian.model_check.shared.given_steps.run import Run
from ionian.spec.raft import Node


class MappedSteps(RunMapping):
    """The mapping functions of a variant of Raft, for one run."""

    def __init__(self, variant: Variant, run: Run, translation: Translation) -> None:
        super().__init__(variant, run, translation)
        self._numbering = translation.numbering
        self._origin = translation.origin
        self._explanations = [e for e in explanations_of(variant) if e.function.fits(self._spec)]
        functions = [each.function for each in self._explanations]
        self._fields = sorted({each.variable for each in functions} - {"", *View._fields})
        self._arrivals = {kind for each in functions for kind in each.messages}
        self._values: dict[int, list[object]] = {}

    def _node(self, n: int) -> Node:
        return self._numbering.node(n)

    def _id(self, node: Node) -> int:
        return self._numbering.id_of(node)

    def choose(
        self, n: int, node: RaftNode, view: View, m: Message | None, has_changed: bool
    ) -> Sequence[Chosen]:
        """The steps for an event. They are chosen now, because the node may change again."""
        if self._fields:
            values = [getattr(node, name) for name in self._fields]
            has_changed |= values != self._values.get(n)
            self._values[n] = values
        if not has_changed and type(m) not in self._arrivals:
            return ()
        chosen = []
        special: dict[str, object] = {"id": n, "role": view.role}
        if self._origin.last_index:  # only the shipped mapping has such runs, and it reads no other
            special["commit_index"] = view.in_spec(self._origin).commit_index
        for each in self._explanations:
            function = each.function
            if not function.messages or type(m) in function.messages:
                for step in each.steps(node, m, special):
                    field = special.get(function.variable, getattr(node, function.variable, None))
                    chosen.append(self._chosen(function, step, field))
        return chosen

    def false_clause(self, n: int, node: Any, view: View) -> str:
        """The first clause that is false at a node of which the spec has seen all events."""
        if not self._clauses:
            return ""
        followers = read(node, lambda fields: [(True, p) for p in fields.progress.values()])
        subject = Subject(PLAIN, node, None, {"id": n, "role": view.role}, followers, self._read)
        for function in self._clauses:
            if wrong := self._false_assertion(function, effects_at_a_node(function, subject)):
                return wrong
        return ""
