"""Each advice for a rewrite works: its example gets the advice, and the rewritten one is proved."""

import ast
import importlib
import re
from dataclasses import dataclass
from pathlib import Path

import pytest

from ionian.model_check.prove_code.code.alternatives import ALTERNATIVES
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.model_check.prove_code.proving.runner import prove_all
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.model_check.prove_code.test_verdicts import tally, target
from tests.proofs.code.editing import Edit, edited, prove_calls
from tests.proofs.code.test_refactors import report_after

pytestmark = pytest.mark.inside

ROOT = Path(__file__).parents[3]
WRONG = "self.count += 1"
EACH = "def each(xs):\n    for x in xs: yield x"
COUNTED = "class Box:\n    n = 0\n    def __repr__(self):\n        {}\n        return ''"
LOGS = "import logging\nclass Box:\n    def __init__(self, n): self.n = n\n"
TOOLS = (
    "from functools import cache, cached_property, partial, reduce, singledispatchmethod\n"
    "from itertools import islice, repeat\n"
)
MARKED = TOOLS + "class Box:\n    @{}\n    def f(self): return 1"
FACTORY = "import dataclasses as d\n@d.dataclass\nclass Box: x: bytes = d.field(default_factory={})"
CACHES = (
    f"{TOOLS}from dataclasses import dataclass\n"
    "@dataclass(frozen=True)\nclass Box:\n    @cached_property\n    def f(self): return "
)
RAISES = "    def __repr__(self): return str(1 // self.n)"


@dataclass(frozen=True)
class InTally:
    """The start of `Tally.add` before and after the rewrite, and what the module has besides."""

    advice: str
    before: str
    after: str
    more: str = ""
    more_after: str = ""

    def proofs(self, folder):
        for add, more in [(self.before, self.more), (self.after, self.more_after or self.more)]:
            with tally(folder, add=add, more=more):
                yield prove_all(target, Settings(fresh=True))


@dataclass(frozen=True)
class InCore:
    """Two replacements for one string of a module of `impl`."""

    advice: str
    call: str
    module: str
    old: str
    before: str
    after: str
    nodes: int = 2

    def proofs(self, folder):
        for new in (self.before, self.after):
            with edited(Edit(self.module, self.old, new.replace("$", self.old))):
                yield prove_calls(self.module.split(".")[0], self.call, nodes=self.nodes)


