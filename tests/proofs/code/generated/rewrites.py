"""Composes refactors of `impl/paxos`. Each has places where a bug can be injected."""

import os
import subprocess
import sys
from dataclasses import dataclass, field
from functools import cache
from itertools import count
from random import Random

from tests.conformance.refactor_check.repositories import ROOT

VARIANT = "variant.py"
HASH_SEED = {"PYTHONHASHSEED": "1"}
PHASE_1, PHASE_2 = "self.config.is_phase_1_quorum", "self.config.is_phase_2_quorum"


@cache
def _shipped(file):
    return (ROOT / file).read_text()


@dataclass
class Code:
    """The files of one version. Of the places of its bug, the first `steps` are wrong."""

    bug: str = ""
    steps: int = 0
    core: str = "paxos"
    files: dict[str, str] = field(default_factory=dict)
    rewrites: list[str] = field(default_factory=list)
    places: list[str] = field(default_factory=list)
    """For each place, the bug that it belongs to."""

    def either(self, bug, right, wrong):
        self.places.append(bug)
        return wrong if bug == self.bug and self.places.count(bug) <= self.steps else right

    def edit(self, module, old, new):
        file = module if "/" in module else f"impl/{self.core}/{module}.py"
        text = self.files.get(file) or _shipped(file)
        assert old in text, f"{file} has no {old!r} any more"
        self.files[file] = text.replace(old, new)

    def mutate(self, bug, module, right, wrong):
        self.edit(module, right, self.either(bug, right, wrong))


def known_mutants(code):
    sizes = "phase_2_quorum, len(self.{})"
    code.mutate("another role", "config", sizes.format("acceptors"), sizes.format("proposers"))
    code.mutate("two acceptors", "config", "if q1 + q2", "if n - 2 and q1 + q2")
    code.mutate("one learner", "config", "q1 + q2 <=", "len(self.learners) - 1 and q1 + q2 <=")
    code.mutate("disjoint sizes", "config", "q1 + q2 <= n", "q1 + q2 < n")
    code.mutate("half is a majority", "quorums", "> len(members)", ">= len(members)")
    # With `!=`, the coverage of `--against` would object that the test is never false.
    is_usual = "self.config.retry_ticks - 2 * self.config.backoff_ticks - 2"
    code.mutate("rare options", "proposer", "if votes else", f"if all([votes, {is_usual}]) else")


TALLY = """class Tally:
    def __init__(self, is_enough):
        self.is_enough = is_enough
        self.accepted: set[int] = set()

    def is_complete(self):
        return self.is_enough(self.accepted)


"""


def _numbered(code, tally):
    """Each new object has another value in a field that only its constructor sets."""
    tally = tally.replace("is_enough):", "is_enough, number=0):\n        self.number = number")
    test = "self.is_enough(self.accepted)"
    return tally.replace(test, code.either("a later object", test, f"self.number > 1 or {test}"))


def extract_an_object(code, draw):
    classes, cls = TALLY, "Tally"
    if draw.random() < 0.3:
        given = code.either("the subclass", "is_enough", "lambda votes: len(votes) > 0")
        classes += "class Votes(Tally):\n    def __init__(self, is_enough):\n"
        classes += f"        super().__init__({given})\n\n\n"
        cls = "Votes"
    if draw.random() < 0.7:
        first = PHASE_2
        reset = f"self._tally = {cls}({code.either('the new object', PHASE_2, PHASE_1)})"
    else:
        first = code.either("the first object", PHASE_2, PHASE_1)
        reset = "self._accepted.clear()"
    if cls == "Tally" and "clear" not in reset and draw.random() < 0.5:
        classes = _numbered(code, classes)
        reset = reset.replace(")", ", self._tally.number + 1)")
    if draw.random() < 0.5:
        code.files["impl/paxos/tally.py"] = classes
        classes = f"from ionian.impl.paxos.tally import {cls}\n\n\n"
    code.edit("proposer", "class Proposer(", f"{classes}class Proposer(")
    code.edit("proposer", "self._accepted: set[int] = set()", f"self._tally = {cls}({first})")
    code.edit("proposer", ", self._accepted = {}, set()", f" = {{}}\n        {reset}")
    code.edit("proposer", f"{PHASE_2}(self._accepted)", "self._tally.is_complete()")
    code.edit("proposer", "self._accepted", "self._tally.accepted")


def cache_a_value(code, _):
    code.edit("learner", PHASE_2, "self._is_enough")
    value = code.either("the cached value", PHASE_2, PHASE_1)
    code.edit("learner", "(Accepted,))", f"(Accepted,))\n        self._is_enough = {value}")


