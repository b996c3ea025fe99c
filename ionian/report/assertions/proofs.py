"""`prove(MyProof)`, `assert_proved(MyProof)` and `prove_impl("raft")`, for tests of your own.

The solver runs in the caller's process. It therefore proves exactly the class that it is given,
even one that no other process could import. Z3 is imported on the first call, so that a spec's
`import *` stays quick.
"""

import io
import os
from collections.abc import Collection
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from ionian.model_check.shared.verdicts.verdict import BaseResult
from ionian.model_check.shared.words.caveats import Caveat
from ionian.platforms.engine_lock import exclusive
from ionian.report.shared.printing import console
from ionian.report.shared.sources import check_sources
from ionian.spec.language import IonianError, Protocol

if TYPE_CHECKING:
    from ionian.model_check.prove.proof_obligations.obligations import Obligation
    from ionian.model_check.prove.result import Proof
    from ionian.report.assertions.code_proof_result import CodeProofResult

_GREATEST_SEED = 2**31 - 1


@dataclass(frozen=True, repr=False)
class ProofResult(BaseResult):
    """The result of `prove`. It is true only if the verdict is `proved`; `str` gives the report.

    Attributes:
        report: What `ionian prove` prints.
        proof: The prover's own record. Its fields may change between releases.
    """

    report: str
    proof: "Proof"  # noqa: UP037  # users' tools evaluate it
    _drawn: tuple[str, ...] = field(default=(), kw_only=True, compare=False)
    """The report as parts of a cell. Writing it may need Z3, and so the engines' lock."""

    @property
    def verdict(self) -> str:
        """`proved`, `partly_proved`, `not_proved`, `inconclusive` or `violated`."""
        return self.proof.verdict

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """All that the proof has assumed, replaced, switched off or skipped."""
        return self.proof.caveats

    @property
    def open(self) -> list[Obligation]:
        """The obligations that are not proved.

        Each has the name of its `action` and its `lemma`.
        """
        return [outcome.obligation for outcome in self.proof.open]

    @exclusive
    def to_json(self) -> dict[str, Any]:
        """The data that `ionian prove --json` writes."""
        return self.proof.to_json()

    def __str__(self) -> str:
        """The report."""
        return self.report

    def _repr_html_(self) -> str:
        """The report and the graph of lemmas, for the cell of a notebook."""
        from ionian.report.notebook.proofs import proof_as_html  # noqa: PLC0415  # imports Z3

        return proof_as_html(self.proof, self._drawn, self.report)

    def __repr__(self) -> str:
        """One line, which pytest shows when an assertion fails."""
        names = ", ".join(f"{found.action}/{found.lemma}" for found in self.open)
        reason = f"open: {names}" if names else self.proof.objection or self.proof.stopped
        if self.proof.false_lemma is not None:
            reason = f"this lemma is false: {self.proof.false_lemma.trace.violates}"
        summary = "; ".join(filter(None, [self.verdict, reason]))
        return f"<{self.proof.protocol.ir.name}: {summary}>"


@exclusive
def prove(
    spec: type[Protocol],
    *,
    lemmas: Collection[str] = (),
    actions: Collection[str] = (),
    without: Collection[str] = (),
    timeout: float = 20.0,
    seed: int = 0,
    fresh: bool = False,
) -> ProofResult:
    """Prove a protocol with its lemmas for any size, as `ionian prove` does.

    Before the verdict is `proved`, CPython searches small scopes for a violation.

    Args:
        spec: The class with the lemmas.
        lemmas: Prove only these lemmas or properties, and the lemmas that they need.
        actions: Check only the steps of these actions. The best verdict is then `partly_proved`.
        without: Remove these rules or lemmas. The proof should fail.
        timeout: Seconds for one query to the solver.
        seed: The solver's random seed.
        fresh: Ignore the cache, and prove every obligation again.

    Raises:
        IonianError: An argument is wrong. Its subclass SpecError: the spec has an error, or a
            construct that the prover cannot translate.
    """
    from ionian.model_check.prove.proof_obligations import selection  # noqa: PLC0415  # imports Z3
    from ionian.model_check.prove.solving import cache, processes, prover  # noqa: PLC0415  # imports Z3
    from ionian.report.notebook.cell import Cell  # noqa: PLC0415  # `import *` need not wait for it
    from ionian.report.proofs.proof import print_proof  # noqa: PLC0415  # imports Z3
    from ionian.shipped_proofs.named import prove_named  # noqa: PLC0415  # imports Z3

    _check_spec(spec)
    _check_limits(timeout, seed)
    found = prove_named(
        lambda: spec,
        selection=selection.Selection(_names("lemmas", lemmas), _names("actions", actions)),
        without=_names("without", without),
        limits=prover.Limits(timeout, seed),
        jobs=processes.IN_THIS_PROCESS,
        caching=cache.Caching.for_user(fresh=fresh),
    )
    text, cell = io.StringIO(), Cell()
    print_proof(console(text), found)
    print_proof(cell, found)
    return ProofResult(text.getvalue(), found, _drawn=cell.parts())


