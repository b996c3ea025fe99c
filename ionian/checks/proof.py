"""The proof of a spec that is being checked, as a job, and the cache of its outcome.

An attempt notes its progress in the cache, so one that is repeated continues where it was ended.

The first attempt is brief, because a broken proof should soon lead to the walks. If a required
obligation only lacks effort, a second attempt with the effort of `prove` runs beside these walks.
"""

import time
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import TYPE_CHECKING

import msgspec

from ionian.checks.job_process import OpenObligation, Status, Tell
from ionian.checks.jobs import Job, Jobs
from ionian.checks.required_proofs import proved_parents, required_of
from ionian.language.unedited import is_unedited
from ionian.model_check.checking.proof_outcome import ProofOutcome
from ionian.model_check.explore.common.contract import Options, Stopped, end_after
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import shipped_name, spec_reference
from ionian.platforms import cache
from ionian.platforms.reasons import BY_THE_CLOCK
from ionian.platforms.resources import SOLVER_BYTES, default_workers
from ionian.proofs import SHIPPED, shipped_proof
from ionian.shipped_proofs.of_a_spec import has_lemmas, has_proof, proof_in_file
from ionian.spec.language import Protocol, SpecError

if TYPE_CHECKING:
    from ionian.model_check.prove.for_a_check import Supports

PROVING = "proving the spec for any size"
_FOLDER = "searched"
_BATCH = 16
"""The obligations between two records of an attempt's progress."""
_SLOW_WEAKER_LEMMAS = ("raft",)
"""These specs use their weaker lemmas even unedited, so the first edit finds them in the cache."""


@dataclass(frozen=True)
class _Lemmas:
    """Loads the class with the lemmas of a spec. A spawned process finds the spec by its name."""

    spec: type[Protocol]
    inherits: bool = True
    """Whether it also gets the lemmas of its shipped base."""
    lacks_rules: bool = False
    """A removed rule is a question about the shipped proof, whose lemmas the chapters explain."""

    def __call__(self) -> type[Protocol]:
        return self._proof

    def __reduce__(self) -> tuple[Callable[..., _Lemmas], tuple[str, bool, bool]]:
        return _lemmas_of, (spec_reference(self.spec), self.inherits, self.lacks_rules)

    @cached_property
    def _proof(self) -> type[Protocol]:
        from ionian.shipped_proofs.inherited import with_inherited  # noqa: PLC0415  # imports Z3
        from ionian.shipped_proofs.weaker_lemmas import with_weaker_lemmas  # noqa: PLC0415  # as above

        own = proof_in_file(self.spec)
        if not has_proof(self.spec):
            parent = proof_in_file(proved_parents(self.spec)[0]).__name__
            needed = f"class {own.__name__}Proof({own.__name__}, {parent})"
            raise SpecError(f"it lacks the lemmas of {parent}, so it needs a `{needed}`")
        try:
            if (name := shipped_name(own)) in SHIPPED:
                is_wanted = name in _SLOW_WEAKER_LEMMAS and not self.lacks_rules
                return with_weaker_lemmas(lambda: shipped_proof(name), even_unedited=is_wanted)
            return with_weaker_lemmas(lambda: with_inherited(lambda: own)) if self.inherits else own
        except (ImportError, AttributeError, NameError, TypeError) as error:
            # An edit of a shipped spec may have removed what its proof uses.
            raise SpecError(f"its proof cannot be imported: {error}") from None


def _lemmas_of(reference: str, inherits: bool, lacks_rules: bool) -> _Lemmas:
    return _Lemmas(find_protocol(reference), inherits, lacks_rules)


@dataclass
class _Progress:
    """The obligations that an attempt has discharged, as an entry of the cache."""

    key: str
    count: int = 0

    def write(self, supports: Supports) -> None:
        if len(supports) >= self.count + _BATCH:
            self.count = len(supports)
            cache.write(self.key, msgspec.json.encode(supports), _FOLDER)

    def read(self) -> Supports:
        text = cache.read(self.key, _FOLDER) or b"{}"
        supports = msgspec.json.decode(text, type=dict[str, tuple[tuple[str, ...], ...]])
        self.count = len(supports)
        return supports


