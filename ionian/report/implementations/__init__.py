"""The reports on refinement tests, traces, histories and simulated clusters.

- `refinement_tests.py`, `conformance.py`: `refine impl`, and a run that diverges from the spec.
- `shown_events.py`, `uncommitted.py`: the events of such a run that fit, and the edits that it ran.
- `answers.py`: the columns of `--show` for such a run, and for a trace.
- `late_request.py`: what happened to the request for which a stuck cluster's client waits.
- `refactor.py`: `refine impl --against`. `recovery.py`: its comparison of recovery.
- `code_proof.py`: `prove impl`. `edits_of_a_doubt.py`: the edited lines of an open obligation.
- `traces.py`, `histories.py`, `files.py`: `trace validate`, `linearize`, and their caveats.
- `simulated_runs.py`, `latency.py`: `run` and `latency`.
- `settings.py`: the options of `--set`, for all three commands that take it.
- `variants.py`: the option `--variant`, and advice on its new actions.
"""
