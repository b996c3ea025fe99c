"""Lets the spec drive the code. A route is a behaviour that the explorer has found.

There is one for each rule of the spec: the counterexample without this rule. Correct code leaves
such a route where the rule forbids a step. There is also one to each rare state of `goals.py`.

- `search.py` lets the explorer find them: `python -m ionian.conformance.raft.model_based_runs.search`. That
  takes longer than all runs together, so `routes.json` keeps the result.
- `follow.py` turns their steps into events. Random actions then go on from the end of the route.
"""
