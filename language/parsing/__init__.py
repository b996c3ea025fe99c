"""Parses the source of a spec into the IR. Start at `parser.py`.

Each part imports only those below it:

- `questions.py`: an expression that a user asks about a run.
- `recovery.py`: the `recovery_check` of a class. `recovery_roles.py` passes the roles of dropped
  actions on, and `down_nodes.py` reads which nodes are down.
- `parser.py`: a whole class.
- `action_parser.py`, `property_parser.py`: its methods.
- `body_parser.py`: one body. It assembles the parts below, and gives each form to its part.
- `statements/`, `expressions/`: these parts.
- `idioms/`: Python idioms whose meaning depends on types, such as `x.copy()`.
- `context.py`: the interface through which a part has an inner expression or statement parsed.
- `definitions.py`: the variables, helpers and rules of the class.
- `environment.py`: the visible names, and which of them cannot be None.
- `orders.py`: the order in which Python visits the iterations of a `for`.
- `signatures.py`, `tuples.py`: parameters and arguments; the IR for tuples.
- `results.py`: splits a result that has several parts, such as the two sides of a `@leads_to`.
- `sharing/`: refuses a change in place that Python would show through another name.
- `checks.py`: checks beyond types, such as that no guard reads history.
"""
