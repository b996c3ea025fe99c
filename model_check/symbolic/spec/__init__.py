"""Takes the steps of a spec on symbolic values, from its IR. A guard becomes a claim.

A state has only the part that one node knows: its own variables, and some members of each set of
messages. Lemmas of the spec's proof are assumed for that part. Only `first` forks a path.

- `state.py` is what an obligation uses.
- `values.py` has logs and sets. `evaluation.py` reads the IR.
- `quorums.py`: majorities of any number of nodes.

A value that the spec leaves undefined is arbitrary here. The spec's own proof shows that no step
needs such a value.
"""
