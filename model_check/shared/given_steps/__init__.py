"""A behaviour whose steps are given.

An explorer enumerates steps. A trace or an implementation supplies its own, and `Run` (`run.py`)
takes them. `take` takes one step, or returns False if a guard forbids it. `mark` and `back` return
to an earlier state, `touched` names what has changed. Nothing is enumerated over ordered sorts, so
logs and terms may grow without limit.

- The spec's own methods take the steps, over values that change in place: a Python set for a set, a
  shared list for a log (`run_values.py`). Each change goes to an undo log. So the cost of a step
  depends on what it changes, not on the number of messages.
- `any(m.ballot == b and ... for m in self.promises)` would visit every message ever sent. Such
  loops are rewritten to visit only the members with these fields (`lookups.py`). Only leading
  conditions are used, before anything that might be undefined.
- If an expression is undefined, the step is taken once more on the whole state, which gives the
  error and its place.
- Tests compare this with `Protocol.attempt` for every choice of arguments along behaviours of
  shipped and random protocols. The same steps must be enabled and give equal states, undoing must
  be complete, and `touched` must name every difference.
"""