IN_TALLY = [
    InTally("make it a tuple", "a, b = NAMES", "a, b = NAMES",
            "NAMES = {'a', 'b'}", "NAMES = ('a', 'b')"),
    InTally("move that part out of the `assert`",
            "try: assert refuse()\nexcept ValueError: pass",
            "try: refuse()\nexcept ValueError: pass", "def refuse(): raise ValueError"),
    InTally("write this line with `if`", "if item & 1: return", "if item % 2: return"),
    InTally("limit that number", "item = 2 ** item", "item = 2 ** min(max(item, 0), 6)"),
    InTally("build the new value with a comprehension",
            "xs = []\nfor x in self.items: xs.append(x)", "xs = [x for x in self.items]"),
    InTally("make that value an option of `Config`", "LIMIT + 1", "self.limits[0] + 1",
            "import os\nLIMIT = os.getpid()", "import os"),
    InTally("write a plain class", "pass", "pass", "class Box(type): pass", "class Box: pass"),
    InTally("keep such an object in a field", "Box()", "Box()",
            "class Box(list): pass", "class Box:\n    def __init__(self): self.items = []"),
    InTally("write a method with a plain name", "-Box()", "Box().negated()",
            "class Box:\n    def __neg__(self): pass", "class Box:\n    def negated(self): pass"),
    InTally("log it with", "print(item)", "logging.getLogger(__name__).info(item)", LOGS),
    InTally("count the calls of `tick`", "time.monotonic()", "self.count + 1", "import time"),
    InTally("compute with integers", "math.ceil(item)", "-(-item // 2)", "import math"),
    InTally("write a `for` loop, or", "reduce(max, [item, 1])", "max([item, 1])", TOOLS),
    InTally("write a slice", "islice(self.items, 2)", "self.items[:2]", TOOLS),
    InTally("write a comprehension", "repeat(item, 2)", "[item for _ in range(2)]", TOOLS),
    InTally("write a lambda", "partial(max, 1)(item)", "(lambda n: max(1, n))(item)", TOOLS),
    InTally("copy each container", "copy.deepcopy(self.items)", "list(self.items)", "import copy"),
    InTally("name the fields", "vars(self)", "(self.count, self.items)"),
    InTally("write `@property`", "Box().f", "Box().f",
            MARKED.format("cached_property"), MARKED.format("property")),
    InTally("return a tuple, a frozenset", "Box().f", "Box().f", CACHES + "[1]", CACHES + "(1,)"),
    InTally("write a `while` loop", "if item > 0: list(itertools.batched(self.items, item))",
            "n = 0\nwhile 0 < item and n < len(self.items):\n"
            "    batch = self.items[n : n + item]\n    n += item", "import itertools"),
    InTally("without its cache", "f(item)", "f(item)",
            f"{TOOLS}@cache\ndef f(n): pass", "def f(n): pass"),
    InTally("with `match` or `isinstance`", "pass", "isinstance(item, int)",
            MARKED.format("singledispatchmethod"), TOOLS),
    InTally("write a plain dict", "collections.defaultdict(set)[1].add(item)",
            "{}.setdefault(1, set()).add(item)", "import collections"),
    InTally("write `try` and `finally`", "with self: pass", "try: pass\nfinally: pass"),
    InTally("to the top level", "import math", "pass", "import math"),
    InTally("keep that value in a field, or", "global N\nN = 1", "self.count += 0"),
    InTally("yield item", "list(each([1]))", "list(each([1]))",
            "def each(xs): yield from xs", EACH),
    InTally("write `default_factory=lambda", "Box()", "Box()",
            FACTORY.format("bytes"), FACTORY.format("lambda: bytes()")),
    InTally("write `if`", "try: assert item\nexcept AssertionError: return", "if not item: return"),
    InTally(
        "move the effect out",
        "xs = [1]\nassert xs.pop()",
        "xs = [1]\nx = xs.pop()\nassert x",
    ),
    InTally("write `==`", "if item is self.count: return", "if item == self.count: return"),
    InTally("write `==`", "if (item,) is (STEP,): return", "if (item,) == (STEP,): return"),
    InTally(
        "write a lambda",
        "if 0 <= item < self.count: operator.itemgetter(item)(self.items)",
        "if 0 <= item < self.count: (lambda xs: xs[item])(self.items)",
        "import operator",
    ),
    InTally(
        "write `[*a, *b]`",
        "if item in itertools.chain(self.items, [1]): return",
        "if item in [*self.items, *[1]]: return",
        "import itertools",
    ),
    InTally(
        "read the generator with `sum`",
        "for x in each(self.items): item += 1",
        "item += sum(1 for x in each(self.items))",
        EACH,
    ),
    InTally(
        "or move its loop to where it is read",
        "for x in each(self.items): item += 1",
        "for x in self.items: item += 1",
        EACH,
    ),
    InTally(
        "loop over the list itself, and compute the item in the body",
        "for size in map(abs, self.items): item += size",
        "for x in self.items:\n    size = abs(x)\n    item += size",
    ),
    InTally(
        "loop over the list itself, and compute the item in the body",
        "for x in (x for x in self.items if x > 0): item += x",
        "for x in self.items:\n    if x > 0: item += x",
    ),
    InTally(
        "compute it with `sum`, `len`, `any`, `all`, `max` or `next` of a comprehension",
        f"n = 0\nfor x in self.items:\n    if x == item: n += 1\nif n > self.count: {WRONG}",
        f"n = len([x for x in self.items if x == item])\nif n > self.count: {WRONG}",
    ),
    InTally(
        "compute it with `sum`, `len`, `any`, `all`, `max` or `next` of a comprehension",
        "has = False\nfor x in self.items: has = has or x == item\n"
        f"if has and not self.count: {WRONG}",
        f"has = any(x == item for x in self.items)\nif has and not self.count: {WRONG}",
    ),
    InTally(
        "search with `for` and `break`",
        "n = bisect.bisect_right(range(self.count), item, key=lambda i: self.items[i])\n"
        f"if n < self.count and self.items[n] <= item: {WRONG}",
        "n = self.count\nfor i in range(self.count):\n"
        "    if self.items[i] > item:\n        n = i\n        break\n"
        f"if n < self.count and self.items[n] <= item: {WRONG}",
        "import bisect",
    ),
    InTally(
        "change nothing in `__repr__`",
        "logging.getLogger('a').info('%s', Box())",
        "logging.getLogger('a').info('%s', Box())",
        "import logging\n" + COUNTED.format("self.n = 1"),
        "import logging\n" + COUNTED.format("pass"),
    ),
    InTally("write an f-string", "'%(n)d' % {'n': item}", "f'{item:d}'"),
    InTally("write an f-string", "'{0.real}'.format(item)", "f'{item}'"),
    InTally(
        "log its numbers",
        "logging.getLogger('a').info('%s', Box(item))",
        "logging.getLogger('a').info('%s', Box(item).n)",
        LOGS + RAISES,
    ),
    InTally(
        "write it as a loop",
        "up_to(0, 5000)",
        "n = 0\nwhile n < 5000: n += 1",
        "def up_to(n, end):\n    return n if n >= end else up_to(n + 1, end)",
    ),
    InTally(
        "give the loop or the recursion here a bound",
        "for n in iter(range(10**6)):\n    if item == n: break\n    last = n",
        "for n in iter(range(10)):\n    if item == n: break\n    last = n",
    ),
    InTally(
        "multiply numbers only by constants",
        f"a, b = item, self.count\nif a > 0 < b and a * a * a == 2 * b * b * b: {WRONG}",
        f"a, b = item, self.count\nif a > 0 < b and 2 * a == 4 * b + 1: {WRONG}",
    ),
    InTally("write `//`, or multiply", "if item / 2 > 3: return", "if item // 2 > 3: return"),
    InTally("write `//`, or multiply", "if item / 2 > 3: return", "if item > 3 * 2: return"),
    InTally("use integers for anything but times", "if item > 1.5: return", "if item > 1: return"),
    InTally(
        "sort it",
        "for n in {1, 2, 3, 4, 5, 6}: item += n",
        "for n in sorted({1, 2, 3, 4, 5, 6}): item += n",
    ),
    InTally(
        "change a copy of it",
        "xs = self.limits\nxs += [item]",
        "xs = list(self.limits)\nxs += [item]",
    ),
    InTally(
        "copy it",
        "self.items, self.count = self.limits, 1\nreturn",
        "self.items, self.count = list(self.limits), 1\nreturn",
    ),
]  # fmt: skip
_LOG = "        self.log = Log("
_DRIFTS = "1.0 + config.lease_ticks * config.max_drift < clock()"
IN_CORES = [
    InCore(
        "set a frozen object's field", "acceptor, Prepare", "paxos.acceptor",
        "self.state = AcceptorState(m.ballot, vote)",
        "object.__setattr__(self.state, 'max_bal', m.ballot)", "$", nodes=1,
    ),
    InCore(
        "let this refusal depend only on the Config", "proposer, has_ready", "paxos.proposer",
        "        self._wait = 0",
        "$\n        if config.id not in config.proposers and not random(9): raise UsageError('no')",
        "$\n        if config.id not in config.proposers: raise UsageError('no')",
    ),
    InCore(
        "keep a dict from each Ballot", "learner, Accepted", "paxos.learner", "self._votes.clear()",
        "self._votes = {message.ballot.round: (value, set())}", "self._votes = {}",
    ),
    InCore(
        "use only the methods of its interface", "start", "raft.state", _LOG,
        "        type(storage)\n$", "        storage.last_index()\n$",
    ),
    InCore(
        "use only that interface", "start", "raft.state", _LOG,
        "        storage._first\n$", "        storage.first_index()\n$",
    ),
    InCore(
        "only append to an outbox, ask for its length", "read, not leading", "raft.state",
        "        self.outbox.append(message)",
        "        if not list(self.outbox): self.ignored_messages = 0\n$",
        "        if len(self.outbox) == 0: self.ignored_messages = 0\n$",
    ),
    InCore(
        "hand out the outbox in `ready` even if", "read, not leading", "raft.state",
        "        self.outbox.append(message)",
        "        if not self.outbox: self.outbox = []\n$", "$",
    ),
    InCore(
        "move this change out of the check", "AppendReply, not leading", "raft.contradictions",
        '    """Reject a reply to a message that this leader never sent."""',
        "    node.ignored_messages += 1", "$",
    ),
    InCore(
        "let it raise an error instead", "AppendReply, not leading", "raft.contradictions",
        '    """Reject a reply to a message that this leader never sent."""',
        "    if m.term < 0: return False\n    return True",
        "    if m.term < 0: raise MessageError('AppendReply', 'term', 'negative')",
    ),
    InCore(
        "compute it only after a test that the duration is above 0", "start", "raft.state",
        "    if not config.lease_ticks:",
        f"    if config.election_ticks == 77 and clock: {_DRIFTS}\n$",
        f"    if config.lease_ticks > 0 and clock: {_DRIFTS}\n$",
    ),
    InCore(
        "`max(items, key=...)` picks a record", "proposer, Promise", "paxos.proposer",
        "max(votes).value", "sorted(votes)[-1:][0].value",
        "max(votes, key=lambda vote: vote.ballot).value", ANY_SIZE,
    ),
    InCore(
        "use a comprehension over the nodes", "config", "raft.config",
        "        if not 0 <= self.max_drift",
        "        if self.voters[0] <= 0: raise ConfigError('voters')\n$",
        "        if any(n <= 0 for n in self.voters): raise ConfigError('voters')\n$", ANY_SIZE,
    ),
]  # fmt: skip
IN_CLASSES = {
    "declare it as `int | None = None`": (
        "paxos", "config",
        *[[("impl/paxos/config.py", "1_quorum: int | None", f"1_quorum: {type_}")]
          for type_ in ("float | None", "None | int")],
    ),
    "keep its type, and add a new field": (
        "paxos", "acceptor, Prepare",
        *[[("impl/paxos/messages.py", 'in its ballot."""\n\n    ballot: Ballot\n' + rest,
            'in its ballot."""\n\n    ballot: Ballot' + type_ + rest + more)]
          for rest in ["    sender: int\n    receiver: int\n"]
          for type_, more in [(" | None\n", ""), ("\n", "    is_fast: bool = False\n")]],
    ),
    "give it a default of that type": (
        "paxos", "config",
        *[[("impl/paxos/config.py", "retry_ticks: int = 10", f"retry_ticks: int = {value}")]
          for value in (10.5, 11)],
    ),
    "declare it as int, bool or float": (
        "paxos", "config",
        *[[("impl/paxos/config.py", "    retry_ticks: int", f"    retry_ticks: {type_}")]
          for type_ in ("int | bool", "int")],
    ),
    "declare it as int, bool, bytes, Ballot, Ballot | None or Proposal | None": (
        "paxos", "acceptor, Prepare",
        *[[("impl/paxos/acceptor.py", "    max_vote: Proposal | None = None\n",
            f"    max_vote: Proposal | None = None\n    note: {declared}\n")]
          for declared in ("str = ''", "bytes = b''")],
    ),
    "use a tuple, or a frozen dataclass that compares all fields": (
        "paxos", "learner, Accepted",
        *[[("impl/paxos/ballot.py", "class Ballot(NamedTuple):",
            "from dataclasses import dataclass, field\n"
            "@dataclass(frozen=True, order=True)\nclass Ballot:"),
           ("impl/paxos/ballot.py", "    proposer: int\n", f"    proposer: int = field({given})\n")]
          for given in ("compare=False", "")],
    ),
    "a dataclass without `eq=False`": (
        "paxos", "acceptor, ready",
        *[[("impl/paxos/acceptor.py", "slots=True)", f"slots=True, eq={eq})")]
          for eq in (False, True)],
    ),
    "compute it in a method or a property": (
        "raft", "transfer_leadership, leading",
        *[[("impl/raft/members.py", "    def encode(", f"{size}\n\n    def encode("),
           ("impl/raft/transfer.py", "    if target != ",
            "    assert node.members.size\n    if target != ")]
          for size in ("    size = 1", "    @property\n    def size(self): return 1")],
    ),
}  # fmt: skip
"""The package, the call, and the edits before and after. A change of a class needs a process."""
NO_REWRITES = [
    "in a step of its own",  # for a variant, which the tutorial writes in that way
    "read the fields behind",  # as the examples' variants do
    "read the fields from which",  # as the shipped clauses do
    "leave it to `client_request`",  # as the shipped mapping does
    "raise one of the package's errors",  # as the shipped cores do
    "store exactly that class",  # as the shipped core does
    "rename it",  # `test_renames.py` proves renamed members
    "let this line fit the code again",  # a line of the proof, and not of the core
    "read only this node's entries",  # as the shipped clauses do
    "make its Entries before",  # `test_holders.py` proves that form
    "keep that object, and reset its fields",  # `test_unread_fields.py` proves that form
    "join its tests in one",  # `test_ordinary_python.py` proves that form
    "remove that guard", "remove that parameter",  # of a variant: see `test_composition.py`
    # About the machine, or a command. `tests/ionian/cli/advice` follows the options.
    "prove the source", "start Python again", "define the function in a file", "start again with",
    "raise --timeout", "use fewer --nodes", "report this as a bug",
    # The code is wrong, and the advice does not say what to write.
    "fix its constructor", "fix the code, or", "fix this line",
    # An edit of the proof. `test_refactors.py` and `test_scope.py` make such edits.
    "say what the field holds", "add a clause", "strengthen the invariant", "look for clauses",
    "change its summary", "name it in", "refuse them, or add them", "if it is, call it",
    "delete it",
    "use only the methods",  # of the storage, as the shipped core does
    # An edit of the view. `test_views.py` and `test_renames.py` make such edits.
    "write a comprehension there", "edit the view", "complete these lines in the view",
    "put the right name there", "make the code and the view agree",
    "let the view handle each state",
]  # fmt: skip


