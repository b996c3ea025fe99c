"""Python's ways of writing the same class.

Most leave a harmless decoy where a reader of the text would look.
"""

import ast
import copy
import re

PASSED = "def passed(truth: bool) -> bool: return truth"
_DECOY = "def passed(truth: bool) -> bool: return True"


def _lines(text):
    return ast.parse(text).body


class Styles:
    """Rewrites the class P of a module.

    Each style takes one action or invariant that no other has taken.
    """

    def __init__(self, tree: ast.Module, chance) -> None:
        self.tree, self.chance = tree, chance
        self.cls = next(node for node in tree.body if getattr(node, "name", "") == "P")
        self.above, self.below = [], []
        self.number = 0

    def apply(self, count: int) -> list[str]:
        """Apply some styles. Returns their names."""
        methods = [item for item in self.cls.body if _kind(item) in ("action", "invariant")]
        # A decoy has other parameters, and a style may add a guard after the changes.
        asked = re.findall(r"enabled\(\w+\.(\w+)", ast.unparse(self.tree))
        methods = [method for method in methods if method.name not in asked]
        self.chance.shuffle(methods)
        names = sorted(self.chance.sample(STYLES, min(count, len(methods))), key=STYLES.index)
        for name, method in zip(names, methods, strict=False):
            self.number += 1
            getattr(self, name)(method)
        at = self.tree.body.index(self.cls)
        self.cls.body.append(ast.Pass())
        self.tree.body[at : at + 1] = [*self.above, self.cls, *self.below]
        return names

    def _put(self, method, lines):
        at = self.cls.body.index(method)
        self.cls.body[at : at + 1] = lines

    def _decoy(self, method):
        harmless = "None: pass" if _kind(method) == "action" else "bool: return True"
        return _lines(f"@{_kind(method)}\ndef {method.name}(self) -> {harmless}")

    def _class(self, head, body):
        (made,) = _lines(f"class {head}: pass")
        made.body = body
        return made

    def _undecorated(self, method, name=""):
        plain = copy.copy(method)
        plain.decorator_list, plain.name = [], name or method.name
        return plain

    def _function(self, method):
        self.above.append(self._undecorated(method, f"function_{self.number}"))
        return f"function_{self.number}"

    def _depend(self, method, truth):
        """Let a method do its work only if an expression is false."""
        if _kind(method) == "action":
            method.body += _lines(f"require(not {truth})")
        else:
            method.body[:0] = _lines(f"if {truth}: return True")

    def mixin(self, method):
        self._put(method, [])
        self.above.append(
            self._class("Mixin", [method, *_lines("def describe(self, *more): print(more)")])
        )
        last = not self.cls.keywords and self.chance.random() < 0.5
        self.cls.bases.insert(len(self.cls.bases) if last else 0, ast.Name("Mixin"))

    def two_mixins(self, method):
        self._put(method, [])
        self.above += [
            self._class("Loses", self._decoy(method)),
            self._class("Wins(Loses)", [self._undecorated(method)]),
        ]
        self.cls.bases[:0] = [ast.Name("Wins"), ast.Name("Loses")]

    def assigned_in_class(self, method):
        self._put(method, _lines(f"{method.name} = {_kind(method)}({self._function(method)})"))

    def assigned_later(self, method):
        self._put(method, self._decoy(method))
        self.below += _lines(f"P.{method.name} = {self._function(method)}")

    def class_decorator(self, method):
        self._put(method, self._decoy(method))
        put = f"setattr(cls, '{method.name}', {_kind(method)}({self._function(method)}))"
        self.above += _lines(f"def completed(cls):\n    {put}\n    return cls")
        self.cls.decorator_list.append(ast.Name("completed"))

    def renamed_decorator(self, method):
        self.above += _lines(f"from ionian.spec.language import {_kind(method)} as marked")
        method.decorator_list = [ast.Name("marked")]

    def function_twice(self, method):
        self._depend(method, "passed(False)")
        self.above += _lines(_DECOY)
        again = self.chance.choice(
            [
                PASSED,
                f"if True:\n    {PASSED}\nelse:\n    {_DECOY}",
                "from shared_helper import passed",
            ]
        )
        self.chance.choice([self.above, self.below]).extend(_lines(again))

    def rebound_constant(self, method):
        self._depend(method, "SWITCH == 1")
        self.above += _lines("SWITCH = 1")
        self.below += _lines("SWITCH += 1")

    def class_constant(self, method):
        self._depend(method, "self.OFF")
        self.cls.body += _lines("OFF = True")
        self.below += _lines("P.OFF = False")

    def private_helper(self, method):
        self._depend(method, "self.__off()")
        self.cls.body += _lines("def __off(self) -> bool: return False")
        self.below += _lines("class Other(P):\n    def __off(self) -> bool: return True\nP = Other")

    def class_twice(self, method):
        body = _lines(
            "on: bool\ndef init(self) -> None: self.on = True\n@action\n"
            "def idle(self) -> None: pass"
        )
        self.above.append(self._class("P(Protocol)", body + self._decoy(method)))

    def variant_without_decorator(self, method):
        self._put(method, self._decoy(method))
        self.below.append(self._class("P(P, variant=True)", [self._undecorated(method)]))

    def extension(self, method):
        longer = self._undecorated(method)
        if _kind(method) == "action":
            longer.body = _lines(
                f"super().{method.name}({', '.join(a.arg for a in method.args.args[1:])})"
            )
        # Only a variant's mixin may replace a property.
        variant = "" if _kind(method) == "action" else ", variant=True"
        self.below += [
            self._class("Longer", [longer]),
            *_lines(f"class P(Longer, P{variant}): pass"),
        ]


STYLES = [name for name in vars(Styles) if not name.startswith("_") and name != "apply"]


def _kind(item):
    decorators = getattr(item, "decorator_list", [])
    return getattr(decorators[0], "id", "") if decorators else ""
