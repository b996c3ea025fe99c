"""Parses the bodies of methods. Start at `bodies.py`.

- `bodies.py`: blocks, guards and calls, including `send` and `receive`.
- `local_names.py`, `assignments.py`: assignments to local names, and to variables.
- `loops.py`, `loop_splitting.py`: `for`.
- `inherited.py`: `super()`, and what a subclass may add to an action.
- `helper_bodies.py`: turns a helper or a property into one expression.
"""