def _case(example):
    return pytest.param(example, id=example.advice)


@pytest.mark.slow
@pytest.mark.parametrize("example", [*map(_case, IN_TALLY), *map(_case, IN_CORES)])
def test_the_advice_leads_to_a_proof(example, tmp_path):
    before, after = example.proofs(tmp_path)
    assert any(example.advice in doubt.advice for doubt in before.doubts), before.doubts
    assert all(re.search(r"\.py:\d+$", doubt.place) for doubt in before.doubts), before.doubts
    assert after, str(CodeProofResult(after))


@pytest.mark.long
@pytest.mark.parametrize("advice", IN_CLASSES)
def test_the_advice_for_a_class_leads_to_a_proof(advice, tmp_path):
    name, call, before, after = IN_CLASSES[advice]
    assert advice in report_after(tmp_path / "before", before, name, call, nodes=ANY_SIZE)
    assert report_after(tmp_path / "after", after, name, call, nodes=ANY_SIZE).startswith("proved")


def _advice_in(file):
    """The second argument of each doubt, and the rewrite of each rough model, as source."""
    nodes = list(ast.walk(ast.parse(file.read_text())))
    named = [node for node in nodes if isinstance(node, ast.Assign)]
    named += _imported_texts(nodes)
    for node in nodes:
        match node:
            case ast.Call(
                ast.Name(
                    "Undecided"
                    | "Unanswered"
                    | "NeedsASize"
                    | "Doubt"
                    | "Fault"
                    | "ConstantChanges"
                ),
                [_, x, *_],
            ):
                pass
            case ast.Call(ast.Attribute(_, "approximate"), [x]):
                pass
            case ast.Assign([ast.Name("PLAINER" | "ADVICE" | "_EXTEND_THE_TEST")], x):
                pass
            case _:
                continue
        values = [each.value for each in named if ast.unparse(each.targets[0]) == ast.unparse(x)]
        for value in values or [x]:
            if isinstance(value, ast.Constant | ast.JoinedStr):
                yield _spelled(value, named)


