"""Optional parts: switches that have no effect at all while they are off.

A plain switch keeps its sorts and rules in every scope, and passes to every subclass. So adding one
to a published spec would break the scopes, subclasses, proofs and saved searches that others have
made. `optional_parts = (Scope(leases=1, time=2),)` names a switch that all these need not know.

Such a scope has the switch, and then the default sizes when that is on. While it is off, scopes may
omit the part's sorts, and refinement mappings its variables. A subclass has the part only with
`optional_parts = Base.optional_parts`. Without that, it must avoid the part's names.
"""

from collections.abc import Mapping

from ionian.language.source import class_text
from ionian.language.values.context import Scope


def parts_of(cls: type) -> dict[str, Scope]:
    """The switches in a class's `optional_parts`, each with the default sizes that it brings."""
    parts = getattr(cls, "optional_parts", ())
    if not isinstance(parts, tuple) or not all(isinstance(p, Scope) and p.sizes for p in parts):
        found = "`optional_parts` must be a tuple of scopes that each begin with a switch"
        place = class_text(cls).place_of("optional_parts")
        raise place.error(f"{found}; write optional_parts = (Scope(leases=1, time=2),)")
    return {next(iter(part.sizes)): part for part in parts}


def not_taken_over(cls: type) -> tuple[str, ...]:
    """The optional parts of the base classes that a class does not list again."""
    listed = parts_of(cls) if "optional_parts" in vars(cls) else {}
    inherited = (name for base in cls.__mro__[1:] for name in parts_of(base))
    return tuple(dict.fromkeys(name for name in inherited if name not in listed))


def sizes_of_parts(cls: type, sizes: Mapping[str, int]) -> dict[str, int]:
    """The default sizes of the parts that `sizes` turns on."""
    on = (part for name, part in parts_of(cls).items() if sizes.get(name))
    return {name: size for part in on for name, size in part.sizes.items()}
