"""Rewrites the syntax trees of a spec's functions. Nothing here needs their types.

- `statements.py`, `accumulators.py`: replace `:=` and loops that build up a result.
  Both the parser and CPython use the new statements.
- `matches.py`, `patterns.py`: replace `match` and `assert_never` before that, with `name_usage.py`.
- `desugaring.py`: removes an early `return` or `continue`, and finds the names that code uses.
- `templates.py`: builds the new syntax. `origins.py` remembers how each new node was made.
- `conversions.py`: recompiles a function, so that CPython converts plain values as the parser did.
"""
