"""What users import: one package, and one clear message where a package of theirs hides a part of
it.
"""

import pytest

import ionian
import ionian.spec.language


def test_every_public_name_is_there() -> None:
    assert set(ionian.spec.language.__all__) < set(ionian.__all__)
    assert all(getattr(ionian, name) is not None for name in ionian.__all__)


def test_an_unknown_name_is_an_attribute_error() -> None:
    with pytest.raises(AttributeError, match="ionian has no `chekc`"):
        _ = ionian.chekc
