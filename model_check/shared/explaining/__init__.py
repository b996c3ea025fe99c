"""Says why a property is false, or why a step is disabled.

`explain.py` finds the part of a property that is false, and the values that falsify it.
`refusal.py` does the same for the guard that forbids a step. `rule_notes.py` says, for a removed
rule, at which steps it would have made a difference.

- `focus.py`: narrows a condition to the part that decides it.
- `paths.py`: the `return` that a method with `if` and `for` reaches, and the tests on its path.
- `helper_calls.py`: the `return` that the call of any kind of helper reaches.
- `source_parts.py`: evaluates and quotes one part of a method.
- `stopping_rules.py`: the rules whose removal makes a step possible.
- `deadlock.py`: the guard that each action comes closest to passing.
- `columns.py`: the picture of a trace, with one row for each step and one column for each node.
- `leaders.py`: its further columns, such as those of Paxos's leaders, and the arrows to them.
- `changes.py`: which variables that picture shows, and which it leaves out.
- `skipped_history.py`: the history that a user's action leaves out.
- `senders.py`: which step sent a message in a channel.
"""
