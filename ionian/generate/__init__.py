"""The programs that write pages and records into a clone.

`python -m ionian.generate` renews all that is stale. Tests fail until then, and name this command.

- `stale_hints.py`: the hints and counterexamples of the shipped proofs.
- `weaker_hints.py`: the hints of the weaker lemmas that an edited spec gets.
- `unedited.py`: the digests by which a check tells a shipped spec from an edited one.
- `scope_runs.py`: the runs that show which rules the listed scopes test.
- `core_pages.py`: the reference of each core, which `docstrings.py` reads from its source.
- `commands.py`: the options in docs/reference/cli.md.
- `lemma_pages.py`, `rule_pages.py`: the lemmas and rules in `proofs/`. `lemma_homes.py` finds the
  page of an inherited lemma.
- `chapters.py`: the formulas and tables in `proofs/chapters/`.
- `source_links.py`: the links from those pages to the source.
- `chapter_models.py`: those of them that come from a chapter's own model.
- `chapter_query.py`: the exported query that chapter 1 explains.
- `proof_scopes.py`: what the proofs of the code assume and exclude, in docs/explanation/evidence.md
  and proofs/trusted-base.md.
- `check_statuses.py`: the table of statuses in docs/reference/checks.md.
- `parts.py`: the table of parts in ARCHITECTURE.md.
- `clone.py`: the message for an installed Ionian, which has no repository.

These repeat a whole proof, so each is started alone:

- `proof_hints.py`, `liveness_hints.py`: which lemmas each obligation uses.
- `code_hints.py`: the hints for the proofs of the code.
- `second_solver.py`: cvc5's answers, in proofs/trusted-base.md.

`trusted_clauses.py` and `shipped_code.py` are started alone too, because they declare that someone
has reviewed an edit.
"""
