"""Finds the proof of a spec that is being checked, runs it beside the searches, and caches it.

One process proves in idle time, and fills the cache of obligations. Even that slows a search, so it
begins after the first scope, which has most violations. If it has not finished when the searches
end, all workers do the rest. Z3 is imported only for that.
"""

import hashlib
import inspect
import sys
import time
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

import msgspec

from ionian.folders import folder_of
from ionian.language.source import read_text
from ionian.language.unedited import is_unedited
from ionian.model_check.checking.proof_outcome import ProofAttempt, ProofOutcome
from ionian.model_check.explore.common.contract import Options, end_after
from ionian.model_check.explore.saved.spec_digest import spec_digest
from ionian.model_check.shared.loading.specs import find_protocol, proof_beside
from ionian.model_check.shared.running.trace import shipped_name, spec_reference
from ionian.model_check.shared.verdicts.same_spec import is_proof_of
from ionian.platforms import cache
from ionian.platforms.idle_time import IdleWork
from ionian.platforms.resources import SOLVER_BYTES, default_workers
from ionian.proofs import SHIPPED, shipped_proof
from ionian.spec.language import IonianError, Protocol, SpecError

_FOLDER = "searched"
_SOURCES = (
    ("model_check", "prove/**/*.py"),
    ("model_check", "shared/**/*.py"),
    ("language", "**/*.py"),
    ("spec", "**/*.py"),
    ("proofs", "raft/**/*.py"),
    ("proofs", "paxos/**/*.py"),
    ("proofs", "_records/*.hints.json"),
)
"""The files that decide the outcome of a proof, besides the user's own."""


def proof_in_file(spec: type[Protocol]) -> type[Protocol]:
    """The class in a spec's file that adds lemmas and changes nothing. Else the spec itself.

    The proof beside a variant counts even if it changes something, so that the check says what.
    """
    if (proof := proof_beside(spec)) is not spec:
        return proof
    members = vars(sys.modules.get(spec.__module__, object)).values()
    subclasses = {each for each in members if isinstance(each, type) and issubclass(each, spec)}
    proofs = [each for each in subclasses if _only_adds_lemmas(each, spec)]
    return proofs[0] if len(proofs) == 1 else spec


def _only_adds_lemmas(proof: type[Protocol], spec: type[Protocol]) -> bool:
    with suppress(SpecError):  # another class of the file may be unfinished
        added = (each for each in proof.ir.properties if each not in spec.ir.properties)
        return any(each.topic for each in added) and is_proof_of(spec, proof)
    return False


def has_proof(spec: type[Protocol]) -> bool:
    """Whether a spec has lemmas, inherits them, or has a proof in its file."""
    inherits = any(shipped_name(base) in SHIPPED for base in spec.__mro__)
    return inherits or any(claim.topic for claim in proof_in_file(spec).ir.properties)


@dataclass(frozen=True)
class _Lemmas:
    """Loads the class with the lemmas of a spec. A spawned process finds the spec by its name."""

    spec: type[Protocol]

    def __call__(self) -> type[Protocol]:
        return self._proof

    def __reduce__(self) -> tuple[Callable[[str], _Lemmas], tuple[str]]:
        return _lemmas_of, (spec_reference(self.spec),)

    @cached_property
    def _proof(self) -> type[Protocol]:
        from ionian.shipped_proofs.inherited import with_inherited  # noqa: PLC0415  # imports Z3

        own = proof_in_file(self.spec)
        try:
            if (name := shipped_name(own)) in SHIPPED:
                return shipped_proof(name)
            return with_inherited(lambda: own)
        except SpecError:
            if any(claim.topic for claim in own.ir.properties):
                return own
            raise
        except (ImportError, AttributeError, NameError, TypeError) as error:
            # An edit of a shipped spec may have removed what its proof uses.
            raise SpecError(f"its proof cannot be imported: {error}") from None


def _lemmas_of(reference: str) -> _Lemmas:
    return _Lemmas(find_protocol(reference))


