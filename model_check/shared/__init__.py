"""What all engines share. Each folder imports only from those after it.

- `verdicts/`: verdicts, exit statuses and JSON, and what a passing verdict must show.
- `given_steps/`: replays the steps that a trace or an implementation supplies.
- `explaining/`: why a property is false or a step is disabled, and the diagram of a trace.
- `running/`: steps and behaviours of a spec under CPython.
- `inputs/`: reads users' files, and reports their errors.
- `loading/`: finds the spec that a command names, and rejects what no engine supports.
- `words/`: caveats, and the formatting of numbers and lists.

**CPython decides.** An engine answers with a property and a path: the number of the initial state,
then the position of each step among the successors. `replay_path` takes these steps with the spec's
own methods. `confirm` then evaluates the property. If it is not false, the engine has a bug, and
the error says so. So every counterexample that is shown is a real behaviour of the spec.
"""
