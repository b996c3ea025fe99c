"""The implementations that have a proof, and how to reproduce a proof's counterexample."""

import os
import sys
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from importlib import import_module
from typing import Final, NoReturn

from ionian.conformance.cores import core_of, variant_for
from ionian.conformance.mappings.variants import last_read
from ionian.conformance.proof_sources import sources_of
from ionian.language.errors import short_path
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.paths.replay import Inputs
from ionian.model_check.prove_code.proving.changed_constants import has_changed, place_changed_by
from ionian.model_check.prove_code.proving.changing_fields import (
    prove_until_shapes_fit,
)
from ionian.model_check.prove_code.proving.edits import digests_of, edits_of
from ionian.model_check.prove_code.proving.obligations import (
    ANY_NODE,
    ANY_SIZE,
    SIZES,
    Obligation,
    ProofTarget,
    Settings,
)
from ionian.model_check.prove_code.proving.prover import unfit
from ionian.model_check.prove_code.proving.replays import replay
from ionian.model_check.prove_code.proving.results import AtFault, CodeProof, Doubt, RealRuns
from ionian.model_check.prove_code.proving.runner import prove_all
from ionian.model_check.prove_code.shapes.inference import known_to_change
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import IonianError

PROVABLE: Final = ("raft", "paxos")
"""Each has its obligations in the folder of `proofs/code/` with its name."""
DEFAULT_NODES: Final = ANY_SIZE
_WIDTH: Final = 76
_OF_VARIANTS: Final = "ionian.shipped_proofs.code_variants"
_OF_REAL_RUNS: Final = "ionian.proofs.code.real_runs.comparison"
_CHANGES_A_GLOBAL: Final = Doubt(
    "the code has changed a global, a class or a default argument, which count as constants",
    "keep that value in a field of the node",
    is_open_claim=True,
)
_NEEDS_AN_IMPORT: Final = Doubt(
    "importing another module changes the code, but a caller may import only the core",
    "make that change in a module that the core's `__init__.py` imports",
    is_open_claim=True,
)


def subject_of(name: str, nodes: int, members: bool = False, variant: str = "") -> ProofTarget:
    """The proof of an implementation for this size of cluster, or ANY_SIZE. Raises IonianError.

    Raft's proof for ANY_SIZE includes membership changes. A given size has them with `members`.
    `variant` is the file of another spec.
    """
    _check_name(name)
    if type(nodes) is not int or nodes not in (ANY_SIZE, *SIZES):
        raise IonianError(f"a proof takes {SIZES[0]} to {SIZES[-1]} nodes; got {nodes!r}")
    if members and name != "raft":
        raise IonianError(f"the members of {name} never change; only raft has such a proof")
    import_module(f"ionian.impl.{name}")  # so that an import error is not blamed on the proof
    try:
        basis = []
        if variant:
            basis = [import_module(_OF_VARIANTS).basis_of(last_read(core_of(name), variant))]
        if members or (name, nodes) == ("raft", ANY_SIZE):
            changing = import_module("ionian.proofs.code.raft.membership.obligations")
            found: ProofTarget = (
                changing.proof_target(nodes, *basis) if members else changing.whole(*basis)
            )
        else:
            found = import_module(f"ionian.proofs.code.{name}.obligations").proof_target(
                nodes, *basis
            )
    except (ImportError, AttributeError, NameError, TypeError) as error:
        doubt = error.__cause__ if isinstance(error.__cause__, Undecided) else unfit(error)
        return replace(_unreadable(name, nodes, doubt), variant=variant)
    return found


def _check_name(name: str) -> None:
    if name not in PROVABLE:
        raise IonianError(f"{name!r} has no proof of its code; write {' or '.join(PROVABLE)}")


def _unreadable(name: str, nodes: int, doubt: Undecided) -> ProofTarget:
    """A proof that no longer fits the names in the code. Its only obligation stays open."""

    def prepare() -> NoReturn:
        raise doubt

    obligations = [Obligation("the import", 1, prepare)]
    return ProofTarget(name, f"ionian.impl.{name}", nodes, obligations, is_unreadable=True)


