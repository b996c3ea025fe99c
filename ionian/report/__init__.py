"""Everything that a person reads: reports in the terminal, and the HTML page of a trace.

One module for each kind of answer. Engines return results and print nothing. So a result has one
form in Python and JSON, and its text can change without touching an engine.

The reason and the verdict come last, then the next useful command, because a terminal shows the end
of a report. A good run needs few lines. `--stats` adds tables of counts. `page.html` is the
template of the page. It needs no network: styles, scripts and the trace are in one file.

Modules:

- `check.py`: `check`, `refine`, `simulate`. `search_progress.py`: while they run.
- `printing.py`, `counterexample.py`: what the reports share.
- `thorough.py`: `check --thorough`, and the rules that a scope cannot test.
- `bounded.py`, `proof.py`, `cross_check.py`: `bmc` and `induct`, `prove`, and what CPython searched
  for them.
- `code_proof.py`: `prove impl`.
- `progress_proof.py`, `theorems.py`: `--progress`.
- `simulated_runs.py`: `run`.
- `dominoes.py`: the order in which lemmas turn false.
- `property.py`, `rule.py`, `definition.py`: `ionian why` for these.
- `one_screen.py`: cuts a report that is longer than a screen.
- `why.py`, `lemma_list.py`: `ionian why` for a lemma, and without a name. `inference.py`:
  `prove --suggest`.
- `conformance.py`, `traces.py`, `histories.py`, `latency.py`: `refine impl`, `trace validate`,
  `linearize`, `latency`.
- `lanes.py`, `style.css`: how lanes look.
- `page.py`, `recording.py`: the page of a trace, and the run of an implementation on it.
- `falls.py`: whether dominoes follow a counterexample.
- `notebook/`: results in the cell of a notebook, and under `print`.
- `terminal.py`: keeps users' escape codes from the terminal.
- `testing.py`, `proving.py`: `assert_holds`, `prove`, `assert_proved` and `prove_impl`, for users'
  tests.
"""
