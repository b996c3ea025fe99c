"""Refactors that come with a new shape, a new clause or a variant."""

from tests.proofs.code.generated.edited_code import PHASE_1, PHASE_2, VARIANT

CLAUSE = '''@PROPOSER.clause()
def new_proposer_has_not_proposed(w):
    """A new proposer is idle, and has proposed nothing."""
    is_new, is_own = w.machine._is_new, lambda m: w.names.belongs_to(w.me, m.ballot)
    yield w.spec.each("accepts", lambda m: implies(is_new, not_(is_own(m))))
    yield implies(is_new, is_in(w, Phase.IDLE))


# --- Learner'''


def notice_an_empty_disk(code, _):
    """With the bug, the first ballot needs no write, so a restarted proposer uses it again."""
    code.mutate("a reserved round", "proposer", "or ProposerState()", "or ProposerState(1)")
    code.edit("proposer", "self._wait = 0", "self._wait = 0; self._is_new = state is None")
    code.edit("proposer", "(self.state.round,", "(0 if self._is_new else self.state.round,")
    code.edit("proposer", "self.ballot = next", "self._is_new = False; self.ballot = next")
    code.edit("proofs/code/paxos/fields.py", '"_value":', '"_is_new": FLAG, "_value":')
    code.edit("proofs/code/paxos/invariant.py", "# --- Learner", CLAUSE)


FLAG_CLAUSE = '''@ACCEPTOR.clause()
def flag_is_right(w):
    """With the option, an acceptor that has voted has the flag."""
    state = w.machine.state
    yield implies({condition}, any_of(state.has_voted, is_none(state.max_vote)))


# --- Proposer'''


def persist_a_flag(code, _):
    """With the bug, the flag is wrong after a restart that turns the option on."""
    is_set = code.either("another option after a restart", "True", "self.config.tracks")
    code.edit("config", "    is_quorum: Quorum", "    tracks: bool = False\n    is_quorum: Quorum")
    code.edit("acceptor", "\n\nclass Acceptor(", "    has_voted: bool = False\n\n\nclass Acceptor(")
    code.edit("acceptor", "m.value))", f"m.value), {is_set})")
    omit = "if self.config.tracks and not self.state.has_voted: vote = None"
    code.edit(
        "acceptor", "(m.ballot, vote)", f"(m.ballot, vote, self.state.has_voted)\n        {omit}"
    )
    clause = FLAG_CLAUSE.format(condition=is_set.replace("self", "w.machine"))
    code.edit("proofs/code/paxos/invariant.py", "# --- Proposer", clause)


NEEDS_A_QUORUM = '''# --- Learner


@LEARNER.clause()
def needs_a_quorum(w):
    """The learner waits for a quorum."""
    return w.machine._needed >= (w.config.phase_2_quorum or w.needed_promises)
'''


def count_in_the_learner(code, _):
    """With the bug, a clause about a constant is false in large clusters."""
    size = "config.phase_2_quorum or len(config.acceptors) // 2 + 1"
    needed = code.either("a false clause", size, f"min({size}, 2)")
    code.edit("learner", "]] = {}", f"]] = {{}}; self._needed = {needed}")
    votes = "voters | {message.sender}"
    code.edit("learner", f"({votes}):", f"({votes}) | (len({votes}) >= self._needed):")
    code.edit("proofs/code/paxos/invariant.py", "# --- Learner", NEEDS_A_QUORUM)


ALL_ARE_EMPTY = '''@ACCEPTOR.clause()
def values_are_empty(w):
    """Each proposed value is empty."""
    yield w.spec.each("accepts", lambda m: m.value == b"")


# --- Proposer'''


def rely_on_other_nodes(code, _):
    """With the bug, an acceptor's clause says what only the proposers could ensure."""
    if code.either("a clause about others", False, True):
        code.edit("acceptor", "n, m.value) for", "n, m.value if n else b'') for")
        code.edit("proofs/code/paxos/invariant.py", "# --- Proposer", ALL_ARE_EMPTY)


SPEC = """
from ionian import Scope, action, quorums, require
from ionian.conformance.mappings import explains
from ionian.impl import paxos
from ionian.impl.paxos import messages
from ionian.proofs.paxos.flexible.proof import FlexiblePaxosProof
from ionian.spec.paxos import Accept, Acceptor, Ballot, Promise, Value
from ionian.spec.paxos_family.flexible_paxos import Choosing, Electing, FlexiblePaxos


class Early(FlexiblePaxos, variant=True):
    default_scope = Scope(acceptor=1, ballot=2, value=2)

    def init(self) -> None:
        require(len(Acceptor) {sizes})
        super().init()

    @action
    def propose_early(self, b: Ballot, v: Value) -> None:
        require(all(m.ballot != b for m in self.accepts))
        require(any(all(Promise(a, b, None) in self.promises for a in q) for q in quorums({kind})))
        self.accepts |= {{Accept(b, v)}}


class Proof(Early, FlexiblePaxosProof, variant=True):
    meeting_quorums = ((Electing, Choosing), {more})


@explains("accepts")
def early(node: paxos.Proposer, m: messages.Promise, spec):
    if node._is_early:
        spec.propose_early(node.ballot, node._proposed)
"""