@exclusive
def assert_proved(spec: type[Protocol], **options: Any) -> ProofResult:
    """Prove a protocol with its lemmas, and return the result. `options` are those of `prove`.

    Raises AssertionError with the whole report unless the verdict is `proved`.
    """
    __tracebackhide__ = True
    result = prove(spec, **options)
    if result.proof.stopped:
        raise KeyboardInterrupt  # the user wants to end the tests, not to fail this one
    if not result:
        verdict = result.verdict.replace("_", " ")
        raise AssertionError(f"{spec.ir.name}: {verdict}\n\n{result.report}")
    return result


@exclusive
def assert_liveness(
    spec: type[Protocol],
    *,
    theorems: Collection[str] = (),
    without: Collection[str] = (),
    timeout: float = 20.0,
    seed: int = 0,
) -> None:
    """Prove the named liveness theorems, or all, as `ionian prove --liveness` does.

    Raises AssertionError with the whole report unless the verdict is `proved`. The other arguments
    are those of `prove`.
    """
    from ionian.model_check.prove.solving import processes, prover  # noqa: PLC0415  # imports Z3
    from ionian.model_check.prove_liveness.proof import prove_liveness  # noqa: PLC0415  # imports Z3
    from ionian.report.proofs.liveness_proof import print_liveness_proof  # noqa: PLC0415  # imports Z3

    __tracebackhide__ = True
    _check_spec(spec)
    _check_limits(timeout, seed)
    found = prove_liveness(
        lambda: spec,
        theorems=_names("theorems", theorems),
        without=_names("without", without),
        limits=prover.Limits(timeout, seed),
        jobs=processes.IN_THIS_PROCESS,
    )
    if found.stopped:
        raise KeyboardInterrupt
    if not found:
        text = io.StringIO()
        print_liveness_proof(console(text), found)
        raise AssertionError(text.getvalue())


@exclusive
def prove_impl(
    name: str,
    *,
    nodes: int | None = None,
    members: bool = False,
    timeout: float = 60.0,
    seed: int = 0,
    fresh: bool = False,
    variant: str | os.PathLike[str] | None = None,
) -> "CodeProofResult":  # noqa: UP037  # users' tools evaluate it
    """Prove the code of `impl/raft` or `impl/paxos`, as `ionian prove impl` does.

    It proves the functions that this process has loaded, including those that were replaced after
    the import. No other thread may use them meanwhile.

    Args:
        name: `raft` or `paxos`.
        nodes: The number of fixed members, from 1 to 5. None proves any number, and for Raft
            also membership changes among any number of ids.
        members: Prove Raft with membership changes among only `nodes` ids, by default 3.
        timeout: Seconds for one query to the solver.
        seed: Chooses the paths that CPython replays.
        fresh: Ignore the cache, and prove every obligation again.
        variant: A file with a changed spec and its mapping. That spec is proved too.

    Raises:
        IonianError: An argument is wrong.
    """
    check_sources()
    from ionian.checks.code_proofs import DEFAULT_NODES, prove_code  # noqa: PLC0415  # imports Z3
    from ionian.model_check.prove_code.proving.obligations import Settings  # noqa: PLC0415  # imports Z3
    from ionian.report.assertions.code_proof_result import CodeProofResult  # noqa: PLC0415  # imports Z3

    _check_limits(timeout, seed)
    if nodes == 0:
        raise IonianError("a cluster has at least 1 node; write nodes=None for any size")
    size = DEFAULT_NODES if nodes is None else nodes
    proof = prove_code(
        name,
        size,
        Settings(timeout=timeout, seed=seed, fresh=fresh),
        members=members,
        variant=variant,
    )
    if proof.stopped:
        raise KeyboardInterrupt
    return CodeProofResult(proof)


def _check_spec(spec: object) -> None:
    if isinstance(spec, Protocol):
        name = type(spec).__name__
        raise IonianError(f"a proof covers every scope, so it takes a class; write prove({name})")
    if not isinstance(spec, type) or not issubclass(spec, Protocol) or spec is Protocol:
        raise IonianError(f"`prove` takes a subclass of Protocol with its lemmas; got {spec!r}")


def _check_limits(timeout: object, seed: object) -> None:
    if not isinstance(timeout, int | float) or not timeout > 0:
        raise IonianError(f"`timeout` must be a number of seconds above 0; got {timeout!r}")
    if not isinstance(seed, int) or not 0 <= seed <= _GREATEST_SEED:
        raise IonianError(f"`seed` must be a whole number from 0 to {_GREATEST_SEED}; got {seed!r}")


def _names(argument: str, given: object) -> tuple[str, ...]:
    """The names in an argument. A single name needs no tuple."""
    if isinstance(given, str):
        return (given,)
    if not isinstance(given, Collection) or not all(isinstance(name, str) for name in given):
        raise IonianError(f'`{argument}` takes names, such as ("a", "b"); got {given!r}')
    return tuple(given)
