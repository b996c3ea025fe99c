"""A node has not joined if a snapshot has replaced the uncommitted entry that added it."""

import pytest

from ionian.impl.host.events import ChangeMembers
from ionian.impl.raft import Members
from tests.impl.host.hosts import Hosts

pytestmark = pytest.mark.inside


def test_it_may_not_stop_while_it_is_added_again():
    c = Hosts()
    c.away = {2, 3}
    c.change(1, (1, 2, 3, 4))
    c.away = {1, 4}
    c.elect(2)
    c.change(2, (2, 3))
    c.compact(2)
    c.away = {1}
    c.do(ChangeMembers, 2, (2, 3, 4))
    c.until(lambda: c[4].members == Members((2, 3)))
    c.away = {1, 2, 3}
    c.tick(4, 60)
    assert (c[4].is_member, c[4].leader, c[4].may_stop) == (False, None, False)
