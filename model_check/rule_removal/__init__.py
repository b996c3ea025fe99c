"""`break`: removes one safety rule at a time, and looks for the property that then fails.

Where the search is deep, named constraints keep it small. A violation found under constraints is
still one of the protocol without the rule, but a shorter one may be outside them.

- `experiments.py`: the search for each rule.
- `fewer_actions.py`: searches with only some actions.
- `distinct_values.py`: makes counterexamples easier to read.
"""
