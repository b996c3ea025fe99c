"""pytest rewrites each `assert` of this file, also those of its spec."""

import pytest

from ionian import Ordered, Protocol, Scope, SpecError, action, check, invariant, require


class Count(Ordered): ...


def is_small(count: Count) -> bool:
    assert count < 4, "far too large"
    return count < 3


class Counter(Protocol):
    count: Count

    def init(self) -> None:
        self.count = Count(0)

    @action
    def advance(self) -> None:
        assert all(c != 2 for c in Count if c == self.count)
        require(is_small(self.count))
        self.count += 1

    @invariant
    def small(self) -> bool:
        return is_small(self.count)


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_its_assertions_are_checked(engine):
    assert check(Counter(Scope(count=2)), engine=engine, deadlock=False)
    with pytest.raises(SpecError, match=r"test_spec_in_a_test_file.py:\d+.*c != 2"):
        check(Counter(Scope(count=3)), engine=engine, deadlock=False)
