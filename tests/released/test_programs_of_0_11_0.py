"""Programs that worked with 0.11.0, and that the record of names does not cover."""

import pytest

from ionian.impl.raft import Config, messages
from ionian.impl.raft.lease import Lease

pytestmark = pytest.mark.inside


def test_the_module_of_messages_has_its_check_and_the_error_that_it_raises():
    request = messages.TimeoutNow(term=-1, sender=1, receiver=2)
    with pytest.raises(messages.MessageError, match="term"):
        messages.check_any(request)


def test_a_lease_keeps_the_former_name_of_a_method():
    lease = Lease(Config(1, (1,), lease_ticks=5), clock=lambda: 2.0)
    lease.make(1)
    lease.commit(1)
    assert lease.end == 7
