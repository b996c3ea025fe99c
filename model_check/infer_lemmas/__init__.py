"""Finds the lemmas of a proof: `prove --suggest`.

A spec that inherits a shipped proof first gets a repair of that proof (`repair/`). What follows is
the search for a whole new proof.

If the user offers guesses, or the spec's sets are too large for the search, it first chooses
among the guesses and simple templates. If that gives no proof, the guesses join the search.

The search works in a few small scopes, where every question has a quick answer:

1. Random walks sample reachable states. A lemma must be true in all of them.
2. A SAT solver finds a counterexample to induction for a property, or for a lemma that it needs.
3. The simplest clause that is true in the samples and false in that state becomes a candidate.
4. When no counterexample is left, lemmas are removed as long as the others can replace them.

If the clauses of one level cannot give a proof, the next level has richer ones. The ideas come from
IC3, endive (Schultz et al., 2022), DuoAI (Yao et al., 2022) and IC3PO (Goel and Sakallah, 2021). No
shape of clause is specific to a protocol.

A spec with quorums first gets a *stage* of its own, with a few predicates from its quorum tests. If
that fails and a test reads what nodes forget, the stage runs again with history variables. The
general stage comes last. It has "there is" clauses, which many protocols need.

The ordinary prover then checks the exact source that the user sees. So a bug in the search can lose
a proof, but cannot produce a false one. Seeds and orders are fixed, and only the time limit depends
on the clock.

- `inference.py`: `infer` and its result.
- `repairing.py`, `repair/`: `repair` and its result, and its search.
- `plans.py`, `stages.py`: what each stage searches, and how it gets to a proof.
- `unfinished.py`: the best lemmas of a search that has failed.
- `confirming.py`: checks the lemmas with the prover.
- `refuting.py`: a short run, if the spec is wrong.
- `limits.py`: the specs for which the search is not worth trying.
- `lemmas.py`: the text to paste.
- `candidates/`: guesses and templates.
- `search/`: steps 2 to 4.
- `scopes/`: states, samples and counterexamples of one scope.
- `language/`: predicates and clauses.
"""
