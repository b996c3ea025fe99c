"""Runs one command on a random spec and on a rewriting of it. Both must give the same answer.

python tests/model_check/all_engines/relations.py 0 3000 [additions]

The rewritings use mixins, other names, or a switch that is off. The additions are a history
variable, a witness, a local name or an unused bound, with a sum beyond the scope. Verdict, states
and caveats must stay the same, except that `prove` may refuse a reserved name. These specs have no
fixed tables, literal or initial maps, or `enabled`.
"""

import ast
import io
import random
import re
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

sys.path.extend(
    str(Path(__file__).parent / folder)
    for folder in (".", "..", "../explore/native", "../prove/encoding", "../../..")
)
from rewritings import ADDITIONS, REWRITINGS, protocols_in
from spec_families import FAMILIES

from ionian import check, prove, refine, simulate
from ionian.checks.rule_removal import Removals
from ionian.errors import InternalError
from ionian.language import ir
from ionian.language.declarations.scope_sizes import sort_option
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.induction import induct
from ionian.model_check.rule_removal.experiments import experiments_for, run_experiment
from ionian.model_check.shared.running.evaluation import guarded, successors
from ionian.report.counterexamples.counterexample import print_trace
from ionian.report.shared.printing import console
from ionian.spec.language import IonianError, Scope
from tests.spec_files import load

_FUTURE = "from __future__ import annotations\n"
_SIZES = {"Node": 2, "Item": 1, "Term": 2, "Index": 1, "Clock": 2, "ChannelSlot": 2}
_SMALL = 40
"""A spec with more states is searched only one step deep."""
_RESERVED = ("error", "a reserved name")
"""A proof refuses a few names, and says so."""


def _break(spec, _):
    removals = Removals(spec, list(experiments_for(spec)))
    for experiment in removals.chosen:
        removals.add(run_experiment(spec, experiment, engine="interpreter"), 1, "interpreter", None)
    return removals


def _check(spec, **options):
    """An unreached witness is meant to change the verdict. It still shows among the caveats."""
    return check(spec(), needs_witnesses=False, **options)


COMMANDS = {
    "check": lambda spec, depth: _check(spec, engine="interpreter", max_depth=depth),
    "check, compiled": lambda spec, depth: _check(spec, max_depth=depth, symmetry=True),
    "check --eager": lambda spec, _: _check(spec, engine="interpreter", eager=True),
    "simulate": lambda spec, _: simulate(
        spec, engine="interpreter", walks=3, steps=6, uniform=True
    ),
    "refine": lambda spec, depth: refine(
        spec, spec.ir.refinements[0].target, engine="interpreter", max_depth=depth
    ),
    "break": _break,
    "bmc": lambda spec, _: bmc(spec(), 2),
    "induct": lambda spec, _: induct(spec(), max_memory=10**6),
    "prove": lambda spec, _: prove(spec, timeout=1),
}
_WEIGHTS = (30, 2, 10, 15, 40, 15, 6, 3, 1)
"""The commands that need a compiler or a solver are drawn less often."""


@dataclass
class Draft:
    """A random spec without the invariants that fail at once. `depth` limits its searches."""

    text: str
    depth: int | None
    commands: list[str]


@dataclass
class Comparison:
    """The answers for the spec and for its rewriting."""

    seed: int
    rewriting: str
    command: str
    plain: tuple
    rewritten: tuple

    @property
    def differs(self) -> bool:
        if self.rewriting in ADDITIONS:
            return self.rewritten[0] != self.plain[0]
        return self.rewritten not in (self.plain, _RESERVED)


def _loaded(tree, names, folder, fair=(), more=""):
    """The class P of a module, with a small default scope and weakly fair actions."""
    module = load(f"{_FUTURE}{ast.unparse(tree)}\n{more}", folder)
    sizes = {sort_option(names.get(sort, sort)): size for sort, size in _SIZES.items()}
    for spec in (cls for cls in module.P.__mro__[:-2] if "ir" in vars(cls)):
        spec.default_scope = Scope(**{name: sizes.get(name, 1) for name in spec.scope_names()})
        spec.weakly_fair = tuple(name for name in fair if hasattr(spec, name))
    del sys.modules[module.__name__]
    return module.P


def _states(protocol):
    """The initial states, and whether the search has found all."""
    with guarded(protocol, "init", None):
        found = protocol.initial_states()
    for state in found:
        found += {after for _, after in successors(protocol, state)}.difference(found)
        if len(found) > _SMALL:
            return False
    return True