@dataclass(frozen=True)
class _Work:
    """One attempt. It raises Stopped at the user's time limit."""

    spec: type[Protocol]
    asked: tuple[str, ...]
    """The safety properties to prove."""
    without: tuple[str, ...]
    jobs: int = 0
    """The number of processes for the solver, or 0 to use this one."""
    memory: int | None = None
    max_time: float | None = None
    left_open: str = ""
    """For the second attempt: the obligation that the first one has left open."""

    def __call__(self, tell: Tell) -> ProofOutcome:
        began = time.monotonic()

        def poll(discharged: int, count: int) -> None:
            end_after(self.max_time, time.monotonic() - began)
            tell(Status(f"{PROVING}: {discharged} of {count} obligations"))

        def stays_open(label: str) -> None:
            tell(OpenObligation(label))

        if known := self.cached():
            return known
        progress = _Progress(f"{self._key} so far") if self._key else None
        lemmas = _Lemmas(self.spec, lacks_rules=bool(self.without))
        found = self._prove(lemmas, poll, stays_open, progress)
        if not found.properties and self._may_have_a_whole_proof():
            alone = self._prove(_Lemmas(self.spec, inherits=False), poll, stays_open)
            is_final = found.is_final and alone.is_final
            found = alone if alone.properties or alone.is_stopped or found.refusal else found
            found = replace(found, is_final=is_final or found.is_proved)
        self._keep(found)
        return found

    def _keep(self, found: ProofOutcome) -> None:
        # After a timeout, `ionian prove` may put the missing answers into the cache of obligations.
        # So the first attempt is repeated, and only the second one remembers that it was in vain.
        if self._key and found.is_final:
            cache.write(self._key, msgspec.json.encode(found), _FOLDER)
        elif self._key and self.left_open and not found.is_stopped:
            cache.write(self._key_if_in_vain, msgspec.json.encode(found), _FOLDER)

    def _may_have_a_whole_proof(self) -> bool:
        """A variant's own lemmas may suffice where the inherited ones fail, as in `prove`."""
        from ionian.shipped_proofs.inherited import shipped_base  # noqa: PLC0415  # imports Z3

        own = proof_in_file(self.spec)
        return has_lemmas(own) and shipped_base(own) is not None

    def _prove(
        self,
        lemmas: _Lemmas,
        poll: Callable[[int, int], None],
        stays_open: Callable[[str], None],
        progress: _Progress | None = None,
    ) -> ProofOutcome:
        from ionian.model_check.prove import for_a_check  # noqa: PLC0415  # imports Z3
        from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS  # noqa: PLC0415  # as above

        required = required_of(self.spec).intersection(self.asked)
        goals = for_a_check.Goals(required=required, optional=frozenset(self.asked) - required)
        solvers = for_a_check.Solvers(
            jobs=self.jobs or IN_THIS_PROCESS,
            memory=self.memory,
            poll=poll,
            has_full_effort=bool(self.left_open),
            stays_open=stays_open,
        )
        if progress is not None:
            handover = for_a_check.Handover(give=progress.write, take=progress.read)
            solvers = replace(solvers, handover=handover)
        try:
            return for_a_check.prove_briefly(self.spec, lemmas, goals, self.without, solvers)
        except SpecError as error:
            return ProofOutcome(unproved=self.asked, refusal=for_a_check.in_one_line(error))

    def cached(self) -> ProofOutcome | None:
        """The outcome of an earlier attempt with the same spec, lemmas and prover."""
        with suppress(msgspec.DecodeError):
            if self._key:
                key = self._key_if_in_vain if self.left_open else self._key
                return msgspec.json.decode(cache.read(key, _FOLDER), type=ProofOutcome)
        return None

    @property
    def _key_if_in_vain(self) -> str:
        return f"{self._key} after {self.left_open}"

    @cached_property
    def _key(self) -> str:
        """Empty if nothing may be cached."""
        from ionian.checks.proof_inputs import digest_of_inputs  # noqa: PLC0415  # imports Z3
        from ionian.model_check.prove.solving.cache import Caching  # noqa: PLC0415  # as above

        if Caching.for_user(fresh=False) is Caching.OFF:
            return ""
        spec = self.spec
        inputs = digest_of_inputs(spec, proof_in_file(spec))
        goals = self.asked, sorted(required_of(spec))
        return repr(("proof", inputs, spec.ir.place.file, goals, self.without)) if inputs else ""


