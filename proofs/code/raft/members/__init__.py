"""The same proof for a cluster whose members change among a few ids.

`proofs/code/README.md` explains it.

- `scope.py`: what it covers and assumes.
- `encoding.py`: byte strings that hold a configuration. `summaries.py`: what stands for `Members`
  and `Voters`. `contracts.py` compares both with the real code.
- `rows.py`: what stands for `Configurations`. `row_contracts.py` compares it with the real class.
- `state.py`: the spec's configurations, as a log's commands give them.
- `invariant.py`: the further clauses. `arbitrary.py` makes any world that satisfies them.
- `obligations.py`: the calls. `judge.py`: the spec's steps for a change. `rounds.py`: loops.
"""
