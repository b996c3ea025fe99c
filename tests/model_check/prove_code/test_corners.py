"""In the corners of Python, the engine has the result of CPython or refuses the program."""

import textwrap
from contextlib import suppress

import pytest

from ionian.model_check.prove_code.values.signals import Undecided
from tests.model_check.prove_code.programs import Maybe, imported, in_cpython, on_paths

ARGUMENTS = (2, 7, Maybe(None), [4, 5, 6], {1, 3}, {1: 10, 2: 20})
HEAD = """
import collections, collections.abc, dataclasses, functools, itertools, logging, os, typing

class Loud:
    def __init__(self, xs): self.xs = xs
    def __repr__(self): return str(self.xs.pop())
    def __iter__(self): return iter([self.xs.pop()])

@dataclasses.dataclass
class Point:
    x: int
"""
# In a program, the text before `---` is placed outside the function.
EQUAL = [
    "NS = {0, 8}---return sorted(NS), min(NS), sum(NS)",
    "for (p, q), r in [((a, b), s)]: return p, q, r",
    "(p, q), r = (a, b), a, b",
    "(p, *q), *r = (a, b), a, b\nreturn p, q, r",
    "try: raise TimeoutError('late', a)\nexcept OSError: return b",
    "try: raise OSError(2, none)\nexcept FileNotFoundError: return b",
    "class R(Point):\n def __eq__(p, q): return p.x == q.x\n---return R(5) in [R(x) for x in xs]",
    "F = {(lambda: 1): (lambda: 2), (lambda: 3): (lambda: 4)}---return [f() for f in F]",
    "import heapq---return heapq.nlargest(1, [Point(a), Point(b)], key=lambda p: (p.x, 1))[0].x",
    "return [f() for f in [lambda: n for n in (a, b)]]",
    "return min((xs.pop() for _ in (1, 2)), key=lambda _: len(xs))",
    "import heapq---return heapq.nlargest(0, none)",
    "return [list(g) for g in [(n for _ in (0,)) for n in (a, b)]]",
    "(x for x in none)",
    "return s.isdisjoint(n + 1 for n in d), s.issuperset(n for n in (1, a))",
    "(x for x in Loud(xs))\nreturn xs",
    "import bisect\nclass R(Point):\n def __lt__(p, q): return p.x < q.x\n __le__ = __lt__\n"
    "---return bisect.bisect_right([R(x) for x in xs], R(5))",
    "f'{Loud(xs)}'\nstr([Point(Loud(xs))])\nreturn xs",
    "f'{none:d}'",
    "NAMES = {'x', 'y'}---return dict.fromkeys(NAMES, a)['y']",
    "return type([1.0 if i else 2.0 for i in range(b)][0]) is float",
    "class E(TypeError): pass---try: raise E\nfinally: return a",
    "NAMES = {'x', 'y'}---return sorted(NAMES), max(NAMES), len(set(NAMES))",
    "e = {a: 0, b: 0}\ndel e[a]\ne[a] = 1\nreturn list(e)",
    "ys = [1]\nys.extend(ys := [2])\nreturn ys",
    "return max(a, b, default=0)",
    "return type(frozenset(s) & d.keys()) is set",
    "try: return xs[b]\nfinally: return a",
    "for n in (a, b):\n try: continue\n finally: xs.append(n)\nreturn xs",
    "match Point(a), b:\n case Point(a), 0: pass\n case Point(b), _ if none: pass\nreturn a, b",
    "logging.getLogger('x').debug('%s %s', Point(a), xs.pop(), extra={'n': a})\nreturn xs",
    "return 'x' % a",
    "return '%d' % none",
    "return '%d %s' % (a, Loud(xs)) + '!', xs",
    "return 'a' + '{:d} {x!r}'.format(a, x=Loud(xs)), xs",
    "return '{} {}'.format(a)",
    "n = 1---n: int\nreturn n",
    "t = tuple(xs)\nu = t\nu += (a,)\nxs.pop()\nreturn list(t), list(u), type(u) is tuple",
    "import copy---ys = copy.copy(xs)\nys.pop()\nreturn xs, ys",
    "ys = [x + 1 for x in xs]\nreturn [y + x for x, y in zip(xs[1:], ys)]",
]
REFUSED = [
    "return isinstance(OSError(a, 'x'), FileNotFoundError)",
    "class E(OSError): pass---return len(E(1, 'x', none).args)",
    "NS = {0, 8}---p, q = NS\nreturn p",
    "NAMES = {'x', 'y'}---for p, q in [NAMES]: return p",
    "NAMES = {'x', 'y'}---(p, q), r = NAMES, a\nreturn p",
    "NAMES = {'x', 'y'}---*r, (p, q) = a, b, NAMES\nreturn p",
    "NAMES = {'x', 'y'}---(p, q), *r = NAMES, a\nreturn p",
    "NAMES = {'x', 'y'}---o, (*r, (p, q)) = a, (a, b, NAMES)\nreturn p",
    "NAMES = {'x', 'y'}---return [p for p, *q in [NAMES]]",
    "NAMES = {'x', 'y'}---return 'x' in dict([NAMES])",
    "class R(Point):\n def __eq__(p, q): return p.x == q.x > 9\n---r = R(1)\n"
    "return r in [([r] * a + [R(2)])[0]]",
    "class R(Point): __eq__ = lambda p, q: False---return a",
    "return list(itertools.takewhile(lambda x: s.isdisjoint(x + n for n in (1, 2)), xs))",
    "class R(Point):\n def __eq__(p, q): return {p.x}.issuperset(n for n in (q.x,))\n"
    "---return R(5) in [R(x) for x in xs]",
    "class M:\n def __gt__(p, q): return p[0] < q[0]\n"
    "class R(M, collections.namedtuple('R', 'x')): pass---return a",
    "class R(typing.NamedTuple):\n x: int\n __gt__ = tuple.__lt__---return a",
    "class R(Point): __gt__ = Point.__eq__---return a",
    "import enum\nclass M:\n def __hash__(p): return 0\nclass E(M, enum.Enum): A = 1---return a",
    "import heapq\nclass R(Point):\n def __lt__(p, q): return p.x // 9 < q.x // 9\n"
    "---return heapq.nlargest(2, [R(a), R(b), R(-1)])[0].x",
    "ys = [int] * b\nreturn any(int in set(ys[0:i] + [str]) for i in range(b))",
    "it = iter(xs)\nz = zip(it, it)\nxs.clear()\nxs += [1, 2]\nreturn list(z)",
    "class A(Loud):\n def __bool__(p): return p.xs.pop() > 0\n"
    "---o = A([1, 2])\n(o or 1) or 2\nreturn o.xs",
    "class P(Point):\n def f(p): pass\n---ys = [P(x) for x in xs]\nreturn ys[0].f == ys[0].f",
    "it = iter((a, b))\nreturn [next(it) for _ in range(3)]",
    "p = Point(0)\nq = ([p] * a + [Point(1)])[0]\np.x = 5\nreturn q.x",
    "p = Point(0)\nreturn ([p] * a + [Point(1)])[0] is p",
    "it = iter(())\nreturn any(next(it) for _ in xs)",
    "g = (d[n] for n in (b, a))\ntry: next(g)\nexcept KeyError: return list(g)",
    "it = iter(d)\nd[3] = 0\nreturn sum(it)",
    "x = 0\ntry:\n for x in xs:\n  if d[x]: break\nexcept KeyError: return x + 1",
    "it = (n for n in s)\ns.add(a)\nreturn set(it)",
    "q = collections.deque([a, b])\nfor _ in q: q.pop()",
    "q = collections.deque(xs)\nit = iter(q)\nq.pop()\nreturn list(it)",
    "return any(y for y in (x for x in xs if d[x - 3]))",
    "return next(itertools.takewhile(lambda x: d[x - 3], xs))",
    "return [xs[x] for x in xs if d[x - 3]]",
    "import bisect---return bisect.bisect_left(xs, 5, key=lambda x: d[x - 3])",
    "g = (y for y in map(d.pop, xs))\nxs.clear()\nxs += [1, 2]\nnext(g)\nreturn d",
    "return collections.deque(xs)[:1]",
    "return collections.deque(xs, maxlen=a)",
    "xs.extend(len(xs) for _ in (a, b))\nreturn xs",
    "return any(sum(range(i, 0, -1)) > 3 for i in range(b))",
    "try: xs.extend(d[n] for n in (a, b))\nexcept KeyError: return xs",
    "t = s\nt |= d.keys()\nreturn s",
    "return list({b + 1, a})",
    "it = iter((1, 3, a, b))\ns.isdisjoint(it)\nreturn list(it)",
    "it = iter((1, 3, a, b))\ns.issuperset(it)\nreturn list(it)",
    "it = iter((1, 3, a, b))\ns.intersection(it)\nreturn list(it)",
    "NAMES = {'x', 'y'}---return list(NAMES)",
    "x = 0\nf = lambda: x\nfor x in xs:\n if f(): return 1\nreturn 0",
    "return isinstance(d.values(), collections.abc.Sized)",
    "import heapq---return heapq.nsmallest(1, (xs.pop() for _ in (1, 2)), key=lambda _: len(xs))",
    "return type(iter(xs)) is type(iter(s))",
    "return hasattr(s, 'members')",
    "return xs.content",
    "class R(Point):\n def __lt__(p, q): return p.x > q.x\n __gt__ = __lt__\n"
    "---return sorted([R(x) for x in xs])[0].x",
    "return d.has(a)",
    "return d.get(a, default=0)",
    "return next(iter(xs), default=0)",
    "def g():\n yield 1\n return 5\nit = g()\nnext(it)\ntry: next(it)\n"
    "except StopIteration as end: return end.value",
    "return a in {2.0}",
    "return {a == 2}",
    "return xs == Point(a)",
    "@dataclasses.dataclass\nclass A:\n n: dataclasses.InitVar[int] = 0\n"
    " def __post_init__(self, n): self.n = n\n---return dataclasses.replace(A(b)).n",
    "xs.insert(none, a)",
    "return len('{}'.format([1]))",
    "return '{0.content}'.format(xs)",
    "return [x for x, y in map(reversed, [(a, b)]) if y]",
    "row = [a, b]\nreturn [x for x, y in [row] if not row.reverse()]",
    "return '%c' % a",
    "return 1.5 in xs",
    "tuple(xs)[0] = a",
    "try: d.update([(3, 1), (1, 2, 3)])\nexcept ValueError: return d",
    "ys = [1, 2, 3]\nys[-1:] = (ys.pop() for _ in (1,))\nreturn ys",
    "class R(Point):\n def __lt__(p, q): return 6 // p.x > 6 // q.x\n"
    "---ys = [R(2), R(3), R(1), R(0)]\ntry: ys.sort()\nexcept ZeroDivisionError: return ys[0].x",
    "tuple(xs).append(a)",
    "return tuple(xs) + xs",
    "return '%d' % tuple(xs)",
    "return (2**53 + a - 1) * (1.0 if a > b else float(1)) == 2**53",
    "t = (a, b)\nreturn t is t",
    "import copy---return copy.copy(Point(a))",
    "return Point(a) in {1: Point(a)}.values()",
    "class A: n = 0---p = A()\nif a > b: p.n = 1\ndel p.n",
    "return xs == [4.0, 5.0, 6.0]",
    "xs.extend(xs.clear() for _ in (1,))",
    "s.update(s.clear() or 2 for _ in (1,))",
    "class A:\n def f(p):\n  def g(): p.__n = 5\n  g()\n  return hasattr(p, '_A__n')\n"
    "---return A().f()",
    "ys = [1, 2, 3]\ndel ys[::2]",
    "return max([None] * a)",
    "assert xs.pop()",
    "xs.pop().y: int\nreturn xs",
    "def mark(cls): cls.on = __debug__\n@mark\nclass A: pass---return a",
    "class E(TypeError): pass\ndef check(): raise E---assert check()",
    "UsageError = TypeError---return a",
    "class R(Point):\n def __eq__(p, q): return p.x == q.x > 9\n---r = R(1)\n"
    "return r in [R(x) for x in xs] + [r]",
    "NAMES = {'x', 'y'}---return list(dict.fromkeys(NAMES))",
    "def check(): raise ValueError---assert check()",
    "def refuse(): raise ValueError---assert none, refuse()",
    "return sum((x for x in s if x > 9), True) is True",
    "import bisect---return bisect.bisect_left(d, -a)",
    "return type(xs.append) is type(len)",
    "NAMES = {'x', 'y'}---return (lambda p, q: p)(*NAMES)",
    "NAMES = {'x', 'y'}---p, q = NAMES\nreturn p",
    "NAMES = {'x', 'y'}---return [n for _ in (1,) for n in NAMES]",
    "def g():\n yield a\n yield b\nit = g()\nreturn sum(next(it, 0) for _ in it)",
    "NAMES = {'x', 'y'}---return max(NAMES, key=len)",
    "WARNS = logging.getLogger('x').isEnabledFor(30)---return WARNS",
    "assert (a := b)",
    "class A(Loud):\n def __len__(self): return self.xs.pop()\n---list(A(xs))\nreturn xs",
    "try: assert a > b\nexcept Exception: pass",
    "return __debug__",
    "class A:\n def fast(): return os.getenv('FAST')\nFAST = A.fast()---return FAST",
    "return collections.Counter()[a]",
    "collections.defaultdict(list)",
    "class A:\n def __len__(self): return -1---return not A()",
    "class A:\n @property\n def p(self): yield 1---A().p",
    "class A:\n def __getitem__(self, i): yield 1---A()[0]",
    "FAST = 'FAST' in os.environ---return FAST",
    "from os import getenv\ndef fast(): return getenv('FAST')\nclass A: n = fast()---return A.n",
    "return bool(str(ValueError()))",
    "return bool(f'{a!r:.0}')",
    "f'{xs:d}'",
    "try: xs.pop(b)\nexcept IndexError as error: return error.args",
    "logging.getLogger('x').debug('%s', Loud(xs))",
    "logging.getLogger('x').info('', extra={'name': a})",
    "return logging.getLogger('x').level",
    "return logging.getLogger('x').isEnabledFor(10)",
    "return 'X' in os.environ",
    "def g():\n try: yield a\n finally: xs.pop()\nnext(g())\nreturn xs",
    "P = Point(0)---P.__init__(P.x + 1)",
    "D = collections.defaultdict(int)---return D[len(D)]",
    "class A:\n @property\n @functools.cache\n def p(self): return 1---return A().p",
    "class A:\n @functools.cached_property\n def p(self): return 1---return A().p",
    "class A:\n @functools.cache\n def __bool__(self): return True---return not A()",
    "class A:\n def __del__(self): pass---A()",
    "class A:\n def __getattr__(self, name): return 1---return A().p",
    "class M(type): pass\nclass A(metaclass=M): pass---A()",
    "class A(list): pass\nROW = A()---return xs == ROW",
    "@typing.runtime_checkable\nclass A(typing.Protocol):\n x: int---isinstance(Point(a), A)",
    "@dataclasses.dataclass\nclass A:\n"
    " n: int = dataclasses.field(default_factory=itertools.count().__next__)---return A().n",
    "N = [0, 1]\n@dataclasses.dataclass\nclass A:\n"
    " n: int = dataclasses.field(default_factory=lambda: N.pop())---return A().n",
]


