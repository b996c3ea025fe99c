"""A helper class around a field that no clause reads keeps the proof, unless it does harm."""

import re

import pytest

from tests.tiers import long_except

pytestmark = [pytest.mark.inside, pytest.mark.slow]

PROVED = "PARTLY PROVED"
PROPOSER = "impl/paxos/proposer.py"
PROGRESS = "impl/raft/progress.py"


def substitute(copy, core, pattern, new):
    files = [*(copy.folder / "impl" / core).glob("*.py")]
    assert any(re.search(pattern, file.read_text()) for file in files), pattern
    for file in files:
        file.write_text(re.sub(pattern, new, file.read_text()))


# --- Paxos

TIMER = """class Timer:
    def __init__(self):
        self.left = 0
        self.steps = 0
        self.delays: list[int] = []
        self.asked: set[int] = set()

    def start(self, ticks):
        self.left = ticks
        self.delays.append(ticks)

    def trim(self):
        while len(self.delays) > 3:
            self.delays.pop(0)
            self.steps += 1

    def tick(self):
        self.left -= 1
        self.trim()
        for delay in self.delays:
            self.steps += 1

    def is_running(self):
        return self.left > 0


class Proposer("""
TICKS = "self._wait.tick()"
POPS = "self.delays.pop(0)"
SETTLES = """    def settle(self):
        self.trim()
        if self.left > 9: self.left = 9
"""
HARM = "self.phase = Phase.ACCEPTING"


def in_the_loop(statement, before="pass"):
    loop = f"for _ in range(self.config.retry_ticks): {statement}"
    return TICKS, f"{before}\n        {loop}\n        return  # after the loop"


def after_the_loop(statement):
    return "return  # after the loop", f"{statement}\n        return"


WITH_A_TIMER = {
    "no harm": (PROVED,),
    "a branch after its loop": (
        PROVED,
        ("        self.left -= 1\n", "        if self.left > 5: self.settle()\n"),
        ("    def trim(", f"{SETTLES}\n    def trim("),
    ),
    "a use in a loop": (PROVED, in_the_loop("self._wait.start(1); self._wait.trim()")),
    "a counter in a loop": (PROVED, in_the_loop("self.ignored_messages += 1")),
    "a new list in a loop": (PROVED, in_the_loop("self._wait.delays = []")),
    "a new helper in a loop": (
        "replaces the object in Proposer._wait",
        in_the_loop("self._wait = Timer()"),
    ),
    "it writes a claimed field": (
        "REFUTED",
        ("    def trim(", "    def hurry(self, p): p.phase = Phase.ACCEPTING\n    def trim("),
        (TICKS, "self._wait.hurry(self); return"),
    ),
    "its loop writes a claimed field": (
        "loop changes a Proposer.phase",
        ("def trim(self)", "def trim(self, p=None)"),
        (POPS, f"{POPS}\n            if p: p.phase = Phase.ACCEPTING"),
        (TICKS, "self._wait.trim(self)"),
    ),
    "its loop writes another object": (
        "loop changes a Box.is_set",
        ("class Timer", "class Box:\n    is_set = False\nclass Timer"),
        ("def trim(self)", "def trim(self, box=None)"),
        (POPS, f"{POPS}\n            if box: box.is_set = True"),
        (TICKS, f"box = Box(); self._wait.trim(box)\n        if box.is_set: {HARM}"),
    ),
    "it keeps a claimed set": (
        "are the same object",
        (TICKS, "self._wait.asked = self._accepted"),
    ),
    "its loop fills a borrowed set": (
        "Each vote that the proposer counts",
        ("def trim(self)", "def trim(self, a=None)"),
        (POPS, f"{POPS}\n            if a is not None: self.asked.add(a)"),
        (
            TICKS,
            "t = self._wait; t.asked = self._accepted; t.trim(self.config.acceptors[0]); "
            "t.asked = set()",
        ),
    ),
    "its answer decides": (
        "no clause reads Timer.left",
        (TICKS, f"if self._wait.left == 77: {HARM}"),
    ),
    "its iterations decide": (
        "no clause reads Timer.",
        (TICKS, f"t = self._wait; t.steps = 0; t.trim()\n        if t.steps == 77: {HARM}"),
    ),
    "its loop leaves a shape": (
        "Timer.left may hold a value outside its shape",
        (POPS, f"{POPS}; self.left = None"),
    ),
    "a counter's iterations decide": (
        "`phase_2a` is possible",
        in_the_loop("self.ignored_messages += 1", before="self.ignored_messages = 0"),
        after_the_loop(f"if self.ignored_messages == 77: {HARM}"),
    ),
    "a replaced list is read": (
        "of a symbolic object is not modelled",
        in_the_loop("self._wait.start(1); self._wait.delays = []", "old = self._wait.delays = []"),
        after_the_loop(f"if old: {HARM}"),
    ),
    "a loop stores an older list": (
        "gets a container from before a loop",
        in_the_loop("self._wait.delays = old", before="old = []"),
        after_the_loop(f"self._wait.start(1)\n        if old: {HARM}"),
    ),
}
IN_CI = [
    "no harm",
    "a branch after its loop",
    "a new list in a loop",
    "it writes a claimed field",
    "its loop writes another object",
    "it keeps a claimed set",
    "its iterations decide",
]


