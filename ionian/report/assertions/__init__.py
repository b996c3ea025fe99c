"""Assertions for users' tests. They fail with the report of the command.

- `specs.py`: `assert_holds`.
- `scenarios.py`: `play`, with `expect`, `refuses` and `violates`.
- `as_test.py`: a run as the source of such a test.
- `proofs.py`: `prove`, `assert_proved`, `assert_liveness` and `prove_impl`.
- `code_proof_result.py`: the result of `prove_impl`.
- `own_raft.py`: `assert_conforms`.
- `labs.py`: `assert_stage`.
"""
