"""Parses expressions.

Each of these modules has a class that extends the one before:

- `operators.py`: types, conversions, `and`, `or` and `if`.
- `sequences.py`: lists, entries and slices.
- `names.py`: literals, names and fields.
- `comparisons.py`: `==`, `<` and `in`.
- `binders.py`: sets, and the `for` of comprehensions.
- `arithmetic.py`: `+`, `|`, `len` and `sum`.
- `maps.py`: new maps.
- `extrema.py`: `min` and `max`.
- `calls.py`: all other calls.

The others translate a construct into simpler IR, so that no engine needs a case for it:

- `fixed_values.py`, `fixed_constants.py`: sets and tables that Python computes at import.
- `enabled_actions.py`: `enabled`.
- `elements.py`, `ranges.py`: numbers and ranges that mean elements of a sort.

`usage.py` says how to use a function, when a spec uses it in another form.
"""
