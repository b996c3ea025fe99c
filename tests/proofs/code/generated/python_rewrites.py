"""Refactors whose bugs depend on a fine point of Python."""

import os
import subprocess
import sys
from functools import cache

from tests.proofs.code.generated.edited_code import HASH_SEED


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
    """Without `bool`, the proof would try both values of the global, and not need its scan."""
    is_on = code.either("a logger's level", "True", "bool(_LOG.isEnabledFor(logging.WARNING))")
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


STARTS = {
    "a marker": ("_FRESH if is_new else _LATER", "self._start == _FRESH"),
    "a shared constant": ("self._first if is_new else frozenset()", "self._start is self._first"),
    "a deque's bound": ("deque([0], 1) if is_new else deque([0], 2)", "_is_full(self._start)"),
    "an error's argument": ("ConfigError(is_new)", "self._start.args[0]"),
    "a shared string": (
        "(name := f'{config.id}', name if is_new else name + '!')",
        "self._start[0] in self._start[1:]",
    ),
    "the order of keys": ("(_UP if is_new else _DOWN).keys()", "next(iter(self._start)) == 0"),
}
"""A constant, and a test of it that fails only after a restart."""
MARKERS = """from collections import deque
class _Start: pass
_FRESH, _LATER = _Start(), _Start()
_UP, _DOWN = {0: 0, 1: 0}, {1: 0, 0: 0}


class Acceptor("""
IS_FULL = "def _is_full(x): x = x.copy(); x.append(1); return len(x) == 1\nclass _Start"


def add_markers(code, draw):
    bug, wrong = draw.choice([*STARTS.items()])
    start, test = code.either(bug, ("_FRESH", "self._start == _FRESH"), wrong)
    code.edit("acceptor", "class Acceptor(", MARKERS)
    if "_is_full" in test:
        code.edit("acceptor", "class _Start", IS_FULL)
    fields = f"is_new = state.max_bal is None; self._first = frozenset(); self._start = {start}"
    _reject_only_if(code, test, fields, "pass")


MUTES = {
    "an alias after a join": """busy = {}
        if self._seen > 2: stats = busy[sender] = Stats()
        else: stats = Stats()
        stats.count += 1
        return sum(each.count for each in busy.values()) > 0""",
    "an alias in a tuple": """stats = Stats()
        self._history.append((sender, stats))
        _, latest = self._history[-1]
        stats.count = self._seen
        return latest.count > 2""",
    "an alias in a comprehension": """stats = Stats()
        slots = [stats for _ in range(self._seen)]
        stats.count = self._seen
        return slots[0].count > 2""",
    "an alias after a loop": """request = self._current = Request(sender)
        for _ in self.config.learners: self._seen += 1
        return self._seen > 2 and self._current is request""",
    "an alias in a product": """stats = Stats()
        first = ([stats] * self._seen + [Stats()])[0]
        stats.count = self._seen
        return first.count > 2""",
    "a sum within a search": "return any(sum(range(n, 0, -1)) > 2 for n in range(self._seen))",
    "the rest of an iterator": """loads = (n for n in (0, self._seen))
        return (not {0}.isdisjoint(loads)) & (sum(loads) > 2)""",
    "a key with a state": """loads = [self._seen, 0]
        return min((loads.pop() for _ in range(2)), key=lambda _: len(loads)) > 2""",
    "a set within a search": """kinds = [int] * self._seen
        return any(int in set(kinds[0:i] + [str]) for i in range(self._seen - 1))""",
    "a choice of floats": """share = 0.1 if self._seen > 2 else 0.5
        return share * 10 <= 1.0""",
    "an iterator within a search": """self._history.append((self._seen, Stats()))
        first = {self._history[0][0]}
        is_free = lambda entry: first.isdisjoint(entry[0] + n for n in (1, 2))
        return len(list(takewhile(is_free, self._history))) > 2""",
    "a trace of another branch": """stats, n = Stats(self._seen), self._seen
        return stats is not _FULL and (len([stats] * n) < 0 if n < 3 else n == 3)""",
    "an error's number": """error = OSError(min(self._seen - 1, 2), "")
        return isinstance(error, FileNotFoundError)""",
    "a sum from a float": """def ones():
            for _ in range(self._seen): yield 1
        load = sum(ones(), 0.5)
        return (self._seen > 2) & (load > self._seen) & (load < self._seen + 1)""",
    "an overflow in a handler": """has_failed = True
        try: ()[0]
        except IndexError: len(range(self._seen * 3 << 60)); has_failed = False
        finally: return has_failed""",
}
"""Each is true for the third message, unless a model differs from Python."""
RECORDS = """from itertools import takewhile
@dataclass
class Stats: count: int = 0
@dataclass(frozen=True)
class Request: sender: int


class Acceptor("""


def count_the_requests(code, draw):
    bug, wrong = draw.choice([*MUTES.items()])
    body = code.either(bug, "return False", wrong)
    method = f"def _is_muted(self, sender):\n        self._seen += 1\n        {body}"
    code.edit("acceptor", "class Acceptor(", RECORDS)
    if "_FULL" in body:
        code.edit("acceptor", "class Acceptor(", "_FULL = Stats(3)\nclass Acceptor(")
    code.edit("acceptor", "def _phase_2b(", f"{method}\n\n    def _phase_2b(")
    ask = "is_muted = self._is_muted(message.sender)"
    code.edit("acceptor", "# Rule: keep the", f"{ask}\n        # Rule: keep the")
    fields = "self._history: list[tuple[int, Stats]] = []; self._current: Request | None = None"
    _reject_only_if(code, "not is_muted", f"self._seen = 0; {fields}", "pass")


def name_a_type(code, _):
    """With the bug, an alias makes a field's shape wider, but its reader does not change."""
    is_read = code.either("a wider type", False, True)
    type_, value = code.either("a wider type", ("bool", "not value"), ("int", "len(value) + 1"))
    record = f"Urgency = {type_}\nclass _Order(typing.NamedTuple):\n    urgency: Urgency"
    stored = "self._value = value"
    code.edit("proposer", "type RandomSource =", f"import typing\n{record}\ntype RandomSource =")
    code.edit("proposer", "self._wait = 0", "self._wait = 0; self._order: _Order | None = None")
    code.edit("proposer", stored, f"{stored}; self._order = _Order({value})")
    if is_read:
        is_calm = "self._order is None or self._order.urgency < 2"
        code.edit("proposer", "if votes else", f"if bool(votes) & ({is_calm}) else")
