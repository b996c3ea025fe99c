"""Proofs for any cluster size, log length and number of terms, values and messages: `prove`.

The IR of a protocol with lemmas (`proofs`) becomes first-order formulas for Z3.

**Sorts** (`encoding/sorts.py`) are uninterpreted. Ordered ones have a total order with a least
element. The only assumption about quorums is that any two intersect. A protocol orders its sorts
(`order`). A map whose values come below its keys in that order becomes a function, any other a
relation (`encoding/values.py`). So functions lead downwards only, and most queries stay in a
decidable fragment (Ge and de Moura, "Complete Instantiation for Quantified Formulas in
Satisfiability Modulo Theories", 2009).

**Counts** (`encoding/thresholds/`). The queries have no numbers. The sets that pass a test such as
`len(s) > len(Node) // 2` are a sort, and arithmetic proves how they intersect.

**Steps** (`encoding/steps.py`). An action is a few paths. Each new value is an expression over the
state before the step, so unchanged variables need no frame axioms.

**Obligations** (`proof_obligations/obligations.py`). There is one for each action and lemma, and
one for the initial states and each lemma. On every path, these must contradict each other: the
axioms, the path, lemmas before the step, and the negated lemma after it. A theorem is a property
that follows from the lemmas in the same state, and from earlier theorems; it has one obligation.
Only `unsat` discharges an obligation. `sat` counts only if all lemmas were assumed. It is then a
counterexample to induction, and the proof is open, as it is after `unknown`. If a path writes
nothing that a lemma reads, no solver is asked.

**Cuts** (`proof_obligations/cuts.py`, `solving/in_parts.py`). If an action calls inherited actions
in turn, and brief attempts fail, an invariant is proved from one call to the next. All that a part
assumes at a cut is proved there. Action properties, mappings and definedness are never cut.

**Definedness** (`proof_obligations/definedness.py`). In first-order logic every term has a value,
even the entry past the end of a log. So one more obligation for each action, and one for properties
and mappings, shows that every expression has a value wherever CPython would evaluate it.

**Refinement** (`proof_obligations/refinement.py`) is shown for each step, too: it is a stuttering
step or a step of the abstract protocol.

**False lemmas** (`counterexamples/false_lemmas.py`). Before the first query, CPython evaluates the
lemmas along runs in small clusters. If one is false, no obligation is tried.
If an obligation resists, the model checker searches a small scope for its lemma, before Z3 gets the
rest of its time. `--without` skips the first search, and `--action` skips both.

**Finite models** (`counterexamples/finite_models.py`). Z3 is worst at satisfiable queries with
quantifiers: for a wrong lemma it often says `unknown`. So if an obligation finds no support, a
counterexample is sought in small clusters, with the circuits of `bounded`: two, then three elements
of each sort, and finally a single node. The search looks for a step from a state in which all
lemmas hold to one in which the lemma fails, or a step that no step of the abstract protocol
matches. CPython replays that step. A step of a small cluster is also a step of the unbounded
encoding, so it answers the query. If the solver fails, too, `diagnosis.py` tries larger clusters.

**Supports** (`solving/prover.py`). The *support* of a query is the set of lemmas that it assumes.
With few lemmas a query is quick; with all of them it often never ends. The prover first tries each
obligation briefly: with the support from the hints, the lemma alone, its `uses`, and all lemmas. If
a change gives an action other paths, it tries the lemmas of all old paths. What stays open goes to
the end of the queue, unless it has a small counterexample. Then a SAT solver chooses its lemmas
(`solving/support_search.py`): it adds one that is false in a small counterexample to the present
choice, until none is left. Z3 must refute the query with these. If no such choice works, it gets
the lemmas that share most symbols with the query, and finally all.

**Proof hints** (`hints/`) record the support of each obligation, the time, the solver and the seed.
They only decide what is tried first. Wrong hints cost time, but cannot prove anything. A subclass
inherits them.

**The cache** (`solving/cache.py`) keeps each `unsat` by its formulas. Only the command and the
Python API turn it on.

**Same answer every time.** A query has the same names whenever it is built, and a solver of its
own. So the answer does not depend on earlier queries or on the number of processes. Time limits are
counted in Z3's own steps, 4 million for a second, so the machine's load does not matter either.
The clock limits only the searches for finite models and for the lemma of an obligation that
resists, and a query with more time than Z3 can count in steps. A finite model depends neither on
the order of queries nor on the number of processes.

`proof.py` runs a proof, and `result.py` has its verdict. `diagnosis.py` searches further after a
failure. `for_a_check.py` runs the briefer proof of `ionian check`, and `saved_hints.py` lets that
repeat a hard one. `implied_properties.py` proves the properties that would cost a search its
reductions, and `on_demand.py` loads it lazily. `record_files.py` locates a proof's generated files.
Each subfolder imports only from those below it:

- `smt_lib/`: writes the queries of a proof as files that a person or another solver can check.
- `lemma_dependencies/`: which lemma needs which others, for `ionian why` and the proof graph.
- `hints/`: reads and writes proof hints.
- `solving/`: discharges obligations with Z3.
- `counterexamples/`: counterexamples to induction in small clusters.
- `preparation/`: rewrites a spec for the prover, and checks that it can be proved.
- `proof_obligations/`: lists what must be proved.
- `encoding/`: translates a spec into first-order formulas.
"""
