"""What linters and tidy engineers write keeps the proof, and a slip in the same form loses it."""

import pytest

from ionian.model_check.prove_code.code.annotations import type_hints
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.proofs.code.config_caches import caches_of
from tests.conformance.refactor_check.repositories import Repository
from tests.model_check.prove_code.programs import imported
from tests.tiers import long_except

pytestmark = pytest.mark.inside

POST_INIT = "    def __post_init__(self) -> None:"
LAZY = """    _voters: frozenset | None = field(default=None, init=False, repr=False, compare=False)

    def _voter_set(self):
        if self._voters is None:
            object.__setattr__(self, "_voters", frozenset(self.acceptors))
        return self._voters
"""
LOGS = "import logging\n_LOG = logging.getLogger(__name__)\n_DEBUG = _LOG.isEnabledFor(10)\n$"
PROMISES = "        self.state = AcceptorState(m.ballot, vote)"
METRICS = """from collections import Counter
from dataclasses import field
@dataclass
class Metrics:
    received: Counter[str] = field(default_factory=Counter)
$"""
TALLY = """from dataclasses import dataclass, field
@dataclass
class Tally:
    value: bytes
    voters: set[int] = field(default_factory=set)
$"""
ASKS = "        for a in self.config.acceptors:"
MISSING = f"""    def _missing(self):
{ASKS}
            if a not in self._accepted:
                yield a
$"""
BACKOFF = """@dataclass(slots=True)
class Backoff:
    ticks: int
    random: Callable[[int], int]
    refusals: int = 0

    def next_pause(self) -> int:
        pause = 1 + self.random(self.ticks << min(self.refusals, _MAX_DOUBLINGS))
        self.refusals += 1
        return pause
$"""
CACHED = """    @cached_property
    def _voters(self):
        return frozenset(self.acceptors)
$"""
REFACTORS = {
    "a dataclass as a helper": (
        "Nack", ("self._backoff.next_pause()", "self._backoff.next_pause(); self._outbox = []"),
        ("proposer", "class Proposer(", BACKOFF),
        ("proposer", "self._random = random",
         "self._backoff = Backoff(config.backoff_ticks, random)"),
        ("proposer", "self._refusals = 0", "pass"),
        ("proposer", "self._refusals += 1", "pass"),
        ("proposer", "longest = self.config.backoff_ticks << min(self._refusals,", "# "),
        ("proposer", "1 + self._random(longest)", "self._backoff.next_pause()"),
    ),
    "a public cached property": (
        "interface", ("return frozenset", "self.acceptors.pop(); return frozenset"),
        ("config", "from dataclasses import", "from functools import cached_property\n$"),
        ("config", POST_INIT, CACHED.replace("_voters", "voters")),
    ),
    "a walrus in a comprehension": (
        "Promise", ("is not None]", "is not None and vote.ballot.round > 1]"),
        ("proposer", "[p.highest_vote for p", "[vote for p"),
        ("proposer", "if p.highest_vote is not None]", "if (vote := p.highest_vote) is not None]"),
    ),
    "a cached property": (
        "learner", ("(self.acceptors)", "(self.proposers)"),
        ("config", "from dataclasses import", "from functools import cached_property\n$"),
        ("config", POST_INIT, CACHED),
        ("learner", "config.acceptors", "config._voters"),
    ),
    "imports for type checkers": (
        "Prepare", ("import Ballot, Proposal", "import Proposal as Ballot, Proposal"),
        ("messages", "from ionian.impl.paxos.ballot import Ballot, Proposal",
         "import typing\nif typing.TYPE_CHECKING: $"),
    ),
    "a Counter": (
        "Prepare", ("+= 1", "+= 1; self._outbox = []"),
        ("machine", "class Receiver", METRICS),
        ("machine", "self.config = config", "$; self.metrics = Metrics()"),
        ("machine", "self._handle(message)", "self.metrics.received[type(message)] += 1; $"),
    ),
    "generators": (
        "tick", ("self._proposed", "self._value"),
        ("proposer", ASKS,
         "        self._outbox.extend(Accept(self.ballot, self.config.id, a, self._proposed)\n"
         "            for a in self._missing() if self.phase is Phase.ACCEPTING)\n"
         "        for a in self._missing():"),
        ("proposer", "    def _ask(", MISSING),
    ),
    "a power": ("Nack", ("* 2", "// 2"), ("proposer", "<< min(", "* 2 ** min(")),
    "guarded logging": (
        "Prepare", ("vote and ", ""),
        ("acceptor", "class Acceptor(", LOGS),
        ("acceptor", PROMISES, "$\n        if _DEBUG: _LOG.debug('%s', vote and vote.ballot)"),
    ),
    "no annotation": (
        "propose", ("= self.ballot", "= self.ballot = self._last or self.ballot"),
        ("proposer", "self._wait = 0", "$; self._last = None"),
        ("proposer", "self.phase = Phase.PREPARING", "$; self._last = self.ballot"),
    ),
    "a lazy cache": (
        "learner", ("self.acceptors", "self.proposers"),
        ("config", POST_INIT, LAZY + "$"),
        ("learner", "config.acceptors", "config._voter_set()"),
    ),
    "a record for a learner's votes": (
        "learner", ("add(message.sender)", "add(message.sender); voters |= self._senders"),
        ("learner", "class Learner", TALLY),
        ("learner", "tuple[bytes, set[int]]", "Tally"),
        ("learner", "self._votes.get(message.ballot, (message.value, set()))",
         "(t := self._votes.setdefault(message.ballot, Tally(message.value))).value, t.voters"),
        ("learner", "self._votes[message.ballot] = (value, voters | {message.sender})",
         "voters.add(message.sender)"),
    ),
    "a float": (
        "config", ("<= n", "< n"),
        ("config", "    is_quorum: Q", "    factor: float = 1.0\n$"),
        ("config", "        first = second", "        if self.factor < 1: raise ConfigError\n$"),
        ("config", "q1 + q2 <= n", "$"),
    ),
    "a derived attribute of raft": (
        "config --call start", ("len(self.voters)", "self.heartbeat_ticks - 1"),
        ("config", POST_INIT, "$\n        object.__setattr__(self, '_size', len(self.voters))"),
        ("state", "        self.log = Log(", "        if not config._size: raise KeyError\n$"),
    ),
}  # fmt: skip
"""The call, the slip as a replacement within the new text, and the edits."""
IN_CI = ["generators", "no annotation", "a lazy cache"]


