----------------------------------------- MODULE Consensus -----------------------------------------
\* One value is chosen, and never changes.
\*
\* Written by `ionian export tla` from the executable specification; the configuration has the scope value=2.
\* Ionian's next export to this folder replaces this file.
\* An action that would leave the scope is not enabled.

EXTENDS Integers, Sequences, FiniteSets, TLC

CONSTANTS
    \* What may be proposed and chosen.
    Value

VARIABLES
    \* The values chosen so far: none, then one.
    chosen

vars == <<chosen>>

\* Each variable holds a value of its type, within the scope.
TypeOK ==
    /\ chosen \subseteq Value

----------------------------------------------------------------------------------------------------
\* Behaviours

\* Nothing is chosen.
Init ==
    /\ chosen = {}

\* Choose a value.
choose(v) ==
    \* Only the first choice counts.
    \* Rule: choose only once.
    /\ \A w \in Value : w \notin chosen
    /\ chosen' = chosen \cup {v}

\* Once a value is chosen, nothing is left to do.
decided == chosen # {}

\* Nothing needs to happen here, or only the scope ends the behaviour. Any other state without a step is a deadlock.
Ended ==
    /\ decided
    /\ UNCHANGED vars

Next ==
    \/ \E v \in Value : choose(v)
    \/ Ended

Spec == Init /\ [][Next]_vars

----------------------------------------------------------------------------------------------------
\* Invariants: true in every reachable state

\* At most one value is chosen.
agreement == \A v \in chosen, w \in chosen : v = w

----------------------------------------------------------------------------------------------------
\* Action properties: true of every step

\* A chosen value stays chosen.
stability == [][chosen \subseteq chosen']_vars

----------------------------------------------------------------------------------------------------
\* Witnesses: must be reachable, so TLC must find `no_...` violated

\* Some value is chosen.
a_value_is_chosen == \E v \in Value : v \in chosen
no_a_value_is_chosen == ~a_value_is_chosen

====================================================================================================
