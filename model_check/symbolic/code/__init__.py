"""Runs unchanged Python functions on symbolic values.

No object can answer for `is`, `len`, `type` or a loop. So during a proof, each function has a
rewritten body that asks `hooks.py` for these. The classes and the modules stay the real ones.

- `live.py` finds the imported functions, and swaps their bodies. `sources.py` reads them.
- `rewriting.py` and `blocks.py` change a body. `calls.py` has the built-ins that it may call.
- `loops.py` has the rules for loops without a bound. `merging.py` saves paths.
"""
