"""The caveats and the formatting that all results share.

- `caveats.py`: what a verdict does not cover.
- `wording.py`: numbers, lists and durations. `printable.py`: a value from a user's file.
- `shown.py`: how `print` and a notebook find the report of a result.
"""