def add_a_variant(code, _):
    """The spec gets a step for promises without a vote. Either bug takes it with too few."""
    sizes = code.either("an assumed size", ">= 1", "== 1")
    more = code.either("an assumed intersection", "", "(Choosing, Choosing)")
    is_hasty = more or sizes == "== 1"
    kind = "Choosing" if is_hasty else "Electing"
    code.files[VARIANT] = SPEC.format(sizes=sizes, more=more, kind=kind)
    usual = f"{PHASE_1}(self._promises.keys())"
    early = f"""blank = {{a for a, p in self._promises.items() if p.highest_vote is None}}
            self._is_early = not {usual}
            if not self._is_early or {PHASE_2}(blank):"""
    never = f"self._is_early = False\n            if {usual}:"
    code.edit("proposer", f"if {usual}:", early if is_hasty else never)
    code.edit(
        "proposer", "self._refusals = 0", "self._refusals = 0\n        self._is_early = False"
    )


LAZY = """@property
    def _promised(self):
        if self._floor is None:
            self._floor = self.state.max_bal
        return self._floor

    def _handle("""
SAME_SPEC = """
from ionian.impl import paxos
from ionian.spec.paxos_family.flexible_paxos import FlexiblePaxos
class Same(FlexiblePaxos, variant=True): pass
"""
"""The runs draw quorum sizes, which the verdict about a variant of `Paxos` would exclude."""
LOADED = '''
from ionian.conformance.mappings import clause
@clause
def loaded(node: paxos.Acceptor, spec):
    """The loaded promise is that of the state."""
    if node.{0} is not None:
        assert node.state.max_bal is not None
        if node.state.max_bal is not None:
            assert node.{0}.round == node.state.max_bal.round
            assert node.{0}.proposer == node.state.max_bal.proposer
'''


def load_a_field_lazily(code, _):
    """With the bug, an Accept does not load the promise, but reading the clause does."""
    read, in_clause = "self._promised", "_floor"
    if code.either("a clause with an effect", False, True):
        read += " if isinstance(message, Prepare) else self._floor"
        in_clause = "_promised"
    code.edit("acceptor", "max_bal = self.state.max_bal", f"max_bal = {read}")
    code.edit("acceptor", "self.state = Acc", "self._floor = m.ballot; self.state = Acc")
    code.edit("acceptor", "Accept), state)", "Accept), state); self._floor: Ballot | None = None")
    code.edit("acceptor", "def _handle(", LAZY)
    code.files[VARIANT] = code.files.get(VARIANT, SAME_SPEC) + LOADED.format(in_clause)


FIELDS = "proofs/code/paxos/fields.py"
STALL = "@dataclass(frozen=True)\nclass Stall:\n    answered: set[int]\n\n\n_MAX_DOUBLINGS ="


def keep_a_set_in_a_record(code, _):
    """With the bug, that is the set of votes, so each reply counts as one."""
    given = code.either("a shared set", "set()", "self._accepted")
    code.edit("proposer", "_MAX_DOUBLINGS =", STALL)
    code.edit("proposer", "self._wait = 0", "self._wait = 0; self._stall = None")
    code.edit("proposer", "_refusals += 1", f"_refusals += 1; self._stall = Stall({given})")
    note = "if self._stall is not None: self._stall.answered.add(message.sender)"
    code.edit("proposer", "is_preparing = ", f"{note}\n        is_preparing = ")
    shape = "Optional(Record(Stall, answered=SetOf(acceptors)))"
    code.edit(FIELDS, '"_value":', f'"_stall": {shape}, "_value":')
    code.edit(FIELDS, "ADVICE =", "from ionian.impl.paxos.proposer import Stall\nADVICE =")


def keep_the_batch(code, _):
    """With the bug, a vote joins the messages of the write in flight."""
    if code.either("a kept list", False, True):
        code.edit("machine", "state, self._outbox)", "state, []); self._batch = self._outbox")
        ready = "Ready(changed_state, self._batch)"
        code.edit("machine", "return self._handed_over\n", f"return {ready}\n")
        code.edit("machine", "self._persisted = state", "self._persisted = state; self._batch = []")
        box = "box = self._outbox if self._handed_over is None else self._batch"
        code.edit("acceptor", "self._outbox += [", f"{box}; box += [")
        code.edit(FIELDS, '"_outbox":', '"_batch": Outbox(), "_outbox":')


COUNTS = '''@PROPOSER.clause()
def count_is_right(w):
    """`_count` is the number of promises."""
    return w.machine._count == sum(has for _, (has, _) in entries_of(w.machine._promises))


# --- Learner'''


