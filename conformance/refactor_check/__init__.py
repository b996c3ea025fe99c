"""Checks a refactor: `ionian refine impl NAME --against REV`.

A maintainer has three questions, and `refactor.py` puts the answers together.

**Is it still right?** The runs are those of the plain command. Meanwhile another process repeats
the proof of the code (`proof.py`). `stages.py` puts the cheapest work first. `source_diff/digests.py` says
which functions of the two versions (`versions.py`) differ, and `recordings/` keeps earlier runs. So
`runner.py` can settle most runs without the judge, in the workers of the plain command.

**Has its behaviour changed?** `source_diff/revision.py` reads the old files from git, and `differential/loading.py` imports
them under another name. In each run, every host has a twin with the old code, which gets the same
event right after it (`differential/paired_hosts.py`). `differential/outputs.py` compares what a caller can see of the two. A run is
compared up to its first difference, because its later events answer only the new code.
`differential/behaviour.py` counts these runs, and shortens one. `source_diff/defaults.py` compares the two `Config`s.

**Did the check reach the change?** `source_diff/changes.py` compares the statements of both versions
(`source_diff/statements.py`), so comments, layout, moved functions and new names (`source_diff/renames.py`) are no change.
Each changed statement and each changed condition (`source_diff/conditions.py`) gets a probe (`coverage/probes.py`). So
does each clamp or slice (`source_diff/implicit_branches.py`) that depends on a number (`source_diff/thresholds.py`). `coverage/reach.py` lists
those that neither a run nor the proof has reached, and `source_diff/exemptions.py` says which do not count.
"""
