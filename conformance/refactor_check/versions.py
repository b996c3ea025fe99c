"""The old and the new code, each loaded and with its probes."""

import ast
import sys
from collections.abc import Callable, Collection
from functools import cached_property
from pathlib import Path
from types import ModuleType

from ionian.conformance.proof_sources import files_of_real_runs, sources_of
from ionian.conformance.refactor_check.coverage.probes import Probes
from ionian.conformance.refactor_check.differential.loading import Copy
from ionian.conformance.refactor_check.differential.paired_hosts import OldCode
from ionian.conformance.refactor_check.source_diff.changes import Changes
from ionian.conformance.refactor_check.source_diff.defaults import ChangedDefault, changed_defaults
from ionian.conformance.refactor_check.source_diff.digests import plain_tree
from ionian.conformance.refactor_check.source_diff.revision import (
    Files,
    Revision,
    read_files,
    with_lf,
)
from ionian.conformance.refactor_check.source_diff.statements import Version, module_of
from ionian.conformance.scenarios.global_state import GlobalState
from ionian.conformance.scenarios.runs import Runs
from ionian.folders import folder_of
from ionian.model_check.prove_code.code.imports import may_read_from_outside
from ionian.model_check.prove_code.proving.trusted_files import trusted_files
from ionian.model_check.shared.loading.spec_modules import files_of
from ionian.spec.language import IonianError


def root() -> Path:
    """The folder from which Python imports `impl`."""
    return folder_of("impl").parent


def _have_one_tree(old: bytes | None, new: bytes | None) -> bool:
    if old is None or new is None:
        return False
    try:
        return old == new or ast.dump(plain_tree(old)) == ast.dump(plain_tree(new))
    except SyntaxError, ValueError:
        return False


def _types_in(tree: ast.Module) -> list[str]:
    names = ("annotation", "returns")
    parts = [getattr(n, name) for n in ast.walk(tree) for name in names if hasattr(n, name)]
    return [ast.dump(part) if part else "" for part in parts]


