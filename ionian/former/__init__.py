"""Keeps programs for earlier releases working.

Help and the manual do not show these names. A renamed option is declared beside its successor.

- `names/`: the aliases of modules, classes, lemmas and variables.
- `checkers.py`: a former method of the refinement checkers.
- `options.py`: former options of present commands.
- `graph.py`, `proof_files.py`, `dot.py`: `ionian graph`, and further files of `ionian prove`.
- `ledger.py`, `progress_ledger.py`: write proof hints under their former file names.
- `json_keys.py`: former keys in the files of `--json`.
- `runs.py`, `simulated_runs.py`: the separate kinds of run of `refine impl`.
- `scripted_runs.py`: its scripted runs that general rules have replaced.
- `searches.py`, `refactor_check.py`: former interfaces of the searches and of `--against`.
- `kernels.py`: former constants and helpers of the compiled loops.
- `latency.py`, `native.py`, `suggestion.py`: what three former modules held.
"""


def check_packages(only: str | None = None) -> None:
    """Do nothing. Earlier programs call this, but no package of a user can hide Ionian's."""
