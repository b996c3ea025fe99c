"""Checks a certificate from a search by rounds.

The check consists of independent jobs, and succeeds only once each one has succeeded. A worker does
each job in an empty heap, and loads only the boxes that it needs. All heaps agree on what a local
state owes, because the job `_Beginnings` loads every box, and so meets any state with two debts.
"""

import ctypes
import functools
import multiprocessing
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.certify.checker.claim import Claim, Rejected
from ionian.model_check.explore.certify.checker.kernel.memory import MAX_WORDS
from ionian.model_check.explore.certify.checker.rounds.boxes import Boxes, Exit
from ionian.model_check.explore.certify.checker.rounds.conditions import Conditions
from ionian.model_check.explore.certify.checker.rounds.graph import Graph
from ionian.model_check.explore.certify.checker.rounds.invariants import Invariants
from ionian.model_check.explore.certify.checker.rounds.kernel.commands import Command
from ionian.model_check.explore.certify.checker.rounds.kernel.verifying import verify
from ionian.model_check.explore.certify.checker.rounds.processes import NoWorkers, Processes
from ionian.model_check.explore.certify.checker.rounds.program import Program
from ionian.model_check.explore.certify.checker.rounds.structure import Structure
from ionian.model_check.explore.common.round_certificate import (
    Box,
    NodeSet,
    Round,
    RoundCertificate,
)
from ionian.model_check.explore.native.compiling import compiler
from ionian.platforms.children import StartMethod, start_method

BOXES_FOR_TWO_WORKERS, BOXES_TO_SPAWN = 50, 2500
"""So many boxes repay forks, and spawned processes."""
BOXES_PER_JOB = 2000
_BOXES_PER_POLL = 16
_MALFORMED = "it is malformed"


def compile_loops() -> None:
    """Begin to compile the loops, which suit every spec, while the search is prepared."""
    types = (compiler.WORDS, compiler.WORDS, *[compiler.NUMBER] * 5)
    compiler.compile_ahead(compiler.shared_loops(verify), types, compiler.Level.CHEAP)


def structure_for(claim: Claim, certificate: RoundCertificate) -> Structure:
    """The parts of a claim, as a certificate divides it. Raises Rejected."""
    messages, hidden = certificate.message_sets, certificate.plan.hidden
    return Structure(claim, certificate.node, messages, certificate.invariants, hidden)


@dataclass(frozen=True)
class _SideConditions:
    """The job of Z3."""


@dataclass(frozen=True)
class _Beginnings:
    """The job to check that each round has the states with which it begins."""

    rounds: list[Round]


@dataclass(frozen=True)
class _Part:
    """The job to check some boxes of one round, given the boxes that each one links to."""

    round: int
    boxes: list[Box]
    links: list[list[Box]]


type _Job = _SideConditions | _Beginnings | _Part
type _Data = npt.NDArray[np.int64] | ctypes.Array[ctypes.c_int64]


class RoundChecker:
    """The check of one certificate. Its constructor and `run` raise Rejected or TooLarge."""

    def __init__(self, claim: Claim, certificate: RoundCertificate) -> None:
        self.certificate = certificate
        self.program = Program(structure_for(claim, certificate), certificate.plan)

    def new_graph(self) -> Graph:
        """An empty heap, which can load the sets of the certificate."""
        return Graph(self.program, verify, self.certificate.data)

    def run(self, workers: int | Processes = 1, poll: Callable[[], None] = lambda: None) -> None:
        """Return only if the certificate proves the claim. `poll` may raise, to end the check."""
        processes = Processes(workers) if isinstance(workers, int) else workers
        rounds = self.certificate.rounds
        for each in rounds:
            count = len(each.boxes)
            if len(each.exits) != count or sorted(each.order) != [*range(count)]:
                raise Rejected(_MALFORMED)
        total = sum(len(each.boxes) for each in rounds)
        if processes.are_repaid(total, BOXES_FOR_TWO_WORKERS, BOXES_TO_SPAWN):
            jobs: list[_Job] = [_SideConditions(), _Beginnings(rounds), *self._parts(processes)]
            with suppress(NoWorkers):
                work = functools.partial(_do_in_empty_heap, _for_workers(self.certificate.data))
                list(processes.results(self.program, work, jobs, poll))
                return
        Conditions(self.program.structure).demand_all(self.program.plan)
        heap = _Heap(self.new_graph(), poll)
        heap.check_beginnings(rounds)
        for number, each in enumerate(rounds):
            heap.check_part(self._part(number, each.order))

    def _parts(self, processes: Processes) -> Iterator[_Part]:
        """The last round is the largest, so it comes first."""
        for number, each in reversed(list(enumerate(self.certificate.rounds))):
            for places in processes.parts(each.order, each.cuts, BOXES_PER_JOB):
                yield self._part(number, places)

    def _part(self, number: int, places: Sequence[int]) -> _Part:
        whole = self.certificate.rounds[number]
        links = [[_numbered(whole.boxes, link) for link in whole.exits[place]] for place in places]
        return _Part(number, [whole.boxes[place] for place in places], links)