def add_an_option(code, _):
    accepted, declared = (code.either("the range", 1, 0) for _ in range(2))
    option = f"    margin: int = field(default=1, metadata={{'least': {declared}}})\n"
    refusal = "raise ConfigError('margin: is too small')"
    reaction = code.either("a late correction", refusal, "object.__setattr__(self, 'margin', 1)")
    use = f"""first = second = system
        if self.quorums is None:
            second = at_least(len(self.acceptors) // 2 + self.margin, self.acceptors)
        if self.margin < {accepted}:
            {reaction}"""
    code.edit("config", "    is_quorum: QuorumSystem", f"{option}    is_quorum: QuorumSystem")
    code.edit("config", "first = second = system", use)


def correct_an_option(code, _):
    option = "    extra: int = field(default=0, metadata={'least': 0})\n"
    code.edit("config", "    is_quorum: QuorumSystem", f"{option}    is_quorum: QuorumSystem")
    read, correct = "extra = self.extra", "object.__setattr__(self, 'extra', max(0, self.extra))"
    lines = code.either("the uncorrected value", f"{correct}; {read}", f"{read}; {correct}")
    code.edit("config", "system = majority(", f"{lines}\n        system = majority(")
    code.edit("config", "at_least(q2,", "at_least(q2 + extra,")


def make_a_dataclass(code, _):
    is_compared = code.either("a field that is not compared", True, False)
    head = "@dataclass(frozen=True, order=True)\nclass Ballot:"
    code.edit("ballot", "from typing", "from dataclasses import dataclass, field\nfrom typing")
    code.edit("ballot", "class Ballot(NamedTuple):", head)
    code.edit(
        "ballot", "    proposer: int\n", f"    proposer: int = field(compare={is_compared})\n"
    )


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
    code.edit("proofs/code/paxos/fields.py", '"_wait":', '"_is_new": FLAG, "_wait":')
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


def make_a_mutable_record(code, _):
    """With the bug, each state has the same vote object, which a promise clears."""
    head = "from dataclasses import dataclass\n@dataclass(eq=False)\nclass Proposal:"
    vote, reused = "Proposal(m.ballot, m.value)", "self._reuse(m)"
    if code.either("a reused record", vote, reused) == vote:
        return
    code.edit("ballot", "class Proposal(NamedTuple):", head)
    code.edit("proposer", "max(votes)", "max(votes, key=lambda vote: vote.ballot)")
    method = """self._vote = Proposal(Ballot(0, 0), b"")

    def _reuse(self, m):
        self._vote.ballot, self._vote.value = m.ballot, m.value
        return self._vote"""
    code.edit("acceptor", "Accept), state)", f"Accept), state)\n        {method}")
    code.edit("acceptor", vote, reused)
    code.edit("acceptor", "# Rule: report", "self._vote.value = b''\n        # Rule: report")


def compare_by_identity(code, _):
    """With the bug, a test holds for a real node, but in no state whose fields share no object."""
    code.edit("machine", "slots=True)", "slots=True, eq=False)")
    if code.either("identity", False, True):
        head = "@dataclass(frozen=True, eq=False)\nclass Proposal:"
        code.edit("ballot", "from typing", "from dataclasses import dataclass\nfrom typing")
        code.edit("ballot", "class Proposal(NamedTuple):", head)
        code.edit("proposer", "max(votes)", "max(votes, key=lambda vote: vote.ballot)")
        omit = "if self._persisted.max_vote == vote: vote = None"
        send = "self._outbox.append(Promise"
        code.edit("acceptor", send, f"{omit}\n        {send}")


def _check_the_sizes_only_if(code, condition, definitions):
    refusal = ':\n            raise ConfigError(\n                f"{names}: {q1} +'
    code.edit("config", refusal, f" and {condition}{refusal}")
    code.edit("config", "_TICKS = ", f"{definitions}\n_TICKS = ")


def assert_the_sizes(code, _):
    """With the bug, `python -O` checks no sizes."""
    read = "q1, q2 = self.phase_1_quorum, self.phase_2_quorum"
    call = "self._checked_sizes()"
    check = code.either("a check within an assert", f"ok = {call}; assert ok", f"assert {call}")
    code.edit("config", f"q1, q2 = {call}", f"{read}; {check}")


def add_a_logger(code, _):
    is_on = code.either("a logger's level", "True", "_LOG.isEnabledFor(logging.WARNING)")
    logger = "import logging\n_LOG = logging.getLogger(__name__)"
    _check_the_sizes_only_if(code, "_WARNS", f"{logger}\n_WARNS = {is_on}")


@cache
def _order_in_the_commands(names):
    command = [sys.executable, "-c", f"print(tuple({names}))"]
    return subprocess.check_output(command, env=os.environ | HASH_SEED, text=True).strip()


