"""Extends the proof to membership changes among any number of ids.

`proofs/code/README.md` explains it.

- `encoding.py`: byte strings that hold a configuration.
- `summaries.py`: the summaries of `Members` and `Voters`, with the formulas of `quorums.py`.
  `contracts.py` compares them with the real code.
- `configurations_summary.py`: the summary of `Configurations`. `configurations_contract.py`
  compares it with the real class.
- `state.py`: the spec's configurations, as a log's commands give them.
- `invariant.py`: the additional clauses. `pre_state.py`: a symbolic state that satisfies them.
- `obligations.py`: the calls. `refinement.py`: the spec's steps for a membership change.
- `loop_invariants.py`: what a loop may change.
"""
