"""Translates a spec into first-order formulas over unbounded sorts.

- `sorts.py`, `values.py`: uninterpreted sorts, and symbolic values.
- `formulas.py`, `comparisons.py`, `sequences.py`, `environment.py`: translate expressions.
- `steps.py`: translates actions into paths.
- `min_max.py`: `min` and `max` of many values, and neighbours in a ring.
- `sort_order.py`: the order of sorts, if the protocol gives none.
- `sort_bounds.py`: sorts with a greatest element.
- `configurations.py`, `opaque_helpers.py`: a configuration is a constant, and its tests relations.
- `relevant_axioms.py`: the axioms that a query needs.
- `unsupported.py`: rejects the constructs that cannot be translated.
"""
