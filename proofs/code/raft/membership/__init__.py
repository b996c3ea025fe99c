"""Extends the proof to membership changes among any number of ids.

`proofs/code/README.md` explains it.

- `encoding.py`: byte strings that hold a configuration. `summaries.py`: what stands for `Members`
  and `Voters`, with the formulas of `quorums.py`. `contracts.py` compares them with the real code.
- `configurations_summary.py`: what stands for `Configurations`. `configurations_contract.py` compares it with the real class.
- `state.py`: the spec's configurations, as a log's commands give them.
- `invariant.py`: the further clauses. `pre_state.py` makes any world that satisfies them.
- `obligations.py`: the calls. `refinement.py`: the spec's steps for a change. `loop_invariants.py`: loops.
"""
