"""The specs related to `../paxos.py`.

- `multi_paxos.py`: Paxos for a whole log, with leases.
- `proposers.py`: does Paxos ever choose a value?
"""