def _for_workers(data: npt.NDArray[np.int64]) -> _Data:
    """Forks inherit the data, and spawned processes share one copy."""
    if start_method() is StartMethod.FORK:
        return data
    try:
        copy = multiprocessing.RawArray(ctypes.c_int64, len(data))
    except OSError, MemoryError:
        raise NoWorkers from None
    np.asarray(copy, np.int64)[:] = data
    return copy


def _do_in_empty_heap(data: _Data, program: Program, job: _Job) -> None:
    if isinstance(job, _SideConditions):
        Conditions(program.structure).demand_all(program.plan)
        return
    heap = _Heap(Graph(program, verify, np.asarray(data, np.int64)), lambda: None)
    if isinstance(job, _Beginnings):
        heap.check_beginnings(job.rounds)
    else:
        heap.check_part(job)


class _Heap:
    """Checks boxes, and at most one part of each round."""

    def __init__(self, graph: Graph, poll: Callable[[], None]) -> None:
        self.graph, self.poll = graph, poll
        self.boxes = Boxes(graph)
        self.invariants = Invariants(self.boxes)
        self._members = functools.cache(self._load_members)
        self._set = functools.cache(self._load_set)
        self._sends = functools.cache(self._demand_closed)

    def check_beginnings(self, rounds: list[Round]) -> None:
        boxes = self.boxes
        if len(rounds) != len(boxes.ranks) or not all(each.boxes for each in rounds):
            raise Rejected("it lacks a round")
        earlier: list[Box] = []
        for number, rank in enumerate(boxes.ranks):
            self.poll()
            boxes.enter(rank)
            listed = list(map(self._loaded, rounds[number].boxes))
            if number:
                self._check_beginning(earlier, rounds[number - 1], listed)
            else:
                self._demand_start(listed[0], boxes.first_box())
            earlier = listed

    def check_part(self, part: _Part) -> None:
        """A possible step ends in its box or a linked one, so FINISH knows its target's debts."""
        self.boxes.enter(self.boxes.ranks.start + part.round)
        for count, (box, links) in enumerate(zip(part.boxes, part.links, strict=True)):
            if count % _BOXES_PER_POLL == 0:
                self.poll()
            self._check_box(self._loaded(box), list(map(self._loaded, links)))
        self.graph.run(Command.FINISH)

    def _loaded(self, box: Box) -> Box:
        nodes = range(self.graph.nodes)
        is_named = all(payment.node in nodes for payment in box.payments)
        if len(box.sets) != len(nodes) or box.shared & ~self.graph.shared_mask or not is_named:
            raise Rejected(_MALFORMED)
        sets = [self._set(each, self.boxes.rank) for each in box.sets]
        return Box(box.shared, tuple(sets), box.payments)

    def _load_set(self, listed: NodeSet, rank: int) -> NodeSet:
        return NodeSet(self._members(listed.members, rank), listed.outbox)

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
        if self.invariants.violation_in(box):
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
        if step.is_silent:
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
