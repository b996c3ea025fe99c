"""What Python does without a call in the source gives CPython's result, or is refused."""

from contextlib import suppress

import pytest

from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.code.loops import Frame
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.values.run import running
from ionian.model_check.prove_code.values.signals import PathEnd, Undecided
from ionian.model_check.prove_code.values.terms import number
from tests.model_check.prove_code.programs import imported, in_cpython, on_paths
from tests.model_check.prove_code.test_corners import ARGUMENTS, module_of

LOG = "L = logging.getLogger('x')---"
NAMES = "NAMES = frozenset('xy')\n"
CHECK = "\ndef check(a):\n if a > 5: raise E\n---"
STOPS = "class A:\n def __bool__(p): return next(iter(()))\n x = property(__bool__)\n---"
EQUAL = [
    "def g(xs):\n if not xs.pop(): (yield).__dict__\n---g(xs)\nreturn xs",
    "def g():\n xs.pop()\n if not a: yield from xs\ng()\nreturn xs",
    "max(*[])",
    "if a:\n n: int\n n = 1\n b = n\nreturn b",
    "class A(Point):\n p = property(lambda q: q.x, lambda q, n: setattr(q, 'x', q.x * 2 + n))\n"
    "---o = A(1)\nif a < b: object.__setattr__(o, 'p', 1)\nreturn o.x",
]
REFUSED = [
    LOG + "return L.getChild('p') == L.getChild('q')",
    LOG + "return L.getChild('p') in [L.getChild('q')]",
    LOG + "return logging.getLogger('x.p') != L.getChild('p')",
    LOG + "return L.getChild('p').info == L.getChild('q').info",
    "return logging.getLogger(f'{a}') == logging.getLogger(f'{b}')",
    NAMES + "---return ''.join(NAMES) == 'xy'",
    NAMES + "---return str((NAMES,)) < 'x'",
    NAMES + "---return '%s' % NAMES < 'x'",
    NAMES + "---return '{}'.format(NAMES) < 'x'",
    NAMES + "import enum\nclass E(enum.Enum): A = NAMES---return repr(E.A) < 'x'",
    "NS = frozenset((0, 8))---return bytes(NS)[0]",
    "class P(Point):\n def f(p): pass\n---ys = [P(x) for x in xs]\nreturn [ys[0].f] == [ys[0].f]",
    "import bisect\nclass R(Point):\n def __lt__(p, q):\n  if p.x == 4: raise ValueError\n"
    "  return p.x > q.x\n"
    "---try: bisect.bisect_left([R(x) for x in xs + [4]][1:-1], R(-1), 1)\n"
    "except ValueError: return 1",
    "return 'x'.__hash__() > 0",
    "return list('xy'.__iter__())",
    NAMES + "---return NAMES.isdisjoint(other=())",
    "class E(BaseException): pass" + CHECK + "try: check(b)\nexcept E: return 1",
    "class E(MemoryError): pass" + CHECK + "try: check(b)\nfinally: return 1",
    "try: raise SystemExit(0)\nexcept SystemExit: return 1",
    "N = 0---if not a:\n global N\nN += 1\nreturn N",
    "n = 0\ndef g():\n if not a:\n  nonlocal n\n n += 1\nif a > b: g()\ng()\nreturn n",
    "def g(n: xs.pop()): pass\nreturn xs",
    "N = [1, 2]---def g() -> N.reverse(): pass",
    "return [*(x async for x in xs)]",
    "SHARED = {'x': 0}---p = Point(0)\np.__dict__ = SHARED\np.x += 1\nreturn p.x",
    "SHARED = {'x': 0}---object.__setattr__(Point(0), '__dict__', SHARED)",
    "class A: __class__ = property(lambda p: Point)---return isinstance(A(), Point)",
    STOPS + "try: return all([A()])\nexcept Exception: return 5",
    STOPS + "try:\n match A():\n  case A(x=1) | 2: pass\nexcept RuntimeError: return 1",
    "import heapq---ys = [3, 2, 1]\nreturn heapq.nsmallest(1, ys, key=lambda y: ys.pop() * y)",
    "import heapq---return heapq.nsmallest(2, [3.0, float('nan'), 2.0, 1.0])[0] == 3.0",
]


@pytest.mark.parametrize("program", EQUAL)
def test_a_program_has_the_result_of_cpython(program, tmp_path):
    with module_of(program, tmp_path) as module:
        assert on_paths(module.run, ARGUMENTS, joins=True) == [in_cpython(module.run, ARGUMENTS)]


@pytest.mark.filterwarnings("ignore:'return' in a 'finally' block")  # some are about that
@pytest.mark.parametrize("program", REFUSED)
def test_a_program_is_refused(program, tmp_path):
    with module_of(program, tmp_path) as module, suppress(Undecided):
        assert on_paths(module.run, ARGUMENTS) is None


class OnlyForLoopsChange(Frame):
    def for_last_round(self, names):
        return Frame()

    def forget(self, is_while):
        return lambda _thing, _name: True


def run_each_path(function):
    with Program(function.__module__).rewritten():
        for path in Search(30, "", joins=False).paths():
            with running(path), suppress(PathEnd):
                path.frame = OnlyForLoopsChange()
                hooks.callee(function)(number("a"), number("b"), *[None] * 4)


def test_the_last_iteration_hides_no_change_of_an_inner_loop(tmp_path):
    program = "p = Point(0)\nwhile a < b:\n a += 1\n for _ in range(b): p.x += 1"
    with module_of(program, tmp_path) as module, pytest.raises(Undecided, match="unbounded loop"):
        run_each_path(module.run)


def test_the_cache_sees_the_name_of_a_logger(tmp_path):
    outlines = set()
    for name in "xy":
        with imported(f"import logging\nL = logging.getLogger({name!r})", tmp_path, "logs"):
            outlines.add(Program("logs").outline)
    assert len(outlines) == 2
