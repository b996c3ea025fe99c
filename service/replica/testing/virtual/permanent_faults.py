"""An episode in which everything but a quorum stays broken, checked by the liveness oracle."""

from random import Random

from ionian.impl.liveness_oracle.guarantee import Outage, draw_outage
from ionian.impl.liveness_oracle.membership_changes import Operator
from ionian.impl.liveness_oracle.oracle import LivenessOracle
from ionian.service.replica.testing.virtual.liveness_adapter import Replicas
from ionian.service.replica.testing.virtual.load import Load
from ionian.service.replica.testing.virtual.nodes import Node, Nodes
from ionian.service.replica.testing.virtual.process import World

_BOUND = 30.0
"""Seconds for each operation."""
_CHANGES_IN_A_ROW = 2


async def demand_progress(
    world: World, nodes: Nodes, spare: Node, load: Load, random: Random
) -> None:
    """Play the episode. Raises Stuck. Afterwards all is repaired, and the members may differ."""
    await nodes.start(spare)
    adapter = Replicas(world, nodes, load, _BOUND, [spare])
    oracle = LivenessOracle(adapter)
    operator = Operator(oracle, random)
    try:
        leader = (await oracle.demand_leader()).node
        await oracle.impose(draw_outage(random, adapter.nodes, leader, adapter.is_quorum))
        await oracle.demand_first_service()
        await oracle.demand_lasting_leader()
        await oracle.demand_service()
        for _ in range(_CHANGES_IN_A_ROW):
            await operator.demand_any_change()
        await oracle.impose(Outage())
        members = await operator.demand_end()
        await operator.demand_notice_of_removal()
    finally:
        await adapter.end()
    nodes.members = [adapter.by_id[n] for n in members.nodes]
