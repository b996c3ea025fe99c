"""Parses the source of a spec into the IR. Start at `parser.py`.

- `parser.py`: a whole class.
- `action_parser.py`, `property_parser.py`, `signatures.py`: its methods.
- `statements/`, `expressions/`: the bodies of the methods.
- `idioms/`: Python idioms whose meaning depends on types, such as `x.copy()`.
- `environment.py`, `narrowing.py`: the visible names, and which of them cannot be None.
- `super_calls.py`: finds the method that `super()` calls. `results.py` splits its result.
- `tuples.py`: the IR for tuples.
- `sharing/`: refuses a change in place that Python would show through another name.
- `checks.py`: checks beyond types, such as that no guard reads history.
"""
