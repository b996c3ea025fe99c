"""The checker's loops, in the subset of Python that Ionian compiles.

They are independent of the spec, so they are compiled once. Each worker has an array `H` for its
data, and reads the certificate from `data`. A function that finds an error calls `fail`, and
returns a harmless value. Each module uses only those before it:

- `memory.py`: the layout of `H`, lists, and the memo table.
- `rows.py`: evaluates the spec on one state.
- `index.py`, `states.py`: check a certificate that lists states.
- `loading.py`, `inclusion.py`, `steps.py`, `closure.py`, `boxes.py`: the same for boxes.
"""
