"""One record for each property of Paxos. Tests hold them against the ledger and the runs.

- `arguments.py`: the records, their runs, and the paper's words.
- `mutant.py`: a wrong variant, for the property that needs no rule.
"""
