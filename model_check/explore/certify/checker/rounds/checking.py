"""Checks a certificate from a search by rounds."""

from __future__ import annotations

import functools
from collections.abc import Callable, Sequence

from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.kernel.memory import MAX_WORDS
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes, Exit
from ionian.model_check.explore.certify.checker.rounds.conditions import Conditions
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.certify.checker.rounds.kernel.verifying import verify
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.certify.checker.rounds.structure import Structure
from ionian.model_check.explore.common.round_certificate import (
    Box,
    NodeSet,
    Round,
    RoundCertificate,
)
from ionian.model_check.explore.native.compiling import compiler

_MALFORMED = "it is malformed"


def compile_loops() -> None:
    """Begin to compile the loops, which suit every spec, while the search is prepared."""
    types = (compiler.WORDS, compiler.WORDS, *[compiler.NUMBER] * 5)
    compiler.compile_ahead(compiler.shared_loops(verify), types, compiler.Level.CHEAP)


class RoundChecker:
    """The check of one certificate. Its constructor and `run` raise Rejected or TooLarge."""

    def __init__(self, claim: Claim, certificate: RoundCertificate) -> None:
        self.certificate = certificate
        node, messages = certificate.node, certificate.message_sets
        structure = Structure(claim, node, messages, certificate.invariants)
        Conditions(structure).demand_all(certificate.plan)
        self.graph = Graph(Program(structure, certificate.plan), verify, certificate.data)
        self.boxes = Boxes(self.graph)
        self.invariants = Invariants(self.boxes)
        self._members = functools.cache(self._load_members)
        self._sends = functools.cache(self._demand_closed)

    def run(self, poll: Callable[[], None] = lambda: None) -> None:
        """Return only if the certificate proves the claim. `poll` may raise, to end the check."""
        boxes, rounds = self.boxes, self.certificate.rounds
        if len(rounds) != len(boxes.ranks) or not all(each.boxes for each in rounds):
            raise Rejected("it lacks a round")
        earlier: list[Box] = []
        for number, rank in enumerate(boxes.ranks):
            boxes.enter(rank)
            listed = [self._loaded(box) for box in rounds[number].boxes]
            if number:
                self._check_beginning(earlier, rounds[number - 1], listed)
            else:
                self._demand_start(listed[0], boxes.first_box())
            if len(rounds[number].exits) != len(listed):
                raise Rejected(_MALFORMED)
            for box, links in zip(listed, rounds[number].exits, strict=True):
                poll()
                self._check_box(box, [_numbered(listed, link) for link in links])
            self.graph.run(Command.FINISH)
            earlier = listed

    def _loaded(self, box: Box) -> Box:
        nodes = range(self.graph.nodes)
        is_named = all(payment.node in nodes for payment in box.payments)
        if len(box.sets) != len(nodes) or box.shared & ~self.graph.shared_mask or not is_named:
            raise Rejected(_MALFORMED)
        sets = (NodeSet(self._members(x.members, self.boxes.rank), x.outbox) for x in box.sets)
        return box._replace(sets=tuple(sets))

    def _load_members(self, position: int, _rank: int) -> int:
        if not 0 < position < MAX_WORDS:
            raise Rejected(_MALFORMED)
        return self.graph.run(Command.LOAD, position)

    def _check_beginning(self, earlier: list[Box], before: Round, listed: list[Box]) -> None:
        """Each box of the round before must lead into this one."""
        if len(before.onward) != len(earlier):
            raise Rejected(_MALFORMED)
        carried = zip(map(self.boxes.carried_over, earlier), before.onward, strict=True)
        for box, link in dict.fromkeys(carried):
            self._demand_start(_numbered(listed, link.box), self.boxes.renamed(box, link.names))

    def _demand_start(self, box: Box, wanted: Box) -> None:
        if not self.boxes.contains(box, wanted):
            raise Rejected("it lacks a state with which a round begins")
        for members in {each.members for each in wanted.sets}:
            self.graph.run(Command.BEGIN, members)

    def _check_box(self, box: Box, links: Sequence[Box]) -> None:
        if self.invariants.suspect_in(box):
            raise Rejected("one of its states violates an invariant")
        for node in self.boxes.representatives(box):
            own = box.sets[node]
            if not self._sends(own.members, self.boxes.inbox(box, node)) <= own.outbox:
                raise Rejected("a step sends a message that it does not list")
            for step in self.boxes.exits(box, node):
                if not self._leads_inside(box, step, links):
                    raise Rejected(f"it lacks a result of `{step.action}`")

    def _demand_closed(self, members: int, inbox: int) -> frozenset[int]:
        """The relaxed messages that the plain steps of a set send. None may leave the set."""
        self.graph.run(Command.CLOSE, members, inbox)
        return self.boxes.messages.outbox_of(self.graph.memory.relaxed.address)

    def _leads_inside(self, box: Box, step: Exit, links: Sequence[Box]) -> bool:
        boxes = self.boxes
        if not step.sent:
            return boxes.includes(box.sets[step.node], step.targets)
        if boxes.is_refuted(box, step):
            return True
        fitting = [link for link in links if link.shared == step.shared]

        def is_listed(wanted: Box) -> bool:
            return any(boxes.contains(link, wanted) for link in fitting)

        whole = boxes.after(box, step)
        return is_listed(whole) or all(map(is_listed, boxes.after_each_payment(box, step)))


def _numbered(boxes: list[Box], number: int) -> Box:
    if not 0 <= number < len(boxes):
        raise Rejected(_MALFORMED)
    return boxes[number]
