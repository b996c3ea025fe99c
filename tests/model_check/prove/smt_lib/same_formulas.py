"""Compares a parsed script with Z3's own formulas. It shares no code with the export."""

import z3


class Renaming:
    """A one-to-one map between the symbols and sorts of two sets of formulas."""

    def __init__(self):
        self.forth = {}
        self.back = {}
        self.equal = set()

    def _pair(self, ours, theirs):
        there = self.forth.setdefault(ours.get_id(), theirs.get_id())
        here = self.back.setdefault(theirs.get_id(), ours.get_id())
        return there == theirs.get_id() and here == ours.get_id()

    def same_sort(self, a, b):
        if a.kind() != b.kind():
            return False
        if a.kind() == z3.Z3_DATATYPE_SORT:
            members = [[s.constructor(i) for i in range(s.num_constructors())] for s in (a, b)]
            return len(members[0]) == len(members[1]) and all(map(self._pair, *members))
        return self._pair(a, b)

    def same(self, a, b):
        if (a.get_id(), b.get_id()) not in self.equal and not self._same(a, b):
            return False
        self.equal.add((a.get_id(), b.get_id()))
        return True

    def _same(self, a, b):
        if z3.is_app(a) and a.decl().kind() in (z3.Z3_OP_AND, z3.Z3_OP_OR, z3.Z3_OP_ADD):
            if a.num_args() == 1:  # SMT-LIB cannot say this
                return self.same(a.arg(0), b)
            if a.num_args() == 0:
                return z3.simplify(a).sexpr() == b.sexpr()
        if z3.is_int_value(a) or z3.is_rational_value(a):
            return a.sexpr() == z3.simplify(b).sexpr()
        if z3.is_quantifier(a) and z3.is_quantifier(b):
            sorts = [[q.var_sort(i) for i in range(q.num_vars())] for q in (a, b)]
            return (
                (a.is_forall(), a.num_vars()) == (b.is_forall(), b.num_vars())
                and all(map(self.same_sort, *sorts))
                and self.same(a.body(), b.body())
            )
        if z3.is_var(a) and z3.is_var(b):
            return z3.get_var_index(a) == z3.get_var_index(b)
        if not (z3.is_app(a) and z3.is_app(b)):
            return False
        is_declared = a.decl().kind() in (z3.Z3_OP_UNINTERPRETED, z3.Z3_OP_DT_CONSTRUCTOR)
        return (
            (a.decl().kind(), a.num_args()) == (b.decl().kind(), b.num_args())
            and self.same_sort(a.sort(), b.sort())
            and (not is_declared or self._pair(a.decl(), b.decl()))
            and all(map(self.same, a.children(), b.children()))
        )


def asserts_exactly(text, formulas):
    """Whether a script asserts these formulas in this order, under other names."""
    parsed = z3.parse_smt2_string(text, ctx=z3.Context())
    return len(parsed) == len(formulas) and all(map(Renaming().same, formulas, parsed))


def answer_of_z3(text):
    solver = z3.Solver(ctx=z3.Context())
    solver.set("rlimit", 100_000_000)
    solver.from_string(text)
    return str(solver.check())
