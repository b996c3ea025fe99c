"""The changes of a core since the last commit, for the report of a failure.

The working tree is compared with HEAD, so it does not matter what is staged or tracked. No verdict
depends on the result: if git cannot answer, there are no changes to show.
"""

import os

from ionian.conformance.refactor_check.source_diff.line_changes import Change, line_changes
from ionian.conformance.refactor_check.source_diff.revision import (
    Files,
    read_revision,
    read_working_tree,
)
from ionian.conformance.refactor_check.source_diff.statements import Version
from ionian.folders import folder_of, path_of
from ionian.spec.language import IonianError

NO_GIT = "IONIAN_NO_GIT"
"""With this environment variable, a report is the same in every checkout."""


def present_code() -> Files:
    """The files of `impl/`. A long check reads them first, because the user may edit them again."""
    if os.environ.get(NO_GIT):
        return {}
    try:
        return read_working_tree(folder_of("impl").parent, ["impl"])
    except OSError:
        return {}


def uncommitted_changes(package: str, code: Files | None = None) -> list[Change]:
    """The changes in a core such as `ionian.impl.raft`, in its host, and in what they import.

    `code` is an earlier result of `present_code`.
    """
    code = present_code() if code is None else code
    entry = f"{path_of(package)}/__init__.py"
    if entry not in code:
        return []
    try:
        committed = read_revision(folder_of("impl").parent, "HEAD").files
        # Ionian may be installed inside another project's repository. Then it is not all new.
        if entry not in committed or code.items() <= committed.items():
            return []
        old = Version(committed, package, "HEAD")
        return line_changes(old, Version(code, package, "the working tree"))
    except IonianError:  # no git, no repository, no commit, or a file that is not valid Python
        return []
