"""The argument for each property of Figure 3. Tests compare it with the hints and the runs.

- `arguments.py`: the arguments, and the paper's terms.
- `claims.py`: the formulas of their claims.
- `counterexamples.py`: the runs that break each property.
- `mutant.py`: a variant with an injected bug, for the property that needs no rule.
"""
