"""The faults of channels: `Lossy`, `Duplicating` and `Reordering` each add an action.

These actions are written in the spec language. CPython runs them and the parser reads them like all
others, so no engine knows about channels.
"""

import ast
import linecache
from collections.abc import Iterator

from ionian.language import ir, values
from ionian.language.introspection.functions import Definition, read_function
from ionian.language.introspection.marks import Mark, generated, is_generated
from ionian.language.source import class_text, module_tree

_ACTIONS = {
    "loss": '''
@action("message {{i}} {where} is lost")
def lose_{name}(self, {parameters}, i: ChannelSlot) -> None:
    """The network loses message i of a channel."""
    require(1 <= i <= len({channel}))
    {channel} = {channel}.part(1, i - 1) + {channel}.part(i + 1, {channel}.last)
''',
    # The guard for a full channel matters: a duplicate that left the scope would hide a deadlock.
    "duplication": '''
@action("message {{i}} {where} is duplicated")
def duplicate_{name}(self, {parameters}, i: ChannelSlot) -> None:
    """The network duplicates message i of a channel that is not full."""
    require(1 <= i <= len({channel}) < len(ChannelSlot) - 2)
    {channel} = {channel}.part(1, i) + {channel}.part(i, {channel}.last)
''',
    "reordering": '''
@action("message {{i}} {where} overtakes all before it")
def reorder_{name}(self, {parameters}, i: ChannelSlot) -> None:
    """Message i of a channel overtakes all before it."""
    require(2 <= i <= len({channel}) and {channel}[i] != {channel}.head)
    {channel} = {channel}.part(i, i) + {channel}.part(1, i - 1) + {channel}.part(i + 1, \
{channel}.last)
''',
}


def add_faults(cls: type, variable: ir.Variable) -> Iterator[Definition]:
    """Give a protocol class one action for each fault of a variable's channels.

    Yields their definitions, for the parser.
    """
    keys = ["sender", "receiver"][-len(variable.keys) :]
    sorts = {key.title(): type_.cls for key, type_ in zip(keys, variable.keys, strict=True)}
    names = {
        **vars(values),
        **sorts,
        "__name__": cls.__module__,
        "action": lambda _: lambda method: method,
    }
    for fault in variable.faults:
        text = _ACTIONS[fault].format(
            name=variable.name,
            parameters=", ".join(f"{key}: {key.title()}" for key in keys),
            channel=f"self.{variable.name}[{', '.join(keys)}]",
            where=f"in {variable.name}[{', '.join(f'{{{key}}}' for key in keys)}]",
        )
        file = f"<{fault} in {variable.name}[{', '.join(keys)}]>"
        linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
        (tree,) = module_tree(file).body
        assert isinstance(tree, ast.FunctionDef)
        exec(compile(text, file, "exec"), names)
        for owner in cls.__mro__:
            if tree.name in vars(owner) and not is_generated(vars(owner)[tree.name]):
                place = class_text(owner).place_of(tree.name)
                raise place.error(
                    f"a fault of `{variable.name}` already has the name `{tree.name}`; "
                    "choose another name"
                )
        setattr(cls, tree.name, generated(names[tree.name]))
        definition = read_function(names[tree.name], tree.name)
        definition.owner, definition.mark = cls, Mark("action")
        yield definition
