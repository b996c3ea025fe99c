"""Grades the work of a whole class, for `ionian lab grade-all`.

- `submissions.py` lists that work.
- `uploads.py` finds the solution among a student's files.
- `archives.py` recognizes an archive that is already unpacked.
- `grader_process.py` runs the grader on each submission, in a sandbox.
"""
