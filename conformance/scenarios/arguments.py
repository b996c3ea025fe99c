"""The ways to set up a core that the runs have not tried, apart from the options of its Config.

The arguments come from the signatures, so a new one counts as not covered until runs vary it. An
argument is varied if it has had two values, and has differed from each of the others: while two
lists of nodes are equal, code may confuse them.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from functools import cache
from importlib import import_module
from inspect import isclass
from itertools import combinations

from ionian.impl.options import options_of
from ionian.impl.simulation.cluster import CONFIGS
from ionian.type_hints import signature_of

VARIED_BY_HOSTS = {
    "Raft": ("config", "storage", "random", "tracer", "clock", "applied"),
    "Node": ("config", "random", "storage", "applied", "clock"),
    "Proposer": ("config", "random", "state"),
    "Acceptor": ("config", "state"),
    "Learner": ("config",),
}
"""The arguments of constructors that the short test varies, including their defaults.

Only a patch of the core could observe these during a run. So a test does that, and compares.
"""
_VALUE = "an argument's value: "
_DIFFER = "different arguments: "
"""Both are counted in `Outcome.covered`."""


def constructors_of(package: str) -> list[type]:
    """The public classes of a core that take messages, and its storage."""
    core = import_module(package)
    classes = [found for name in core.__all__ if isclass(found := getattr(core, name, None))]
    return [cls for cls in classes if hasattr(cls, "step") or cls.__name__ == "MemoryStorage"]


def arguments_in(protocol: str, configs: Iterable[object]) -> set[str]:
    """What a run counts for the Configs of its nodes."""
    names = _besides_options(CONFIGS[protocol]) if protocol in CONFIGS else []
    found: set[str] = set()
    for config in configs:
        values = {name: getattr(config, name, None) for name in names}
        found |= {f"{_VALUE}{name}={value!r}" for name, value in values.items()}
        found |= {f"{_DIFFER}{a} {b}" for a, b in combinations(names, 2) if values[a] != values[b]}
    return found


def argument_gaps(protocol: str, package: str, covered: Counter[str]) -> Iterator[str]:
    """What these runs have not covered, in words."""
    values = Counter(key.partition("=")[0] for key in covered if key.startswith(_VALUE))
    if not values:  # no node has started, or it is a user's Raft
        return
    names = _besides_options(CONFIGS[protocol])
    yield from (f"other values of {name}" for name in names if values[_VALUE + name] < 2)
    for position, name in enumerate(names):
        if equal := [a for a in names[:position] if not covered[f"{_DIFFER}{a} {name}"]]:
            yield f"{name} other than the {equal[0]}"
    for cls in constructors_of(package):
        for name in signature_of(cls).parameters:
            if name not in VARIED_BY_HOSTS.get(cls.__name__, ()):
                yield f"the argument {name} of {cls.__name__}"


@cache
def _besides_options(config: type) -> list[str]:
    return [name for name in signature_of(config).parameters if name not in options_of(config)]
