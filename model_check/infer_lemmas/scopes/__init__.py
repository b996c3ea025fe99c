"""A spec in small scopes, as one circuit for each.

The SAT solver and the random walks use the same circuit. The walks need no compiler: a variable's
values in thousands of states are the bits of one number, so a gate is one operation.

- `sizes.py`: which scopes.
- `instance.py`: the circuit of a step and of all predicates.
- `bit_slices.py`, `walks.py`: random walks.
- `samples.py`: tests a clause in all sampled states.
- `induction.py`: counterexamples to induction.
- `small_scope.py`: all of these for one scope.
"""
