"""The last stage: CPython replays a violation, and the result is built.

- `stage.py`: builds the result. Results are never modified; combining them makes a new one.
- `violations.py`: replays, confirms and explains a counterexample.
- `result.py`, `refinement.py`: the results of `check` and `refine`, with their caveats.
- `unused_reductions.py`: the options that would have made an unfinished search smaller.
"""
