"""Goes through all obligations of a proof, up to the first counterexample."""

from __future__ import annotations

import gc
import time
from collections.abc import Callable, Generator
from contextlib import closing
from functools import partial

from ionian.model_check.shared.process.workers import Worker, share
from ionian.model_check.symbolic.code.blocks import Block, Lines
from ionian.model_check.symbolic.code.live import Program
from ionian.model_check.symbolic.proving.cache import Cache, digest_of_sources
from ionian.model_check.symbolic.proving.obligations import Settings, Subject
from ionian.model_check.symbolic.proving.prover import prove
from ionian.model_check.symbolic.proving.results import CodeProof, Doubt, Outcome
from ionian.model_check.symbolic.values.signals import Undecided
from ionian.spec.language import IonianError
from ionian.spec.language.errors import short_path

Load = Callable[[], Subject]
"""Makes the subject, also in another process."""


def prove_all(
    load: Load, settings: Settings, progress: Callable[[CodeProof], None] = lambda _: None
) -> CodeProof:
    """Prove a package. Ctrl-C ends the proof early, with the outcomes so far."""
    began = time.perf_counter()
    subject = load()
    program = Program(subject.package)
    cache = Cache(program, subject, settings.seed)
    proof = CodeProof(subject, settings=settings, began=began)
    lines = _lines_of(program)  # now, because the user may edit the files while the proof runs
    may_reuse = lines is not None and program.is_transparent and not settings.fresh
    due = []
    for number, obligation in enumerate(subject.obligations):
        kept = cache.find(obligation) if may_reuse else None
        if kept is None:
            due.append(number)
        else:
            proof.outcomes.append(kept)
    try:
        progress(proof)
        with closing(_outcomes(load, program, subject, due, settings)) as outcomes:
            for outcome in outcomes:
                if program.is_transparent:
                    cache.keep(outcome)
                proof.outcomes.append(outcome)
                progress(proof)
                if outcome.counterexample is not None:
                    break
    except KeyboardInterrupt:
        proof.stopped = "interrupted"
    proof.outcomes.sort(key=lambda outcome: (outcome.node, outcome.name))
    if proof.proved and lines is not None:
        _note_lines(proof, lines)
    proof.seconds = time.perf_counter() - began
    return proof


def _outcomes(
    load: Load, program: Program, subject: Subject, due: list[int], settings: Settings
) -> Generator[Outcome, None, None]:
    if not settings.jobs:
        return (prove(program, subject, subject.obligations[number], settings) for number in due)

    def lost(number: int, reason: str, seconds: float) -> Outcome:
        obligation = subject.obligations[number]
        doubt = Doubt(reason, "start again with more free memory", is_open_claim=True)
        return Outcome(obligation.name, obligation.node, seconds=seconds, doubts=[doubt])

    begin = partial(_begin, load, settings, _identity(program, subject))
    return share(due, partial(Worker, begin, lost), settings.jobs)


def _identity(program: Program, subject: Subject) -> object:
    return program.outline, program.digests, digest_of_sources(subject.sources)


def _begin(load: Load, settings: Settings, expected: object) -> Callable[[int], Outcome]:
    """A worker reads the files anew. Its outcomes count only if it finds the same code."""
    gc.set_threshold(100_000)  # most objects are terms, which stay; a higher one costs memory
    subject = load()
    program = Program(subject.package)
    if _identity(program, subject) != expected:
        raise IonianError(f"{subject.package} or its proof has changed meanwhile; start again")
    return lambda number: prove(program, subject, subject.obligations[number], settings)


def _lines_of(program: Program) -> dict[Block, Lines] | None:
    try:
        return program.lines()
    except Undecided:
        return None  # each obligation meets the same obstacle, and reports it


def _note_lines(proof: CodeProof, places: dict[Block, Lines]) -> None:
    blocks = {block for outcome in proof.proved for block in outcome.reached}
    reached: dict[str, set[int]] = {}
    unreached: dict[str, set[int]] = {}
    for block, found in places.items():
        lines = reached if block in blocks else unreached
        lines.setdefault(short_path(found.file), set()).update(found.numbers)
    proof.reached = {file: sorted(lines) for file, lines in sorted(reached.items())}
    proof.unreached = {file: sorted(lines) for file, lines in sorted(unreached.items())}
