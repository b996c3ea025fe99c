"""Keeps programs for earlier releases working.

Help hides these names; docs/upgrading.md lists them.

- `names/`: the aliases of modules, classes, lemmas and variables.
- `options.py`: former options of present commands.
- `graph.py`, `proof_files.py`, `dot.py`: `ionian graph`, and further files of `ionian prove`.
- `json_keys.py`: former keys in the files of `--json`.
- `latency.py`, `linearizability.py`, `native.py`, `suggestion.py`: what four former modules held.
"""
