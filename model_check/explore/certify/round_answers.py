"""Lets the cross-check ask the checker of rounds about single members of a box."""

import functools

import numpy as np

from ionian.model_check.explore.certify.checker.claim import Claim
from ionian.model_check.explore.certify.checker.kernel.memory import ADDRESS_BITS
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes
from ionian.model_check.explore.certify.checker.rounds.checking import structure_for
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.certify.checker.rounds.kernel.verifying import verify
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.certify.cross_check.answers import Evaluation, KnownExit, Members
from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.common.round_certificate import Box, NodeSet, RoundCertificate


class RoundAnswers:
    """The `Answers` of the same methods that check whole boxes."""

    def __init__(self, claim: Claim, certificate: RoundCertificate) -> None:
        program = Program(structure_for(claim, certificate), certificate.plan)
        self.graph = Graph(program, verify, certificate.data)
        self.boxes = Boxes(self.graph)
        self._only = functools.cache(self._set_with_only)

    def evaluations(self, members: Members) -> list[Evaluation]:
        """Where the invariants are evaluated, up to the first row in which one fails."""
        graph, groups = self.graph, self.graph.structure.groups
        rows: list[set[int]] = [set() for _ in groups]

        def note(group: int) -> None:
            rows[group].add(graph.number_at(graph.memory.row.address))

        Invariants(self.boxes, note).violation_in(self._box_of(members))
        return [
            Evaluation(
                frozenset(each.name for each in group.invariants),
                group.nodes,
                group.local,
                group.shared,
                frozenset(found),
            )
            for group, found in zip(groups, rows, strict=True)
        ]

    def exits(self, members: Members, node: int) -> set[KnownExit]:
        """The results of a node's actions that use shared variables, or always leave the box."""
        return {
            KnownExit(step.action, step.shared, self.graph.number(target >> ADDRESS_BITS))
            for step in self.boxes.exits(self._box_of(members), node)
            for target in self.graph.items(step.targets.members)
        }

    def _box_of(self, members: Members) -> Box:
        self.boxes.enter(self.boxes.ranks[members.round])
        chosen = zip(members.box.sets, members.rows, strict=True)
        sets = (NodeSet(self._only(members.round, x.members, row), x.outbox) for x, row in chosen)
        return Box(members.box.shared, tuple(sets))

    def _set_with_only(self, _round: int, position: int, row: int) -> int:
        graph = self.graph
        loaded = graph.array(graph.run(Command.LOAD, position))
        rows = graph.words[(loaded >> ADDRESS_BITS)[:, None] + np.arange(graph.fixed)]
        found = loaded[(rows == graph.words_of(row)).all(axis=1)]
        if not len(found):
            raise AuditError("the checker loses a local state of the certificate")
        return graph.address_of([found.item(0)])
