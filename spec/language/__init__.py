"""The spec language: everything that a protocol's module imports.

A spec is an ordinary Python class. `Protocol.successors` runs its methods under CPython, and this
defines what the spec means. When the class is defined, the parser also turns its source into a
typed intermediate representation (`ir/`), which all engines read. What lies outside the language is
rejected there, with file, line, column and what to write instead.

Engines rest on these rules:

- **Only storing leaves the scope.** `x + 1` and `append` may exceed their sorts. A step whose next
  state would hold such a value is not enabled, so every state space is finite (`edge/`).
- **An expression without a value is an error of the spec**: a field of None, a read past the end,
  `x - 1` at 0. CPython would pass None on in silence where it is stored, put into a record or given
  to a helper. There the parser asks for a guard (`narrowing.py`).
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
  stored set. CPython converts them at the same places (`live/conversions.py`).
- **History variables exist for properties.** No guard and no other variable may read them. They
  record what happened and cannot change what can happen.
- **Refinement.** A mapping gives the abstract state for each state. A step is allowed if the
  abstract state stays the same, or takes a step of the abstract protocol.

Values are immutable. Records keep their hash, because a message is looked up far more often than it
is made.

Also in this folder:

- `values/`, `protocol.py`, `states.py`, `context.py`, `set_order.py`: what a spec means under
  CPython. `decorators.py` marks its methods, and `sizing.py` fits a scope to it.
- `choices.py`: the arguments that CPython tries, also for `enabled`.
- `idioms/`: rewrites forms such as `match` or `x.copy()` into simpler Python.
- `live/`: finds the text of what Python would run, and compares the IR with the live class.
- `parser.py`, `statements.py`: parse classes and statements, also `send` and `receive`.
- `action_parser.py`, `property_parser.py`, `signatures.py`: parse the methods of a class.
- `local_names.py`, `stores.py`: parse the statements that set local names, and variables.
- `loops.py`, `gathering.py`, `ranges.py`: parse `for`.
- `helper_bodies.py` turns a helper into one expression.
- `syntax.py`: rewrites statements such as an early `return` before they are parsed.
- `tuples.py`, `elements.py`: the IR for tuples, and for numbers that mean elements.
  `plain_values.py` has their conversions under CPython.
- `inherited.py`: finds the method that `super()` calls. `results.py` takes its result apart.
- `operators.py`: the base of the parser of expressions. `names.py`, `comparisons.py`, `binders.py`,
  `arithmetic.py` and `expressions.py` add `m.term`, `<`, `for`, `+` and calls such as `max`.
  `sequences.py` adds lists and slices, and `extrema.py` the forms of `min` and `max`.
- `fixed.py`, `fixed_constants.py`, `tables.py`, `maps.py`, `enabling.py`: parse fixed values, maps
  and `enabled`. These become comparisons and helpers, so no engine has a case for them.
- `types.py`, `annotations.py`: types, and how they are written.
- `environment.py`, `checks.py`: visible names, and checks beyond types.
- `channels.py`, `captions.py`: faults of channels, and captions of actions.
- `switches.py`, `configurations.py`: parts that a scope turns on, and records that say who decides.
- `optional_parts.py`, `plain_bases.py`: switches that scopes and subclasses need not know.
- `dropping.py`: the actions, refinements and switches that a variant leaves out.
- `counted_quorums.py`: majorities, and quorums of a given size.
- `quorum_kinds.py`: kinds of quorum, which of them meet, and their sizes in a scope.
- `progress_marks.py`: the decorators for theorems of progress and their stages.
- `ladder.py`: the scopes of a thorough check.
- `source.py`, `errors.py`: places and errors.
"""

from ionian.spec.language.choices import enabled
from ionian.spec.language.configurations import configuration
from ionian.spec.language.context import Scope
from ionian.spec.language.decorators import (
    action,
    action_property,
    constraint,
    eventually,
    eventually_always,
    infinitely_often,
    invariant,
    lane,
    leads_to,
    lemma,
    may_end,
    refines,
    witness,
)
from ionian.spec.language.errors import IonianError, NotEnabled, ScopeError, SpecError
from ionian.spec.language.ladder import Rung
from ionian.spec.language.progress_marks import meanwhile, progress, rises, stage, steps_of
from ionian.spec.language.protocol import Protocol
from ionian.spec.language.states import State, Step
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
    "Rung",
    "Scope",
    "ScopeError",
    "Seq",
    "Set",
    "Sort",
    "SpecError",
    "State",
    "Step",
    "Switch",
    "Volatile",
    "Window",
    "action",
    "action_property",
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
    "lane",
    "leads_to",
    "lemma",
    "may_end",
    "meanwhile",
    "next_in_ring",
    "previous_in_ring",
    "progress",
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