@pytest.mark.slow
@pytest.mark.parametrize("name", long_except(IN_CI, REFACTORS))
@pytest.mark.parametrize("slips", [False, True])
def test_only_the_correct_form_is_proved(name, slips, tmp_path):
    copy, (call, slip, *edits) = Repository(tmp_path / "copy"), REFACTORS[name]
    core = "raft" if name.endswith("raft") else "paxos"
    for module, old, new in edits:
        text = new.replace("$", old)
        copy.edit(f"impl/{core}/{module}.py", old, text.replace(*slip) if slips else text)
    nodes = "" if name == "generators" else "--nodes 2"
    report = copy.ionian(f"prove impl {core} --call {call} {nodes} --workers 1").text
    verdicts = ("REFUTED", "INCONCLUSIVE") if slips else ("PARTLY PROVED",)
    assert any(verdict in report for verdict in verdicts), report


@pytest.mark.long
@pytest.mark.parametrize(
    ("old", "new"),
    [("if self.config.is_phase_2", "if self._count or self.config.is_phase_2"),
     ("self._accepted: set[int] = set()", "pass")],
)  # fmt: skip
def test_advice_about_the_view_names_the_line_of_the_new_field(old, new, tmp_path):
    copy, file = Repository(tmp_path / "copy"), "impl/paxos/proposer.py"
    copy.edit(file, "self._wait = 0", "self._count = 0; self._count += 0; self._wait = 0")
    copy.edit(file, old, new)
    line = (copy.folder / file).read_text().partition("self._count")[0].count("\n") + 1
    report = copy.ionian("prove impl paxos --call Accepted --nodes 2 --workers 1").text
    assert f"{file}:{line}" in report


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("", ""),
        ("(self):", "(self, nodes):"),
        (", compare=False", ""),
        ("acceptors))", "acceptors)); return ()"),
        ("return self._voters", "return self._voters\n    def is_used(self): return self._voters"),
        ("    def ", "    def is_used(self): return getattr(self, '_voters')\n    def "),
    ],
)
def test_a_cache_counts_only_if_no_code_sees_whether_it_is_filled(old, new, tmp_path):
    head = "from dataclasses import dataclass, field\n@dataclass(frozen=True)\nclass Config:\n"
    with imported(head + LAZY.replace(old, new), tmp_path) as module:
        assert caches_of(module.Config) == ({} if old else {"_voter_set": "_voters"})


@pytest.mark.parametrize(
    "use", ["N = 1 if _DEBUG else 2", "def f(): return _DEBUG", "def f():\n if _DEBUG: pass\nf()"]
)
def test_no_constant_may_depend_on_a_level(use, tmp_path):
    with imported(LOGS.replace("$", use), tmp_path) as module:
        assert "may differ in another process" in Program(module.__name__).obstacle.reason


def test_a_name_for_type_checkers_stays_undefined_at_run_time(tmp_path):
    text = """
        from typing import TYPE_CHECKING
        if TYPE_CHECKING:
            from builtins import int as Round
            import no_such_module
            Rounds = list[Round]
        class Box:
            rounds: "Rounds"
    """
    with imported(text, tmp_path) as module:
        assert type_hints(module.Box) == {"rounds": list[int]}
        assert not hasattr(module, "Round")


@pytest.mark.long
def test_a_search_with_two_exits_gets_its_line_and_a_rewrite_that_is_proved(tmp_path):
    copy, file = Repository(tmp_path / "copy"), "impl/raft/log.py"
    loop, beyond = "for position in range(len(terms)):", "if position >= overlap: break"
    command = "prove impl raft --call AppendEntries --nodes 2"
    copy.edit(file, "for position in range(overlap):", f"{loop}\n{'':12}{beyond}")
    line = (tmp_path / "copy" / file).read_text().partition(loop)[0].count("\n") + 1
    report = copy.ionian(command).text
    assert f"{file}:{line}: not proved" in report
    assert "this loop has several exits" in report
    copy.edit(file, f"{beyond}\n{'':12}if ", "if position >= overlap or ")
    copy.edit(file, "return first + position", f"{beyond}\n{'':16}return first + position")
    assert "PARTLY PROVED" in copy.ionian(command).text
