"""`enabled` of a message handler reads the messages, so `--eager` must keep them."""

import pytest

from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.model_check.shared.loading.specs import find_protocol
from tests.verdicts.locks import method

LATE = {
    "import Ordered,": "import enabled, invariant, constraint, witness, Ordered,",
    "Set({Echo(True)})": "Set()",
    "self.heard = True\n        self.echoes": "self.heard = False\n        self.echoes",
    "if not self.heard:\n            self.heard = True": "self.heard = not self.heard",
}
SEND = method("send", "self.echoes |= {Echo(True)}", "action", returns="None")
RARELY_WAITS = "return self.x != 9 or self.y != 5 or self.z != 7 or enabled(self.hear)"


def test_eager_hides_no_state_in_which_a_receipt_is_disabled(ionian, changed):
    path = changed("rare_stutter.py", LATE, SEND + method("served", RARELY_WAITS, "invariant"))
    assert ionian(f"check {path} --property served")[0] == 1
    status, text = ionian(f"check {path} --property served --eager")
    assert (status, "has no set of messages" in text) == (2, True)


@pytest.mark.parametrize("mark", ["invariant", "witness", "constraint"])
def test_a_set_that_a_property_asks_about_is_not_one_of_messages(mark, changed):
    options = Options(eager=True, constraints=("served",))
    hidden = RARELY_WAITS.replace("enabled", "not enabled") if mark == "witness" else RARELY_WAITS
    for body, sets in (("return True", {"echoes"}), (hidden, set())):
        path = changed("rare_stutter.py", LATE, SEND + method("served", body, mark))
        assert message_sets(find_protocol(str(path))(), options) == sets
