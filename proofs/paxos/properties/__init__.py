"""The argument for each property of Paxos. Tests compare it with the proof hints and the runs.

- `arguments.py`: the arguments, their counterexamples, and the paper's terms.
- `claims.py`: the formulas of their claims.
- `mutant.py`: a variant with an injected bug, for the property that needs no rule.
"""
