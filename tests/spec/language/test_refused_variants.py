"""What a variant cannot drop, each with its whole message. `«` marks the place."""

import pytest

from tests.spec.language.refusals import ABSTRACT, DECLARATIONS, refusal

VARIANT = "class Less(Abstract, variant=True):\n    "
CASES = [
    (
        VARIANT + '«dropped_refinements = ("finish",)',
        "`dropped_refinements` names `finish`, which is not among the refinements; remove it",
    ),
    (
        'class Less(Abstract):\n    «dropped_actions = ("finish",)',
        "only a variant may have `dropped_actions`; write `class Less(Base, variant=True)`",
    ),
    (
        VARIANT + '«dropped_actions = "finish"',
        '`dropped_actions` must be a tuple of names; write dropped_actions = ("name",)',
    ),
    (
        VARIANT + '«dropped_actions = ("finis",)',
        "`dropped_actions` names `finis`, which is not among the actions; did you mean `finish`?",
    ),
    (
        VARIANT + '«dropped_switches = ("done",)',
        "`dropped_switches` names `done`, which is not among the switches; remove it",
    ),
    (
        VARIANT + 'dropped_actions = ("finish",)\n\n    @action\n    «def finish(self) -> None:\n'
        "        self.done = False",
        "`finish` is in `dropped_actions` of Less, so it would never run; "
        "rename it, or remove it from that list",
    ),
]


@pytest.mark.parametrize(("marked", "message"), CASES)
def test_a_variant_is_refused(load_spec, marked, message):
    found, place = refusal(load_spec, f"{DECLARATIONS}{ABSTRACT}{marked}\n")
    assert found == place + message
