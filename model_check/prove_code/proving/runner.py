"""Runs all obligations of a proof, up to the first counterexample.

`prove_all` takes what it can from the cache, and proves the rest in this process or in workers. It
then checks the coverage: each block of the code must be reached by some proved obligation, or
belong to an exclusion. Any other block is a *gap*, which prevents PROVED.
"""

import gc
import time
from collections.abc import Callable, Container, Generator, Iterable
from contextlib import closing
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from ionian.language.errors import short_path
from ionian.model_check.prove_code.code.blocks import Block, Kind, Marked, Piece
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.coverage.exclusions import Unreached, unreached_in
from ionian.model_check.prove_code.coverage.names import Names
from ionian.model_check.prove_code.proving.cache import Cache, digest_of_sources
from ionian.model_check.prove_code.proving.first_doubts import Channel, FirstDoubt, Listener, send
from ionian.model_check.prove_code.proving.hint_files import cache_hints, hints_for
from ionian.model_check.prove_code.proving.obligations import Coverage, ProofTarget, Settings
from ionian.model_check.prove_code.proving.prover import prove
from ionian.model_check.prove_code.proving.results import CodeProof, Doubt, Outcome
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.workers import Worker, share
from ionian.spec.language import IonianError

type Load = Callable[[], ProofTarget]
"""Builds the proof target. It must also work in another process."""
_EXTEND_THE_TEST = "delete it, or give the proof's `run_test` an example that gets there"


class _Job(NamedTuple):
    """An obligation for a worker."""

    number: int
    reached: set[Block]
    """What all workers have reached by the time that the job is sent. It needs no second query."""


@exclusive
def prove_all(
    load: Load, settings: Settings, progress: Callable[[CodeProof], None] = lambda _: None
) -> CodeProof:
    """Prove a package. Ctrl-C ends the proof early, with the outcomes so far."""
    began = time.perf_counter()
    target = load()
    proof = CodeProof(target, settings=settings, began=began)
    selected = proof.selected
    program = Program(target.package)
    names = _names_in(program)  # now, because the user may edit the files while the proof runs
    cache = Cache(program, target, settings.seed, names.functions if names else ())
    may_reuse = names is not None and not settings.fresh
    due = []
    for obligation in selected:
        kept = cache.find(obligation) if may_reuse else None
        if kept is None:
            due.append(target.obligations.index(obligation))
        else:
            proof.outcomes.append(kept)

    def note(doubt: FirstDoubt) -> None:
        if proof.first_doubt is None:
            proof.first_doubt = doubt
            progress(proof)

    try:
        progress(proof)
        while due := due or _reopen_for_lost_blocks(proof):
            with closing(_outcomes(load, program, proof, due, note)) as outcomes:
                for outcome in outcomes:
                    cache.keep(outcome)
                    proof.outcomes.append(outcome)
                    progress(proof)
                    if outcome.counterexample is not None:
                        break
            due = []
    except KeyboardInterrupt:
        proof.stopped = "interrupted"
    cache_hints(target.name, {hint for outcome in proof.outcomes for hint in outcome.hints})
    proof.outcomes.sort(key=lambda outcome: (outcome.node, outcome.name))
    if proof.proved and names is not None and not settings.calls:
        _note_lines(proof, names)
    proof.seconds = time.perf_counter() - began
    return proof


def _reached_by(proof: CodeProof) -> set[Block]:
    return {block for outcome in proof.proved for block in outcome.reached}


def _reopen_for_lost_blocks(proof: CodeProof) -> list[int]:
    """Drop a cached outcome whose coverage is outdated, and return the obligations to repeat.

    A cached outcome may have left a block to an obligation that no longer reaches it.
    """
    obligations = proof.subject.obligations
    reached = _reached_by(proof)
    stale = [each for each in proof.proved if each.is_reused and not each.skipped <= reached]
    if not stale or len(proof.proved) < len(obligations):
        return []
    proof.outcomes.remove(min(stale, key=lambda each: each.paths))
    return [obligations.index(each) for each in proof.unfinished]


def _prover(
    program: Program, target: ProofTarget, settings: Settings, listener: Listener
) -> Callable[[_Job], Outcome]:
    hints = hints_for(target.name, with_cache=not settings.fresh)
    reached: set[Block] = set()

    def prove_one(job: _Job) -> Outcome:
        reached.update(job.reached)
        obligation = target.obligations[job.number]
        outcome = prove(program, target, obligation, settings, reached, hints, listener=listener)
        reached.update(outcome.reached if outcome.is_proved else ())
        return outcome

    return prove_one


