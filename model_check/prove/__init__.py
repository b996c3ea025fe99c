"""Proofs for any cluster size, log length and number of terms, values and messages: `prove`.

The IR of a protocol with lemmas (`proofs`) becomes first-order formulas for Z3.

**Sorts** (`encoding/sorts.py`) are uninterpreted. Ordered ones have a total order with a least element. Of
quorums only one thing is assumed: any two intersect. A protocol orders its sorts (`order`). A map
whose values lie below its keys becomes a function, any other a relation (`encoding/values.py`). So functions
lead downwards only, and most queries stay in a fragment in which Z3 must find an answer (Ge and de
Moura, "Complete Instantiation for Quantified Formulas in Satisfiability Modulo Theories", 2009).

**Steps** (`encoding/steps.py`). An action is a few paths. Each new value is an expression over the state
before the step, so nothing must be said about variables that do not change.

**Obligations** (`proof_obligations/obligations.py`). There is one for each action and lemma, and one for the initial
states and each lemma. On every path, these must contradict each other: the axioms, the path, lemmas
before the step, and the negated lemma after it. A theorem is a property that follows from the
lemmas in the same state, and from earlier theorems; it has one obligation. Only `unsat` discharges
an obligation. `sat` counts only if all lemmas were assumed. It is then a counterexample to
induction, and the proof is open, as it is after `unknown`. If a path writes nothing that a lemma
reads, no solver is asked.

**Definedness** (`proof_obligations/definedness.py`). In first-order logic every term has a value, even the entry past
the end of a log. So one more obligation for each action, and one for properties and mappings, shows
that every expression has a value wherever CPython would evaluate it.

**Refinement** (`proof_obligations/refinement.py`) is shown for each step, too: it is a stuttering step or a step of
the abstract protocol.

**Finite models** (`counterexamples/finite_models.py`). Z3 is worst at satisfiable queries with quantifiers: for a
wrong lemma it often says `unknown`. Whatever is not proved at once is therefore also looked for in
small clusters, with the circuits of `bounded`: two, then three elements of each sort, at last a
single node. The search wants a step from a state in which all lemmas hold to one in which the lemma
fails, or a step that no step of the abstract protocol matches. CPython takes that step again. A
step of a small cluster is also a step of the unbounded encoding, so it answers the query.

**Few lemmas** (`solving/prover.py`). With few lemmas a query is quick; with all of them it often never
ends. The prover first tries what served before, then the lemma alone, then the lemmas that share
most symbols with the query, then all. If a change gives an action other paths, it tries what served
any of the old ones. What served before goes first to Z3's bare core: with matching alone, then with
only the axioms that concern the query (`encoding/relevant_axioms.py`), and with several seeds if it was slow.

**Ledger** (`hints/proof_hints.py`, `record_files.py`). This file records the lemmas that discharged each
obligation, the time, the solver and the seed. It only decides what is tried first. A wrong ledger
costs time; it cannot prove anything. A subclass inherits it.

**Same answer every time.** A query has the same names whenever it is built, and a solver of its
own. So the answer does not depend on earlier queries or on the number of processes. Time limits are
counted in Z3's own steps, 4 million for a second, so the machine's load does not matter either.
Only the search for finite models is limited by the clock. What it finds depends neither on the
order of queries nor on the number of processes.

Also in this folder:

- `preparation/provable.py`, `proof_obligations/selection.py`: check the protocol, and select the obligations.
- `proof.py`, `solving/processes.py`, `result.py`: run the provers, and sum up the result.
- `encoding/formulas.py`, `encoding/comparisons.py`, `encoding/sequences.py`, `encoding/environment.py`: translate expressions.
- `preparation/small_numbers.py`: rewrites numbers such as `2` and `len(log)` as elements.
- `encoding/min_max.py`: `min` and `max` of many values, and neighbours in a ring.
- `encoding/unsupported.py`: refuses what has no unbounded form, and kinds of nodes that the prover does not
  know.
- `encoding/sort_order.py`: the order of sorts, if the protocol gives none.
- `encoding/sort_bounds.py`, `preparation/history.py`: sorts with a greatest element; why history stops no step there.
- `encoding/configurations.py`, `encoding/opaque_helpers.py`: a configuration is a name, and tests of it are relations.
- `proof_obligations/counting.py`, `proof_obligations/arithmetic.py`: prove the facts about those relations, and side conditions.
- `preparation/optional_parts.py`: what a proof without such facts leaves out.
- `preparation/inheritance.py`: what a variant has taken over from a shipped proof.
- `implied_properties.py`, `on_demand.py`: prove the properties that would cost a search its reductions.
- `lemma_dependencies/graph.py`, `lemma_dependencies/picture.py`: which lemma uses which.
- `lemma_dependencies/needs.py`, `lemma_dependencies/minimal.py`, `lemma_dependencies/why.py`: which of these uses are needed, smaller supports, and
  `prove --why`.
- `counterexamples/cti_records.py`, `counterexamples/cti_search.py`: the steps that go wrong without a lemma or a rule.
- `counterexamples/third_node.py`: shows such a step with three nodes, if it is about majorities.
"""
