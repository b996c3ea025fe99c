"""Parses expressions.

Each of these modules imports only those below it:

- `calls.py`: finds out what a call means.
- `arithmetic.py`, `extrema.py`, `maps.py`: `+`, `|`, `len` and `sum`; `min` and `max`; new maps.
- `comparisons.py`: `==`, `<` and `in`.
- `binders.py`: sets, and the `for` of comprehensions, with `range`, `zip` and `itertools`.
- `names.py`: literals, names and fields.
- `sequences.py`: lists and entries.
- `operators.py`: conditions, `and`, `or` and `if`.
- `coercions.py`, `helper_calls.py`: conversions between types; calls of the spec's own methods.

The others translate a construct into simpler IR, so that no engine needs a case for it:

- `fixed_values.py`: sets and tables that Python computes at import.
- `shapes.py`: class patterns and tuple patterns.
- `slices.py`: `log[a:b]`.
- `ties.py`: the uses of a member that `max` with a `key` has chosen.
- `first_match.py`: `next` of a list, with `iteration_order.py` and `total_conditions.py`.
- `enabled_actions.py`: `enabled`.

`usage.py` says how to use a function, when a spec uses it in another form. `list_advice.py` says
how to compare lists.
"""
