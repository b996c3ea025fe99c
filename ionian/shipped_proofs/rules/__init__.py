"""Each rule in the paper, the spec, the code and the proof, and a counterexample without it.

`card.py` gathers these five for a rule. The pages in `proofs/`, `ionian why`
and the explorer show the same cards.

- `excerpts.py` finds a rule's lines. It reads `impl/` as text, and does not import it.
- `runs.py` keeps one counterexample for each rule in `runs.json`, because the searches take
  minutes. CPython replays a run before it is shown. `python -m ionian.shipped_proofs.rules.runs`
  repeats the searches.
"""
