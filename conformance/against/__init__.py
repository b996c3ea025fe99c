"""Checks a refactor: `ionian refine impl NAME --against REV`.

A maintainer has three questions, and `refactor.py` puts the answers together.

**Is it still right?** The runs are those of the plain command. Meanwhile another process repeats
the proof of the code (`proof.py`). `ladder.py` puts the cheapest work first. `digests.py` says
which functions of the two versions (`versions.py`) differ, and `tapes/` keeps earlier runs. So
`bench.py` can settle most runs without the judge, in the workers of the plain command.

**Has its behaviour changed?** `revision.py` reads the old files from git, and `loading.py` imports
them under another name. In each run, every host has a twin with the old code, which gets the same
event right after it (`twins.py`). `outputs.py` compares what a caller can see of the two. A run is
compared up to its first difference, because its later events answer only the new code.
`behaviour.py` counts these runs, and shortens one. `defaults.py` compares the two `Config`s.

**Did the check reach the change?** `changes.py` compares the statements of both versions
(`statements.py`), so comments, layout, moved functions and new names (`renames.py`) are no change.
Each changed statement and each changed condition (`conditions.py`) gets a probe (`probes.py`). So
does each clamp or slice (`bounds.py`) that depends on a number (`thresholds.py`). `reach.py` lists
those that neither a run nor the proof has reached, and `exemptions.py` says which do not count.
"""
