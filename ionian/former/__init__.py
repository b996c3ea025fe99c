"""Keeps programs for earlier releases working.

Help hides these names; docs/upgrading.md lists them.

- `options.py`: former options of present commands.
- `graph.py`, `proof_files.py`, `dot.py`: `ionian graph`, and further files of `ionian prove`.
- `json_keys.py`: former keys in the files of `--json`.
- `suggestion.py`: `suggest` of `ionian.model_check.prove.houdini`.
- `latency.py`: the names that `ionian.impl.latency` exported.

`model_check` and `ionian.impl.latency` look their former names up in `ionian` when a program asks for one.
Ionian's own code never does. `model_check/{native,linearizability}.py` stand where imports seek
them. Renamed lemmas and variables are in `ionian/former/names/lemmas.py`.
"""
