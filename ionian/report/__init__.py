"""Everything that a person reads: reports in the terminal, and the HTML page of a trace.

One module for each kind of answer. Engines return results and print nothing. So a result has one
form in Python and JSON, and its text can change without touching an engine.

The reason and the verdict come last, then the next useful command, because a terminal shows the end
of a report. A good run needs few lines. `--stats` adds tables of counts. `page.html` is the
template of the page. It needs no network: styles, scripts and the trace are in one file.

Modules:

- `model_checking/check.py`: `check`, `refine`, `simulate`. `model_checking/search_progress.py`: while they run.
- `shared/printing.py`, `counterexamples/counterexample.py`: what the reports share.
- `model_checking/thorough.py`: `check --thorough`, and the rules that a scope cannot test.
- `model_checking/bounded.py`, `proofs/proof.py`, `model_checking/cross_check.py`: `bmc` and `induct`, `prove`, and what CPython searched
  for them.
- `implementations/code_proof.py`: `prove impl`.
- `proofs/liveness_proof.py`, `proofs/theorems.py`: `--liveness`.
- `implementations/simulated_runs.py`: `run`.
- `counterexamples/broken_lemmas.py`: the order in which lemmas turn false.
- `explanations/property.py`, `explanations/rule.py`, `explanations/definition.py`: `ionian why` for these.
- `explanations/one_screen.py`: cuts a report that is longer than a screen.
- `explanations/lemma.py`, `explanations/lemma_list.py`: `ionian why` for a lemma, and without a name. `proofs/inference.py`:
  `prove --suggest`.
- `implementations/conformance.py`, `implementations/traces.py`, `implementations/histories.py`, `implementations/latency.py`: `refine impl`, `trace validate`,
  `linearize`, `latency`.
- `counterexamples/columns.py`, `style.css`: how lanes look.
- `counterexamples/page.py`, `counterexamples/recording.py`: the page of a trace, and the run of an implementation on it.
- `counterexamples/lemma_lookup.py`: whether dominoes follow a counterexample.
- `notebook/`: results in the cell of a notebook, and under `print`.
- `shared/terminal.py`: keeps users' escape codes from the terminal.
- `assertions/specs.py`, `assertions/proofs.py`: `assert_holds`, `prove`, `assert_proved` and `prove_impl`, for users'
  tests.
"""
