"""Programs that worked with 0.11.0, and that the record of names does not cover."""

import pytest

from ionian.impl.raft import messages


def test_the_module_of_messages_has_its_check_and_the_error_that_it_raises():
    request = messages.TimeoutNow(term=-1, sender=1, receiver=2)
    with pytest.raises(messages.MessageError, match="term"):
        messages.check_any(request)
