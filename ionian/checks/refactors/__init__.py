"""Checks a refactor: `ionian refine impl NAME --against REV`.

`refactor.py` combines four answers. `conformance/refactor_check/` has the tools for the last three.

1. **Is the code still correct?** `stages.py` executes the runs of the plain command, in the same
   worker pool, while another process repeats the proof of the code (`proof.py`).
   `runner.py` makes each run afresh, so no verdict rests on a stored one. A cache would not pay:
   recording a run doubles its time, and few edits could reuse the recording.
   If the code is not proved, `old_proof.py` finds out whether it was before.
2. **Has its behaviour changed?** Both versions get each event of those runs.
3. **Did the check reach the change?** A run or the proof must reach each changed line and branch.
4. **Does it still recover as fast?** `recovery.py` gives both versions the same drawn loads.
   `single_load.py` repeats one of them alone.
"""
