"""The commands that prove a spec or its code, and explain a proof.

- `prove.py`, `prove_liveness.py`, `suggest.py`: `prove`, with `--liveness` and `--suggest`.
- `prove_impl.py`: `prove impl`.
- `why.py`, `why_answers.py`, `why_liveness.py`: `why`, and its answers for safety and liveness.
- `solver_options.py`: the options that `prove` and `why` share.
"""
