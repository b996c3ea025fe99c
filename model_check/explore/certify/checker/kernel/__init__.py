"""The checker's loops, in the subset of Python that Ionian compiles.

They are independent of the spec, so they are compiled once. Each worker has a heap `H` for its
records, and copies lists into it from the certificate, the array `data`. A function that finds an
error calls `H.fail`, and returns a harmless value. Each module uses only those before it:

- `memory.py`: lists and hash tables.
- `records.py`: the records, and the layout of the heap.
- `rows.py`: evaluates the spec on one state.
- `states.py`: checks a certificate that lists states.
- `loading.py`, `closure.py`, `boxes.py`: the same for boxes.
"""
