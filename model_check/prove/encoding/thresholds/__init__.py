"""Counts in first-order formulas, which have no numbers.

A *count* is `len` of a set or a list, or a `sum` of ones. A *threshold* is a test of a count that
stays true when the count grows, such as `len(s) > len(Node) // 2`. It may use the sizes of sorts
and the constants of the scope. As in Berkovits, Lazić, Losa, Padon and Shoham, "Verification of
Threshold-Based Distributed Algorithms by Decomposition to Decidable Logics" (CAV 2019), the proof
has two halves. Each threshold gets a Z3 sort for the sets that pass it, so that

    the count of s passes    <=>    some set of that sort lies within s.

Arithmetic proves *facts* about these sorts, such as "any two sets intersect". Each fact is a named
obligation, and an axiom of the other obligations. The IR stays as it is, so CPython and the small
clusters still count exactly.

- `terms.py`: terms and tests over numbers, and whether a test is valid.
- `recognizer.py`: what a comparison of numbers says about counts. Start here.
- `inventory.py`: the thresholds of a protocol, and what `init` assumes about sizes.
- `other_guards.py`: the further guards of `init` that a verdict must state.
- `facts.py`: a fact as a claim of arithmetic, and as an axiom.
- `fact_search.py`, `fact_forms.py`: choose the facts. They are not trusted.
- `count_formulas.py`: the formula for a comparison.
- `sizes.py`: the small scopes that the assumptions allow. It is not trusted.

**Why this is sound.** Take any scope whose `init` has a state. Let the sort of a threshold hold the
least sets that pass it there. Then every axiom is true, because arithmetic has proved it for all
sizes that the guards of `init` allow. And every formula for a comparison has exactly the truth
value of the comparison. So it may be asserted, negated or put into a term. `count_formulas.py`
gives the reason for each form. If a query is unsatisfiable, no scope has such a step.

Four simpler designs would prove false claims:

1. *A threshold can be above the size of its sort.* Then no set passes, but a Z3 sort is never
   empty. So a predicate tells which of its elements are such sets, and a flag whether any is.
2. *A threshold can be 0.* So a set has a member only if a fact says so, unlike a kind of quorum.
3. *A sender can have two messages.* Then enough messages need not mean enough senders. In that
   case a predicate without axioms decides, and only a lemma can exclude the case.
4. *`is_quorum` means any quorums that intersect.* Nothing then relates them to a threshold. So in
   a sort with thresholds they are the majorities, and the verdict says so.
"""