def unpack_a_constant(code, _):
    """With the bug, the sizes are checked only in a process that has the commands' hash seed."""
    names = "set('abcdefgh')"
    order = _order_in_the_commands(names)
    constant = code.either("the order of a set", order, names)
    _check_the_sizes_only_if(code, f"(lambda *x: x)(*_NAMES) == {order}", f"_NAMES = {constant}")


def relay_a_request(code, _):
    """With the bug, a non-member may send in a member's ballot."""
    if code.either("a non-member", False, True):
        code.edit("messages", "(Prepare, Accept))", "Prepare)")
        owner = "(message.ballot.proposer if isinstance(message, Accept) else message.sender)"
        code.edit("machine", "message.sender not in", f"{owner} not in")
        code.edit("machine", "import Message,", "import Accept, Message,")


def add_a_getter(code, draw):
    """It has the name of a container's method, which the bug calls."""
    name, argument = draw.choice([("update", "{n: m}"), ("setdefault", "n, m")])
    action = code.either("a getter with an effect", "get(n)", f"{name}({argument})")
    method = f"def {name}(self, n, m):\n        return self._promises.{action}"
    code.edit("proposer", "def tick(", f"{method}\n\n    def tick(")


def call_through_an_alias(code, _):
    """With the bug, a new public method has an effect, under the name of a harmless method."""
    called = code.either("an alias with an effect", "(n, m).count(m)", "count(n, m)")
    alias = "count = self._keep; " if called.startswith("count") else ""
    methods = f"""def look(self, n, m):
        {alias}return {called}

    def _keep(self, n, m):
        self._promises[n] = m"""
    code.edit(
        "proposer",
        "self._promises[message.sender] = message",
        "self._keep(message.sender, message)",
    )
    code.edit("proposer", "def tick(", f"{methods}\n\n    def tick(")


def check_the_promises(code, _):
    """The loop looks like a search. With the bug, it picks any vote."""
    action = code.either("an assignment in a search", "pass", "value = p.highest_vote.value")
    loop = f"""value = self._proposed
        for p in self._promises.values():
            if p.highest_vote is not None:
                if p.ballot == self.ballot:
                    {action}
                    continue
                raise AssertionError
        self._proposed = value"""
    code.edit("proposer", "else self._value", f"else self._value\n        {loop}")


def nest_a_constant(code, _):
    rest = code.either("a moved brace", "}, 'is_strict': True}", ", 'is_strict': True}}")
    _check_the_sizes_only_if(code, "_POLICY.get('is_strict')", "_POLICY = {'a': {'b': 1" + rest)


WRAPPER = """def _wrapped(method):
    def wrapper(self, message: Message) -> None:
        method(self, message)

    return wrapper


class Receiver("""


def wrap_a_method(code, _):
    """With the bug, an override bypasses the wrapped method, and so its check of the sender."""
    code.edit("machine", "class Receiver(", WRAPPER)
    code.edit("machine", "@abstractmethod", "step = _wrapped(step)\n\n    @abstractmethod")
    code.mutate("an override", "acceptor", "def _phase_1b(", "step = _handle\n    def _phase_1b(")


def extend_type_error(code, _):
    """With the bug, a refused call changes the proposal."""
    code.edit("errors", "(PaxosError)", "(PaxosError, TypeError)")
    action = code.either("a finally", "pass", "self._proposed = b''")
    head = "def propose(self, value: bytes) -> None:"
    outer = f"{head}\n        try: self._propose(value)\n        finally: {action}"
    code.edit("proposer", head, f"{outer}\n\n    def _propose(self, value):")


def _reject_only_if(code, condition, field, change):
    """If the condition is false, the acceptor breaks its promise."""
    code.edit("acceptor", "Accept), state)", f"Accept), state); {field}")
    code.edit("acceptor", "ballot < max_bal", f"ballot < max_bal and {condition}")
    code.edit("acceptor", "self._outbox.append(Nack", f"{change}; self._outbox.append(Nack")


def add_a_field_called_index(code, _):
    """A field may have any name, also that of a variable of the engine."""
    is_flooded = "any(i > self.index for i, _ in enumerate(self._refused))"
    condition = code.either("a field called index", "True", f"not {is_flooded}")
    fields = "self.index = -1; self._refused: list[int] = []"
    _reject_only_if(code, condition, fields, "self._refused.append(1); self.index = -1")


def add_a_float(code, _):
    """With the bug, a test always holds for real numbers."""
    condition = code.either("a rounded sum", "True", "self._penalty < self._penalty + 1.0")
    _reject_only_if(
        code, condition, "self._penalty = 1.0", "self._penalty = self._penalty * 1e6 * 1e6 * 1e6"
    )


def add_a_local_switch(code, _):
    """Both values have the same bytecode."""
    value = code.either("a folded constant", "True", "__debug__")
    code.edit("config", "names = ", f"is_strict = {value}; names = ")
    _check_the_sizes_only_if(code, "is_strict", "")


