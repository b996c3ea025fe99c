"""In the corners of Python, the engine has the result of CPython or refuses the program."""

from __future__ import annotations

import textwrap
from contextlib import suppress

import pytest

from ionian.model_check.symbolic.values.signals import Undecided
from tests.model_check.symbolic.programs import Maybe, imported, in_cpython, on_paths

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
    "return [f() for f in [lambda: n for n in (a, b)]]",
    "return [list(g) for g in [(n for _ in (0,)) for n in (a, b)]]",
    "(x for x in none)",
    "(x for x in Loud(xs))\nreturn xs",
    "f'{Loud(xs)}'\nstr([Point(Loud(xs))])\nreturn xs",
    "f'{none:d}'",
    "NAMES = {'x', 'y'}---return dict.fromkeys(NAMES, a)['y']",
    "class E(TypeError): pass---try: raise E\nfinally: return a",
    "NAMES = {'x', 'y'}---return sorted(NAMES), max(NAMES), len(set(NAMES))",
    "e = {a: 0, b: 0}\ndel e[a]\ne[a] = 1\nreturn list(e)",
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
    "it = iter((a, b))\nreturn [next(it) for _ in range(3)]",
    "it = iter(())\nreturn any(next(it) for _ in xs)",
    "g = (d[n] for n in (b, a))\ntry: next(g)\nexcept KeyError: return list(g)",
    "it = iter(d)\nd[3] = 0\nreturn sum(it)",
    "it = (n for n in s)\ns.add(a)\nreturn set(it)",
    "q = collections.deque([a, b])\nfor _ in q: q.pop()",
    "q = collections.deque(xs)\nit = iter(q)\nq.pop()\nreturn list(it)",
    "return collections.deque(xs)[:1]",
    "return collections.deque(xs, maxlen=a)",
    "xs.extend(len(xs) for _ in (a, b))\nreturn xs",
    "try: xs.extend(d[n] for n in (a, b))\nexcept KeyError: return xs",
    "t = s\nt |= d.keys()\nreturn s",
    "return list({b + 1, a})",
    "NAMES = {'x', 'y'}---return list(NAMES)",
    "x = 0\nf = lambda: x\nfor x in xs:\n if f(): return 1\nreturn 0",
    "return isinstance(d.values(), collections.abc.Sized)",
    "return type(iter(xs)) is type(iter(s))",
    "return hasattr(s, 'members')",
    "return xs.content",
    "return d.has(a)",
    "return d.get(a, default=0)",
    "return next(iter(xs), default=0)",
    "return a in {2.0}",
    "return {a == 2}",
    "return xs == Point(a)",
    "xs.insert(none, a)",
    "return len('{}'.format([1]))",
    "return '{0.content}'.format(xs)",
    "return '%c' % a",
    "return 1.5 in xs",
    "tuple(xs)[0] = a",
    "tuple(xs).append(a)",
    "return tuple(xs) + xs",
    "return '%d' % tuple(xs)",
    "t = (a, b)\nreturn t is t",
    "import copy---return copy.copy(Point(a))",
    "return Point(a) in {1: Point(a)}.values()",
    "return xs == [4.0, 5.0, 6.0]",
    "xs.extend(xs.clear() for _ in (1,))",
    "s.update(s.clear() or 2 for _ in (1,))",
    "ys = [1, 2, 3]\ndel ys[::2]",
    "return max([None] * a)",
    "assert xs.pop()",
    "def mark(cls): cls.on = __debug__\n@mark\nclass A: pass---return a",
    "class E(TypeError): pass\ndef check(): raise E---assert check()",
    "UsageError = TypeError---return a",
    "NAMES = {'x', 'y'}---return list(dict.fromkeys(NAMES))",
    "def check(): raise ValueError---assert check()",
    "def refuse(): raise ValueError---assert none, refuse()",
    "NAMES = {'x', 'y'}---return (lambda p, q: p)(*NAMES)",
    "NAMES = {'x', 'y'}---p, q = NAMES\nreturn p",
    "NAMES = {'x', 'y'}---return [n for _ in (1,) for n in NAMES]",
    "NAMES = {'x', 'y'}---return max(NAMES, key=len)",
    "WARNS = logging.getLogger('x').isEnabledFor(30)---return WARNS",
    "assert (a := b)",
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


@pytest.mark.parametrize("program", EQUAL)
def test_a_program_has_the_result_of_cpython(program, tmp_path):
    with module_of(program, tmp_path) as module:
        assert on_paths(module.run, ARGUMENTS) == [in_cpython(module.run, ARGUMENTS)]


@pytest.mark.parametrize("program", REFUSED)
def test_a_program_is_refused(program, tmp_path):
    with module_of(program, tmp_path) as module, suppress(Undecided):
        assert on_paths(module.run, ARGUMENTS) is None
