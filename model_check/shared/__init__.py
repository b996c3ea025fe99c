"""What all answers share: running a spec under CPython, traces, explanations, verdicts.

**CPython decides.** An engine answers with a property and a path: the number of the initial state,
then the position of each step among the successors. `replay_path` takes these steps with the spec's
own methods. `confirm` then evaluates the property. If it is not false, the engine has a bug, and
the error says so. So every counterexample that is shown is a real behaviour of the spec.

**Explanations** (`explain.py`) evaluate the property's source part by part. A false `and` is
narrowed to its first false operand, a false `all` to the first values that falsify it, a helper to
its body. `refusal.py` does the same for the guard that forbids a step. `rule_notes.py` says, for a
removed rule, at which steps it would have made a difference.

**Given steps.** An explorer enumerates steps. A trace or an implementation brings its own, and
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

**Traces as files** (`itf.py`) are in ITF, the format of Apalache and Quint. **Lanes** (`lanes.py`)
are the picture of a trace: one row for each step, one column for each node.

Also in this folder:

- `specs.py`, `spec_modules.py`: find the protocol that a command names, and import its file.
- `extras.py`: the command that installs an optional part of Ionian.
- `scope_limits.py`, `nesting.py`: refuse a scope that no search can begin, and a spec that is
  nested too deeply.
- `known_kinds.py`: translations refuse kinds of IR nodes that they do not know.
- `evaluation.py`, `trace.py`: steps and behaviours under CPython.
- `run.py`, `run_values.py`, `lookups.py`: a behaviour whose steps are given.
- `verdict.py`, `gate.py`: verdicts, exit statuses and JSON; what every green verdict must show.
- `shown.py`: how `print` and a notebook find the report of a result.
- `caveats.py`, `spec_caveats.py`: what a verdict does not cover; the part that lies in the spec.
- `no_effect.py`, `redefined.py`, `switches.py`: what has no effect, is replaced, or is off.
- `deadlock.py`, `edge.py`: explains a deadlock, and tells it from the edge of the scope.
- `overflow.py`: the verdict of a search whose history outgrows the scope.
- `senders.py`: which step sent a message in a channel.
- `fairness.py`, `endless.py`: fairness conditions, and loops that violate liveness.
- `effects.py`, `history.py`: what an action writes, and which history variables a search ignores.
- `inputs/`, `input_lines.py`: the one way in for files, and its errors.
- `files.py`, `cache_folder.py`: output files, and the place of the cache.
- `workers.py`: shares the jobs of a proof among processes.
- `progress.py`, `interrupts.py`, `wording.py`: the line of progress, late interrupts, and numbers
  in words.
"""
