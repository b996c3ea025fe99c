"""The reports of `ionian lab grade`. They use only names that a student knows from the skeleton.

- `grade.py` grades a stage, and prints its verdict.
- `failing_run.py` shows a run, and `rules.py` finds its rule and its chapter.
- `proof.py` proves the handlers of Paxos.
"""