def _imported_texts(nodes):
    """An assignment for each imported string, since a piece of advice may live in another file."""
    for node in nodes:
        if isinstance(node, ast.ImportFrom) and (node.module or "").startswith("ionian."):
            constants = vars(importlib.import_module(node.module))
            for alias in node.names:
                text = constants.get(alias.name)
                if isinstance(text, str):
                    yield ast.Assign([ast.Name(alias.asname or alias.name)], ast.Constant(text))


def _spelled(value, named):
    text = ast.unparse(value)
    for each in named:
        text = text.replace(
            f"{{{ast.unparse(each.targets[0])}}}", ast.unparse(each.value).strip("'")
        )
    return text


@pytest.mark.slow
def test_each_advice_has_an_example_or_is_no_rewrite():
    files = [
        f for top in ("model_check/prove_code", "proofs/code") for f in (ROOT / top).rglob("*.py")
    ]
    printed = {advice for file in files for advice in _advice_in(file)}
    printed |= {*ALTERNATIVES.values()}
    known = [*NO_REWRITES, *IN_CLASSES, *[example.advice for example in (*IN_TALLY, *IN_CORES)]]
    assert {advice for advice in printed if not any(each in advice for each in known)} == set()
    assert [each for each in known if not any(each in advice for advice in printed)] == []
