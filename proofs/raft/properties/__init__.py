"""One record for each property of Figure 3. Tests hold them against the ledger and the runs.

- `arguments.py`: the records, and the paper's words.
- `stories.py`: the runs that break each property.
- `mistake.py`: a wrong variant, for the property that needs no rule.
"""
