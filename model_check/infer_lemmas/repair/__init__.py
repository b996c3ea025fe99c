"""The search that repairs an inherited proof after an edit. Nothing here is trusted.

1. The cache and the hints discharge most obligations. For the others, a SAT solver looks for a
   counterexample to induction in one small cluster.
2. Lemmas are guessed from what the edit has changed, and the inductive ones are kept (Houdini).
3. For each counterexample, the simplest guess that excludes it is chosen. If there is none, richer
   guesses follow. Only then is the broken lemma weakened.

Tracing a value to the step that wrote it follows Basilisk (Zhang et al., 2025).

- `search.py`: chooses among the guesses, and weakens or gives up what nothing saves.
- `patch.py`: what the repair starts from, and the text to paste.
- `suspects.py`, `sieve.py`: the questions to Z3, and those to the SAT solver.
- `guesses.py`, `weakening.py`: new lemmas, and weaker forms of inherited ones.
- `atoms.py`, `subjects.py`: the simple claims about a variable, and the terms in them.
- `claims.py`: claims, guesses and goals.
- `wording.py`, `sentences.py`, `implications.py`: the name and the docstring of a chosen guess.
- `effects.py`, `expressions.py`: the writes of an action, and substitution.
"""
