"""Writes the source of a program from a protocol and its layout: actions, properties, kernel."""

import inspect
from types import ModuleType

from ionian.language import ir
from ionian.model_check.explore.common.contract import BY_STUTTER, NotCompilable, Options
from ionian.model_check.explore.common.temporal import temporal
from ionian.model_check.explore.native.compiling import kernel, orders, runtime
from ionian.model_check.explore.native.generating.actions import BEFORE, define, write_actions
from ionian.model_check.explore.native.generating.emitter import SWITCHES, Writer, switch
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.native.generating.properties import (
    call_of,
    write_property,
    write_type_invariant,
)
from ionian.model_check.explore.native.generating.ranges import check_ranges
from ionian.model_check.explore.native.generating.refinement import write_refinement
from ionian.model_check.explore.native.generating.symmetry import fingerprint_function
from ionian.model_check.explore.prepare.reduction.messages import MessageReduction
from ionian.model_check.explore.search.program import search_kernel, wide_kernel, workspace
from ionian.model_check.explore.search.program.dead_messages import tables, write_forgetting
from ionian.model_check.explore.search.program.possible_deadlocks import MARK_POSSIBLE_DEADLOCK
from ionian.model_check.shared.running.evaluation import TYPE_INVARIANT, abstraction
from ionian.model_check.shared.running.fairness import Fairness
from ionian.model_check.shared.running.scope_bounds import guard_follows_store


