"""Writes the body of an action of `idiom_specs.SPEC` from random idioms.

All forms draw on a few names, so they hide and share one another's values. `each` and `key` are
also the names that the rewrites bind. A variable gets only copies of other variables, because a
state holds values, and not shared objects.
"""

import re
from textwrap import indent

# A word in capitals expands to one of its forms. K and A are the names that a form binds to a node
# and a term. They are valid between « and ».
LEAVES = {
    "NODE": ["n"],
    "TERM": ["t", "u", "self.t", "self.x[NODE]", "self.rows[NODE][NODE]", "Term(1)"],
    "TEST": ["NODE in SET", "TERM > 0", "TERM == TERM", "NODE != n", "f"],
    "SET": ["s", "r", "self.some", "self.sets[NODE][n]"],
    "LOG": ["self.log", "q"],
    "MAP": ["self.x", "self.y", "self.rows[NODE]"],
    "NUMBER": ["c", "1", "len(SET)"],
    "LOCAL": ["s", "r"],
    "STORED": ["self.some", "self.sets[NODE][n]"],
    "TARGET": ["t", "u", "self.t", "self.x[NODE]", "self.y[NODE]"],
    "BEST": ["min", "max"],
    "EVERY": ["all", "any"],
    "ORDER": ["<", "<=", ">", ">="],
    "CHANGE": ["add(NODE)", "discard(NODE)", "update(SET)"],
    "PASS": [
        "c += NUMBER",
        "c = c + 1",
        "f = True",
        "f = False",
        "t = BEST(t, TERM)",
        "LOCAL.add(NODE)",
        "LOCAL |= SET",
        "STORED.CHANGE",
        "self.terms.add(TERM)",
    ],
    "LINE": [
        "TARGET = TERM",
        "TARGET = TARGET = TERM",
        "TARGET, TARGET = TERM, TERM",
        "self.rows[NODE][NODE] = TERM",
        "f = TEST",
        "c = NUMBER",
        "LOCAL = SET",
        "q = LOG",
        "LOCAL.CHANGE",
        "STORED.CHANGE",
        "STORED = set(SET)",
        "self.some.clear()",
        "self.log.clear()",
        "self.y = MAP.copy()",
        "self.rows[NODE] = dict(MAP)",
        "self.x = {**MAP, NODE: TERM}",
        "self.y = dict.fromkeys(Node, TERM)",
        "self.log = [*LOG[-1:], TERM]",
        "self.log.pop()",
        "t = self.log.pop(0)",
        "u = self.log.pop()",
        "t, *q = LOG",
        "if not self.log: self.log.extend(LOG)",
    ],
}
FORMS = {
    "TERM": [
        "(self.maybe or TERM)",
        "MAP.get(NODE)",
        "MAP.get(NODE, 0)",
        "BEST(TERM, *MAP.values())",
        "BEST([TERM] + [«TERM» for K in SET])",
        "self.higher(TERM)",
        "Stamp(TERM).key[0]",
    ],
    "TEST": [
        "NUMBER ORDER NUMBER / 2",
        "Stamp(TERM).beats(Stamp(TERM))",
        "EVERY(«TERM» ORDER b for A, b in zip(LOG, LOG))",
        "EVERY(«TERM» ORDER b for A, b in combinations(LOG, 2))",
        "EVERY(self.x[K] == self.x[b] for K, b in combinations(SET, 2))",
        "EVERY(«TEST» for K, b in permutations(SET, 2))",
        "EVERY(map(lambda A: «TEST», LOG))",
    ],
    "SET": [
        "SET.copy()",
        "copy.deepcopy(SET)",
        "{NODE, *SET}",
        "set(filter(lambda K: «TEST», SET))",
        "set().union(*(«SET» for K in SET))",
        "(SET if TEST else SET)",
        "self.sets[NODE].get(n)",
        "self.others()",
    ],
    "LOG": ["list(LOG)", "LOG.copy()", "LOG[-1:]"],
    "NUMBER": [
        "LOG.count(TERM)",
        "list(MAP.values()).count(TERM)",
        "[«TERM» for K in SET].count(TERM)",
        "abs(NUMBER - NUMBER)",
        "len(list(map(lambda K: «TERM», SET)))",
        "sum(i for i, A in enumerate(LOG, 1) if «TEST»)",
        "sum(«TEST» for K, A in itertools.product(SET, LOG))",
        "self.size",
    ],
    "PASS": [
        "PASS\nPASS",
        "if TEST:\n PASS",
        "if TEST:\n PASS\nelse:\n PASS",
        "if TEST: continue\nPASS",
        "for A in LOG:\n «PASS»",
    ],
    "LINE": [
        "if TEST:\n LINE\n LINE",
        "if TEST:\n LINE\nelif (t := TERM) > 0 and TEST:\n LINE",
        "match TERM:\n case 0 | 2 if TEST:\n  LINE\n case 1: return\n case _:\n  LINE",
        "for K in list(SET):\n «PASS»",
        "for K in Node:\n «PASS»",
        "for A in LOG:\n «PASS»",
        "for A in LOG:\n if A ORDER t: t = A",
        "for K in SET: self.rows[K][n] = «TERM»",
        "got = []\nfor K in SET:\n if «TEST»: got.append(«TERM»)\nc = len(got)",
        "self.y = {}\nfor K in Node: self.y[K] = «TERM»",
        "g = lambda K: «TERM»\nLINE\nTARGET = g(NODE)",
        "def h(A: Term) -> bool: return «TEST»\nLINE\nf = h(TERM)",
        "SHARING\nLOCAL.CHANGE",
        "SHARING\nSTORED.CHANGE",
    ],
}
LEAVES["SHARING"] = [
    "LOCAL = SET",
    "s = r = SET",
    "s, r = SET, SET",
    "s = set(SET); STORED = s",
    "s = set(SET); self.some, t = s, TERM",
    "s = set(SET); self.some = s if TEST else set()",
    "def same(v: set[Node]) -> set[Node]: return v\nLOCAL = same(SET)",
    "row = self.sets[n].copy(); s = row[n]",
    "s = r",
    "row = {k: SET for k in Node}; s = row[n]",
    "s = Stamp(t, u, SET).nodes",
]
START = """t, u, c, f = self.t, self.x[n], 0, n in self.some
s = {n}
r = self.some.copy()
q = self.log.copy()
"""
END = """
self.pair[n], self.flag, self.i = (t, u), f, c % 3
self.one, self.two, self.kept = set(s), set(r), list(q)
"""
WORD = re.compile(r"«|»|\b[A-Z]+\b")


def expanded(chance, form, depth, names):
    bound = {"K": chance.choice(["k", "k", "key", "each", "n"]), "A": chance.choice("aaeu")}
    inner = {
        kind: names[kind] + [bound[word]] * 3 * (word in WORD.findall(form))
        for kind, word in (("NODE", "K"), ("TERM", "A"))
    }

    def filled(match):
        word, before = match[0], form[: match.start()]
        if word not in LEAVES:
            return bound.get(word, "")
        known = inner if before.count("«") > before.count("»") else names
        is_deep = depth > 0 and word in FORMS and chance.random() < 0.55
        chosen = chance.choice(FORMS[word] if is_deep else LEAVES[word] + known.get(word, []))
        margin = re.match(" *", before.rpartition("\n")[2])[0]
        return indent(expanded(chance, chosen, depth - 1, known), margin).lstrip()

    return WORD.sub(filled, form)


def random_body(chance):
    """Some statements, and then the stores that make each local name visible in the state."""
    lines = "\n".join(["LINE"] * chance.randint(1, 3))
    return START + expanded(chance, lines, chance.randint(2, 3), {"NODE": [], "TERM": []}) + END
