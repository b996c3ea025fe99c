"""The spec language: everything that a protocol's module imports.

A spec is an ordinary Python class. `Protocol.successors` runs its methods under CPython, and this
defines what the spec means. When the class is defined, the parser also turns its source into a
typed intermediate representation (`ir/`), which all engines read. What lies outside the language is
rejected there, with file, line, column and what to write instead.

Engines rest on these rules:

- **Only storing leaves the scope.** `x + 1` and `append` may exceed their sorts. A step whose next
  state would hold such a value is not enabled, so every state space is finite (`scope_bounds/`).
- **An expression without a value is an error of the spec**: a field of None, a read past the end,
  `x - 1` at 0. CPython would pass None on in silence where it is stored, put into a record or given
  to a helper. There the parser asks for a guard (`parsing/narrowing.py`).
- **A step is atomic and sequential.** Statements see what earlier ones have stored. A guard that
  fails anywhere undoes the whole step.
- **Evaluation follows the text**, and the IR keeps its order. Places in the source are for messages
  only; no engine decides by them.
- **Elements are visited in one order** (`sort_key`). So all engines number the steps of a state
  alike, and a list of positions is a complete counterexample.
- **The iterations of a `for` do not interact** (`order_dependent`). If one could see or undo what
  another does, their order would matter, and elements that symmetry treats as interchangeable would
  differ.
- **Plain values are converted where the parser says so.** In a spec, `0` may be a term and `{n}` a
  stored set. CPython converts them at the same places (`rewriting/conversions.py`).
- **History variables exist for properties.** No guard and no other variable may read them. They
  record what happened and cannot change what can happen.
- **Refinement.** A mapping gives the abstract state for each state. A step is allowed if the
  abstract state stays the same, or takes a step of the abstract protocol.

Values are immutable. Records keep their hash, because a message is looked up far more often than it
is made.

Also in this folder:

- `values/`, `protocol.py`, `execution/states.py`, `values/context.py`, `execution/set_order.py`: what a spec means under
  CPython. `declarations/decorators.py` marks its methods, and `declarations/scope_sizes.py` fits a scope to it.
- `execution/action_arguments.py`: the arguments that CPython tries, also for `enabled`.
- `parsing/idioms/`: rewrites forms such as `match` or `x.copy()` into simpler Python.
- `introspection/`: finds the text of what Python would run, and compares the IR with the live class.
- `parsing/parser.py`, `parsing/statements/bodies.py`: parse classes and statements, also `send` and `receive`.
- `parsing/action_parser.py`, `parsing/property_parser.py`, `parsing/signatures.py`: parse the methods of a class.
- `parsing/statements/local_names.py`, `parsing/statements/assignments.py`: parse the statements that set local names, and variables.
- `parsing/statements/loops.py`, `parsing/statements/loop_splitting.py`, `parsing/expressions/ranges.py`: parse `for`.
- `parsing/statements/helper_bodies.py` turns a helper into one expression.
- `rewriting/desugaring.py`: rewrites statements such as an early `return` before they are parsed.
- `parsing/tuples.py`, `parsing/expressions/elements.py`: the IR for tuples, and for numbers that mean elements.
  `execution/plain_values.py` has their conversions under CPython.
- `parsing/super_calls.py`: finds the method that `super()` calls. `parsing/results.py` takes its result apart.
- `parsing/expressions/operators.py`: the base of the parser of expressions. `parsing/expressions/names.py`, `parsing/expressions/comparisons.py`, `parsing/expressions/binders.py`,
  `parsing/expressions/arithmetic.py` and `parsing/expressions/calls.py` add `m.term`, `<`, `for`, `+` and calls such as `max`.
  `parsing/expressions/sequences.py` adds lists and slices, and `parsing/expressions/extrema.py` the forms of `min` and `max`.
- `parsing/expressions/fixed_values.py`, `parsing/expressions/fixed_constants.py`, `declarations/tables.py`, `parsing/expressions/maps.py`, `parsing/expressions/enabled_actions.py`: parse fixed values, maps
  and `enabled`. These become comparisons and helpers, so no engine has a case for them.
- `types.py`, `declarations/annotations.py`: types, and how they are written.
- `parsing/environment.py`, `parsing/checks.py`: visible names, and checks beyond types.
- `declarations/channels.py`, `declarations/captions.py`: faults of channels, and captions of actions.
- `declarations/switches.py`, `declarations/configurations.py`: parts that a scope turns on, and records that say who decides.
- `declarations/optional_parts.py`, `declarations/plain_bases.py`: switches that scopes and subclasses need not know.
- `declarations/omissions.py`: the actions, refinements and switches that a variant leaves out.
- `declarations/counted_quorums.py`: majorities, and quorums of a given size.
- `declarations/quorum_kinds.py`: kinds of quorum, which of them meet, and their sizes in a scope.
- `declarations/liveness_decorators.py`: the decorators for theorems of progress and their stages.
- `declarations/scope_lists.py`: the scopes of a thorough check.
- `source.py`, `errors.py`: places and errors.
"""

from ionian.spec.language.declarations.configurations import configuration
from ionian.spec.language.declarations.decorators import (
    action,
    action_property,
    column,
    constraint,
    eventually,
    eventually_always,
    infinitely_often,
    invariant,
    leads_to,
    lemma,
    may_end,
    refines,
    witness,
)
from ionian.spec.language.declarations.liveness_decorators import (
    liveness,
    meanwhile,
    rises,
    stage,
    steps_of,
)
from ionian.spec.language.declarations.scope_lists import ThoroughScope
from ionian.spec.language.errors import IonianError, NotEnabled, ScopeError, SpecError
from ionian.spec.language.execution.action_arguments import enabled
from ionian.spec.language.execution.states import State, Step
from ionian.spec.language.protocol import Protocol
from ionian.spec.language.values import (
    Channels,
    Constant,
    Duplicating,
    History,
    Lossy,
    Map,
    Option,
    Ordered,
    Position,
    Quorum,
    Reordering,
    Seq,
    Set,
    Sort,
    Switch,
    Volatile,
    Window,
    first,
    in_force,
    is_majority,
    is_quorum,
    next_in_ring,
    previous_in_ring,
    quorums,
    record,
    require,
    subsets,
)
from ionian.spec.language.values.context import Scope

__all__ = [
    "Channels",
    "Constant",
    "Duplicating",
    "History",
    "IonianError",
    "Lossy",
    "Map",
    "NotEnabled",
    "Option",
    "Ordered",
    "Position",
    "Protocol",
    "Quorum",
    "Reordering",
    "Scope",
    "ScopeError",
    "Seq",
    "Set",
    "Sort",
    "SpecError",
    "State",
    "Step",
    "Switch",
    "ThoroughScope",
    "Volatile",
    "Window",
    "action",
    "action_property",
    "column",
    "configuration",
    "constraint",
    "enabled",
    "eventually",
    "eventually_always",
    "first",
    "in_force",
    "infinitely_often",
    "invariant",
    "is_majority",
    "is_quorum",
    "leads_to",
    "lemma",
    "liveness",
    "may_end",
    "meanwhile",
    "next_in_ring",
    "previous_in_ring",
    "quorums",
    "record",
    "refines",
    "require",
    "rises",
    "stage",
    "steps_of",
    "subsets",
    "witness",
]
