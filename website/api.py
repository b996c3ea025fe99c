"""The page with the signature and the docstring of each public name."""

import inspect
from types import ModuleType

import ionian
from ionian import objects
from ionian.spec import language

_INTRODUCTION = """# Signatures and docstrings

This page has what `help(NAME)` prints for the classes and functions that `ionian` and
`ionian.objects` export. [The Python API](python-api.md) shows how they work together.
The cores of [Raft](raft-core.md), [Paxos](paxos-core.md) and [Multi-Paxos](multi-paxos-core.md)
have their own pages.
"""


def page() -> str:
    """The page as Markdown, with directives for Sphinx's autodoc."""
    homes = ionian._modules()
    of_replicas = [name for name, home in homes.items() if home.startswith("ionian.service.")]
    return "\n".join(
        [
            _INTRODUCTION,
            _section("Checks and proofs", ionian, [n for n in homes if n not in of_replicas]),
            _section("The spec language", ionian, language.__all__),
            _section("Replicas and clients", ionian, of_replicas),
            _section("Built-in objects", objects, objects.__all__),
        ]
    )


def _section(title: str, module: ModuleType, names: list[str]) -> str:
    directives = []
    for name in sorted(names, key=str.lower):
        value = getattr(module, name)
        if inspect.isclass(value):
            directives.append(f".. autoclass:: {module.__name__}.{name}\n   :members:\n")
        elif inspect.isfunction(value):
            directives.append(f".. autofunction:: {module.__name__}.{name}\n")
    return f"## {title}\n\n```{{eval-rst}}\n" + "\n".join(directives) + "```\n"
