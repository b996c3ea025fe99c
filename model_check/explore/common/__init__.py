"""What all stages share.

- `stages.py`: the request, the entries of the list, and the interface of a search.
- `contract.py`: the options and the outcome of a search, and the order of its states.
- `method.py`: the methods of searching.
- `effort.py`: counts the work of searches, and gives side tasks their turns.
- `certificate.py`: the inductive invariant that a search hands to the checker.
- `round_certificate.py`: the same for a search by rounds.
- `memory.py`: enforces `--max-memory`.
- `cost.py`, `estimate.py`: the work of one state, and the expected number of states.
- `scope_lists.py`: the scopes that a spec declares for its rules.
- `witness_scopes.py`: the scopes in which the shipped specs reach their witnesses.
- `shared_trials.py`: lets the scopes of one check share their trials at a small scope.
- `temporal.py`: the temporal properties that some options ask for.
- `chunks.py`: the rows of a level, and the links between states.
- `ir_copies.py`: copies parts of the IR, with values in place of names.
"""
