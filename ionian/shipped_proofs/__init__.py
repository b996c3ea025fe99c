"""Joins the proofs in `proofs/` with the engines, for commands and pages.

- `liveness.py`, `properties.py`: find a spec's liveness theorems, and its property records.
- `named.py`: resolves the names that users give to `--property` and `--without`.
- `inherited.py`: gives the lemmas to a subclass of a shipped spec.
- `weaker_lemmas.py`: adds weaker forms of some lemmas to the proof of an edited spec.
- `repairs.py`, `spare_lemmas/`: what `prove --suggest` needs to repair an inherited proof.
- `of_a_spec.py`: whether a spec has a proof, and in which class.
- `conditions.py`: proves the conditions of `--invariant` with the lemmas.
- `proof_names.py`: lets the conditions of `check` use the helpers and history of the proof.
- `missing_lemmas.py`: finds the lemmas that `induct`, or a proof of a spec's own file, lacks.
- `code_variants.py`: proves a core against a variant, and then that variant.
- `catalogue.py`, `property_cards.py`, `rules/`: what is shown of a lemma, a property and a rule.
- `questions.py`: evaluates an expression along a run, with the helpers of the proof.
"""
