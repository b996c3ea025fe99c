"""What all engines share. Each folder imports only from those after it.

- `verdicts/`: verdicts, exit statuses and JSON, and what a green verdict must show.
- `given_steps/`: takes the steps that a trace or an implementation brings.
- `explaining/`: why a property is false or a step is refused, and the picture of a trace.
- `running/`: steps and behaviours of a spec under CPython.
- `inputs/`: the one way in for users' files, and its errors.
- `loading/`: finds the spec that a command names, and refuses what no engine can take.
- `process/`: workers, interrupts, the line of progress, output files and the cache.
- `words/`: caveats, numbers and lists in words.

**CPython decides.** An engine answers with a property and a path: the number of the initial state,
then the position of each step among the successors. `replay_path` takes these steps with the spec's
own methods. `confirm` then evaluates the property. If it is not false, the engine has a bug, and
the error says so. So every counterexample that is shown is a real behaviour of the spec.
"""
