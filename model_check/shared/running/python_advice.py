"""Rewrites the options in a check's advice as arguments, for a caller in Python."""

import re
from collections.abc import Iterator
from contextlib import contextmanager

from ionian.model_check.shared.running.trace import scope_option
from ionian.spec.language import IonianError, Protocol, Scope

_FLAGS = ("symmetry", "eager", "cover", "boxes", "diagrams", "certify", "deadlock", "walks")
_KEYWORDS = ("max_depth", "max_memory", "max_time", "workers", "unfair", "save")
_ARGUMENTS = {
    **{f"--{name}": f"{name}=True" for name in _FLAGS},
    **{f"--no-{name}": f"{name}=False" for name in (*_FLAGS, "rounds")},
    **{f"--{name.replace('_', '-')}": f"`{name}`" for name in _KEYWORDS},
    "--constraint": "`constraints`",
    "--engine interpreter": 'engine="interpreter"',
    "--from": "`start`",
    "--full": "result.properties",
    "--no-recovery": "recovery=False",
    "--on ray": 'on="ray"',
    "--property": "`properties`",
    "--property NAME": 'properties=("NAME",)',
    "--property deadlock": 'properties=("deadlock",)',
    "--resume": "save=Save(folder, resume=True)",
    "--save DIR": "save=Save(folder)",
    "--stats": "the command's --stats",
}
_COMMAND = r"\bionian [a-z][^`;)\n]*"


def in_python(advice: str, protocol: Protocol) -> str:
    """`--no-eager` becomes `eager=False`, and sizes become a `Scope`. Whole commands stay."""
    names = (*type(protocol).scope_names(), *protocol.scope.sizes, *dict(protocol.ir.switches))
    sizes = {scope_option(name, protocol): name for name in names}
    arguments = {option: f"the scope's `{name}`" for option, name in sizes.items()} | _ARGUMENTS
    option = "|".join(sorted(arguments, key=len, reverse=True))

    def rewritten(found: re.Match[str]) -> str:
        given = re.findall(r"(\S+) (\d+)", found["sizes"] or "")
        if given and all(option in sizes for option, _ in given):
            # Unlike a command, a Scope takes no missing size from the default one.
            whole = {**protocol.scope.sizes, **{sizes[option]: int(size) for option, size in given}}
            return repr(Scope(**whole))
        return arguments.get(found[0], found[0])

    size = r"--[\w-]+ \d+"
    return re.sub(rf"{_COMMAND}|(?P<sizes>{size}( {size})*)|({option})(?![\w-])", rewritten, advice)


@contextmanager
def with_python_notes(protocol: Protocol) -> Iterator[None]:
    """Repeat an error's advice in a note, which a traceback shows and a command does not."""
    try:
        yield
    except IonianError as error:
        if (message := in_python(str(error), protocol)) != str(error):
            error.add_note(f"In Python: {message}")
        raise