@pytest.mark.parametrize("case", long_except(IN_CI, WITH_A_TIMER))
def test_a_timer_of_paxos(case, copy):
    expected, *edits = WITH_A_TIMER[case]
    substitute(copy, "paxos", r"self\._wait = (?!0)(.*)", r"self._wait.start(\1)")
    copy.edit(PROPOSER, "self._wait = 0", "self._wait = Timer()")
    copy.edit(PROPOSER, "self._wait -= 1", TICKS)
    copy.edit(PROPOSER, "self._wait > 0", "self._wait.is_running()")
    copy.edit(PROPOSER, "class Proposer(", TIMER)
    for old, new in edits:
        copy.edit(PROPOSER, old, new)
    size = "" if case == "no harm" else "--nodes 1"
    found = copy.ionian(f"prove impl paxos --call tick --workers 1 {size}")
    assert expected in found.text, found.screen
    assert (PROVED in found.text) == (expected == PROVED)


def test_a_listed_shape_lapses_with_the_form_of_its_field(copy):
    counter = "@dataclass\nclass Refusals:\n    count: int = 0\n\n\nclass Proposer("
    copy.edit(PROPOSER, "class Proposer(", counter)
    copy.edit(PROPOSER, "self._refusals", "self._refusals.count")
    copy.edit(PROPOSER, "self._refusals.count = 0", "self._refusals = Refusals()")
    assert PROVED in copy.ionian("prove impl paxos --call Nack --workers 1").text
    tested = copy.ionian("refine impl paxos --seeds 2 --stats --workers 1").text
    assert "`ionian prove impl paxos` held in" in tested
    assert "fails in a real state" not in tested


# --- Raft

WINDOW = """from collections import deque
class Window:
    def __init__(self):
        self._sent: deque[int] = deque()

    def __len__(self):
        return len(self._sent)

    def append(self, index):
        self._sent.append(index)

    def free_to(self, index):
        while self._sent and self._sent[0] <= index:
            self._sent.popleft()

    def clear(self):
        self._sent.clear()


class Progress:"""


def wrap_the_window(copy):
    copy.edit(PROGRESS, "class Progress:", WINDOW)
    copy.edit(PROGRESS, "inflight: list[int] = []", "inflight = Window()")
    copy.edit(PROGRESS, "if inflight and inflight[0] <= index:", "if len(inflight) > 0:")
    copy.edit(PROGRESS, "del inflight[: bisect_right(inflight, index)]", "inflight.free_to(index)")


def wrap_timers_and_counters(copy):
    box = "class Number:\n    def __init__(self, n):\n        self.n = n\n\n\nclass Log:"
    copy.edit("impl/raft/log.py", "class Log:", box)
    for file, owner in [(PROGRESS, "class Progress:"), ("impl/raft/state.py", "class State:")]:
        copy.edit(file, owner, f"from ionian.impl.raft.log import Number\n{owner}")
    names = "timeout|sent_commit"
    substitute(copy, "raft", rf"\b(self|node|p)\.({names})\b", r"\1.\2.n")
    substitute(copy, "raft", rf'({names})\.n = (\w+)(\n +""")', r"\1 = Number(\2)\3")


@pytest.mark.parametrize(
    ("wrap", "options"),
    [
        (wrap_the_window, "--call VoteReply --nodes 2"),
        pytest.param(wrap_the_window, "--call AppendReply --call ready", marks=pytest.mark.long),
        pytest.param(
            wrap_timers_and_counters,
            "--call VoteReply --call tick --call start",
            marks=pytest.mark.long,
        ),
    ],
)
def test_a_helper_keeps_the_proof_of_raft(wrap, options, copy):
    wrap(copy)
    found = copy.ionian(f"prove impl raft --workers 1 {options}")
    assert PROVED in found.text, found.screen
    assert "open" not in found.errors


@pytest.mark.long
def test_a_window_that_decides_a_match_is_given_up(copy):
    wrap_the_window(copy)
    frees = "inflight.free_to(index)"
    copy.edit(PROGRESS, frees, f"{frees}; self.match_index += len(inflight)")
    found = copy.ionian("prove impl raft --workers 1 --call AppendReply,leading")
    assert "no clause reads Window._sent" in found.text
    assert "next: ionian prove impl raft --call AppendReply,leading --full" in found.text
