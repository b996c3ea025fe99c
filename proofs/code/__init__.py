"""Why the code is safe. `README.md` says how to keep the proof when the code changes.

`raft/` and `paxos/` each have the invariant of a node in `invariant.py`, and the scope of their
proof in `scope.py`. They relate the code to the spec through the mappings in `conformance/`.

The proof runs the real code on *symbolic* values: variables, each of which represents all values of
its type. These terms recur in the whole package:

- A *path* is one way through the branches of a call, for all inputs that take it.
- A path may *assume* a formula, or *claim* it. Z3 must prove each claim from the assumptions. So
  wrong code can be proved only if a path assumes too much, or claims too little.
- A *replay* runs a path again in CPython, with plain values that Z3 has chosen.
- A *shape* says which values a field may hold (`raft/fields.py`).
- The *view* relates the real node to the *abstract* one, of which all other files speak
  (`raft/view.py`, with the decorators of `marks.py`). It is the only file that is not trusted.
- A *frame* is the invariant of a loop (`raft/loop_invariants.py`).
- A *summary* is a formula in place of some code, and its *contract* is the obligation that the two
  agree (`raft/membership/`).
- A *core* is the code under proof, such as `impl/raft`. A *pre-state* is the arbitrary node from
  which one of its calls is proved, and a *clause* is one statement of that node's invariant.
- A *variant* is a user's file with a changed spec, for a core that runs a changed protocol.
- To *leave the proof open* is to give up, by raising `Undecided`. That never passes wrong code.

After this page, read `world.py`, `invariant.py`, `obligations.py` and `refinement.py` in `raft/`.

**1. The spec has disks.** In `durable-raft`, each node has its memory, its last Ready and its disk.
A write takes several steps, and a crash may follow any of them. The spec is safe for any size.

**2. An invariant ties a node to the spec.** Its clauses read only one node, its storage, and its
own variables in the spec (`local_state.py`). `trusted_clauses.py` notices an edit of one. They read
the abstract node, and each call must end in a real node that the view builds from it.
`model_check/prove_code/views/` says why no view can give a false PROVED.

**3. Each call refines steps of the spec.** An *obligation* is one kind of call at any node. The
real constructor makes the node from symbolic ids and options. The call starts in any state that
satisfies the invariant, and runs the real methods on symbolic values. Each path then takes steps
with the spec's own actions (`raft/refinement.py`). Z3 must prove these *claims*:

- Each guard of these steps holds, and the invariant holds again.
- The spec can send each message that the node sends. Votes, their requests and acknowledgements
  wait for the write.
- Each message and each Ready has exactly its declared classes.
- The code raises only the errors that it documents, and refuses no message that the spec can send.
- A refused call has no effect. A command is appended or forwarded once, as the client gave it.
- The node keeps no list of its caller, and never changes one that a message, a Ready or the storage
  shares.

**4. Only lemmas constrain a message.** An incoming message is any one that the spec has released,
and the proof knows only `../raft/durable/code_lemmas.py` about it. Pre-votes, forwarded proposals
and TimeoutNow are not in the spec, so their fields are arbitrary. So are those of a message from a
non-member, for another node, or with a negative number.

**5. The storage is the spec's disk** (`raft/writes.py`). This must hold for a new `MemoryStorage`,
after each operation on it, and after any prefix of a write's entries. A node that starts from any
such storage satisfies the invariant after the spec's `restart`.

**6. Calls compose into a run.** Take the calls of any real run in order. Before each, the spec is
in a reachable state, so its lemmas hold. The call extends the spec's behaviour. No step of another
node changes this node's variables, or removes a message that a clause names, so its invariant still
holds at its next call. Hence all terms, votes, logs and applied entries are those of a safe
behaviour. The spec tracks one arbitrary read. Each answer to it must follow its arrival, and be a
step `answer_read` or `read_by_lease`. `raft/leases/` says how a node's clock relates to the spec's
time. `paxos/obligations.py` says how Paxos treats crashes.

**Each output is tied to its request**, as far as its receiver relies on that:

| output | what the proof claims |
|---|---|
| an answer to a read | A read of that requester and context has arrived, also under a lease. |
| a relayed answer | It has the context of a ReadReply for this node, and no lower index. |
| a ReadRequest | It is sent within `read`, with that call's context. |
| a vote | The spec has granted it to that receiver, for a request in that term. |
| an acknowledgement, an echoed round | The spec has made it for a request of that term. |
| a Proposal, the index from `propose` | They are those of the commands of this call. |
| a notice of removal | A committed entry leaves its receiver out. That is so, asked or not. |
| a Promise, an Accepted | The spec has made it for a request with that ballot. |

An acknowledgement names its term, and a message of Paxos its ballot. The proof of the receiver
assumes nothing about whom they were meant for, so they are safe at any node. Refusals and pre-votes
promise nothing.

**A variant** replaces the spec, and is proved in the same run (`basis.py` of each core). Its
mapping functions (`mapped.py`) choose further steps, and add clauses to point 2 and records to
point 4. Point 6 holds only if its actions change just their own node's variables, and only add to
shared sets. The loader checks that, and `variant_checks.py` that it keeps the properties. The
values of all options, also of new ones, come from `options.py`, and the sets of a clause from
`node_sets.py`. `config_caches.py` says why a Config may have a lazy cache.

**The two proofs compose** only if they are about the same spec (`proof_class.py`), and if the code
meets what the spec's proof assumes (`spec_assumptions.py`). The verdict repeats anything else.

**Any cluster size.** A path *watches* three nodes, and only counts the others. For Raft, these are
the node itself, the sender and one arbitrary peer, so what all paths claim about that peer holds
for every peer. A watched id need not be a member, which covers clusters of one and two nodes. Paxos
watches up to three nodes of each role, of any size. Its acceptors are the sender, the one with the
highest vote, and an arbitrary one. Its proposers include the lowest one.

- A loop over the nodes runs the iteration of a watched node. It may send messages, and change what
  `raft/loop_invariants.py` allows.
- If the code counts nodes, or sorts their indexes, an unknown number of the others counts too.
- If the code acts on a quorum, the path claims that the spec counts the arbitrary peer whenever the
  code does. So the spec's set has at least as many nodes as the code's.

**Cross-checks** guard the engine and the invariant:

- The engine *joins* the paths through an `if` or a call, so that the rest runs only once.
  Hypothesis compares it with CPython on random programs, with and without joins
  (`pytest tests/model_check/prove_code`).
- Each obligation replays a seeded sample of its paths in CPython, where all claims must hold. If
  the replay is sure to take the same path, its results must be equal too. The report counts both.
  A replay of a Raft node runs the real classes instead of their summaries, so only a proof for
  fixed members (`--nodes`) compares results.
- At least one replay must satisfy all assumptions, so they are consistent.
- Some path must reach each statement and branch, which exposes a pre-state that is too narrow.
- Before PROVED, each node of some real runs must be safe, and a pre-state (`real_runs/`).
- `ionian refine impl` evaluates the invariant of fixed members in some real states. It reports a
  false clause, and `--stats` counts the runs.
"""