def module_of(program, folder):
    outside, _, body = program.rpartition("---")
    function = f"def run(a, b, none, xs, s, d):\n{textwrap.indent(body, '    ')}\n"
    return imported(f"{HEAD}\n{outside}\n{function}", folder)


@pytest.mark.filterwarnings("ignore:'return' in a 'finally' block")  # some are about that
@pytest.mark.parametrize("program", EQUAL)
def test_a_program_has_the_result_of_cpython(program, tmp_path):
    with module_of(program, tmp_path) as module:
        assert on_paths(module.run, ARGUMENTS) == [in_cpython(module.run, ARGUMENTS)]


def test_a_choice_of_members_has_their_own_text(tmp_path):
    program = (
        "import enum\nclass E(enum.IntEnum):\n A, B = 1, 2\n def __str__(self): return str(1 // 0)"
        "---e = E.A\nif a > b: e = E.B\nstr(e)"
    )
    with module_of(program, tmp_path) as module:
        assert on_paths(module.run, ARGUMENTS, joins=True) == [in_cpython(module.run, ARGUMENTS)]


def test_a_choice_that_differs_from_itself_is_refused(tmp_path):
    program = "NAN = float('nan')---x = None\nif a < b: x = NAN\nreturn x in (NAN,)"
    with module_of(program, tmp_path) as module:
        assert on_paths(module.run, ARGUMENTS, joins=True) is None


