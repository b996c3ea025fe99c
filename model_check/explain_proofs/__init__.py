"""Explains a proof in the reader's order: from a property to its lemmas, rules and runs.

Nothing here runs a solver or knows a protocol. The records of Raft and Paxos stand in
`proofs/*/properties/`.

- `property_record.py`: a property's argument, and the stories of runs that break it.
- `stored_runs.py`: CPython takes the steps of a story.
- `broken_lemmas.py`: the order in which lemmas turn false along any run.
- `property_summary.py`: joins these for the terminal, the explorer and `markdown.py`.
- `names.py`: what a name stands for. `definitions.py` explains helpers, variables and actions.
- `lemma_removal.py`: a proof without a lemma.
"""