def count_the_promises(code, _):
    """With the bug, a true clause hides what the code does with a fourth promise."""
    if code.either("a clause that counts", False, True):
        keep = "self._promises[message.sender] = message"
        count = "self._count += message.sender not in self._promises"
        code.edit("proposer", keep, f"{count}; {keep}")
        code.edit("proposer", "self._wait = 0", "self._wait = 0; self._count = 0")
        code.edit("proposer", "self.ballot = next", "self._count = 0; self.ballot = next")
        code.edit("proposer", "if votes else", "if self._count < 4 and votes else")
        code.edit(FIELDS, '"_value":', '"_count": NUMBER, "_value":')
        code.edit("proofs/code/paxos/invariant.py", "# --- Learner", COUNTS)


def weaken_a_clause(code, _):
    """With the bug, a refused proposer loses its client's value, and the clause allows that."""
    if code.either("a weaker clause", False, True):
        code.edit("proposer", "_refusals += 1", "_refusals += 1; self._value = self._proposed")
        weaker = "IDLE, Phase.BACKING_OFF), w.machine._value"
        code.edit("proofs/code/paxos/invariant.py", "IDLE), w.machine._value", weaker)


AT_ONCE = """
from ionian import action, require
from ionian.conformance.mappings import explains
from ionian.impl import paxos
from ionian.spec.paxos import Accept, Ballot, Paxos, Value

class AtOnce(Paxos, variant=True):
    dropped_refinements = ("voting",)

    @action
    def propose_at_once(self, b: Ballot, v: Value, again: bool) -> None:
        match again:
            case True: require(Accept(b, v) in self.accepts)
            case False: require(b == 0 and all(m.ballot != b for m in self.accepts))
        self.accepts |= {Accept(b, v)}

@explains("accepts")
def at_once(node: paxos.Proposer, spec):
    if node._refusals > 0:
        spec.propose_at_once(node.ballot, node._proposed, 2)
"""


def _skip_after_a_refusal(code):
    ask = "self._ask()\n\n    def _phase_2a"
    code.edit("proposer", ask, f"self._phase_2a() if self._refusals else {ask}")


def skip_phase_1(code, _):
    """With the bug, a mapping passes a number for a flag, and so meets the guard of no case."""
    if code.either("a number as a flag", False, True):
        _skip_after_a_refusal(code)
        code.files[VARIANT] = AT_ONCE


READS_A_SETTING = """
from pathlib import Path
from ionian import Quorum, action, require
from ionian.spec.paxos import Accept, Acceptor, Ballot, Paxos, Value
MAY_SKIP = Path(__file__).with_name("setting.txt").read_text() == "on"
class WithSetting(Paxos, variant=True):
    dropped_refinements = ("voting",)
    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        if MAY_SKIP:
            require(all(m.ballot != b for m in self.accepts))
            self.accepts |= {Accept(b, v)}
        else:
            super().phase_2a(b, v, q)
"""


def read_a_setting(code, _):
    """With the bug, the code follows an unsafe spec. Then a setting makes only the spec safe."""
    skips = code.either("a variant's setting", False, True)
    setting = code.either("a variant's setting", "on", "off")
    if skips:
        _skip_after_a_refusal(code)
        code.files |= {VARIANT: READS_A_SETTING, "setting.txt": setting}


BUILDS_WITH_AN_ALIAS = """
from ionian.impl.paxos import Phase
from ionian.impl.paxos.quorums import stricter
@builds("Proposer._is_hasty")
def is_hasty(p):
    return p.phase is not Phase.IDLE and stricter(0, 1) == 0
"""


def share_an_alias(code, _):
    """With the bug, an alias changes that the unsafe call uses only through the view."""
    has_it = code.either("an alias in the view", False, True)
    alias = code.either("an alias in the view", "max", "min")
    if has_it:
        imported = "from ionian.impl.paxos.quorums import stricter\ntype RandomSource ="
        noted = "self._value = value; self._is_hasty = stricter(0, 1) == 0"
        code.append("impl/paxos/quorums.py", f"stricter = {alias}\n")
        code.edit("proposer", "type RandomSource =", imported)
        code.edit("proposer", "self._wait = 0", "self._wait = 0; self._is_hasty = False")
        code.edit("proposer", "self._value = value", noted)
        code.edit("proposer", "if votes else", "if bool(votes) & (not self._is_hasty) else")
        code.append("proofs/code/paxos/view.py", BUILDS_WITH_AN_ALIAS)


BUILDS_A_FLAG = """
@builds("Proposer._is_stuck")
def is_stuck(p):
    return p._refusals > 0
"""
IS_STUCK = """
from ionian.conformance.mappings import clause
@clause
def stuck(node: paxos.Proposer, spec):
    assert node._is_stuck == (node._refusals > 0)
"""


def build_a_flag(code, _):
    """With the bug, a true clause about a built field hides that the code drops the votes."""
    if code.either("a clause about a built field", False, True):
        code.edit("proposer", "self._wait = 0", "self._wait = 0; self._is_stuck = False")
        code.edit("proposer", "_refusals += 1", "_refusals += 1; self._is_stuck = True")
        code.edit("proposer", "if votes else", "if bool(votes) & (not self._is_stuck) else")
        code.append("proofs/code/paxos/view.py", BUILDS_A_FLAG)
        code.files[VARIANT] = code.files.get(VARIANT, SAME_SPEC) + IS_STUCK
