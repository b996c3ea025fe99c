"""Steps and behaviours of a spec under CPython.

- `evaluation.py`, `trace.py`: steps, and behaviours from an initial state.
- `width_search.py`: a short search that reaches deep states.
- `itf.py`: traces as files in ITF, the format of Apalache and Quint.
- `scope_bounds.py`, `switches.py`: what is beyond the scope, and what the scope has turned off.
- `sort_ends.py`: the sorts of which a spec needs a greatest element.
- `fairness.py`, `lassos.py`: fairness conditions, and loops that violate liveness.
- `effects.py`, `history.py`: what an action writes, and which history variables a search ignores.
- `python_advice.py`: the options in a check's advice, as arguments in Python.
- `derived.py`: an instance of a class that a check has derived from a protocol.
"""
