"""Checks recorded traces of Raft implementations: `trace validate`.

There are two formats: Ionian's own (`ionian`), for any implementation, and the one that etcd's Raft
library writes (`etcd`). Both work in the same way. A line of a trace is one or several steps of a
spec. The check takes these steps with `Run` (`model_check/shared`) and compares every field that
the line shows with the spec's state. A line is invalid if a guard of the spec forbids its steps, or
if a field differs. No guard is relaxed.

The report names the first line that is invalid, what the node did wrong, and the rule of Raft with
its section (`raft_rules.py`).

What a trace does not show is a choice, and the check searches among the possibilities. If it
reaches a limit, the verdict is UNDECIDED.

Also in this folder:

- `monitor/`: the cross-check of a VALID verdict. It checks Raft's safety on the lines alone.
- `validate.py`: detects the format and runs its checker.
- `typed_fields.py`: typed fields. In the folder of each format, `logger_output.py` removes what a
  logger has added.
- `log_shortening.py`: makes the cost independent of the size of indexes.
- `verdict.py`, `reasons.py`: the result, and shared sentences of reports.
"""