class Program:
    """The generated program of a protocol at a scope.

    Attributes:
        source: The text of the program.
        states: The invariants and state witnesses, in the order of their numbers in the program.
        steps: The action properties and step witnesses, in the order of their numbers in the
            program.
        places: The places of expressions that may be undefined.
        wide: Whether fingerprints have 96 bits.
        reduction: The sets of messages that partial-order reduction uses, and their receipts
            (`model_check/explore/prepare/reduction/messages.py`).
    """

    libraries: tuple[ModuleType, ...] = (runtime, orders, wide_kernel)
    """The program imports the functions of these modules."""
    loops: tuple[ModuleType, ...] = (kernel, workspace, search_kernel)
    """These modules use the program's functions or records, so it repeats their functions. Only
    what a search calls is compiled.
    """

    def __init__(
        self, layout: Layout, options: Options, wide: bool = False, fairness: Fairness | None = None
    ) -> None:
        self.reduction = MessageReduction(layout.protocol, options)
        self.wide, self.fairness, self.graph = wide, fairness, fairness is not None
        self.layout, self.protocol = layout, layout.protocol
        if len(self.protocol.ir.actions) > kernel.MAX_ACTIONS:
            raise NotCompilable(
                f"{self.protocol.ir.name} has more than {kernel.MAX_ACTIONS} actions, "
                "the limit of the native engine"
            )
        self.writer = Writer(layout)
        self.options = options
        spec = self.protocol.ir
        self.doubtful = {a.name for a in spec.actions if guard_follows_store(spec, a)}
        """The actions that may leave the scope although a later guard forbids them."""
        of_kind = self.protocol.ir.of_kind
        self.invariants, self.action_properties = of_kind("invariant"), of_kind("action_property")
        self.witnesses = of_kind("witness")
        # Constraints take time to compile, and most searches name none.
        self.constraints = of_kind("constraint") if options.constraints else ()
        self._actions(fairness)
        self.step_names = [p.name for p in self.action_properties]
        if options.refinement is not None:
            abstract, mapping = abstraction(self.protocol, options.refinement)
            write_refinement(self.writer, Layout(abstract, coded=layout.coded), mapping)
            self.step_names.append(mapping.name)
        self._predicates()
        self._check_state()
        self._check_step()
        self._note_end()
        self._only_sends()
        self._expandable()
        if fairness is not None:
            self._truth()
        self._reductions(options.symmetry)
        self.places = self.writer.places
        self.source = self._text()

    @property
    def statuses(self) -> list[int]:
        """The tables of dead messages for the rules in force.

        They are the words of `notes` after the masks.
        """
        return tables(self.layout, self.reduction.receipts)

    @property
    def state_names(self) -> list[str]:
        """The names of the state properties, by number."""
        stutters = (BY_STUTTER + p.name for p in self._on_a_stutter)
        return [TYPE_INVARIANT, *(p.name for p in self.invariants), *stutters]

    @property
    def _on_a_stutter(self) -> tuple[ir.Property, ...]:
        """The action properties that each state must satisfy, for the receipts of dead messages."""
        return self.action_properties if self.reduction.receipts else ()

    def _actions(self, fairness: Fairness | None) -> None:
        write_actions(self.writer, "", fairness)

    def _reductions(self, symmetry: bool) -> None:
        """Write the functions that drop dead messages, and those that tell states apart."""
        write_forgetting(self.writer, self.reduction.receipts)
        fingerprint_function(self.writer, symmetry, self.wide)

    def _text(self) -> str:
        steps = bool(self.step_names) or any(w.on_step for w in self.witnesses)
        tables = [
            f"{name} = np.array({values}, np.int64)" for name, values in self.writer.tables.items()
        ]
        parts = [
            f'"""{self.protocol.ir.name}({self.protocol.scope!r}), compiled; '
            'rules, properties and constraints are chosen as it runs."""',
            "import numpy as np",
            "\n".join(
                f"from {module.__name__} import *"
                for module in dict.fromkeys((*self.libraries, kernel, *self.loops))
            ),
            f"FIXED_WORDS = {self.layout.fixed_words}\nSTEP_PROPERTIES = {int(steps)}\n"
            f"EAGER = {int(bool(self.reduction.sent))}\nWIDE = {int(self.wide)}",
            f"GRAPH = {int(self.graph)}\nTAILS = {int(bool(self.layout.tagged))}",
            "\n".join(tables),
            "\n".join(self.writer.lines),
            *map(_functions, self.loops),
        ]
        return "\n\n".join(parts) + "\n"

    # --- properties

    def _check_state(self) -> None:
        write_type_invariant(self.writer)
        define(self.writer, "check_state(S, o, n, notes, seen)")
        self._check(["well_typed(S, o, n)", *map(call_of, self.invariants)], on_step=False)
        for i, p in enumerate(self._on_a_stutter):
            self._check_stutter(i, p)
        self.writer.line("return NONE")

    def _check_stutter(self, i: int, p: ir.Property) -> None:
        """A stutter may never happen. So a property that is undefined for it only forbids it."""
        chosen, undefined = self.options.properties, f"notes[{kernel.UNDEFINED}]"
        wanted = switch("WANTED_STEPS", i, chosen is None or p.name in chosen)
        forbids = f"return {1 + len(self.invariants) + i}"
        with self.writer.block(f"if {wanted} and {undefined} == 0:"):
            self.writer.line(f"holds = {p.kind}_{p.name}(S, o, n, S, o, n, notes)")
            self.writer.when(f"{undefined} > 0", f"{undefined} = 0", forbids)
            self.writer.when("not holds", forbids)

    def _check_step(self) -> None:
        define(self.writer, "check_step(S, o, n, C, c, m, notes, seen)")
        self._check([*map(call_of, self.action_properties)], on_step=True)
        if self.options.refinement is not None:
            is_refused = "not allowed_by_mapping(S, o, n, C, c, m, notes)"
            self.writer.when(is_refused, f"return {len(self.action_properties)}")
        self.writer.line("return NONE")

    def _check(self, tests: list[str], on_step: bool) -> None:
        """Record the witnesses of a state or of a step.

        Then return the number of the first test that is wanted and fails.
        """
        for i, witness in enumerate(self.witnesses):
            if witness.on_step == on_step:
                self.writer.when(f"seen[{i}] == 0 and {call_of(witness)}", f"seen[{i}] = 1")
        mask = "WANTED_STEPS" if on_step else "WANTED_STATES"
        names = self.step_names if on_step else self.state_names
        chosen = self.options.properties
        for i, test in enumerate(tests):
            wanted = switch(mask, i, chosen is None or names[i] in chosen)
            self.writer.when(f"{wanted} and not {test}", f"return {i}")

    def _note_end(self) -> None:
        """Write `note_end`, which handles a state without steps.

        Unless the spec may end there, the state is counted as terminal because of the scope, or
        recorded as a deadlock.
        """
        define(self.writer, "note_end(S, o, n, p, notes, EV, marks)")
        meant = map(call_of, self.protocol.ir.of_kind("may_end"))
        actions = self.protocol.ir.actions
        left = {
            a.name: f"EV[{len(actions) + i}] == p + 1"
            for i, a in enumerate(actions)
            if ir.may_leave_scope(a)
        }
        is_unwanted = f"notes[{kernel.WANTED_STATES}] & {1 << SWITCHES} == 0"
        self.writer.when(" or ".join([is_unwanted, *meant]), "return")
        self.writer.line(f"if {' or '.join(left.values()) or 'False'}:")
        self.writer.line("    EV[EV.size + SCOPE_ENDS] += 1")
        if self.doubtful:
            sure = " or ".join(test for name, test in left.items() if name not in self.doubtful)
            self.writer.line(f"    if not ({sure or 'False'}):")
            self.writer.line(f"        {MARK_POSSIBLE_DEADLOCK}")
        self.writer.line("elif EV[EV.size + FIRST_DEADLOCK] == 0:")
        self.writer.line("    EV[EV.size + FIRST_DEADLOCK] = p + 1")

    def _truth(self) -> None:
        """Write `truth_of`, which fills a state's row of `Graph.truth` from `truth[at]` on."""
        define(self.writer, "truth_of(S, o, n, notes, truth, at)")
        check_ranges(self.layout, temporal(self.protocol))
        translator = Translator(self.writer, BEFORE)
        for p in temporal(self.protocol):
            with translator.over(p.parameters):
                if p.premise is not None:
                    self.writer.line(f"truth[at] = 2 * {translator.code(p.premise)}")
                self.writer.line(f"truth[at] |= {translator.code(p.body)}")
                self.writer.line("at += 1")
        self.writer.line("return at")

    def _only_sends(self) -> None:
        """Write `only_sends`: whether two states agree in all variables except sets of messages."""
        define(self.writer, "only_sends(S, o, n, C, c, m)")
        layout, sent, fixed = self.layout, self.reduction.sent, self.layout.fixed_words
        for word, mask in sorted(layout.cover(layout.slots.keys() - sent).items()):
            self.writer.when(f"(S[o + {word}] ^ C[c + {word}]) & {mask} != 0", "return False")
        tails = f"S, o + {fixed}, o + {fixed} + n, C, c + {fixed}, c + {fixed} + m"
        self.writer.line(f"return same_but({tails}, {self.message_tags})")

    @property
    def message_tags(self) -> int:
        """A bit for the tag of each set of messages in the tail."""
        sent = self.reduction.sent
        return sum(1 << slot.tag for slot in self.layout.tagged if slot.variable.name in sent)

    def _expandable(self) -> None:
        define(self.writer, "expandable(S, o, n, notes)")
        for i, p in enumerate(self.constraints):
            wanted = switch(kernel.WANTED_CONSTRAINTS, i, p.name in self.options.constraints)
            self.writer.when(f"{wanted} and not {call_of(p)}", "return False")
        self.writer.line("return True")

    def _predicates(self) -> None:
        """Write a function for each property that the search may evaluate."""
        checked = (*self.invariants, *self.action_properties, *self.witnesses)
        for p in (*checked, *self.constraints, *self.protocol.ir.of_kind("may_end")):
            write_property(self.writer, p)


def _functions(module: ModuleType) -> str:
    """The text of a module from its first function on."""
    text = inspect.getsource(module)
    return text[text.index("\ndef ") :]
