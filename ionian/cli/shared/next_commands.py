"""The commands that come after a passing check. Each covers more than the one before."""

from pathlib import Path

from ionian.language.unedited import is_unedited
from ionian.model_check.shared.loading import specs
from ionian.model_check.shared.running.trace import Origin, shipped_name
from ionian.platforms.shell import joined, quoted
from ionian.proofs import SHIPPED
from ionian.spec.language import Protocol


def next_check(origin: Origin) -> str:
    """After a check that has seen only some runs of a scope."""
    return f"next: ionian check {joined(origin.arguments())}"


def next_proof(origin: Origin) -> str:
    """After a check of a whole scope. Empty if `prove` has nothing to prove, or would refuse."""
    protocol = origin.protocol
    if protocol is None or not (protocol.ir.safety_properties or protocol.ir.refinements):
        return ""
    if not prover_takes(type(protocol)):
        return ""
    if origin.spec in SHIPPED:
        return f"next: ionian prove {origin.spec}, for clusters of any size"
    return f"next: ionian prove {quoted(spec_for_prove(origin))}"


def prover_takes(spec: type[Protocol]) -> bool:
    """Whether `prove` can translate a spec. Unless it is a shipped one, this loads Z3."""
    if is_proved_as_shipped(spec):
        return True
    from ionian.model_check.prove.preparation.provable import is_provable  # noqa: PLC0415  # see above

    return is_provable(spec)


def is_proved_as_shipped(spec: type[Protocol]) -> bool:
    """Whether a spec is unedited, and has a shipped proof."""
    return shipped_name(spec) in SHIPPED and is_unedited(spec.ir.place.file)


def spec_for_prove(origin: Origin) -> str:
    """SPEC as `prove` takes it. That command knows a short name only if the spec has a proof."""
    if origin.spec in SHIPPED or origin.spec not in specs.SHIPPED:
        return origin.spec
    file = specs.file_of(origin.spec)
    return (file.relative_to(Path.cwd()) if file.is_relative_to(Path.cwd()) else file).as_posix()
