"""Checks a certificate: an inductive invariant from a search that drops messages.

The search is not trusted. This package imports no search and no reduction, and verifies that

1. the invariant contains the initial states;
2. each step from one of its states leads to one of its states, or leaves the scope;
3. its states and their steps satisfy the properties and the refinement mapping.

By induction, the properties then hold in every reachable state. A rejection proves nothing,
because the invariant may contain states that are not reachable.

**The argument.** The hard part is item 2, because a certificate does not list the messages of each
state. It rests on *monotonicity*: a state with more messages has all steps and all violations of
one with fewer. For a certificate that lists states, that is all: the checker evaluates each state
with all its messages, and looks up each successor.

A box lists some messages M, and its states may also have any message that cannot matter any more.
The others are *absent*: they are not in M, and may still change a node (they are *live* there) or
make it send an absent message. Each local state claims these *effects*, and the checker tests:

A. The effects of a node never grow in a step.
B. A message that is not live changes nothing, and causes only the replies that the effects name.
C. For each step that needs no message, or one of M, some box K has the new values. With these
   values, K counts neither a message of M nor one that the step sends as absent.

Take a state s of the box, and a step to t. Suppose that the step receives a message outside M. That
message is not absent, since s has it. So by B the step changes no value, and sends nothing absent:
t is in the same box. Any other step has a box K by C, and it remains to show that t has no message
x that K counts as absent. By C, x is neither in M nor sent by this step. By A, whatever x may do in
t, it may do in s. So x is absent in s, by induction on the definition of "absent". Then s lacks x,
and so does t.

**An example.** Node a may send `ping` once, and node b becomes `done` when it receives that. The
property is that b is done only after a has sent. A certificate has two boxes:

    box 0: a in {idle}, b in {waiting},       messages {},     link to box 1
    box 1: a in {sent}, b in {waiting, done}, messages {ping}

Its effects say that `ping` is live at `waiting`, and that nothing is live at `done`. So `ping` is
*absent* in box 0: it would matter, and the box does not list it. The checker finds the initial
state in box 0. There it lets each local state take all its steps. The step of a sends an absent
message, so it leaves the box, and the linked box 1 must contain the result. In box 1, b receives
`ping` and stays in its set. Last, the property holds for each pair of local states of each box.

A mistake of the search shows as one `Failure` of the loops in `kernel/`:

- No initial link leads to box 0: NOT_CONTAINED, from `check_boxes`.
- Box 1 lacks `done`, or box 0 lacks its link: NOT_CONTAINED, from `check_effects` or
  `check_closure`. A step ends in a state that no box is known to have. If a linked box has it,
  the certificate is right after all.
- Box 1 lacks `ping`: NOT_CONTAINED. The message is absent there, but the step of a sends it.
- The effects say that `ping` does not matter at `waiting`: EFFECTS. `steps_of` delivers each such
  message anyway, and `check_effects` sees that b changes.
- Box 0 also has `done`: STATE, from `check_state`, since the box then contains (idle, done).

**What the checker establishes itself**, by static analysis of the spec, before any loop runs:

- *Monotonicity*: more messages disable no step, change no effect, and repair no violation. So it
  is enough to evaluate a state with all messages that it may have.
- *Symmetry*: the spec treats the elements of the renamed sorts alike.
- *Locality*: which nodes each step and each property can read, and that a step changes at most
  one node. So the states of a box need not be listed.

**What remains trusted:**

- this package;
- the parser (`language`), and two rewritings of its result: the removal of history variables
  that nothing reads, and the normal form of set expressions;
- the code generator for steps, properties and renamings, and the compiler;
- that the words of a certificate encode values, since the generated steps have produced them;
- `../obligations.py`, which builds the claim from the request, `../stage.py`, the pipeline, and
  the code that makes the request and reports the answer;
- for each property that the verdict counts as proved, Z3 and the translation into formulas;
- LLVM, NumPy, CPython and the machine.

**What a certificate does not cover:** witnesses, the counts in a report, and liveness. For a
refinement, CPython checks the images of the initial states. An undefined expression can go
unreported within an `any` or `all` that a further message ends before it is reached. The properties
then hold whatever value that expression takes.

Read in this order:

- `../../common/certificate.py`: the format, and the set of states that it describes.
- `tests/model_check/explore/certify/plain_checker.py`: the same definition as a short program,
  which lists all states. Tests compare this package with it.
- `claim.py`: what a certificate must prove.
- `monotonicity.py`, `symmetry.py`, `locality.py`: the three assumptions.
- `program.py`, `step_functions.py`: generate the code of the spec.
- `kernel/`: the compiled loops.
- `worker.py`, `checking.py`: prepare the memory of the loops, and run them on all cores.
- `rounds/`: the certificates of a search by rounds, which have an argument of their own.
"""
