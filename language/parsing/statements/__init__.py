"""Parses the bodies of methods. Start at `bodies.py`.

- `bodies.py`: blocks, guards and calls, with `send` and `receive`; a helper as one expression.
- `local_names.py`, `assignments.py`: assignments to local names, and to variables.
- `loops.py`, `loop_splitting.py`: `for`.
- `inherited.py`: `super()`, and what a subclass may add to an action.
"""