def _outcomes(
    load: Load, program: Program, proof: CodeProof, due: list[int], listener: Listener
) -> Generator[Outcome]:
    target = proof.subject
    settings = proof.settings
    reached = _reached_by(proof)
    jobs = [_Job(number, reached) for number in due]
    if not settings.jobs:
        yield from map(_prover(program, target, settings, listener), jobs)
        return

    def lost(job: _Job, reason: str, seconds: float) -> Outcome:
        obligation = target.obligations[job.number]
        doubt = Doubt(str(reason), "start again with more free memory", is_open_claim=True)
        return Outcome(obligation.name, obligation.node, seconds=seconds, doubts=[doubt])

    channel = Channel(listener)
    begin = partial(
        _begin, load, settings, _identity(program, target), partial(send, channel.sender)
    )
    outcomes = share(jobs, partial(Worker, begin, lost), settings.jobs, channel.poll)
    with closing(channel), closing(outcomes):
        for outcome in outcomes:
            reached.update(outcome.reached if outcome.is_proved else ())
            channel.poll()
            yield outcome


def _identity(program: Program, target: ProofTarget) -> object:
    """What a worker must agree on: the digests of the code, and of the files of its proof."""
    trusted = digest_of_sources(target.sources, target.package)
    return program.outline, program.digests, trusted, target.digest


def _begin(
    load: Load, settings: Settings, expected: object, listener: Listener
) -> Callable[[_Job], Outcome]:
    """A worker reads the files afresh. Its outcomes count only if it finds the same code."""
    gc.set_threshold(100_000)  # most objects are terms, which stay; a higher one costs memory
    target = load()
    program = Program(target.package)
    if _identity(program, target) != expected:
        raise IonianError(f"{target.package} or its proof has changed meanwhile; start again")
    return _prover(program, target, settings, listener)


def _names_in(program: Program) -> Names | None:
    try:
        return Names(program.sources())
    except Undecided:
        return None  # each obligation meets the same obstacle, and reports it


def _note_lines(proof: CodeProof, names: Names) -> None:
    """Record the reached, unreached and excluded lines in the proof, and its gaps."""
    coverage = proof.subject.coverage
    on_paths = _reached_by(proof)
    tested = {block for outcome in proof.proved for block in outcome.tested}
    blocks = on_paths | tested
    if coverage and not coverage.obligations <= {each.name for each in proof.proved}:
        coverage = None  # the missing obligations may reach the rest
    # Of another package, only the functions count that the code calls.
    counted = {each.name for each in names.functions if each.name.startswith(proof.subject.package)}
    counted |= {block.function for block in blocks}
    found = unreached_in(names, on_paths, coverage.exclusions if coverage else {}, tested)
    unreached = [each for each in found if each.function.name in counted]
    proof.reached = _lines((f, f.pieces[b]) for f in names.functions for b in blocks & {*f.pieces})
    proof.unreached = _lines((each.function, each.piece) for each in unreached)
    if coverage is None:
        return
    proof.gaps = _gaps([each for each in unreached if not each.exclusion], coverage)
    proof.excluded = {}
    for words in coverage.exclusions:
        if pieces := [(each.function, each.piece) for each in unreached if each.exclusion == words]:
            proof.excluded[words] = _lines(pieces, kinds=list(Kind))


def _lines(
    pieces: Iterable[tuple[Marked, Piece]], kinds: Container[Kind] = (Kind.STATEMENTS,)
) -> dict[str, list[int]]:
    by_file: dict[str, set[int]] = {}
    for function, piece in pieces:
        if piece.kind in kinds:
            by_file.setdefault(function.file, set()).update(piece.lines)
    return {short_path(file): sorted(lines) for file, lines in sorted(by_file.items())}


def _gaps(unreached: list[Unreached], coverage: Coverage) -> list[Doubt]:
    """The coverage gaps, one for each line."""
    advice = (
        "delete it, make it only raise an error, extend an obligation so that it gets there, "
        f"or exclude its feature in {short_path(coverage.file)}"
    )
    by_place: dict[str, Doubt] = {}
    for each in sorted(unreached, key=lambda each: (each.function.file, each.piece.lines[0])):
        place = f"{short_path(each.function.file)}:{each.piece.lines[0]}"
        what = each.piece.kind.value
        doubt = Doubt(f"no path reaches {what}", advice, place, is_open_claim=True)
        if each.is_only_tested:
            reason = f"this function is only tested, and no example reaches {what}"
            doubt = replace(doubt, reason=reason, advice=_EXTEND_THE_TEST)
        by_place.setdefault(place, doubt)
    return list(by_place.values())
