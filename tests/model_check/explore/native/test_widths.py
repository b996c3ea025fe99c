"""What the native engine keeps in few bits is refused where it does not fit, never cut off."""

from collections.abc import Callable
from types import ModuleType

import pytest

from ionian import check, simulate
from ionian.model_check.explore.common.contract import Options
from ionian.spec.language import Scope, ScopeError
from tests.search_modes import explore

WIDE = '''
from ionian.spec.language import Map, Ordered, Protocol, Sort, action


class A(Ordered):
    """Many."""


class Wide(Protocol):
    """A state with as many steps as there are choices of four elements."""

    x: A

    def init(self) -> None:
        """Zero."""
        self.x = A(0)

    @action
    def choose(self, a: A, b: A, c: A, d: A) -> None:
        """Any of them."""
        self.x = d
'''


def test_more_steps_than_a_position_can_number_are_refused(
    load_spec: Callable[[str], ModuleType],
) -> None:
    module = load_spec(WIDE)
    assert explore(module.Wide(Scope(a=4)), Options()).distinct_states == 4
    with pytest.raises(ScopeError, match="more than 65,535 enabled steps"):
        explore(module.Wide(Scope(a=17)), Options())


def test_the_interpreter_answers_if_a_value_does_not_fit(
    load_spec: Callable[[str], ModuleType],
) -> None:
    text = WIDE.replace("Sort, ", "Channels, ").replace(
        "    x: A\n", "    x: A\n    net: Channels[A, A]\n"
    )
    protocol = load_spec(text).Wide(Scope(a=2, channel_slot=64))
    for result in (check(protocol), simulate(protocol, walks=1)):
        assert (result.engine, result.distinct_states) == ("interpreter", 2)
        assert "needs 71 bits, a word has 63; using the interpreter" in result.warnings[0]
