"""Runs an implementation with many seeds, until a run fails a check of safety or liveness.

A broken promise does not end a run: the user first needs to know whether the code is safe. All
runs waive all promises, and only count those that they break. If no other check fails, the first
seed that broke a promise is repeated with that check, to get a run that can be shown.
"""

import os
import sys
import time
from collections import Counter, deque
from collections.abc import Callable, Collection, Generator, Iterable, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Final, NamedTuple

from ionian.conformance.cores import variant_for
from ionian.conformance.counterexamples.entered_changes import entered_changes
from ionian.conformance.counterexamples.key_events import described_key_events
from ionian.conformance.counterexamples.places import places_of
from ionian.conformance.counterexamples.reason import reason_of
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles.checker import CHECK_OFF
from ionian.conformance.oracles.checks import (
    Kind,
)
from ionian.conformance.oracles.invariant_sampling import FAILED, HELD, UNREADABLE
from ionian.conformance.oracles.promises import BrokenPromise, promises_of, waivers
from ionian.conformance.oracles.safety import MONITORED, NOT_SEEN
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.refactor_check.source_diff.line_changes import Change
from ionian.conformance.refactor_check.source_diff.uncommitted import (
    present_code,
    uncommitted_changes,
)
from ionian.conformance.runs_by_core import RunsByCore
from ionian.conformance.scenarios.arguments import argument_gaps
from ionian.conformance.scenarios.families import OFF_COURSE, UNDECIDED, WITHOUT_DEMANDS
from ionian.conformance.scenarios.global_state import GlobalState
from ionian.conformance.scenarios.limits import fixed_numbers, prepare_limits
from ionian.conformance.scenarios.option_values import unvaried
from ionian.conformance.scenarios.outcome import Failure, Outcome, States
from ionian.conformance.scenarios.quick_runs import Order
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.runs import Planned, Runs
from ionian.errors import IonianError
from ionian.folders import path_of
from ionian.impl.options import Option
from ionian.model_check.shared.verdicts.gate import Grounds, caveats_of, objection
from ionian.model_check.shared.verdicts.verdict import BaseResult
from ionian.model_check.shared.words.caveats import Caveat, naming, not_covered
from ionian.model_check.shared.words.wording import counted, listed
from ionian.model_check.traces.monitor.rules import PROPERTIES
from ionian.model_check.traces.reasons import Reason
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.progress import doing, verdict_is_known
from ionian.platforms.shell import quoted
from ionian.platforms.workers import WorkerDied, in_order

IMPLEMENTATIONS: Final = RunsByCore()
"""The implementations that can be checked, by their names on the command line."""


def find_implementation(
    name: str, liveness: bool = False, variant: str | os.PathLike[str] | None = None
) -> Runs:
    """One of Ionian's implementations, or a user's Raft.

    A user names the function that creates a node, as `module:function` or
    `path/to/file.py:function`.

    `liveness` enables the liveness oracle, which is always on for Ionian's implementations.
    `variant` is a file whose spec replaces the shipped one. Raises IonianError.
    """
    if variant is not None:
        found = variant_for(name, variant)
        proof = quoted(found.file)
        return replace(IMPLEMENTATIONS[name], spec=found.tested, proof=proof, variant=found.file)
    if ":" not in name:
        return IMPLEMENTATIONS[name]
    from ionian.conformance.own_raft.runs import runs_of  # noqa: PLC0415  # the cores need none of it

    return runs_of(name, liveness)


SEEDS = 28
"""The default number of seeds. A correct implementation takes about a minute on one core."""
SIZES = range(1, 10)
"""The numbers of nodes that a cluster can have."""
MIX = (3, 5, 3, 1, 4, 3, 2, 5, 3, 7)
"""The cluster size of each seed, unless one is given. Some bugs need a particular size."""

UNSEEN_BY_MONITOR = "not checked"
BEYOND_QUICK = "the other runs of the full test"
NEVER_VARIED = "never varied"
PROOF_NOT_RUN = "the spec is proved separately by"
_MAY_HAVE_NO_PROOF = "the variant's spec is only assumed to be safe; to prove it"


