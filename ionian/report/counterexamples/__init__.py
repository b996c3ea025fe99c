"""Shows a run of a spec, in the terminal and as a page.

- `counterexample.py`: a run, and why it violates a property.
- `other_invariants.py`: what else is false in its last state.
- `columns.py`, `style.css`: the table of steps, with one column for each node.
- `broken_lemmas.py`, `lemma_lookup.py`: the lemmas that a run breaks, and when to show them.
- `shown_first.py`: the changes of what the first broken lemma reads.
- `questions.py`: the columns of `--show`.
- `stuck_run.py`, `stuck_words.py`: why the cluster cannot recover after a run.
- `guard_sentences.py`, `plain_words.py`: a false guard, a name and a value in words.
- `page.py`, `page.html`: the page of `--html`. It is one file, and needs no network.
- `recording.py`: an implementation's events beside the steps of its spec.
"""
