"""What a variant cannot drop, each with its whole message. `«` marks the place."""

import pytest

from tests.language.errors.refusals import ABSTRACT, DECLARATIONS, check_case

DROPPING = 'class Less(Abstract, variant=True):\n    dropped_actions = ("finish",)\n    @action\n    def other(self) -> None: pass'
CASES = [
    (
        'class Less(Abstract, variant=True):\n    «dropped_refinements = ("finish",)',
        "`dropped_refinements` names `finish`, which is not among the refinements; remove it",
        "class Less(Abstract, variant=True):\n    pass",
    ),
    (
        'class Less(Abstract):\n    «dropped_actions = ("finish",)',
        "only a variant may have `dropped_actions`; write `class Less(Base, variant=True)`",
        DROPPING,
    ),
    (
        'class Less(Abstract, variant=True):\n    «dropped_actions = "finish"',
        '`dropped_actions` must be a tuple of names; write dropped_actions = ("name",)',
        DROPPING,
    ),
    (
        'class Less(Abstract, variant=True):\n    «dropped_actions = ("finis",)',
        "`dropped_actions` names `finis`, which is not among the actions; did you mean `finish`?",
        DROPPING,
    ),
    (
        'class Less(Abstract, variant=True):\n    «dropped_switches = ("done",)',
        "`dropped_switches` names `done`, which is not among the switches; remove it",
        "class Less(Abstract, variant=True):\n    pass",
    ),
    (
        'class Less(Abstract, variant=True):\n    dropped_actions = ("finish",)\n\n    @action\n    «def finish(self) -> None:\n        self.done = False',
        "`finish` is in `dropped_actions` of Less, so it would never run; rename it, or remove it from that list",
        DROPPING,
    ),
]


@pytest.mark.parametrize("case", CASES, ids=[case[0] for case in CASES])
def test_a_variant_is_refused_with_advice_that_works(load_spec, case):
    check_case(load_spec, lambda text: f"{DECLARATIONS}{ABSTRACT}{text}\n", *case)
