"""What a lemma can say. Nothing here depends on a scope.

- `predicates.py`, `spec_predicates.py`: predicates from a spec's types, and from its text.
- `clauses.py`: variables, literals, witnesses and clauses.
- `readable_form.py`, `unparsing.py`: a clause as a person would write it.
- `formulas.py`: builds and rewrites expressions.
"""
