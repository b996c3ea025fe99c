"""A behaviour whose steps are given.

An explorer enumerates steps. A trace or an implementation brings its own, and
`Run` takes them. `take` takes one step, or returns False if a guard forbids it. `mark` and `back`
return to an earlier state, `touched` names what has changed. Nothing is enumerated over ordered
sorts, so logs and terms may be as long as a run likes.

- The spec's own methods take the steps, over values that change in place: a Python set for a set, a
  shared list for a log. Each change is noted with what undoes it. So a step costs what it changes,
  however many messages there are.
- `any(m.ballot == b and ... for m in self.promises)` would visit every message ever sent. Such
  loops are rewritten to visit only the members with these fields. Only conditions at the front are
  used, before anything that might have no value.
- If an expression has no value, the step is taken once more on the whole state, which gives the
  error and its place.
- Tests compare this with `Protocol.attempt` for every choice of arguments along behaviours of
  shipped and random protocols: enabled alike, equal states, undone completely, and every difference
  is in `touched`.
"""