class Attempt:
    """The proof of one check. `stays_open` receives the first open obligation, once it is known."""

    def __init__(
        self, work: _Work, jobs: Jobs, stays_open: Callable[[str], None] = lambda _: None
    ) -> None:
        self._jobs = jobs
        self._stays_open = stays_open
        self.first_open = ""
        """The first obligation that has stayed open so far. Empty if there is none."""
        self._work = work
        self._job = self._queued()

    def finish(self) -> ProofOutcome:
        """The outcome of the latest attempt. Raises Stopped at the user's time limit."""
        return self._jobs.result(self._job)

    def begin_second_attempt(self, first: ProofOutcome) -> None:
        """Try again with the effort of `prove`, beside the walks if there is a core for that."""
        self._work = replace(self._work, left_open=first.open)
        self._job = self._queued()

    @property
    def has_second_attempt(self) -> bool:
        """Whether the first outcome is not the last word."""
        return bool(self._work.left_open)

    def has_proved_all(self) -> bool:
        """Whether the second attempt has by now proved every property, with all switches."""
        ended = self._job.results if self.has_second_attempt else []
        return any(found.is_proved and not found.switched_off for found in ended)

    def lost(self, found: ProofOutcome) -> tuple[str, ...]:
        """The properties that must be proved, and that this outcome lacks."""
        spec = self._work.spec
        expected = set(required_of(spec))
        for parent in proved_parents(spec) if expected.isdisjoint(found.unproved) else ():
            added = (name for name in found.unproved if name not in expected)
            if asked := asked_of(parent, tuple(added)):
                work = replace(self._work, spec=parent, asked=asked, without=(), left_open="")
                of_parent = Attempt(work, self._jobs).finish()
                if of_parent.is_stopped:  # so it is unknown whether these were proved before
                    raise Stopped(BY_THE_CLOCK)
                expected.update(of_parent.properties)
        return tuple(name for name in found.unproved if name in expected)

    def if_known(self) -> ProofOutcome | None:
        """The outcome, if no work is left to do."""
        if self._job.results:
            return self._job.results[0]
        return None if is_unedited(self._work.spec.ir.place.file) else self._work.cached()

    def _queued(self) -> Job[ProofOutcome]:
        job = Job(
            self._work,
            has_met_limit=lambda found: found.is_stopped,
            ended=lambda found: self._note_open(found.open),
            stays_open=self._note_open,
            is_likely_to_fail=not self.has_second_attempt,
        )
        return self._jobs.add(job)

    def _note_open(self, label: str) -> None:
        if label and not self.first_open:
            self.first_open = label
            self._stays_open(label)


def asked_of(spec: type[Protocol], names: Collection[str] | None) -> tuple[str, ...]:
    """The safety properties of a spec among some names. None means all."""
    stated = (claim.name for claim in spec.ir.safety_properties)
    return tuple(name for name in stated if names is None or name in names)


def begin_proof(
    spec: type[Protocol],
    without: Collection[str],
    options: Options,
    jobs: Jobs,
    *,
    in_this_process: bool = False,
    stays_open: Callable[[str], None] = lambda _: None,
) -> Attempt | None:
    """Queue the proof of a spec. None if nothing is asked, or if not even a parent has a proof."""
    asked = asked_of(spec, options.properties)
    if not (asked and (has_proof(spec) or proved_parents(spec))):
        return None
    work = _Work(spec, asked, tuple(sorted(without)), max_time=options.max_time)
    if not in_this_process:
        count = min(options.workers, default_workers(SOLVER_BYTES, options.max_memory))
        work = replace(work, jobs=count, memory=options.max_memory and options.max_memory // count)
    return Attempt(work, jobs, stays_open)
