"""What users import: one package, and one clear message where a package of theirs hides a part of
it.
"""

import inspect

import pytest

import ionian
import ionian.spec.language


def test_every_public_name_is_there() -> None:
    assert set(ionian.spec.language.__all__) < set(ionian.__all__)
    assert all(getattr(ionian, name) is not None for name in ionian.__all__)


def test_an_unknown_name_is_an_attribute_error() -> None:
    with pytest.raises(AttributeError, match="ionian has no `chekc`"):
        _ = ionian.chekc


def test_the_signature_of_each_public_name_can_be_read():
    """Python evaluates the annotations for that, so they may not need a type checker's imports."""
    public = [getattr(ionian, name) for name in ionian.__all__]
    methods = [m for each in public for _, m in inspect.getmembers_static(each, inspect.isfunction)]
    functions = [*filter(inspect.isfunction, public), *methods]
    signatures = {each: inspect.signature(each) for each in functions}
    assert "variant" in signatures[ionian.prove_impl].parameters
