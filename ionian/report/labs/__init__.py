"""The reports of `ionian lab grade`. They use only names that a student knows from the skeleton.

- `grade.py` grades a stage, and prints its verdict.
- `failing_run.py` shows a run, and `rules.py` finds its rule and its chapter.
- `places.py` finds the student's lines behind an event of that run.
- `page.py` shows that run as a web page.
- `proof.py` proves the handlers of Paxos.
- `class_table.py` shows the grades of a class, and `earlier_grades.py` protects those in a file.
"""