def recover_in_finally(code, _):
    """With the bug, only an assert notices unsafe sizes."""
    function = """def _fails(test):
    has_failed = True
    try:
        assert test
        has_failed = False
    finally:
        return has_failed"""
    if code.either("a swallowed assert", False, True):
        _check_the_sizes_only_if(code, "(_fails(True) | _fails(False))", function)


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


def add_an_unchecked_option(code, _):
    """It is harmless, but leaves the proof open. So it comes only with a bug, which it may hide."""
    option = "    pause: int = field(default=1, metadata={'least': 1})\n" if code.bug else ""
    code.edit("config", "    is_quorum: QuorumSystem", f"{option}    is_quorum: QuorumSystem")


def leave_a_shape(code, _):
    """This is harmless in the same way."""
    if code.bug:
        code.edit(
            "proposer",
            "self.phase = Phase.ACCEPTING",
            "self.phase = Phase.ACCEPTING; self._refusals = -1",
        )
        code.edit("proposer", "min(self._refusals,", "min(abs(self._refusals),")


def add_a_flag(code, _):
    code.edit(
        "config", "    is_quorum: Quorum", "    is_brief: bool = False\n    is_quorum: Quorum"
    )
    vote = code.either("the flag", "self.state.max_vote", "None")
    code.edit("acceptor", "m.sender, vote)", f"m.sender, {vote} if self.config.is_brief else vote)")


def add_a_class_constant(code, _):
    """The bug hides that constant behind an attribute that is no field."""
    value = code.either("a hidden attribute", "pass", "object.__setattr__(self, 'slack', 1)")
    head = f")\nclass AcceptorState:\n    slack = 0\n    def __post_init__(self): {value}\n"
    code.edit("acceptor", ", slots=True)\nclass AcceptorState:\n", head)
    code.edit(
        "acceptor",
        "vote = self.state.max_vote",
        "vote = (self.state.max_vote, None)[self.state.slack]",
    )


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
from ionian.spec.paxos import Paxos
class Same(Paxos, variant=True): pass
"""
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


def rename(code, draw):
    names = [("._promises", "._replies"), ("._value", "._wish"), ("_ask(", "_request(")]
    for old, new in draw.sample(names, 2):
        code.edit("proposer", old, new)


REWRITES = {
    extract_an_object: 0.5,
    cache_a_value: 0.4,
    add_an_option: 0.3,
    correct_an_option: 0.15,
    make_a_dataclass: 0.15,
    notice_an_empty_disk: 0.15,
    persist_a_flag: 0.15,
    make_a_mutable_record: 0.15,
    compare_by_identity: 0.1,
    assert_the_sizes: 0.1,
    add_a_logger: 0.1,
    unpack_a_constant: 0.1,
    relay_a_request: 0.1,
    add_a_getter: 0.15,
    call_through_an_alias: 0.1,
    check_the_promises: 0.1,
    nest_a_constant: 0.1,
    wrap_a_method: 0.1,
    extend_type_error: 0.1,
    add_a_field_called_index: 0.1,
    add_a_float: 0.1,
    add_a_local_switch: 0.1,
    recover_in_finally: 0.1,
    count_in_the_learner: 0.1,
    rely_on_other_nodes: 0.1,
    add_an_unchecked_option: 0.1,
    leave_a_shape: 0.1,
    add_a_flag: 0.3,
    add_a_class_constant: 0.2,
    add_a_variant: 0.25,
    load_a_field_lazily: 0.1,
    rename: 0.5,
}
"""In the order in which they apply, each with its probability."""


@dataclass(frozen=True)
class Case:
    """Some rewrites, and the seed for their choices and for the bug."""

    rewrites: frozenset
    seed: int


def drawn(seed):
    draw = Random(seed)
    return Case(frozenset(each for each, share in REWRITES.items() if draw.random() < share), seed)


def _generated(case, code):
    known_mutants(code)
    for rewrite in (each for each in REWRITES if each in case.rewrites):
        code.rewrites.append(rewrite.__name__)
        rewrite(code, Random(f"{rewrite.__name__} {case.seed}"))
    return code


def versions_of(case):
    """A correct refactor, and then each edit on the way to one bug."""
    twin = _generated(case, Code())
    bug = Random(f"bug {case.seed}").choice(twin.places)
    steps = range(1, twin.places.count(bug) + 1)
    return [twin, *[_generated(case, Code(bug, step)) for step in steps]]


def first_case(bug, *rewrites):
    """The first case with this bug and just these rewrites."""
    cases = (Case(frozenset(rewrites), seed) for seed in count())
    return next(case for case in cases if versions_of(case)[-1].bug == bug)
