"""Proof hints: the lemmas that each obligation needed in an earlier proof.

- `proof_hints.py`: reads and writes them, and passes them on to subclasses.
- `hint_text.py`: the encoding of their files, and the warning for a damaged one.
- `order.py`: which obligations to try first.
- `new_callers.py`: further lemmas for a user's action that calls an `@inline` helper.
- `related_lemmas.py`: what to try next in a user's proof, if a hint is missing or fails.
"""
