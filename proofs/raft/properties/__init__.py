"""One record for each property of Figure 3. Tests hold them against the ledger and the runs.

- `arguments.py`: the records, and the paper's words.
- `counterexamples.py`: the runs that break each property.
- `mutant.py`: a wrong variant, for the property that needs no rule.
"""
