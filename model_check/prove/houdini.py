"""The former place of the first stage of `ionian.model_check.infer`."""

from importlib import import_module

_PLACES = {
    "suggest": "ionian.former.suggestion",
    "Suggestion": "ionian.former.suggestion",
    "Houdini": "ionian.model_check.infer.candidates.houdini",
    "explore": "ionian.model_check.infer.candidates.sifting",
    "with_templates": "ionian.model_check.infer.candidates.sifting",
}


def __getattr__(name: str) -> object:
    """A name that earlier releases had here. It lies in a higher layer, so it is looked up late."""
    if name not in _PLACES:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module(_PLACES[name]), name)
