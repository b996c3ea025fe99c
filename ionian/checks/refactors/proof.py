"""Repeats the proof of the code in another process, while this one makes the runs.

The proof's cache says which functions each obligation has entered, so only those obligations are
repeated that a change can reach. Without an earlier proof nothing is known, and all are proved.
"""

import os
import signal
import sys
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from enum import StrEnum
from functools import partial
from multiprocessing.connection import Connection
from pathlib import Path

from ionian.checks.code_proofs import prove_code
from ionian.language.errors import short_path
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.model_check.prove_code.proving.prover import EDIT_THE_PROOF, prove
from ionian.model_check.prove_code.proving.results import CodeProof, Doubt
from ionian.model_check.prove_code.shapes.objects import misfits_ignored
from ionian.model_check.prove_code.values.signals import PLAINER
from ionian.platforms.children import (
    Child,
    as_internal_error,
    start_method,
    wait_for,
)
from ionian.platforms.resources import SOLVER_BYTES, default_workers
from ionian.spec.language import IonianError

_MAX_JOBS = 3
_NICENESS = 5
"""The runs find most bugs sooner, so they go first if cores are scarce."""


class Status(StrEnum):
    """How a proof has ended."""

    PROVED = "proved"
    REFUTED = "refuted"
    NOT_APPLICABLE = "does not apply"
    OPEN = "open"
    STOPPED = "stopped"
    NOT_NEEDED = "not needed"
    MISSING = "missing"
    SKIPPED = "skipped"


@dataclass(frozen=True)
class Refutation:
    """A call that breaks a claim."""

    call: str
    claim: str
    place: str


@dataclass(frozen=True)
class Proof:
    """What the report needs of a proof."""

    status: Status
    nodes: int = 0
    obligations: int = 0
    proved: int = 0
    reused: int = 0
    """The proved obligations that come from an earlier proof."""
    leaves_out: tuple[str, ...] = ()
    refutation: Refutation | None = None
    doubts: tuple[Doubt, ...] = ()
    """Those that decide the status come first."""
    reached: Mapping[str, list[int]] = field(default_factory=dict)
    """Empty unless all is proved: a bug in a line may show in any obligation."""
    any_size: bool = False
    """Whether the proof is for every number of nodes, and so also for `nodes`."""
    failed_claim: str = ""
    """A claim that CPython has seen fail, even if that refutes nothing."""
    assumptions: tuple[str, ...] = ()

    def lines_in(self, file: Path) -> list[int]:
        """The lines of a file that some path has reached."""
        return self.reached.get(short_path(str(file)), [])


def summary_of(proof: CodeProof) -> Proof:
    """The part of a proof that can go to another process."""
    target, refuted = proof.subject, proof.refuted
    about_fields = [
        doubt for doubt in proof.doubts if doubt.advice in (target.advice, EDIT_THE_PROOF)
    ]
    open_claims = [doubt for doubt in (*about_fields, *proof.doubts) if doubt.is_open_claim]
    failed = [each.failed_claim for each in proof.outcomes if each.failed_claim]
    refutation = None
    if refuted is not None and refuted.counterexample is not None:
        claim = refuted.counterexample.claim
        status = Status.REFUTED
        call = f"node {refuted.refuted_node}: {refuted.name}"
        refutation = Refutation(call, claim.sentence, claim.place)
    elif proof:
        status = Status.PROVED
    elif len(proof.outcomes) < len(target.obligations):
        status = Status.STOPPED
    elif proof.doubts and not (open_claims or failed):
        status = Status.NOT_APPLICABLE
    else:
        status = Status.OPEN
    return Proof(
        status,
        nodes=proof.nodes,
        any_size=proof.is_for_any_size,
        obligations=len(target.obligations),
        proved=len(proof.proved),
        reused=sum(outcome.is_reused for outcome in proof.outcomes),
        leaves_out=proof.leaves_out,
        refutation=refutation,
        doubts=tuple(dict.fromkeys([*open_claims, *about_fields, *proof.doubts])),
        reached=proof.reached if proof or proof.gaps else {},
        failed_claim=failed[0].sentence if failed else "",
        assumptions=tuple(str(each) for each in proof.caveats if each.kind == "assumed"),
    )


def add_hidden_failures(proof: CodeProof) -> None:
    """If a proof seems not to apply, try the claims that its checks of shapes have cut off.

    A path ends where a call leaves a field outside its shape. That alone is no bug, but the same
    call may also break a rule. Only failures are taken from this second attempt.
    """
    target, program = proof.subject, Program(proof.subject.package)
    obligations = {(each.name, each.node): each for each in target.obligations}
    for outcome in proof.outcomes:
        if summary_of(proof).status is not Status.NOT_APPLICABLE:
            return
        if all(doubt.advice == PLAINER or doubt.needs_a_size for doubt in outcome.doubts):
            continue  # it is proved, or would end at the same unsupported Python
        with misfits_ignored():
            again = prove(program, target, obligations[outcome.name, outcome.node], proof.settings)
        outcome.failed_claim = again.failed_claim
        outcome.doubts += [doubt for doubt in again.doubts if doubt.is_open_claim]


class Prover(Child):
    """A proof in another process. `stop` ends that process and its workers."""

    def __init__(self, name: str, nodes: int, variant: str = "") -> None:
        super().__init__(partial(_prove, name, nodes, variant), start_method())
        self._latest = Proof(Status.STOPPED, nodes)

    def poll(self) -> Proof:
        """The proof so far. Raises the IonianError of the process, if it has had one."""
        return self._receive(0, lambda _: None)

    def wait(self, progress: Callable[[Proof], None]) -> Proof:
        """The whole proof, or all of it before its process has died."""
        progress(self._latest)
        return self._receive(None, progress)

    def stop(self) -> None:
        """End the proof. Its proved obligations stay in the cache."""
        self.process.terminate()
        self.pipe.close()
        wait_for(self.process)

    def _receive(self, timeout: float | None, progress: Callable[[Proof], None]) -> Proof:
        with suppress(EOFError, ConnectionError):
            while self.pipe.poll(timeout):
                if isinstance(found := self.pipe.recv(), IonianError):
                    raise found
                self._latest = found
                progress(found)
        return self._latest


def _prove(name: str, nodes: int, variant: str, pipe: Connection) -> None:
    """The other process. It sends the figures so far, then the whole proof or an error."""

    def progress(proof: CodeProof) -> None:
        total = len(proof.subject.obligations)
        pipe.send(Proof(Status.STOPPED, nodes, total, len(proof.proved)))

    with suppress(KeyboardInterrupt, ConnectionError):
        try:
            signal.signal(signal.SIGTERM, signal.default_int_handler)
            if sys.platform != "win32":
                signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])
                os.nice(_NICENESS)
            settings = Settings(jobs=min(default_workers(SOLVER_BYTES), _MAX_JOBS))
            proof = prove_code(name, nodes, settings, progress, variant=variant or None)
            add_hidden_failures(proof)
            pipe.send(summary_of(proof))
        except Exception as error:
            pipe.send(error if isinstance(error, IonianError) else as_internal_error(error))
        finally:
            signal.signal(signal.SIGTERM, signal.SIG_IGN)  # its workers have ended, and so does it
