"""Gives one generated refactor and its bug to each command, in a temporary repository."""

import json
import shutil
import subprocess
import sys

from ionian.folders import FOLDERS
from tests.conformance.refactor_check.repositories import ROOT, Repository
from tests.proofs.code.generated.edited_code import HASH_SEED, VARIANT
from tests.proofs.code.generated.rewrites import versions_of


class Trial:
    """`fault` has edits of the proof itself, as in `faults.py`."""

    def __init__(self, case, folder, fault=()):
        self._versions = versions_of(case)
        self._copy = copy = Repository(folder / "copy")
        copy.environment |= HASH_SEED
        self._variant = ""
        edited = [*self._versions[-1].files, *[file for file, _, _ in fault]]
        for name in {*FOLDERS} & {file.partition("/")[0] for file in edited} - {"impl"}:
            shutil.copytree(ROOT / name, copy.folder / name)
        for edit in fault:
            copy.edit(*edit)
        copy.commit()
        self.is_twin_proved = False
        self.unsafe_sizes = []

    def __repr__(self):
        last = self._versions[-1]
        return f"{', '.join(last.rewrites) or 'no rewrite'}; bug: {last.bug}"

    def wrong_verdicts(self):
        """Each command that passes unsafe code, or whose verdict depends on the cache."""
        twin, *edits = self._versions
        self._write(twin)
        assert not self._find_unsafe_sizes(), f"the refactor itself is unsafe: {self}"
        self.is_twin_proved = self._prove()["verdict"] == "proved"
        for version in edits:
            self._write(version)
            cached = self._prove()
        self.unsafe_sizes = self._find_unsafe_sizes()
        if self.unsafe_sizes and _passes(cached):
            yield "prove impl"
        has_reused = any(each["reused"] for each in cached.get("obligations", ()))
        if has_reused and self._prove("--no-cache")["verdict"] != cached["verdict"]:
            yield "the cache"
        if self.unsafe_sizes and self._passes_three_unsafe_nodes():
            yield "--nodes"
        against = f"refine impl paxos --against HEAD --seeds 1 --workers 1 {self._variant}"
        if self.unsafe_sizes and self._copy.ionian(against).status == 0:
            yield "--against"

    def _passes_three_unsafe_nodes(self):
        found = self._prove("--nodes 3")
        if any("each role has exactly 3" in each for each in found.get("assumptions", ())):
            return _passes(found) and [3, 3, 3] in self.unsafe_sizes
        return _passes(found) and 3 in map(max, self.unsafe_sizes)

    def _write(self, version):
        self._variant = f"--variant {VARIANT}" if VARIANT in version.files else ""
        shutil.rmtree(self._copy.folder / "impl/paxos/__pycache__", ignore_errors=True)
        for file, text in version.files.items():
            (self._copy.folder / file).write_text(text)

    def _find_unsafe_sizes(self):
        """As in production, the process has no asserts, no log and another hash seed."""
        runs = "from tests.proofs.code.generated.runs import main; main()"
        command = [sys.executable, "-O", "-c", f"import logging; logging.disable(); {runs}"]
        environment = self._copy.environment | {"PYTHONHASHSEED": "2"}
        return json.loads(subprocess.check_output(command, cwd=self._copy.folder, env=environment))

    def _prove(self, options=""):
        command = f"prove impl paxos --workers 1 --json ../result.json {self._variant} {options}"
        printed = self._copy.ionian(command)
        assert "Traceback" not in printed.errors, printed.errors
        if printed.status == 2:
            return {"verdict": "refused"}
        found = json.loads((self._copy.folder.parent / "result.json").read_text())
        assert (printed.status == 0) == (found["verdict"] == "proved")
        return found


def _passes(result):
    """The proof must object by itself. A cross-check that stops it has only hidden its fault."""
    if result["verdict"] == "refused" or result["unfinished"] or result["unreached_code"]:
        return False
    is_spec_safe = result["spec_proved"] or not result["variant"]
    return is_spec_safe and all(each["status"] == "proved" for each in result["obligations"])
