"""Translates a spec into first-order formulas over unbounded sorts.

- `sorts.py`, `values.py`: uninterpreted sorts, and symbolic values.
- `terms.py`: builds frequent terms quickly.
- `formulas.py`, `comparisons.py`, `sequences.py`, `environment.py`: translate expressions.
- `offsets.py`: sums of positions, for a slice that drops the first entries.
- `steps.py`: translates actions into paths.
- `one_point.py`: an `any` whose name must equal a known value needs no quantifier.
- `min_max.py`: `min` and `max` of many values, and neighbours in a ring.
- `thresholds/`: counts, such as `len(votes) > len(Node) // 2`.
- `sort_order.py`: the order of sorts, if the protocol gives none.
- `sort_bounds.py`: sorts with a greatest element.
- `configurations.py`, `opaque_helpers.py`: a configuration is a constant, and its tests relations.
- `relevant_axioms.py`: the axioms that a query needs.
- `labels.py`: where each fact and constant comes from, for exported queries.
- `unsupported.py`, `refusals.py`: reject the constructs that cannot be translated.

Every proof trusts this translation. These checks guard it:

- The model checker compiles the same IR. A construct that cannot be translated is rejected, never
  approximated.
- Tests compare the translated steps with CPython, on reachable and unreachable states of random
  scopes. They must find the bugs that other tests inject, one construct at a time.
- In small scopes, CPython searches for a violation before PROVED, and the model checker checks
  every shipped lemma.
- Without any one rule of a shipped protocol, its proof fails, and CPython confirms the
  counterexample.
- The lemmas of Voting, Paxos and Raft disable no action: each has a step from a state that
  satisfies all lemmas (`tests/ionian/shipped_proofs/test_examples.py`).
"""
