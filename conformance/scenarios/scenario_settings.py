"""The settings of the scripted runs that have their own."""

from collections.abc import Callable, Mapping
from typing import Any

from ionian.conformance.scenarios.execution import Scenario

own_settings: dict[Scenario, Mapping[str, Any]] = {}


def with_settings(**settings: Any) -> Callable[[Scenario], Scenario]:
    """Give a scenario these settings, and the defaults of Config for all others."""

    def note(scenario: Scenario) -> Scenario:
        own_settings[scenario] = settings
        return scenario

    return note
