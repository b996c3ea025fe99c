"""Model-based tests: the code follows a route, a behaviour that the model checker has found.

There is one route for each rule of the spec: the counterexample without that rule. Correct code
leaves the route where the rule forbids a step. Another route leads to each rare state of
`goals.py`.

- `search.py` finds the routes. That takes longer than all runs together, so `routes.json` stores
  the result.
- `follow.py` turns a route's steps into events. Random actions continue from its end.
"""
