"""Derives from a core's `Config` the values of each option for which the core is proved.

A bool may be true or false, and an integer may be anything from its declared minimum on. These
*shapes* come from the fields' defaults and declared values (`impl/options.py`), so a new option
needs no edit of a proof. They are not trusted: the obligation `config` shows that `Config` accepts
no value outside of them, unless the scope excludes that Config.
"""

from ionian.impl.options import options_of
from ionian.model_check.prove_code.proving.scope import shape_of_a_float
from ionian.model_check.prove_code.shapes import FLAG, AtLeast, Shape, Table
from ionian.type_hints import field_types


def declared_shapes(config: type) -> Table:
    """The values that each field declares. An option that declares none is left out."""
    shapes: dict[str, Shape] = {}
    floats = [name for name, declared in field_types(config).items() if declared is float]
    for name, option in options_of(config).items():
        if isinstance(option.default, bool):
            shapes[name] = FLAG
        elif name in floats and type(option.default) in (int, float):
            shapes[name] = shape_of_a_float(option.default, option.is_share)
        elif option.least is not None:
            shapes[name] = AtLeast(option.least)
    return shapes


def shares_of(config: type) -> list[str]:
    """The options that are declared to be in [0, 1)."""
    return [name for name, option in options_of(config).items() if option.is_share]


def digest_of(options: Table) -> str:
    """The shapes as a string, so that a change of one invalidates the cached proofs.

    For the cache. A default factory may decide on a shape, although no obligation calls it.
    """
    return repr({name: (type(shape), vars(shape)) for name, shape in options.items()})
