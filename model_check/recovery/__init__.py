"""Can the cluster always recover?

Take any reachable state of a small scope. Lose every message, and keep only a least quorum of nodes
up: this is a *start*. From each start, some run of the live nodes must reach the spec's goal, such
as the commit of a new command. This is CTL's AG EF. Its counterexample is a finite run to a start
that is *stuck*, so it needs neither fairness nor loops.

Each part of that definition finds bugs that the others miss. With all nodes up, a third node does
what the stuck one cannot. An old message may do the work that the protocol fails to repeat. And if
timers were free to fire, a new election would repair a leader that is stuck in its own term.

A node that is down takes no step but a fault, and a message enables a step only at a node that it
has reached, or that has sent it. If actions receive from a set that the spec has not declared, the
whole check runs twice: with that set kept, and emptied.

A false alarm is worse than a miss, so a start gets every chance:

1. A depth-first search looks for the goal with one more element of each ordered sort.
2. If it fails, it is repeated with the spec's spare elements of *every* sort but the nodes.
3. If that fails too, CPython replays a run to the start in that larger scope, and the search is
   repeated from its end.
4. The states that can follow have met no bound if no step leaves the scope, and if they are the
   same with one element less of each sort. If the certificate checker also confirms them, the
   verdict is "never". Otherwise it is "not within" the spare elements.

If one of the last three steps cannot be completed, the start is "unconfirmed". That is no pass.

Start at `check.py`.

- `result.py`: the verdict.
- `scopes.py`: the sizes of the recoveries, and the sets of live nodes.
- `after_faults.py`: derives the IR in which only live nodes act.
- `participants.py`: the nodes that must be live for a step.
- `delivery.py`, `senders.py`: the messages that a step may act on.
- `undeclared.py`: the sets that are tried both ways.
- `prohibitions.py`: the steps that an emptied set no longer forbids.
- `listing.py`: lists the reachable states, and finds a short run to one.
- `starts.py`: turns these states into starts, and into rows for any scope.
- `stuck_starts.py`: the first two steps above. `alarms.py`: the last two.
- `search.py`, `kernel.py`: the depth-first search.
- `crashed_nodes.py`: recognizes a node that the spec itself has stopped.
- `certificate.py`: confirms that a start never recovers.
- `blocked_steps.py`, `edited_code.py`: the guards and the user's methods that a report names.
- `remedies.py`: the settings with which a spec can answer an alarm.
"""
