"""Rewrites Python's idioms into simpler Python, which the parser reads and CPython then runs.

- `../../rewriting/templates.py`: builds the new syntax.
- `../../rewriting/statements.py`, `../../rewriting/accumulators.py`: the rewrites that need no types, done before parsing.
- `calls.py`, `operands.py`, `changes.py`: those that the parser asks for, once it knows the types.
- `pairs.py`, `closures.py`: idioms that go directly into the IR, so CPython runs them as written.
"""
