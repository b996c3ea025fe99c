"""Random walks that only look for a violation. `corpus_kernel.py` says how they choose steps."""

import random
from collections.abc import Iterator, Sequence
from functools import partial

import numpy as np

from ionian.language import ir
from ionian.language.types import OptionType, SetType, SortType
from ionian.model_check.explore.common.contract import AuditError, Options
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.shortening import shortened, until_violation
from ionian.model_check.explore.native.compiling import kernel
from ionian.model_check.explore.native.generating.actions import BEFORE, define, write_actions
from ionian.model_check.explore.native.generating.expressions import Translator
from ionian.model_check.explore.native.generating.layout import Layout, Slot
from ionian.model_check.explore.search.program import walk_steps, workspace
from ionian.model_check.explore.search.program.arena import Arena
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.engine import Engine
from ionian.model_check.explore.search.walks import corpus_kernel
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.fairness import Fairness
from ionian.model_check.shared.running.trace import Trace
from ionian.platforms.time_limit import in_time
from ionian.spec.language import Protocol, State, Step

_SUCCESSOR_WORDS = 1 << 18
WALKER_BYTES = 8 * (corpus_kernel.MAX_WORDS + _SUCCESSOR_WORDS + corpus_kernel.Corpus.SIZE)
_MAX_FEATURES = 48
_FIRST_RESTART = 50_000
"""The corpus is reset after this many walks. Each later corpus lasts a quarter longer."""


class _CorpusProgram(Program):
    loops = (kernel, workspace, walk_steps, corpus_kernel)

    def _actions(self, fairness: Fairness | None) -> None:
        # A walk has no use for the number of the parent, so `p` chooses the only action to try.
        write_actions(self.writer, "walk_")
        define(self.writer, "successors(S, o, n, h, p, C, CO, TH, CM, notes, EV)")
        for number, action in enumerate(self.protocol.ir.actions):
            call = f"walk_act_{number}_{action.name}(S, o, n, h, 0, C, CO, TH, CM, notes, EV)"
            self.writer.when(f"p == {number}", call)
        self.writer.line("return")
        define(self.writer, "features_of(S, o, features)")
        self.writer.line("features[0] = Hash(1)")  # it stays if the spec has only large sets
        for number, slot in enumerate(_featured(self.layout)):
            self._write_feature(number, slot)
        self.writer.line("return")

    def _write_feature(self, number: int, slot: Slot) -> None:
        """A sum of hashes does not depend on the order of a map's entries."""
        self.writer.line("total = Hash(0)")
        with self.writer.over_keys(slot) as keys:
            code = Translator(self.writer, BEFORE).entry(BEFORE, slot, keys)
            match slot.variable.value_type:
                case SetType():
                    code = f"count_bits({code})"
                case OptionType(of=SortType(ordered=False)):
                    code = f"min(1, {code})"
            self.writer.line(f"total += mix({code})")
        self.writer.line(f"features[{number}] = mix(total + Hash({number + 1})) | Hash(1)")


def _featured(layout: Layout) -> list[Slot]:
    """Large sets are left out: nearly every set of messages is rare."""
    return [slot for slot in layout.slots.values() if slot.form == "fields"][:_MAX_FEATURES]


def _steps_of(protocol: Protocol, action: ir.Action, state: State) -> Iterator[tuple[Step, State]]:
    """The enabled steps of one action. Those of another may be undefined in this state."""
    with guarded(protocol, f"a parameter of `{action.name}`", state):
        choices = protocol.choices(action, state)
    for step in choices:
        if isinstance(after := outcome(protocol, state, step), State):
            yield step, after


class CorpusEngine(Engine):
    """The compiled walks of a protocol. The options must have no reductions."""

    program_class = _CorpusProgram

    def __init__(self, protocol: Protocol, options: Options) -> None:
        super().__init__(protocol, options)
        self.first = self.initial_states()
        self.first_rows, self.first_at = self.rows_of(self.first)

    def counterexample(self, run: Sequence[int]) -> Trace:
        """A walk's run under CPython, shortened. Raises AuditError if it has no violation."""
        protocol, options = self.protocol, self.options
        state, steps = self.first[run[0]], []
        for word in run[1:]:
            position, action = divmod(word, 256)
            own = list(_steps_of(protocol, protocol.ir.actions[action], state))
            if position >= len(own):
                break
            step, state = own[position]
            steps.append(step)
        checks = Checks(protocol, options.properties, options.constraints, options.refinement)
        whole = until_violation(checks, self.first[run[0]], steps)
        if whole is None:
            raise AuditError("the run of a compiled random walk has no violation under CPython")
        short = in_time(options.max_time, partial(shortened, checks, whole.initial, steps))
        return short if short and all(map(checks.expands, short.states[:-1])) else whole


class CorpusWalker:
    """One thread's walks, with a corpus of their own."""

    def __init__(self, engine: CorpusEngine, seed: int) -> None:
        self.engine, self.walks = engine, 0
        self._chance = random.Random(seed)
        longest = int(np.diff(engine.first_at).max())
        longest += corpus_kernel.LONGEST_TAIL if engine.layout.tagged else 0
        # The last run may begin at the limit.
        last_run = corpus_kernel.Run.SIZE + 1 + corpus_kernel.LONGEST_RUN + longest
        words = corpus_kernel.Corpus.SIZE + corpus_kernel.MAX_WORDS + last_run
        self._arena = arena = Arena(words + 2 * _SUCCESSOR_WORDS)
        arena.size, self._corpus = words, corpus_kernel.Corpus(arena)
        self._walk = walk = engine.new_worker(arena, corpus_kernel.CorpusWalk)
        walk.seed(self._chance.getrandbits(64))
        walk.path, walk.row = arena.new_list(1 + corpus_kernel.LONGEST_RUN), arena.new_list(longest)
        walk.weights = arena.new_list(len(engine.actions))
        self._features = arena.new_list(2 * max(1, len(_featured(engine.layout))))
        arena.give_room(walk.steps, _SUCCESSOR_WORDS, 1 << 13)
        arena.view(walk.seen)[:] = 1  # no witness is wanted
        self._lifetime = self._restart_at = _FIRST_RESTART

    def walk(self, walks: int) -> list[int] | None:
        """Take some walks. Returns the path of the first one that ends in a violation."""
        heap, features = self._arena.words, self._arena.view(self._features).view(np.uint64)
        if self.walks >= self._restart_at:
            heap[: self._corpus.runs.address] = 0
            self._lifetime += self._lifetime // 4
            self._restart_at = self.walks + self._lifetime
        self.walks += walks
        self._load_first_state()
        depth = corpus_kernel.LONGEST_RUN
        if self.engine.options.max_depth is not None:
            depth = min(depth, self.engine.options.max_depth)
        if self.engine.code.walk_from_corpus(heap, self._walk.address, features, depth, walks):
            return self._walk.taken_path()
        return None

    def effort(self) -> float:
        """The nominal seconds of all walks so far. A step that is tried costs the most."""
        return 2e-6 * self.walks + 4e-8 * int(self._arena.view(self._walk.evaluated).sum())

    def _load_first_state(self) -> None:
        engine, walk = self.engine, self._walk
        number = self._chance.randrange(len(engine.first))
        row = engine.first_rows[engine.first_at[number] : engine.first_at[number + 1]]
        walk.depth, walk.path[0], walk.tail = 0, number, len(row) - engine.layout.fixed_words
        self._arena.view(walk.row, len(row))[:] = row
