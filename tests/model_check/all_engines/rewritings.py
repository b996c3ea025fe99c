"""Other ways to write a random spec. None of them may change a verdict.

Each changes a module in place, and returns the new names that it has given.
"""

import ast

from awkward_names import rename


def protocols_in(tree):
    return [node for node in tree.body if getattr(node, "name", "") in ("Base", "P")]


def _methods(cls):
    return [item for item in cls.body if isinstance(item, ast.FunctionDef)]


def _lines(text):
    return ast.parse(text).body


def renamed(tree, chance):
    """Give sorts, variables, methods and locals awkward names."""
    return rename(tree, chance, chance.choice([0.3, 1]))


def in_mixins(tree, chance):
    """Move the first methods of each protocol into mixins. The order of the actions stays."""
    called = {node.attr for node in ast.walk(tree) if isinstance(node, ast.Attribute)}
    for cls in protocols_in(tree):
        methods = _methods(cls)
        # In a mixin, a method that nothing calls is not a part of the spec, nor are its rules.
        idle = [m for m in methods if not m.decorator_list and m.name not in {*called, "init"}]
        ends = sorted(chance.randint(1, len(methods)) for _ in range(chance.randint(1, 3)))
        for start, end in zip([0, *ends], ends, strict=False):
            (mixin,) = _lines(f"class {cls.name}Part{len(cls.bases)}: pass")
            mixin.body += [method for method in methods[start:end] if method not in idle]
            tree.body.insert(tree.body.index(cls), mixin)
            cls.bases.insert(0, ast.Name(mixin.name))
        moved = [method for method in methods[: ends[-1]] if method not in idle]
        cls.body = [item for item in cls.body if item not in moved] + [ast.Pass()]
    return {}


_PARTS = (
    "@invariant\ndef extra_safe(self) -> bool: return not self.extra or not self.used",
    "@invariant\ndef extra_all(self) -> bool: return all(not self.extra or False for q in Node)",
    "@action_property\ndef extra_step(self, after: P) -> bool: return not self.extra or after.used",
    "@witness\ndef extra_seen(self) -> bool: return self.extra and self.used",
    "@eventually\ndef extra_done(self) -> bool: return not self.extra or self.used",
    "@leads_to\ndef extra_next(self) -> tuple[bool, bool]: return self.extra and self.used, False",
    "@column\ndef extra_cell(self, q: Node) -> str: return str(self.used)",
)
_GUARDS = ("self.extra", "self.extra and not self.used", "self.has_extra()")
_IN_ACTIONS = ("if self.extra: self.used = True", "require(not self.extra or self.used)")


def with_a_switch(tree, chance):
    """Add a part that is off: a variable, an action, properties, and lines in other actions."""
    cls, *others = protocols_in(tree)
    for method in _methods(cls):
        marks = list(map(ast.unparse, method.decorator_list))
        if method.name == "init":
            method.body += _lines("self.used = False")
        elif marks == ["action"] and chance.random() < 0.5:
            method.body += _lines(chance.choice(_IN_ACTIONS))
            method.decorator_list = [ast.parse('action("used: {self.used}")', mode="eval").body]
    guard = chance.choice(_GUARDS)
    cls.body += _lines(
        f"extra: Switch\nused: bool\n@action\ndef use(self):\n require({guard})\n self.used = True"
    )
    if "has_extra" in guard:
        cls.body += _lines("def has_extra(self) -> bool: return self.extra")
    for part in chance.sample(_PARTS, chance.randint(0, len(_PARTS))):
        cls.body += _lines(part)
    for call in (
        node for other in others for node in ast.walk(other) if isinstance(node, ast.Call)
    ):
        if ast.unparse(call.func) == "Base.state_of":
            call.keywords.append(ast.keyword("used", ast.parse("self.used", mode="eval").body))
    return {}


def _actions(cls):
    return [m for m in _methods(cls) if list(map(ast.unparse, m.decorator_list)) == ["action"]]


def _add_sort(tree):
    """The scope gives this sort one element, so each sum exceeds it."""
    tree.body.insert(tree.body.index(protocols_in(tree)[0]), *_lines("class Extra(Ordered): pass"))


def with_history(tree, chance):
    """Add a counter that does not fit after any step, and perhaps not even at the start."""
    _add_sort(tree)
    *bases, cls = protocols_in(tree)
    if not any(method.name == "init" for method in _methods(cls)):
        given = next(method.args for method in _methods(bases[0]) if method.name == "init")
        names = ", ".join(argument.arg for argument in given.args[1:])
        cls.body += _lines(f"def init({ast.unparse(given)}): super().init({names})")
    cls.body += _lines("extra: History[Extra]")
    init = next(method for method in _methods(cls) if method.name == "init")
    init.body += _lines(f"self.extra = Extra(0){chance.choice(['', '', ' + 1'])}")
    for method in _actions(cls):
        method.body += _lines("self.extra += 1")
    return {}


def with_a_witness(tree, chance):
    """Add such a counter, and a witness that keeps a search from ignoring it."""
    with_history(tree, chance)
    seen = "@witness\ndef extra_seen(self) -> bool: return self.extra + 1 > self.extra"
    protocols_in(tree)[-1].body += _lines(seen)
    return {}


def with_locals(tree, chance):
    """Name each sum before it is stored, and one more that nothing uses."""
    _add_sort(tree)
    for method in _actions(protocols_in(tree)[-1]):
        for number, line in enumerate(list(method.body)):
            match line:
                case ast.Assign(
                    value=ast.BinOp(op=ast.Add()) | ast.Call(ast.Attribute(_, "append"))
                ):
                    if "Seq.empty" not in (value := ast.unparse(line.value)):
                        method.body.insert(
                            method.body.index(line), *_lines(f"sum{number} = {value}")
                        )
                        line.value = ast.Name(f"sum{number}")
        method.body += _lines("unused_sum = Extra(0) + 1")
    return {}


ADDITIONS = {
    "history": with_history,
    "witness": with_a_witness,
    "locals": with_locals,
    "idle bound": lambda tree, chance: {},  # the command gets it
}
"""These may change the number of states and the caveats."""
REWRITINGS = {"mixins": in_mixins, "switch": with_a_switch, "names": renamed}