@pytest.mark.parametrize("program", REFUSED)
def test_a_program_is_refused(program, tmp_path):
    with module_of(program, tmp_path) as module, suppress(Undecided):
        assert on_paths(module.run, ARGUMENTS) is None


@pytest.mark.parametrize(
    "program",
    [
        "P = Point(2)---p = Point(a)\nreturn p is not P and (not [p] * a if b < 5 else b == 7)",
        "P = Point(0)---if a < 1: return 0\np = Point(a)\nif b < 5: t, m = [p] * a, False\n"
        "else: t, m = p is P, any([b > 6])\nreturn m",
    ],
)
def test_a_record_that_one_branch_lists_hides_no_other_branch(program, tmp_path):
    with module_of(program, tmp_path) as module:
        found = on_paths(module.run, ARGUMENTS, joins=True)
        assert found in (None, [in_cpython(module.run, ARGUMENTS)])


def test_a_choice_of_members_is_in_their_enum(tmp_path):
    program = "import enum\nclass E(enum.Enum): A, B = 1, 2---e = E.A\nif a > b: e = E.B\n"
    with module_of(f"{program}return e in E", tmp_path) as module:
        assert on_paths(module.run, ARGUMENTS, joins=True) == [in_cpython(module.run, ARGUMENTS)]
