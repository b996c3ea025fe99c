"""Refactors of objects, records and options, and the bugs that need no refactor."""

from tests.proofs.code.generated.edited_code import PHASE_1, PHASE_2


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


def relay_a_request(code, _):
    """With the bug, a non-member may send in a member's ballot."""
    if code.either("a non-member", False, True):
        code.edit("messages", "(Prepare, Accept))", "Prepare)")
        owner = "(message.ballot.proposer if isinstance(message, Accept) else message.sender)"
        code.edit("machine", "message.sender not in", f"{owner} not in")
        code.edit("machine", "import Message,", "import Accept, Message,")


def add_an_unchecked_option(code, _):
    """It is harmless, but leaves the proof open. So it comes only with a bug, which it may hide."""
    option = "    pause: int = field(default=1, metadata={'least': 1})\n" if code.bug else ""
    code.edit("config", "    is_quorum: QuorumSystem", f"{option}    is_quorum: QuorumSystem")


def add_a_duration(code, _):
    """With the bug, Config accepts unsafe sizes, but no float that the proof would give it."""
    if code.either("sizes behind a float", False, True):
        option = "    pause: float = field(default=30, metadata={'least': 3})\n"
        check = "if not 3 <= self.pause <= 99: raise ConfigError('pause')"
        last = 'object.__setattr__(self, "is_phase_2_quorum", second)'
        code.edit("config", "    is_quorum: QuorumSystem", f"{option}    is_quorum: QuorumSystem")
        code.edit("config", last, f"{last}\n        {check}")
        code.edit("config", "q1 + q2 <= n", "q1 + q2 < n")


def allow_a_negative_id(code, _):
    """With the bug, the id -1 passes for a member's."""
    if code.either("a negative id", False, True):
        code.edit("checks", "0 <= value < LIMIT", "-1 <= value < LIMIT")
        code.edit("machine", "if message.sender not", "if 0 <= message.sender not")


REMEMBERS_A_SYSTEM = """    _system: QuorumSystem | None = field(init=False, compare=False)

    def _first_used(self, system):
        if self._system is None:
            object.__setattr__(self, "_system", system)
        return self._system

    def __post_init__(self) -> None:
        object.__setattr__(self, "_system", None)"""


def cache_in_the_config(code, _):
    """With the bug, a learner gets the quorums that the proposer of its node has cached."""
    if code.either("a cache in the Config", False, True):
        cached = "self._is_enough = config._first_used({})"
        code.edit("config", "    def __post_init__(self) -> None:", REMEMBERS_A_SYSTEM)
        code.edit("proposer", "self._wait = 0", f"self._wait = 0; {cached.format(PHASE_1)}")
        code.edit("learner", PHASE_2, "self._is_enough")
        code.edit("learner", "]] = {}", f"]] = {{}}; {cached.format(PHASE_2)}")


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


def rename(code, draw):
    names = [("._promises", "._replies"), ("._value", "._wish"), ("_ask(", "_request(")]
    for old, new in draw.sample(names, 2):
        code.edit("proposer", old, new)


def start_a_counter_by_an_option(code, _):
    """With the bug, a joined constructor makes one obligation take the counter for a constant."""
    if code.either("a counter of some nodes", False, True):
        made = """self._wait = 0
        if config.retry_ticks > 1000:
            stats = _Stats(-1)
        else:
            stats = _Stats(0)
        self._stats = stats"""
        counted = "if self.config.retry_ticks <= 1000: self._stats.asks += 1"
        code.edit(
            "proposer", "class Phase", "@dataclass\nclass _Stats:\n    asks: int\nclass Phase"
        )
        code.edit("proposer", "self._wait = 0", made)
        code.edit("proposer", "self._value = value", f"{counted}\n        self._value = value")
        code.edit("proposer", "if votes else", "if bool(votes) & (self._stats.asks < 1) else")


def notice_a_guest(code, _):
    """With the bug, a learner that the Config does not list trusts a single vote."""
    is_guest = code.either("an unlisted learner", "False", "config.id not in config.learners")
    code.edit("learner", "]] = {}", f"]] = {{}}; self._is_guest = {is_guest}")
    code.edit("learner", "if self.config.is_", "if self._is_guest | self.config.is_")


def spell_out_the_first_state(code, _):
    """With the bug, the default state has a vote, and only a start without a state has none."""
    bug = "a vote in the default state"
    code.edit("acceptor", "AcceptorState() if", "AcceptorState(None, None) if")
    code.mutate(bug, "acceptor", "Ballot | None = None", "Ballot | None = Ballot(1, 0)")
    code.mutate(
        bug, "acceptor", "Proposal | None = None", "Proposal | None = Proposal(max_bal, b'')"
    )
