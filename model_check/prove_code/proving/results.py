"""The results of `ionian prove impl`, and the rule that makes a verdict of them.

Each obligation has an `Outcome`: proved, refuted by a `Counterexample`, or open with `Doubt`s.
`CodeProof` collects them, and `CodeProof.objection` lists all that prevents PROVED: an open
obligation, unreached code without an exclusion, a variant whose spec is not proved, or a real run
that contradicts the proof.
"""

import time
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from enum import StrEnum
from typing import Any

from ionian.model_check.prove_code.code.blocks import Block
from ionian.model_check.prove_code.paths.hints import Hint
from ionian.model_check.prove_code.paths.replay import Inputs
from ionian.model_check.prove_code.proving.edits import Edits
from ionian.model_check.prove_code.proving.first_doubts import FirstDoubt
from ionian.model_check.prove_code.proving.obligations import (
    ANY_SIZE,
    Obligation,
    ProofTarget,
    Settings,
)
from ionian.model_check.prove_code.proving.selection import selected
from ionian.model_check.prove_code.shapes.ids import WATCHED
from ionian.model_check.prove_code.values.signals import Claim
from ionian.model_check.shared.verdicts.gate import Grounds, objection
from ionian.model_check.shared.verdicts.verdict import BaseResult
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, naming
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.shell import quoted

type Lines = tuple[tuple[str, str], ...]


@dataclass(frozen=True)
class Counterexample:
    """A state and a call that break a claim in plain CPython. The state may be unreachable.

    It then satisfies the invariant all the same, and a further clause must exclude it.
    """

    claim: Claim
    inputs: Inputs
    lines: list[tuple[str, str]]
    """The state, the call and its effects, each with its label."""
    nodes: int = 0
    """The size of its cluster, if the proof is for any size."""
    call: str = ""
    """The name of the obligation for that size."""


@dataclass(frozen=True)
class Doubt:
    """Why an obligation is neither proved nor refuted.

    One doubt is enough to prevent PROVED. Code without a model gives one, and is never skipped.
    """

    reason: str
    advice: str
    place: str = ""
    is_open_claim: bool = False
    """Whether it may hide a bug in code that the proof can read."""
    needs_a_size: bool = False
    """Whether the code has a model for a given number of nodes, but none for any number."""
    to_write: str = ""
    """Python that the advice refers to."""
    example: Lines = field(default=(), compare=False)
    """A state and a call that show it in CPython, each line with its label."""
    changing_field: str = ""
    """A field whose inferred shape is too narrow; see `changing_fields.py`."""
    code_line: str = field(default="", kw_only=True, compare=False)
    """The line of the core that it concerns, for a `place` in the proof, the view or the spec."""
    holds_for_few: bool = field(default=False, kw_only=True, compare=False)
    """Whether its obligation is proved for each small cluster that was tried."""
    lacks_a_declaration: bool = field(default=False, kw_only=True, compare=False)
    """Whether its advice names a line that the view must get, whatever other attempts find."""


@dataclass
class Outcome:
    """The result for one obligation.

    It is proved only with a replay that passes, because contradictory assumptions give no
    counterexample either.
    """

    name: str
    node: int
    paths: int = 0
    replays: int = 0
    """The paths on which CPython has confirmed all assumptions and claims."""
    compared: int = 0
    """The replayed paths on which CPython also computed the same results."""
    seconds: float = 0.0
    counterexample: Counterexample | None = None
    doubts: list[Doubt] = field(default_factory=list)
    executed: set[str] = field(default_factory=set)
    """The functions that the outcome depends on."""
    reached: set[Block] = field(default_factory=set)
    lemmas: set[str] = field(default_factory=set)
    """The invariants of the spec that it has assumed."""
    is_reused: bool = False
    skipped: set[Block] = field(default_factory=set)
    """The blocks that it may also reach. It has not asked, because another obligation did."""
    tested: set[Block] = field(default_factory=set)
    """The blocks that the examples of a test reach. That says nothing about other inputs."""
    failed_claim: Claim | None = None
    """A claim that CPython has seen fail, even if only in a state that rests on a guess."""
    hints: frozenset[Hint] = field(default=frozenset(), kw_only=True, repr=False, compare=False)
    """The hints that it has used or found, without the unsat cores that its process knew."""
    is_given_up: bool = field(default=False, kw_only=True)
    """Whether `Settings.stops_early` has spared it the slower attempts."""

    def add(self, part: Outcome) -> None:
        """Take in the result for some sizes of the cluster."""
        self.is_given_up |= part.is_given_up
        self.paths += part.paths
        self.replays += part.replays
        self.compared += part.compared
        self.seconds += part.seconds
        self.counterexample = self.counterexample or part.counterexample
        self.failed_claim = self.failed_claim or part.failed_claim
        self.doubts += [doubt for doubt in part.doubts if doubt not in self.doubts]
        self.executed |= part.executed
        self.reached |= part.reached
        self.skipped |= part.skipped
        self.tested |= part.tested
        self.lemmas |= part.lemmas

    @property
    def refuted_node(self) -> object:
        """The place of the counterexample's node among all nodes, from 1 on."""
        assert self.counterexample is not None, "the obligation is refuted"
        return self.node or self.counterexample.inputs.get("node", 1)

    @property
    def is_proved(self) -> bool:
        """Whether all claims hold on all paths, and a plain run satisfies the assumptions."""
        has_failed = self.counterexample or self.failed_claim or self.doubts
        return not has_failed and self.replays > 0


