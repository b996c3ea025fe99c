"""Saves the hints of a user's finished proof, so that a check on any machine can repeat it.

The time that an obligation has taken says little: most of it went into finding the lemmas, and it
depends on the machine. So each obligation is discharged again as a check would do it. If that
fails, its effort is doubled. Z3 counts the effort in its own steps.
"""

import json
import re
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from ionian.language.errors import is_shipped
from ionian.language.unedited import is_unedited
from ionian.model_check.prove.for_a_check import TIMEOUT, Load, task_for
from ionian.model_check.prove.hints.hint_text import text_of
from ionian.model_check.prove.hints.proof_hints import hints_file_of, hints_text
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.result import Proof
from ionian.model_check.prove.solving.cache import Caching
from ionian.model_check.prove.solving.processes import Task, discharge_all
from ionian.model_check.prove.solving.prover import Discharge
from ionian.platforms.engine_lock import exclusive
from ionian.platforms.files import write_file
from ionian.spec.language import IonianError, Protocol

_OWNER = re.compile(r'"protocol":\s*"(\w+)"')
_MAX_FACTOR = 4
"""An obligation gets at most this multiple of the proof's timeout."""


def file_for_hints(protocol: type[Protocol]) -> Path:
    """The file that saving would write. Raises IonianError if that would destroy something."""
    file = hints_file_of(protocol)
    if is_shipped(protocol.ir.place.file) and is_unedited(protocol.ir.place.file):
        found = "--save-hints is for a spec in a file of your own"
        raise IonianError(f"{found}; for a shipped one, run `python -m ionian.generate hints`")
    if file.exists() and not _may_replace(file, protocol.ir.name):
        found = f"{file} does not have the hints of {protocol.ir.name}, and would be replaced"
        raise IonianError(f"{found}; delete it, or move this class to a file of its own")
    return file


def _may_replace(file: Path, name: str) -> bool:
    """Whether a file has only the hints of this class, or is too damaged to be of any use."""
    try:
        text = text_of(file)
    except OSError:
        return False
    if owners := set(_OWNER.findall(text)):
        return owners == {name}
    try:
        json.loads(text)
    except ValueError, RecursionError:
        return True
    return False


@exclusive
def save_hints(proof: Proof, load: Load, jobs: int) -> list[Obligation]:
    """Write the hints, and return the obligations that a check cannot repeat even with them.

    `load` returns the class that a check proves.
    """
    file = file_for_hints(proof.protocol)
    hints = {each.obligation: _as_hint(each) for each in proof.outcomes}

    def write() -> None:
        write_file(file, hints_text(proof.protocol, list(hints.values()), seed=0))

    write()
    task = task_for(partial(provable_part, load), (), proof.limits.memory, Caching.OFF)
    effort = TIMEOUT
    waiting = _open_among(task, list(hints), jobs)
    while waiting and effort < _MAX_FACTOR * proof.limits.timeout:
        effort *= 2
        # A hint's seconds say how long the prover insists on its lemmas.
        hints |= {each: replace(hints[each], seconds=effort, effort=effort) for each in waiting}
        waiting = _open_among(replace(task, hints={**task.hints, **hints}), waiting, jobs)
    write()
    return waiting


def _as_hint(outcome: Discharge) -> Discharge:
    """Without the measured time, the file changes only if the proof does."""
    return Discharge(outcome.obligation, outcome.result, support=outcome.support)


def _open_among(task: Task, obligations: Sequence[Obligation], jobs: int) -> list[Obligation]:
    outcomes: list[Discharge] = []
    discharge_all(task, obligations, jobs, outcomes.append)
    discharged = {each.obligation for each in outcomes if each.discharged}
    return [each for each in obligations if each not in discharged]
