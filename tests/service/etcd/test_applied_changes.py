"""A request that has taken effect is not refused, whatever fails afterwards."""

from pathlib import Path
from types import SimpleNamespace

from ionian import Overloaded
from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.services.cluster import ClusterService
from ionian.service.etcd.services.member import Limits, Member
from tests.service.replica.clusters import Journal
from tests.service.replica.worlds import in_virtual_time


async def refuse(*_, **__):
    raise Overloaded("too many reads")


@in_virtual_time
async def test_serve_does_not_refuse_a_membership_change_that_it_has_made(virtual):
    async def use(replica):
        remove, read, refusals = replica.remove_member, replica.read, []

        async def remove_and_overload(node):
            await remove(node)
            refusals.append(refuse)

        def read_or_refuse(query, **options):
            return (refusals.pop() if refusals else read)(query, **options)

        replica.remove_member, replica.read = remove_and_overload, read_or_refuse
        service = ClusterService(Member(replica, {}, 1, "", Limits(), Path()), has_peer_tls=False)
        return pb.MembersResponse.FromString(await service.remove(SimpleNamespace(ID=3)))

    def store():
        journal = Journal()
        journal.members, journal.wanted_voters = {}, ()
        return journal

    await virtual.found(machine=store)
    assert [member.ID for member in (await virtual[1].run(use)).members] == [1, 2]
