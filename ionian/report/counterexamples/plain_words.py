"""The names and values of a spec, as the pages write them."""


def words(name: str) -> str:
    """A name in the spec as words."""
    return name.replace("_", " ")


def plain(value: str) -> str:
    """A value for people."""
    return {"None": "none", "{}": "none", "[]": "none", "True": "yes", "False": "no"}.get(
        value, value
    )
