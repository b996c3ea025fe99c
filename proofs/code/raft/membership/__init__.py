"""Extends the proof to membership changes among any number of ids.

`proofs/code/README.md` explains it.

- `encoding.py`: byte strings that hold a configuration. `summaries.py`: what stands for `Members`
  and `Voters`, with the formulas of `quorums.py`. `contracts.py` compares them with the real code.
- `rows.py`: what stands for `Configurations`. `row_contracts.py` compares it with the real class.
- `state.py`: the spec's configurations, as a log's commands give them.
- `invariant.py`: the further clauses. `arbitrary.py` makes any world that satisfies them.
- `obligations.py`: the calls. `refinement.py`: the spec's steps for a change. `loop_invariants.py`: loops.
"""