@dataclass(frozen=True)
class _Work:
    """One attempt, which another process can take over."""

    lemmas: _Lemmas
    without: tuple[str, ...]
    jobs: int = 0
    """The number of processes for the solver, or 0 to use this one."""
    memory: int | None = None

    def __call__(self, poll: Callable[[int, int], None] = lambda _, __: None) -> ProofOutcome:
        if known := self.cached():
            return known
        from ionian.model_check.prove.for_a_check import prove_briefly  # noqa: PLC0415  # imports Z3
        from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS  # noqa: PLC0415  # as above

        try:
            found = prove_briefly(
                self.lemmas.spec,
                self.lemmas,
                self.without,
                jobs=self.jobs or IN_THIS_PROCESS,
                memory=self.memory,
                poll=poll,
            )
        except SpecError as error:
            found = ProofOutcome(refusal=_in_one_line(error))
        if self._key:
            cache.write(self._key, msgspec.json.encode(found), _FOLDER)
        return found

    def cached(self) -> ProofOutcome | None:
        """The outcome of an earlier attempt with the same spec, lemmas and prover."""
        with suppress(msgspec.DecodeError):
            if self._key:
                return msgspec.json.decode(cache.read(self._key, _FOLDER), type=ProofOutcome)
        return None

    @cached_property
    def _key(self) -> str:
        """Empty if nothing may be cached. It needs no lemmas, which are slow to load."""
        import z3  # noqa: PLC0415  # as above

        from ionian.model_check.prove.solving.cache import Caching  # noqa: PLC0415  # as above

        if Caching.for_user(fresh=False) is Caching.OFF:
            return ""
        spec = self.lemmas.spec
        own = proof_in_file(spec)
        texts = hashlib.sha256()
        for file in (each for top, pattern in _SOURCES for each in _files(top, pattern)):
            texts.update(file.read_bytes())
        for base in own.__mro__[:-1]:
            with suppress(TypeError, OSError):  # a class in a notebook has no file
                texts.update(read_text(inspect.getfile(base)).encode())
        about = spec_digest(spec.ir, own.ir), spec.ir.place.file, self.without
        return repr(("proof", about, texts.hexdigest(), z3.get_full_version()))


def _files(top: str, pattern: str) -> list[Path]:
    return sorted(folder_of(top).glob(pattern))


def _in_one_line(error: SpecError) -> str:
    """The first place and its problem. `ionian prove` has the others, and the fixes."""
    return str(error).partition("\n")[0].partition("; ")[0]


class _NoProof:
    """The attempt for a spec without lemmas."""

    def use_idle_time(self) -> None:
        pass

    def finish(self) -> None:
        return None

    def if_known(self) -> None:
        return None


class _Attempt:
    """The proof of one check. `options` has its workers and limits."""

    def __init__(self, work: _Work, options: Options, show: Callable[[int, int], None]) -> None:
        self._work = work
        self._options = options
        self._show = show
        self._idle: IdleWork[ProofOutcome] | None = None

    def use_idle_time(self) -> None:
        """Begin to prove in another process, if there is room for one."""
        # A limit of memory is for one process.
        has_room = self._options.workers > 1 and self._options.max_memory is None
        if has_room and self._work.jobs and self._idle is None:
            with suppress(IonianError):  # the system refuses another process
                self._idle = IdleWork(replace(self._work, jobs=0))

    def finish(self) -> ProofOutcome:
        """The outcome. Raises Stopped at the user's time limit."""
        began = time.monotonic()

        def poll(discharged: int, count: int) -> None:
            end_after(self._options.max_time, time.monotonic() - began)
            self._show(discharged, count)

        return self.end_idle_work() or self._work(poll)

    def if_known(self) -> ProofOutcome | None:
        """The outcome, if no work is left to do."""
        if self._idle is not None or is_unedited(self._work.lemmas.spec.ir.place.file):
            return self.end_idle_work()
        return self._work.cached()

    def end_idle_work(self) -> ProofOutcome | None:
        """End the process that proves in idle time. Returns its outcome, if it has finished."""
        idle, self._idle = self._idle, None
        return None if idle is None else idle.result()


@contextmanager
def proving(
    spec: type[Protocol],
    without: Collection[str],
    options: Options,
    *,
    in_this_process: bool = False,
    show: Callable[[int, int], None] = lambda _, __: None,
) -> Iterator[ProofAttempt | None]:
    """Begin the proof of a spec. None if the check is about none of its safety properties."""
    stated = {claim.name for claim in spec.ir.safety_properties}
    if stated.isdisjoint(options.properties or stated):
        yield None
        return
    if not has_proof(spec):
        yield _NoProof()
        return
    work = _Work(_Lemmas(spec), tuple(sorted(without)))
    if not in_this_process:
        jobs = min(options.workers, default_workers(SOLVER_BYTES, options.max_memory))
        work = replace(work, jobs=jobs, memory=options.max_memory and options.max_memory // jobs)
    attempt = _Attempt(work, options, show)
    try:
        yield attempt
    finally:
        attempt.end_idle_work()