class Versions:
    """Both versions of one implementation. Raises IonianError if one cannot be used.

    `on_trees` gets the changed files at once, because it takes seconds to load both versions.
    """

    def __init__(
        self,
        runs: Runs,
        revision: Revision,
        files: Files,
        on_trees: Callable[[list[str]], None] = lambda _: None,
    ) -> None:
        self.runs, self.revision = runs, revision
        package = runs.cluster.package()
        self.old = Version(revision.files, package, str(revision))
        self.new = Version(files, package, "the working tree")
        on_trees(self.changed_files)
        self.are_alike = not any(map(self.is_own, self.changed_files))
        refusals = [error.__name__ for error in runs.cluster.refusals]
        nothing = Version({}, package, "")
        old, new = (nothing, nothing) if self.are_alike else (self.old, self.new)
        self.changes = Changes(old, new, refusals)
        self.modules = tuple(sorted(map(module_of, self.new.trees)))
        self.new_probes = self._probe_new_code()
        self.old_probes = Probes(self.old, self.changes.removed)
        self.old_code = self._load_old_code()

    def _loaded_modules(self) -> dict[str, ModuleType]:
        """If nothing imports a file, nothing reaches it."""
        names = {file: module_of(file) for file in sorted(self.new.trees)}
        return {file: sys.modules[name] for file, name in names.items() if name in sys.modules}

    def runs_the_old_code(self) -> bool:
        """Whether the files are alike, and alone decide what the code in this process does."""
        if not self.are_alike or self.imports_other_code() or GlobalState(self.modules).changed():
            return False
        if self.changes_types(self.new.trees):
            return False
        probes = Probes(self.new, [])
        probes.prepare_all(self._loaded_modules())
        return probes.is_complete()

    def _probe_new_code(self) -> Probes:
        probes, loaded = Probes(self.new, self.changes.added), self._loaded_modules()
        for file, module in loaded.items():
            if not (module.__file__ or "").endswith(".py"):
                raise IonianError(f"--against needs the source, but {file} is compiled; reinstall")
        probes.prepare_all({file: loaded[file] for file in probes.files if file in loaded})
        # Its import is over, so a second one shows what has run then.
        second = Copy(self.new.files, probes)
        for file in loaded if probes.files else ():
            second.module(module_of(file))
        return probes

    def _load_old_code(self) -> OldCode:
        files, probes = self.revision.files, self.old_probes
        copy, second = Copy(files), Copy(files, probes)
        try:
            for file in probes.files:
                second.module(module_of(file))
                probes.prepare(file, copy.module(module_of(file)))
            return OldCode(copy, self.runs.cluster.package(), self.changes.renames)
        except Exception as error:
            cause = f"{type(error).__name__}: {copy.as_written(second.as_written(str(error)))}"
            problem = f"the code of {self.revision} cannot be imported ({cause})"
            raise IonianError(f"--against: {problem}; name a later commit") from None

    @cached_property
    def changed_defaults(self) -> list[ChangedDefault]:
        """The options of `Config` whose default has changed."""
        old, new = self.old_code, sys.modules[self.runs.cluster.package()]
        return changed_defaults(old.package.Config, new.Config, old.new_name)

    # --- Files

    @cached_property
    def edited_files(self) -> list[str]:
        """All files whose text differs. Git may give a file other line ends in the working tree."""
        old, new = self.old.files, self.new.files
        return [
            file
            for file in sorted({*old, *new})
            if old.get(file, b"").splitlines() != new.get(file, b"").splitlines()
        ]

    @cached_property
    def changed_files(self) -> list[str]:
        """The files that differ in more than comments, layout, types and local names."""
        old, new = self.old.files, self.new.files
        return [f for f in self.edited_files if not _have_one_tree(old.get(f), new.get(f))]

    @cached_property
    def changes_the_proof(self) -> bool:
        """Whether the proof reads a file besides the core that may differ from the revision's."""
        if self.runs.variant:
            return True  # its import may read any file, and only the proof's cache would notice
        if any(not file.startswith("impl/") for file in {*self.old.files} - {*self.new.files}):
            return True  # the search below follows only the imports of files that still exist
        runs, top = self.runs, root().resolve()
        trusted = trusted_files(sources_of(runs.name), runs.cluster.package())
        trusted |= files_of_real_runs(runs.name)
        paths = [file.resolve() for file in trusted.values()]
        new = {p.relative_to(top).as_posix(): p for p in paths if p.is_relative_to(top)}
        old = read_files(top, self.revision, new)
        return not all(_have_one_tree(old.get(f), with_lf(p.read_bytes())) for f, p in new.items())

    def changes_types(self, files: Collection[str]) -> bool:
        """Whether an annotation in these files differs. The proof or an import may read it."""
        old, new = self.old.trees, self.new.trees
        edited = {*files} & {*old} & {*new} & {*self.edited_files}
        return any(_types_in(old[file]) != _types_in(new[file]) for file in edited)

    def imports_other_code(self, files: Collection[str] = (), *, old: bool = False) -> bool:
        """Whether these files, or any, may read code or data that is not compared with its past."""
        version = self.old if old else self.new
        modules, trees = [], version.trees
        texts = [version.files[file] for file in files or trees]
        if any(b"__doc__" in text or may_read_from_outside(text, "impl") for text in texts):
            return True
        for node in (node for file in files or trees for node in ast.walk(trees[file])):
            if isinstance(node, ast.Import):
                modules += [alias.name for alias in node.names]
            elif isinstance(node, ast.ImportFrom) and not node.level:
                modules.append(node.module or "")
        compared = {module_of(file) for file in version.files}
        others = {module.partition(".")[0] for module in {*modules} - compared}
        return not others <= sys.stdlib_module_names

    def old_proof_reads_new_files(self) -> bool:
        """Only Ionian's folders and that of the variant are copied from the revision."""
        variant = Path(self.runs.variant).resolve()
        imported = files_of(variant) if self.runs.variant else []
        are_copied = all(file.is_relative_to(variant.parent) for file in imported)
        return not are_copied or self.imports_other_code(self.old.files_of_the_core, old=True)

    def is_own(self, file: str) -> bool:
        """Whether a file belongs to this implementation."""
        return file in self.old.trees or file in self.new.trees