class AtFault(StrEnum):
    """Why a real run contradicts a proof."""

    CODE = "code"
    PROOF = "proof"


@dataclass
class RealRuns:
    """The comparison of a finished proof with real runs of its code."""

    runs: int = 0
    states: int = 0
    """The real states that are among the proof's pre-states."""
    failures: dict[AtFault, Doubt] = field(default_factory=dict)

    @property
    def objection(self) -> str:
        """Why the proof does not pass; empty if the runs confirm it."""
        if AtFault.CODE in self.failures:
            return "each obligation is proved, but the code fails in a real run"
        if self.failures:
            return "each obligation is proved, but the proof does not cover a real run"
        return "" if self.states else "the proof has not been compared with real runs"

    def to_json(self) -> dict[str, Any]:
        """The counts, and each failure."""
        failures = [{"at_fault": who.value, **asdict(why)} for who, why in self.failures.items()]
        return {"runs": self.runs, "states": self.states, "failures": failures}


@dataclass
class CodeProof(BaseResult):
    """The result for a whole package. It is true only if the verdict is `proved`.

    The verdict is computed from the target's list of obligations, and not from the outcomes at
    hand. So an interrupted proof, or a lost worker, cannot pass.
    """

    subject: ProofTarget
    outcomes: list[Outcome] = field(default_factory=list)
    reached: Mapping[str, list[int]] = field(default_factory=dict)
    """For each file, the lines within functions that some path of a proved obligation reaches."""
    unreached: Mapping[str, list[int]] = field(default_factory=dict)
    """The other lines within functions."""
    settings: Settings = Settings()
    began: float = field(default_factory=time.perf_counter)
    seconds: float = 0.0
    stopped: str = ""
    """Why the proof has ended early; empty if it has not."""
    excluded: dict[str, Mapping[str, list[int]]] | None = None
    """For each exclusion, the lines with unreached code. None if that code was not checked."""
    gaps: list[Doubt] = field(default_factory=list)
    """The unreached code that belongs to no exclusion."""
    is_spec_proved: bool = False
    """Whether this run has also proved the spec. A variant needs that."""
    spec_doubt: Doubt | None = None
    spec_progress: tuple[int, int] | None = None
    """While the spec is being proved: how many of its obligations are done, and their number."""
    spec_running: str = ""
    """The spec's obligation that has been running longest."""
    spec_reused: int = 0
    """The number of the spec's obligations that come from the cache."""
    real_runs: RealRuns | None = None
    """None unless all else has passed."""
    edits: Edits = field(default=Edits(), kw_only=True)
    first_doubt: FirstDoubt | None = field(default=None, kw_only=True)
    """For the progress: the first sign that an obligation may stay open."""

    @property
    def verdict(self) -> str:
        """`proved`, `refuted` or `inconclusive`; for some calls, `partly_proved` at best."""
        if self.refuted is not None:
            return "refuted"
        if self.settings.calls and not self._without(self.proved):
            return "partly_proved"
        return "inconclusive" if self.objection else "proved"

    @property
    def selected(self) -> list[Obligation]:
        """The obligations that this run is to prove: all, or those of `settings.calls`."""
        return selected(self.subject, self.settings.calls)

    @property
    def refuted(self) -> Outcome | None:
        """The first obligation with a counterexample."""
        return next((found for found in self.outcomes if found.counterexample), None)

    @property
    def nodes(self) -> int:
        """The size of the counterexample's cluster, or else a size that the proof is for."""
        example = self.refuted and self.refuted.counterexample
        return self.subject.nodes or (example.nodes if example else WATCHED)

    @property
    def is_for_any_size(self) -> bool:
        """Whether the user has not limited the number of nodes."""
        return self.subject.nodes == ANY_SIZE

    @property
    def leaves_out(self) -> tuple[str, ...]:
        """The exclusions of the scope."""
        return self.subject.leaves_out

    @property
    def proved(self) -> list[Outcome]:
        """The obligations that are proved."""
        return [found for found in self.outcomes if found.is_proved]

    @property
    def left_open(self) -> list[Outcome]:
        """The obligations that have ended with neither a proof nor a counterexample."""
        return [found for found in self.outcomes if not (found.is_proved or found.counterexample)]

    @property
    def objection(self) -> str:
        """Why a proof without a counterexample does not pass; empty if it passes."""
        if missing := self._without(self.proved):
            kind = "selected obligations" if self.settings.calls else "obligations"
            count = f"{len(missing)} of {len(self.selected)} {kind}"
            return f"{self.stopped}; {count} are open" if self.stopped else f"{count} are open"
        if self.settings.calls:
            count = f"{len(self.selected)} of {len(self.subject.obligations)} obligations"
            return f"--call selects {count}"
        if self.gaps:
            return (
                f"no stated limit explains the unreached code in {counted(len(self.gaps), 'line')}"
            )
        if self.subject.variant and not self.is_spec_proved:
            return "the code follows the variant, but the variant is not proved to be safe"
        if self.real_runs and self.real_runs.objection:
            return self.real_runs.objection
        paths = sum(found.paths for found in self.proved)
        return objection(Grounds(judged=paths, unit="path", checked=(self.subject.spec,)))

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """What a passing verdict assumes and leaves out, or why there is none."""
        if self.refuted is not None:
            return ()
        if self.objection:
            return (Caveat("skipped", self.objection, effect="not_green"),)
        target = self.subject
        lemmas = f"{counted(len(self.lemmas), 'lemma')} and the safety of the spec (not run now)"
        of_spec = [] if self.is_spec_proved else [f"{lemmas}: ionian prove {quoted(target.spec)}"]
        assumed = (*of_spec, *target.assumptions)
        return (
            *(Caveat("assumed", text, routine=True) for text in assumed),
            *naming("skipped", NOT_COVERED, self.leaves_out, routine=True),
            *naming("never_reached", "no path reaches some lines of", self.unreached, routine=True),
            *([self.edits.caveat] if self.edits else []),
        )

    @property
    def unfinished(self) -> list[Obligation]:
        """The selected obligations without an outcome, in the order in which they run."""
        return self._without(self.outcomes)

    @property
    def running(self) -> list[Obligation]:
        """The obligations in progress. Each free worker takes the first one that waits."""
        return self.unfinished[: max(self.settings.jobs, 1)]

    def _without(self, outcomes: list[Outcome]) -> list[Obligation]:
        done = {(found.name, found.node) for found in outcomes}
        return [o for o in self.selected if (o.name, o.node) not in done]

    @property
    def doubts(self) -> dict[Doubt, list[Outcome]]:
        """Each doubt, and the obligations that it leaves open."""
        left_open: dict[Doubt, list[Outcome]] = {gap: [] for gap in self.gaps}
        left_open |= {self.spec_doubt: []} if self.spec_doubt else {}
        if self.real_runs:
            left_open |= {doubt: [] for doubt in self.real_runs.failures.values()}
        for outcome in self.outcomes:
            for doubt in outcome.doubts:
                left_open.setdefault(doubt, []).append(outcome)
        return left_open

    @property
    def lemmas(self) -> list[str]:
        """The invariants of the spec that the proved obligations have assumed."""
        return sorted({lemma for found in self.proved for lemma in found.lemmas})

    def to_json(self) -> dict[str, Any]:
        """The whole result."""
        target = self.subject
        return {
            "implementation": target.name,
            "spec": target.spec,
            "variant": target.variant or None,
            "edits": self.edits.to_json() if self.edits else None,
            "spec_proved": self.is_spec_proved,
            "spec_reused": self.spec_reused,
            "real_runs": self.real_runs and self.real_runs.to_json(),
            "new_actions": dict(target.new_actions),
            "verdict": self.verdict,
            "objection": "" if self.refuted else self.objection,
            "caveats": [caveat.to_json() for caveat in self.caveats],
            "nodes": self.nodes,
            "any_size": self.is_for_any_size,
            "changing_ids": (target.nodes or WATCHED) if target.has_changes else 0,
            "any_changing_ids": target.has_changes and self.is_for_any_size,
            "view_notes": list(target.view_notes),
            "calls": list(self.settings.calls),
            "covers": target.covers,
            "assumptions": list(target.assumptions),
            "lemmas": self.lemmas,
            "not_covered": list(self.leaves_out),
            "unreached_lines": dict(self.unreached) if self or self.gaps else None,
            "excluded_lines": self.excluded,
            "unreached_code": [asdict(gap) for gap in self.gaps],
            "obligations": [_as_json(found) for found in self.outcomes],
            "unfinished": [{"call": o.name, "node": o.node} for o in self.unfinished],
            "seconds": round(self.seconds, 3),
        }


def _as_json(outcome: Outcome) -> dict[str, Any]:
    example = outcome.counterexample
    return {
        "call": outcome.name,
        "node": outcome.node,
        "status": "proved" if outcome.is_proved else "refuted" if example else "open",
        "reused": outcome.is_reused,
        "paths": outcome.paths,
        "replayed": outcome.replays,
        "compared": outcome.compared,
        "seconds": round(outcome.seconds, 3),
        "open_because": [asdict(doubt) for doubt in outcome.doubts],
        "failed_claim": outcome.failed_claim and asdict(outcome.failed_claim),
        "counterexample": example and {**asdict(example.claim), "lines": example.lines},
    }