def _draft(chance, folder) -> Draft:
    """Raises IonianError if the language refuses the text, or if an expression is undefined."""
    family = chance.choice([name for name in FAMILIES if "undefined" not in name])
    tree = ast.parse(FAMILIES[family](chance).replace(_FUTURE, ""))
    tree.body[1:1] = ast.parse("from ionian.spec.language import *").body
    protocol = _loaded(tree, {}, folder)()
    is_small, first = _states(protocol), protocol.initial_states()
    with guarded(protocol, "an invariant", None):
        false = {
            p.name
            for p in protocol.ir.of_kind("invariant")
            if not all(protocol.holds(p, s) for s in first)
        }
    for cls in protocols_in(tree):
        cls.body = [item for item in cls.body if getattr(item, "name", "") not in false]
    fits = {
        "check --eager": is_small and family == "messages",
        "refine": family == "refinement",
        "break": is_small and bool(protocol.ir.rules),
        "induct": is_small,
    }
    return Draft(
        ast.unparse(tree),
        None if is_small else 1,
        [name for name in COMMANDS if fits.get(name, True)],
    )


def _answer(command, spec, depth, names) -> tuple:
    """The verdict, its statistics, and its caveats in the names of the plain spec."""
    try:
        result = COMMANDS[command](spec, depth)
        if (trace := getattr(result, "trace", None)) is not None:
            print_trace(console(io.StringIO()), trace)
    except InternalError:
        raise
    except IonianError as error:
        return _RESERVED if "is reserved in" in str(error) else ("error", type(error).__name__)
    # A class and a method may have got the same name.
    former = {new: old for old, new in names.items() if not old[0].isupper()}
    caveats = [
        (caveat.kind, caveat.effect, [_in_plain_spec(name, former) for name in caveat.names])
        for caveat in result.caveats
        if caveat.kind != "switched_off"
    ]
    return (
        result.verdict,
        getattr(result, "distinct_states", None),
        trace and len(trace.steps),
        caveats,
    )


def _in_plain_spec(name, former):
    """A rewriting is another file, with other lines."""
    return "a line" if re.search(r"\.py:\d+$", name) else former.get(name, name)


def compare(seed: int, folder: Path, command: str = "", ways=REWRITINGS) -> Comparison:
    """The comparison of a seed. It draws a command, unless one is given."""
    chance, rewriting = random.Random(seed), list(ways)[seed % len(ways)]
    while True:
        try:
            draft = _draft(chance, folder)
        except IonianError:
            continue
        if command in ("", *draft.commands):
            break
    weights = [
        weight for name, weight in zip(COMMANDS, _WEIGHTS, strict=True) if name in draft.commands
    ]
    command = command or chance.choices(draft.commands, weights)[0]
    plain = _loaded(ast.parse(draft.text), {}, folder)
    actions = [
        action.name
        for action in plain.ir.actions
        if hasattr(plain, action.name) and chance.random() < 0.7
    ]
    has_liveness = any(p.kind in ir.TEMPORAL for p in plain.ir.properties)
    plain.weakly_fair = fair = tuple(
        name for name in actions if has_liveness and "_net" not in name
    )
    tree = ast.parse(draft.text)
    names = ways[rewriting](tree, chance)
    # A proof covers both settings of a switch, unless a variant drops it.
    is_dropped = rewriting == "switch" and command == "prove"
    more = "class P(P, variant=True):\n    dropped_switches = ('extra',)\n" * is_dropped
    other = _loaded(tree, names, folder, [*(names.get(name, name) for name in fair), "use"], more)
    depth = draft.depth or (1000 if rewriting == "idle bound" else None)
    answers = _answer(command, plain, draft.depth, {}), _answer(command, other, depth, names)
    return Comparison(seed, rewriting, command, *answers)


def main(first: int, end: int, ways=REWRITINGS) -> int:
    """Print each difference, then how many comparisons had each command and verdict."""
    counts = Counter()
    for seed in range(first, end):
        with tempfile.TemporaryDirectory() as folder:
            found = compare(seed, Path(folder), ways=ways)
        counts.update(
            [
                found.command,
                found.plain[0],
                "differences" if found.differs else "equal",
            ]
        )
        if seed % 500 == 499:
            print(f"up to seed {seed}", flush=True)  # noqa: T201  # a command
        if found.differs:
            print(found, flush=True)  # noqa: T201  # a command
    print(dict(counts))  # noqa: T201  # likewise
    return int(counts["differences"] > 0)


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:3]), ADDITIONS if sys.argv[3:] else REWRITINGS))
