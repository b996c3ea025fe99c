"""The native search with subsumption (covering). `prepare/reduction/covering.py` justifies it.

The search takes only the steps that change a core. It keeps whole rows and compares them in
full, so no collision can hide a state. A *round* takes some states through two phases:

1. *Expand.* Each worker makes the successors of its part of the round, checks the steps, and gives
   each successor a key: a hash of its core that does not depend on names.
2. *Admit.* Each worker takes the successors whose keys it owns, in order. It drops those that a
   stored state covers. It checks, saturates and stores the others, and *retires* the stored states
   that they cover (backward subsumption).

One worker decides on all states of a core, and the size of a round depends on counts alone. So the
statistics and the counterexample are the same for any number of workers. The search ends after the
round with the first violation.

Covering could be a case of boxes, with one local state for each node. But boxes need a task for
each shared value, and most states of `durable-raft` differ in that. There, boxes are slower.

- `search.py`: the rounds, limits and statistics.
- `frontier.py`: the order of the states.
- `certificate.py`, `export.py`: turn the finished search into a certificate.
- `store.py`: the memory of rows, successors and workers.
- `loops.py`: the two phases, which the program compiles.
- `program.py`, `steps.py`, `comparison.py`: write the program, its actions, and the test "covers".
- `message_masks.py`: finds the dead messages of a state as bit masks.
"""