@exclusive
def prove_code(
    name: str,
    nodes: int = DEFAULT_NODES,
    settings: Settings = Settings(),
    progress: Callable[[CodeProof], None] = lambda _: None,
    *,
    members: bool = False,
    variant: str | os.PathLike[str] | None = None,
) -> CodeProof:
    """Prove or refute that each call of an implementation follows its spec.

    With a variant, the spec is proved too. That comes last, because an edit of the code does not
    change its result. Its obligations then come from the cache. A proof that passes is compared
    with real runs.
    """
    _check_name(name)
    first = Program(f"ionian.impl.{name}")
    folders = ("ionian.impl.", f"ionian.proofs.code.{name}.scope")  # a scope may make a Config
    imported = [each for each in [*sys.modules] if each.startswith(folders)]
    found = None if variant is None else variant_for(name, variant)
    load = partial(subject_of, name, nodes, members, found.file if found else "")
    digests = digests_of(first.package, sources_of(name))  # the user may edit during the proof
    proof = prove_until_shapes_fit(load, lambda each: prove_all(each, settings, progress))
    proof.edits = edits_of(name, digests, short_path(found.file) if found else "")
    if found and len(proof.proved) == len(proof.selected) and not (settings.calls or proof.gaps):
        import_module(_OF_VARIANTS).prove_spec(found, proof, progress)
    if proof:
        proof.real_runs = RealRuns()  # it objects, so an interrupted comparison cannot pass
        try:
            runs = compare_with_runs(proof.subject, settings.seed)
            _check_imports(first.package, imported, runs)
            proof.real_runs = runs
        except KeyboardInterrupt:
            proof.stopped = "interrupted"
    if has_changed(first) and proof.real_runs is not None:
        place = first.place_of_a_difference(Program(first.package))
        proof.real_runs.failures.setdefault(AtFault.CODE, replace(_CHANGES_A_GLOBAL, place=place))
    proof.seconds = time.perf_counter() - proof.began
    return proof


def _check_imports(package: str, modules: Sequence[str], runs: RealRuns) -> None:
    try:
        if (place := place_changed_by(package, modules)) is not None:
            runs.failures.setdefault(AtFault.CODE, replace(_NEEDS_AN_IMPORT, place=place))
    except OSError as error:
        problem = f"a new process could not import {package} ({error})"
        raise IonianError(f"{problem}; start again, and edit no file meanwhile") from None


@exclusive
def compare_with_runs(target: ProofTarget, seed: int = 0) -> RealRuns:
    """Check in short real runs that the nodes are safe, and among the proof's pre-states."""
    basis = None
    if target.variant:
        variant = last_read(core_of(target.name), target.variant)
        basis = import_module(_OF_VARIANTS).basis_of(variant)
    with known_to_change(target.changing_fields):
        found: RealRuns = import_module(_OF_REAL_RUNS).compare(target, seed, basis)
    return found


def repeat(
    name: str,
    nodes: int,
    node: int,
    call: str,
    inputs: Inputs,
    variant: str = "",
    *,
    changing_fields: Collection[str] = (),
) -> None:
    """Build the state of a counterexample, and make its call in plain Python.

    A breakpoint in the implementation stops there. The report of a failure has the arguments.

    Raises:
        AssertionError: The call breaks a claim.
        IonianError: There is no such call, or the state does not satisfy the invariant.
    """
    file = variant and variant_for(name, variant).file
    obligations = {o.name: o for o in subject_of(name, nodes, variant=file).obligations}
    if call not in obligations and name == "raft":
        obligations = {
            o.name: o for o in subject_of(name, nodes, members=True, variant=file).obligations
        }
    if call not in obligations or node != ANY_NODE:
        raise IonianError(f"the proof of {name} has no call {call!r} at node {node} of {nodes}")
    with known_to_change(changing_fields):
        found = replay(obligations[call], inputs, is_reported=True)
    if found.broken is not None:
        story = [f"{label}: {text}" for label, text in found.run.lines]
        raise AssertionError("\n".join([f"This claim fails: {found.broken.sentence}", *story]))
    if not found.has_passed:
        raise IonianError("these inputs give no state that satisfies the invariant")


def reproduction(proof: CodeProof) -> str:
    """Python that repeats the counterexample of a refuted proof."""
    outcome, target = proof.refuted, proof.subject
    assert outcome is not None, "the proof is refuted"
    assert outcome.counterexample is not None, "so is this obligation"
    name = outcome.counterexample.call or outcome.name
    call = f"{target.name!r}, {proof.nodes}, {outcome.node}, {name!r}"
    lines = ["from ionian.checks.code_proofs import repeat", f"repeat({call}, {{", " "]
    for item in _unbroken_parts(outcome.counterexample.inputs):
        if len(lines[-1]) + len(item) > _WIDTH and lines[-1].strip():
            lines.append(" ")
        lines[-1] += item
    options = {"variant": target.variant, "changing_fields": target.changing_fields}
    given = "".join(f",\n  {name}={value!r}" for name, value in options.items() if value)
    return "\n".join(lines).removesuffix(",") + "}" + given + ")"


def _unbroken_parts(inputs: Inputs) -> Iterator[str]:
    """Each input as Python. A table that is too long for a line comes entry by entry."""
    for name, value in inputs.items():
        whole = f" {name!r}: {value!r},"
        if len(whole) < _WIDTH or not isinstance(value, Mapping):
            yield whole
        else:
            yield f" {name!r}: {{"
            yield from (f" {index}: {entry!r}," for index, entry in value.items())
            yield " },"
