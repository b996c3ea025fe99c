"""Writes the queries of a proof as SMT-LIB, for a person to read and for any solver to check.

Z3's own printer would do for a solver, but it shows `(current_term node!0 the!3)` inside a chain
of `let`, without a word on where that comes from. Here the same assertion is:

    ; Definition of |current_term[n]|.
    (assert (current_term n |current_term[n]|))

The export translates the spec once more, with the prover's own encoding, and listens for the names.
It only renames and reorders: each assertion is one of the formulas that the prover gives to Z3. In
some attempts, Z3 gets them without the axioms that the query does not mention.

- `folder.py`: writes the files of a proof, and `index.py` their index.
- `query_files.py`: the assertions of each query; `comments.py` has the words around them.
- `script.py`: one script, with its declarations; `symbols.py` says what each symbol means.
- `names.py`: the spec's names for the encoding's constants, as legal symbols.
- `printing.py`: indents a formula, which `terms.py` has read from Z3.
"""
