"""The search over boxes: it keeps a set of local states for each node.

Most steps of different nodes commute, and a search over states lists all their combinations. A
*box* has one *shared value*, one set of messages, and a set of *local states* for each node. It
represents their Cartesian product. (The idea is that of Gnad and Hoffmann, "Star-topology
decoupled state space search", 2018.)

A step is *silent* in a box if it reads no other node, keeps the shared value, and sends only
messages that the box has or that are dead in all its states. The sets are closed under silent
steps. Only the other steps, the *exits*, make new boxes.

Boxes gain little for `durable-raft`, because a crash there takes back unsent messages. With three
nodes, that search finishes only for one term.

**An example.** Two nodes count from 0 to 2 on their own, and node a may send `go` at 2. A search
over states has 9 states before that send. Here they are one box, ({0, 1, 2}, {0, 1, 2}) without
messages, because counting is silent. Sending is an exit, and only a local state that has sent can
follow it. So the second box is ({2}, {0, 1, 2}) with `go`, and whatever b does on receiving `go` is
silent there, and joins b's set. If b could ignore `go` in all its local states, the message would
be dead, sending it would be silent, and one box would be enough.

**Applicability** follows from the IR (`prepare/reduction/locality.py`, `applicability.py`). Each
action changes at most one node, and reads messages or other nodes, but not both. The messages are
those of covering (`prepare/reduction/covering.py`): a state with more of them can do all that a
state with fewer can, and has all its violations. A property that reads messages sees all those of
the box.

Some limits show only during the search, and also leave the spec to the search over states: more
than 8,192 different messages, 384 counted replies in a box, or a million combinations for one
property or action; an undefined expression; a property that forbids stuttering, or a witness that
is a stuttering step; and states that differ in little but their shared variables.

**Soundness.** A certified verdict does not depend on this argument. Call a state *held* if a state
of an expanded box covers (subsumes) a renaming of it, directly or through a chain of covers. A
cover takes each step of the covered state, or the step has no effect, and it still covers
afterwards.

1. The states of each offered box are held. The box is saturated, which only adds local states and
   messages, and drops messages that are dead in all its states. It is then expanded, unless another
   box has all its local states, and each of its messages is present or dead there. That box was not
   covered at the time, so each chain of covers ends at an expanded box.
2. The initial states are offered.
3. Let s be a state of an expanded box, and let node n take a step to t. If the step reads no other
   node, it depends only on n's local state, the shared value and some messages. The last closure of
   n has tried it with the one message that it needs, or else with all that it reads, unless a
   message is dead for n. If the step is silent, the same box holds t. If not, an exit with its
   label has n's new local state, and keeps the other sets whole. A *joint* step is tried for each
   combination of what it reads of the other nodes. So t is held.
4. By induction, each reachable state is held. So it is enough to check the expanded boxes.
5. A property that is false in s has a false conjunct, which reads some k nodes. It is then false in
   each state of the box that agrees with s on these nodes, and one such state is evaluated
   (`kernel/properties.py`). The same goes for an undefined expression, and for steps. A
   conjunct that reads nothing of a step sees a stutter, as does the receipt of a dead message. So
   each state is also tested with a stutter. If that fails, the search over states decides.

**Over-approximation.** No step of this argument needs the states of a box to be reachable. So some
kinds of messages and some joint actions may be *relaxed*. A box gets a relaxed message as soon as
any local state can send it, and a relaxed action drops its guards on other nodes. Both only add
states and steps, and they leave far fewer boxes.

**No spurious counterexamples.** If nothing is relaxed, boxes are *exact*: a reachable state covers
each of their states. The nodes' silent steps do not affect each other, so they can be taken in any
order. An exit keeps only the local states that follow from it. A message is sent without an exit
only if its sender can then still reach its whole set. An over-approximation can only establish
HOLDS. A witness or an action counts as reached only in an exact box, and a violation needs a run
under CPython.

**Parallelism.** A *task* searches the boxes of one shared value. Its result depends on its input
alone, and results are combined in a fixed order. So threads, machines and a resumed search all give
the same statistics and the same counterexample.

- `search.py`: chooses the sweeps, and builds the outcome.
- `abstraction_choice.py`: chooses what to over-approximate.
- `alternation.py`: shares the effort between confirming a violation and the exact sweep.
- `sweep.py`, `frontier.py`: one pass over all boxes, in rounds of tasks.
- `worker_pool.py`, `worker.py`, `journal.py`: assign tasks, run them, and save their results.
- `path_confirmation.py`, `runs.py`: check that a path is not spurious, and turn it into a run.
- `certificate.py`: what the checker gets from a finished search.
- `store.py`, `kernel/`: a worker's memory, and the compiled loops.
- `program.py`, `message_classes.py`: write the program of the spec.
"""
