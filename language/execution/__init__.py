"""What CPython needs to run a spec.

- `states.py`: states and steps.
- `action_arguments.py`: the arguments to try for an action, also in `enabled`.
- `after_guards.py`: whether an undefined expression matters to `enabled`.
- `plain_values.py`: converts Python's numbers and containers to the values of a state.
- `set_order.py`: iterates over sets in the same order as the other engines.
- `ties.py`: `max` with a `key`, whose result must not depend on the order of a set.
"""
