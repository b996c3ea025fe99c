"""`check` and `refine`: each turns its arguments into a request for `schedule.py`.

`ionian/checks/` combines these searches with the proof of a spec.

**Refinement** (`refine.py`). The mapping gives an abstract state for each state. A step is allowed
if both abstract states are equal, or if the abstract protocol has a step from the first to the
second. The abstract protocol's own actions decide that, and nothing else is assumed of it.

- `check.py`: safety and liveness at one scope.
- `default_reductions.py`: when a Python call without options gets the spec's reductions.
- `deadlocks.py`: looks for the deadlocks that these reductions hide.
- `schedule.py`: runs all the work of one check, on one clock.
- `program_text.py`: the program that a check runs.
- `several_scopes.py`: what the searches of several scopes have found.
- `scope_plan.py`, `default_check.py`: the scopes of a check without sizes, and their searches.
- `switch_settings.py`: the combinations of unproved switches that it also searches.
- `thorough.py`: the check of all scopes that a spec declares for its rules.
- `proof_outcome.py`: what a check keeps of its proof.
- `further_walks.py`: random walks in larger scopes, if a property is not proved.
- `vacuity.py`: the checks and scopes that reach too little to mean much.
- `lost_witnesses.py`: the witnesses that only a spec's parent reaches.
- `branches/`: the branches of a user's code that never ran.
- `small_defaults.py`: what the default scopes of two shipped specs cannot show.
- `witness_runs.py`: real runs to the witnesses, after a search by rounds.
- `rule_evidence.py`: which rules a passing check tests, each shown by a run.
- `smaller_searches.py`: the scopes and the cache of these two.
- `stored_runs.py`: replays a stored run in a spec that may have changed.
- `rule_coverage.py`: what several scopes together show about the rules.
- `state_graph.py`: the states as a networkx graph.
"""