@dataclass
class Breaches:
    """The runs that have broken one promise."""

    first: BrokenPromise
    seed: int
    """The seed of the first one."""
    runs: int = 0

    def to_json(self) -> dict[str, object]:
        """The promise, and the runs."""
        found = {"reason": self.first.reason, "seed": self.seed, "runs": self.runs}
        return self.first.check.to_json() | found


@dataclass(frozen=True)
class _SeedResult:
    """The runs of a seed. The last three attributes describe a worker's failure."""

    seed: int
    outcome: Outcome
    play: Play | None = None
    shares_state: bool = False
    """Whether the runs have changed a value outside the nodes."""
    kind: Kind = Kind.SAFETY


class Part(NamedTuple):
    """The short test of some seeds, or their other runs."""

    runs: Runs
    seeds: Sequence[int]


@dataclass
class Campaign(BaseResult):
    """Runs an implementation until a run fails. It is true only if all runs so far conform."""

    system: Runs
    nodes: int | None = None
    """The number of nodes; None for a mix."""
    sizes: Counter[int] = field(default_factory=Counter)
    """The number of runs, by the number of nodes."""
    events: int = 0
    steps: int = 0
    covered: Counter[str] = field(default_factory=Counter)
    """How often each situation arose, and how often each kind of step of the spec was taken."""
    seconds: float = 0.0
    seed: int = 0
    """The last seed."""
    failure: Failure | None = None
    stopped: str = ""
    progress: Callable[[Campaign], None] | None = field(default=None, repr=False)
    workers: int | None = None
    """The number of seeds that run at once, each in its own process. None uses this process."""
    waive: Collection[str] = ()
    """The names of promises that the code need not keep. IonianError for any other name."""
    broken: dict[str, Breaches] = field(default_factory=dict)
    """The other promises that runs have broken, by name, in the order in which they did."""
    on_broken: Callable[[BrokenPromise], None] | None = field(default=None, repr=False)
    """Called when a promise is first broken, while the runs continue."""
    quick: bool = field(default=False, kw_only=True)
    """Whether only the runs of the short test are made. Otherwise they come first."""

    def __post_init__(self) -> None:
        if self.quick and not self.system.quick_runs:
            raise IonianError("--quick is only for the code in impl/; use --seeds 2 instead")
        self._code = {} if self.system.make_node else present_code()
        self.is_in_short_test = False
        self._quick_states: dict[int, list[States]] = {}
        given = [self.waive] if isinstance(self.waive, str) else self.waive
        self.waive = waivers(self.system.cluster.protocol, [*given, *self.system.waived])

    @property
    def tolerant_runs(self) -> Runs:
        """The runs as they are made: none ends at a broken promise."""
        order = Order.ONLY_QUICK if self.quick else Order.QUICK_FIRST
        return replace(self.system, waived=promises_of(self.system.cluster.protocol), order=order)

    def parts(self, seeds: Sequence[int]) -> Iterator[Part]:
        """The short test, and then the rest. `count` all outcomes of one before taking the next."""
        runs, self._quick_states = self.tolerant_runs, {}
        with_quick_runs = [seed for seed in seeds if runs.has_quick_runs(seed)]
        self.is_in_short_test = True
        yield Part(replace(runs, order=Order.ONLY_QUICK), with_quick_runs)
        self.is_in_short_test = False
        if not (self.quick or self.stopped):
            yield Part(replace(runs, quick_states=self._quick_states), seeds)

    @property
    def has_ended_early(self) -> bool:
        """Whether a run has failed a check of safety or liveness."""
        return self.failure is not None and self.failure.check.kind is not Kind.PROMISE

    @property
    @exclusive
    def entered_changes(self) -> list[Change]:
        """The uncommitted changes in the functions that the failing run enters."""
        if self.failure is None or not self._uncommitted:
            return []
        named = [place.line for place in places_of(self.failure)]
        return entered_changes(self.failure, self._uncommitted, named)

    @cached_property
    def _uncommitted(self) -> list[Change]:
        return uncommitted_changes(self.system.cluster.package(), self._code)

    @property
    def runs(self) -> int:
        """The number of runs."""
        return self.sizes.total()

    @property
    def situations(self) -> dict[str, int]:
        """How often each situation arose."""
        return {name: self.covered[name] for name in (s.__name__ for s in self.system.situations)}

    @property
    def step_kinds(self) -> dict[str, int]:
        """How often each kind of step of the spec was taken."""
        return {a.name: self.covered[a.name] for a in self.system.spec.ir.actions}

    @property
    def invariant_failures(self) -> list[str]:
        """Why the invariant of the code's proof did not hold in some real states."""
        return sorted(name.removeprefix(FAILED) for name in self.covered if name.startswith(FAILED))

    @property
    def invariant_fails(self) -> str:
        """The text of the caveat about `invariant_failures`."""
        text = f"the invariant of `ionian prove impl {self.system.name}` fails in a real state"
        is_unread = any(each.startswith(UNREADABLE) for each in self.invariant_failures[:1])
        return text.replace("fails", "was not evaluated") if is_unread else text

    @property
    def checks_off(self) -> list[str]:
        """What the runs did not check, because of how the code is written."""
        optional = {kind: f"beliefs about {kind}" for kind in self.system.beliefs}
        optional |= self.system.optional_checks
        found = [words for check, words in optional.items() if not self.covered[check]]
        marked = [name for name in self.covered if name.startswith(CHECK_OFF)]
        found += [name.removeprefix(CHECK_OFF) for name in marked]
        if fixed := fixed_numbers(self.system.cluster.package()):
            found.append(f"small values of {listed(fixed)}, which may be needed as written")
        return found

    @property
    def script_gaps(self) -> list[str]:
        """What scripted runs could not check, because they assume other settings or a promise."""
        found = []
        if runs := self.covered[WITHOUT_DEMANDS]:
            found.append(f"the expectations of {counted(runs, 'scripted run')} for other settings")
        if runs := self.covered[OFF_COURSE]:
            found.append(
                f"the planned course of {counted(runs, 'scripted run')} after a broken promise"
            )
        return found

    @property
    def never_varied(self) -> list[str]:
        """The options of Config that had one value in all runs so far, except the fixed ones."""
        return [option.name for option in self._unvaried()]

    def _unvaried(self) -> list[Option]:
        options = unvaried(self.system.cluster.protocol, self.covered)
        left_out = (*self.system.fixed, *self.system.undrawn)
        free = [option for option in options if option.name not in left_out]
        return sorted(free, key=lambda option: option.is_varied)  # no seed helps the first ones

    def _how_to_vary(self) -> str:
        if all(option.is_varied for option in self._unvaried()):
            return "run more seeds, unless Config allows no other value in these runs"
        declaration = 'field(default=..., metadata={"tested": (...)})'
        return f"in {self.system.place}/config.py, write {declaration}"

    @property
    def spec_file(self) -> str:
        """The file of the spec."""
        return self.system.variant or path_of(self.system.spec.__module__) + ".py"

    @property
    def verdict(self) -> str:
        """The verdict so far."""
        if self.failure is not None or self.broken:
            return "diverges"
        return "inconclusive" if self.stopped or self.objection else "conforms"

    @property
    def objection(self) -> str:
        """Why runs without a failure do not conform; empty if they do."""
        return objection(self._grounds())

    @property
    @exclusive
    def caveats(self) -> tuple[Caveat, ...]:
        """The limits of this result. A failure of safety or liveness has none."""
        if self.has_ended_early:
            return ()
        stopped = [Caveat("skipped", self.stopped, effect="not_green")] if self.stopped else []
        return (*stopped, *caveats_of(self._grounds()), *self._notes(), *self._gaps())

    def _grounds(self) -> Grounds:
        return Grounds(
            judged=self.runs if self.events else 0,
            unit="run",
            checked=(self.spec_file,),
            unjudged=self.covered[UNDECIDED],
        )

    def _notes(self) -> Iterator[Caveat]:
        system = self.system
        if self.covered[MONITORED]:
            yield from naming("never_reached", UNSEEN_BY_MONITOR, NOT_SEEN, routine=True)
        yield from naming("assumed", self.invariant_fails, self.invariant_failures[:1])
        yield from naming("never_reached", NEVER_VARIED, self.never_varied, self._how_to_vary())
        if system.proof:
            command = f"ionian prove {system.proof}"
            what = _MAY_HAVE_NO_PROOF if system.variant else PROOF_NOT_RUN
            yield Caveat("assumed", what, (command,), routine=True)

    def _gaps(self) -> Iterator[Caveat]:
        system = self.system
        if self.quick:
            yield from not_covered("skipped", BEYOND_QUICK)
        yield from not_covered("switched_off", *(f"the waived promise {n}" for n in self.waive))
        yield from not_covered("skipped", *(f"other values of {name}" for name in system.fixed))
        if undrawn := system.undrawn:
            yield from not_covered("skipped", f"{listed(undrawn)}, which the variant lacks")
        yield from not_covered("skipped", *self.script_gaps)
        if sizes := [str(nodes) for nodes in range(1, max(MIX) + 1) if nodes not in self.sizes]:
            yield from not_covered("skipped", f"{', '.join(sizes)} nodes")
        arguments = argument_gaps(system.cluster.protocol, system.cluster.package(), self.covered)
        yield from not_covered("skipped", *arguments)
        if system.make_node:  # its spec has steps for the habits of many other Rafts
            yield from not_covered("skipped", "snapshots", "membership changes")
        elif never := [name for name, times in self.step_kinds.items() if not times]:
            steps = "steps" if never[1:] else "step"
            yield from not_covered("never_reached", f"the spec's {steps} {', '.join(never)}")
        if undecided := self.covered[UNDECIDED]:
            runs = counted(undecided, "run")
            yield from not_covered("skipped", f"liveness in {runs} with too many messages")
        if self.runs or not self.stopped:  # before the first run, no node has shown anything
            yield from not_covered("switched_off", *self.checks_off)
        if system.draw_features:
            yield from not_covered("skipped", f"clocks beyond {system.clock_bound}", "lost disks")
        if system.make_node:
            yield from not_covered("skipped", "reads", "crashes within a write")
        if system.make_node and not system.outage_runs:
            yield from not_covered("skipped", "links that stay cut (add --liveness)")
        if not system.proof:
            yield from not_covered("skipped", "a proof of this spec")
        yield from not_covered("skipped", "malformed messages", "real networks, disks and threads")

    def nodes_of(self, seed: int) -> int:
        """The size of a seed's clusters. Raises IonianError."""
        if self.nodes is not None and self.nodes not in SIZES:
            raise IonianError(
                f"--nodes {self.nodes}: {self.system.name} runs with {SIZES[0]} to "
                f"{SIZES[-1]} nodes"
            )
        return self.nodes or MIX[seed % len(MIX)]

    def count(self, outcome: Outcome, seed: int) -> None:
        """Add the outcome of a seed's runs to the totals."""
        self.seed, self.failure = seed, outcome.failure
        self.sizes += Counter({self.nodes_of(seed): outcome.runs})
        if outcome.quick_states:
            self._quick_states.setdefault(seed, []).extend(outcome.quick_states)
        self.events += outcome.events
        self.steps += outcome.steps
        self.covered += outcome.covered
        for broken in outcome.broken:
            name = broken.check.name
            if name in self.waive:
                continue
            continues = outcome.failure is None
            if continues and name not in self.broken and self.on_broken is not None:
                self.on_broken(broken)
            self.broken.setdefault(name, Breaches(broken, seed)).runs += 1

    def note_broken_promise(self) -> None:
        """After the runs: unless one has failed, the first broken promise is the failure."""
        if self.failure is not None or not self.broken:
            return
        breaches = next(iter(self.broken.values()))
        check, reason = breaches.first
        self.seed = breaches.seed
        error = RefinementViolation(0, note=reason, reason=Reason(reason, check))
        system, nodes = self.system, self.nodes_of(self.seed)
        self.failure = Failure(error, Play(system.cluster, nodes, 0, {}, variant=system.variant), 0)

    def repeat_broken_promise(self) -> None:
        """The same, with the run up to that point, if its seed breaks the promise again."""
        self.note_broken_promise()
        if self.failure is None or self.has_ended_early:
            return
        name = self.failure.check.name
        others = tuple(other for other in self.tolerant_runs.waived if other != name)
        with doing(f"repeating the run that breaks {name}"):
            runs = replace(self.tolerant_runs, waived=others)
            self.failure = self.run_here(self.seed, self.failure, runs).failure

    @exclusive
    def shorten_failure(self, haste: int = 1) -> None:
        """Replace the run that fails by a shorter one."""
        if self.failure is not None:
            self._announce(self.seed, self.failure.check.kind)
            if self.failure.global_state and self.failure.scenario:
                return  # without its other cluster, a shorter run would fail only in this process
            with doing("the run diverges; looking for a shorter one"):
                shorter = shorten(self.failure, self.system, haste)
            self.failure = replace(shorter, global_state=self.failure.global_state)

    def _announce(self, seed: int, kind: Kind) -> None:
        """Only the verdict: the shorter run will have other nodes, and perhaps another reason."""
        verdict_is_known("diverges", f"{kind}: {self.system.place} (seed {seed})")

    @exclusive
    def go(self, seeds: Iterable[int]) -> None:
        """Run the seeds in order, up to a failure of safety or liveness, or until interrupted."""
        start = time.perf_counter()
        try:
            with self.system.surroundings():
                self._run(seeds, start)
                self.repeat_broken_promise()
                self.shorten_failure()
        except KeyboardInterrupt:
            self.stopped = "interrupted"
            self.note_broken_promise()
        self.seconds = time.perf_counter() - start
        if self.failure is None and not self.stopped:
            self.system.refuse_unjudged(self.covered)

    def prepare(self) -> None:
        """Import and compute what each worker would otherwise need again."""
        if not self.system.make_node:
            prepare_limits(self.system.cluster.package())
            self.system.cluster.checker_class.prepare()

    def in_workers[T](self, work: Callable[[int], T], seeds: Sequence[int]) -> Generator[T]:
        """The result of each seed, in order. If a seed's worker keeps dying, the campaign stops."""
        if seeds:
            self.prepare()
        try:
            yield from in_order(work, seeds, self.workers)
        except WorkerDied as died:
            self.stopped = f"the worker of seed {died} died twice"

    @exclusive
    def run_here(self, seed: int, seen: Failure | None = None, runs: Runs | None = None) -> Outcome:
        """Run a seed in this process. A worker's failure is kept even if it does not recur."""
        state = self._global_state()
        outcome = (runs or self.tolerant_runs).run(seed, self.nodes_of(seed))
        failure = outcome.failure or seen
        return replace(outcome, failure=failure and replace(failure, global_state=state.changed()))

    def _global_state(self) -> GlobalState:
        own = (self.system.cluster.package(), "ionian.impl.host", "ionian.impl.paxos")
        return GlobalState([name for name in [*sys.modules] if name.startswith(own)])

    def _repeat(self, result: _SeedResult, runs: Runs) -> Outcome:
        """A worker's outcome, with the live objects of its failure.

        The failing run alone is enough, unless it may depend on earlier runs of its seed.
        """
        seed, outcome, plan = result.seed, result.outcome, list[Planned]()

        def note(planned: Planned) -> Outcome:
            plan.append(planned)
            return Outcome(0, 0)

        if not result.shares_state:
            deque(runs.outcomes(seed, self.nodes_of(seed), note))
            failure = runs.make(plan[outcome.runs - 1]).failure
            # A run that continues from a rare state is another one without the earlier runs.
            if failure is not None and failure.play == result.play:
                return replace(outcome, failure=failure)
        return self.run_here(seed, outcome.failure, runs)

    def _run(self, seeds: Iterable[int], start: float) -> None:
        if self.workers is not None:
            seeds = [*seeds]
        # An iterator may never end, so each of its seeds is finished before the next one.
        if not isinstance(seeds, Sequence) or len(seeds) == 1:
            self._run_part(self.tolerant_runs, seeds, start, is_local=True)
            return
        for part in self.parts(seeds):
            self._run_part(part.runs, part.seeds, start, is_local=self.workers is None)
            if part.seeds and self.failure is not None:
                return

    def _run_part(self, runs: Runs, seeds: Iterable[int], start: float, *, is_local: bool) -> None:
        def work(seed: int) -> _SeedResult:
            outcome = runs.run(seed, self.nodes_of(seed))
            if (failure := outcome.failure) is None:
                return _SeedResult(seed, outcome.portable())
            shares_state = bool(state.changed())
            kind = failure.check.kind
            return _SeedResult(seed, outcome.portable(), failure.play, shares_state, kind)

        state = self._global_state()
        local = (_SeedResult(seed, self.run_here(seed, None, runs)) for seed in seeds)
        with closing(local if is_local else self.in_workers(work, [*seeds])) as results:
            for result in results:
                seed, outcome = result.seed, result.outcome
                if outcome.failure is not None:
                    results.close()  # this stops the workers, and ends the loop
                    if not is_local:
                        self._announce(seed, result.kind)
                        outcome = self._repeat(result, runs)
                self.count(outcome, seed)
                self.seconds = time.perf_counter() - start
                if self.progress is not None:
                    self.progress(self)

    @exclusive
    def to_json(self) -> dict[str, object]:
        """The whole result."""
        found: dict[str, object] = {
            "implementation": self.system.name,
            "spec": self.system.spec.__name__,
            "proof": self.system.proof or None,
            "variant": self.system.variant or None,
            "verdict": self.verdict,
            "quick": self.quick,
            "nodes": {str(nodes): runs for nodes, runs in sorted(self.sizes.items())},
            "runs": self.runs,
            "events": self.events,
            "steps": self.steps,
            "situations": self.situations,
            "kinds_of_steps": self.step_kinds,
            "caveats": [caveat.to_json() for caveat in self.caveats],
            "seconds": round(self.seconds, 3),
            "set": {name: repr(value) for name, value in self.system.fixed.items()},
            "never_varied": self.never_varied,
            "waived": [*self.waive],
            "broken_promises": [breaches.to_json() for breaches in self.broken.values()],
        }
        if self.covered[MONITORED]:
            found["monitor"] = {
                "checked": list(PROPERTIES.values()),
                "runs": self.covered[MONITORED],
                "not_seen": list(NOT_SEEN),
            }
        if self.covered[HELD] or self.invariant_failures:
            found["invariant"] = {"runs": self.covered[HELD], "failures": self.invariant_failures}
        if self.failure is None:
            found["checks_off"] = self.checks_off
            if self.objection:
                found["objection"] = self.objection
        else:
            error = self.failure.error
            found["check"] = self.failure.check.to_json()
            found["seed"] = self.seed
            found["length"] = len(self.failure.play.moves)
            found["minimal"] = self.failure.minimal
            found["places"] = [place.to_json() for place in places_of(self.failure)]
            found["uncommitted_changes"] = [change.to_json() for change in self.entered_changes]
            found["key_events"] = described_key_events(self.failure)
            found["reproduction"] = self.failure.as_code()
            if isinstance(error, RefinementViolation):
                found["divergence"] = {"reason": reason_of(error), **error.to_json()}
            else:
                found["divergence"] = {"error": f"{type(error).__name__}: {error}"}
        return found
