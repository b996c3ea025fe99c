"""What a spec can declare: methods, types, channels, quorums, switches and scopes.

- `decorators.py`, `liveness_decorators.py`: `@action`, `@invariant`, `@liveness` and the others.
- `captions.py`: how a counterexample describes a step.
- `annotations.py`, `type_aliases.py`: the types of variables, fields and parameters.
- `tables.py`: the rows of fixed tables, and the keys that they lack in a scope.
- `channels.py`: the faults of channels.
- `quorum_kinds.py`: majorities, kinds of quorum, which of them intersect, and their sizes.
- `configurations.py`: records that name the voters.
- `switches.py`: parts that a scope turns on.
- `optional_parts.py`: switches that scopes and subclasses can ignore.
- `omissions.py`: the actions, refinements and switches that a variant leaves out.
- `recovery.py`: what it means that a cluster recovers.
- `scope_sizes.py`: checks a scope against a protocol.
- `scope_lists.py`: the scopes of `check --thorough`.
"""
