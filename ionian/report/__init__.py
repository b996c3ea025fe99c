"""Everything that a person reads: reports in the terminal, in notebooks and as HTML pages.

Engines return results and print nothing. So a result has one form in Python and JSON, and its text
can change without touching an engine.

The reason and the verdict come last, then the next useful command, because a terminal shows the end
of a report. A passing run needs few lines. `--stats` adds tables of counts.

A folder imports only from the folders after it:

- `assertions/`: `assert_holds`, `prove` and the other functions for users' tests.
- `notebook/`: results in a notebook cell, and under `print`.
- `labs/`: the grades of the labs.
- `proofs/`: the reports of `prove`.
- `explanations/`: the answers of `why`.
- `implementations/`: refinement tests, code proofs, traces, histories and simulated clusters.
- `model_checking/`: searches in a finite scope.
- `counterexamples/`: a run of a spec, as text and as HTML.
- `shared/`: the console, verdicts and caveats.
"""
