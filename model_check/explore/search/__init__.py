"""The third stage: the searches. All have the interface `Search` of `../common/stages.py`.

- `stage.py`: runs one entry of the list. `endings.py` says how it has ended.
- `compiled_searches.py`, `interpreted_searches.py`: one short function for each search.

| search | what it keeps |
|---|---|
| `interpreter.py` | whole states, under CPython: slow and exact |
| `breadth_first/` | a fingerprint of each state, in memory or on disk |
| `covering/` | only the states that no state with more messages subsumes |
| `boxes/` | a set of local states for each node |
| `rounds/` | such sets, for one round of the protocol at a time |
| `decision_diagrams/` | sets of states, as decision diagrams |
| `distributed/` | fingerprints or boxes, on many machines |

The first two search in the same order (`../common/contract.py`), count the same things, and report
the first violation in this order. So their statistics are identical, for any number of
workers. Tests compare them on the shipped protocols and on random ones. Covering, boxes and
decision diagrams have orders of their own.

- `walks/`: random walks beside a long search.
- `program/`: the compiled program of a search. `program_source.py` shows its text.
- `storing/`: tables of fingerprints, and saved searches.
- `audit/`: CPython repeats a sample of each search before HOLDS.
"""
