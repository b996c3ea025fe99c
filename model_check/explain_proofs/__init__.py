"""Explains a proof in the reader's order: from a property to its lemmas, rules and runs.

Nothing here runs a solver or depends on a protocol. The arguments for Raft and Paxos are in
`proofs/*/properties/`.

- `property_record.py`: a property's argument, and the scenarios that break it.
- `stored_runs.py`: replays a scenario in CPython. `step_patterns.py` reads its steps, and those of
  users' scenarios.
- `broken_lemmas.py`: the order in which lemmas become false along any run.
- `property_summary.py`: combines these for the terminal, the explorer and `markdown.py`.
- `names.py`: resolves a name. `definitions.py` explains helpers, variables and actions.
- `lemma_removal.py`: a proof without a lemma.
"""
