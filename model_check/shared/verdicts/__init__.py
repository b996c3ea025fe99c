"""What the results of all engines share.

- `verdict.py`, `gate.py`: verdicts, exit statuses and JSON; what every passing verdict must show.
- `overflow.py`: the verdict of a search whose history outgrows the scope.
- `same_spec.py`, `normal_forms.py`: whether a proof is about a spec.
- `spec_caveats.py`: the caveats that follow from the spec itself.
- `no_effect.py`, `redefined.py`, `quorum_notes.py`: what has no effect, is replaced, or is assumed.
- `misplaced_recovery.py`: refuses a `Recovery` that no check would read.
"""
