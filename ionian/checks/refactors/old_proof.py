"""Finds out whether the old revision was proved, if the working tree is not.

Only that revision's own proof and engine can tell. So its files go to a temporary folder, and its
`ionian prove impl` runs there. It shares the cache, so what was proved before is not repeated.
"""

import os
import subprocess
import sys
from contextlib import ExitStack
from enum import StrEnum
from pathlib import Path
from tempfile import TemporaryDirectory

import msgspec

from ionian.conformance.refactor_check.source_diff.revision import Revision, copy_files
from ionian.conformance.refactor_check.versions import root
from ionian.folders import FOLDERS
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE


class OldStatus(StrEnum):
    """What is known about the proof of the old revision."""

    NOT_ASKED = "not asked"
    PROVED = "proved"
    NOT_PROVED = "not proved"
    UNKNOWN = "unknown"
    """Its proof has failed to run, or has left a claim open, as it does if time runs out."""


class _Doubt(msgspec.Struct):
    is_open_claim: bool = True


class _Obligation(msgspec.Struct):
    open_because: list[_Doubt] = []


class _Result(msgspec.Struct):
    """What matters in the JSON of `ionian prove impl`."""

    verdict: str
    obligations: list[_Obligation]


class OldProof:
    """The proof of a revision, in another process. `stack` ends it, and deletes its files."""

    def __init__(
        self, revision: Revision, name: str, nodes: int, variant: str, stack: ExitStack
    ) -> None:
        folder = Path(stack.enter_context(TemporaryDirectory(prefix="ionian-")))
        self._result = folder / "result.json"
        copy_files(root(), revision, ["ionian", *FOLDERS], folder)
        command = [sys.executable, "-m", "ionian", "prove", "impl", name]
        command += ["--json", str(self._result)]
        if nodes != ANY_SIZE:
            command += ["--nodes", str(nodes)]
        self._has_its_own_spec = True
        if variant:
            old = _old_variant(Path(variant).resolve(), revision, folder)
            self._has_its_own_spec = old.is_relative_to(folder)
            command += ["--variant", str(old)]
        # A repository may have only some of the folders. The others are those of this process.
        path = os.pathsep.join([str(folder), *map(os.path.abspath, sys.path)])
        quiet = subprocess.DEVNULL
        self._process = stack.enter_context(
            subprocess.Popen(
                command,
                cwd=folder,
                env=os.environ | {"PYTHONPATH": path},
                stdin=quiet,
                stdout=quiet,
                stderr=quiet,
            )
        )
        stack.callback(self._process.terminate)

    def wait(self) -> OldStatus:
        """The answer, once the process has ended."""
        self._process.wait()
        try:
            result = msgspec.json.decode(self._result.read_bytes(), type=_Result)
        except OSError, msgspec.DecodeError:
            return OldStatus.UNKNOWN
        if result.verdict == "proved":
            return OldStatus.PROVED
        if not self._has_its_own_spec:
            return OldStatus.UNKNOWN  # the old code need not follow a later variant
        doubts = [doubt for each in result.obligations for doubt in each.open_because]
        is_certain = result.verdict == "refuted" or any(not d.is_open_claim for d in doubts)
        return OldStatus.NOT_PROVED if is_certain else OldStatus.UNKNOWN


def _old_variant(file: Path, revision: Revision, folder: Path) -> Path:
    """The variant as the revision has it. If it has none, the same file."""
    if not file.is_relative_to(root().resolve()):
        return file
    relative = file.relative_to(root().resolve())
    copy_files(root(), revision, [relative.parent.as_posix()], folder)
    return folder / relative if (folder / relative).is_file() else file
