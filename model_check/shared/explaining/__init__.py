"""Says why a property is false, or why a step is disabled.

`explain.py` evaluates the property's source part by part. A false `and` is
narrowed to its first false operand, a false `all` to the first values that falsify it, a helper to
its body. `refusal.py` does the same for the guard that forbids a step. `rule_notes.py` says, for a
removed rule, at which steps it would have made a difference.

- `deadlock.py`: the guard that each action comes closest to passing.
- `columns.py`: the picture of a trace, with one row for each step and one column for each node.
- `senders.py`: which step sent a message in a channel.
"""
