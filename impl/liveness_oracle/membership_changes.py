"""Checks that membership changes complete, can be cancelled, and reach the removed members."""

from collections.abc import Sequence
from dataclasses import replace
from random import Random

from ionian.impl.liveness_oracle.guarantee import decides
from ionian.impl.liveness_oracle.oracle import LivenessOracle, names, names_with_verb
from ionian.impl.raft import Members

_DRAWS = 20


def draw_members(random: Random, nodes: Sequence[int], present: Members) -> Members:
    """A random configuration. In half of the cases, it adds or removes one voter."""
    voters = {*present.voters} ^ {random.choice(nodes)}
    if not voters or random.random() < 0.5:
        voters = {*random.sample(nodes, random.randint(1, len(nodes)))}
    learners = [n for n in nodes if n not in voters and random.random() < 0.5]
    return Members(tuple(sorted(voters)), learners=tuple(sorted(learners)))


class Operator:
    """Changes the membership during the oracle's outage. Each check may raise Stuck."""

    def __init__(self, oracle: LivenessOracle, random: Random) -> None:
        self._oracle = oracle
        self._adapter = oracle.adapter
        self._random = random

    async def demand_end(self) -> Members:
        """Check that a started change advances as far as it can, even if no client writes."""
        oracle = self._oracle
        lack = "no leader has completed the last membership change"
        await oracle.until(lambda leader: "" if self._has_come_to_rest(leader) else lack)
        # A leader outside the quorum may have completed a change that leaves none connected.
        before = oracle.outage
        await oracle.impose(before)
        if oracle.outage != before:
            return await self.demand_end()
        return self._adapter.members((await oracle.demand_leader()).node)

    async def demand_any_change(self) -> None:
        """Check that a random change completes, or else blocks no command and can be cancelled."""
        oracle = self._oracle
        present = await self.demand_end()
        if not present.is_settled:
            await self.demand_change(Members(present.voters))
        goal = self._draw_goal(present)
        coming = {*goal.voters} - {*present.voters}
        if not coming <= oracle.quorum():
            await self._demand_beginning(goal)
            await oracle.demand_commands()
            await self.demand_change(Members(present.voters))
            return
        if self._random.random() < 0.4:
            await self._begin_without(coming, {*present.nodes} - {*goal.nodes}, goal)
        await self.demand_change(goal)

    async def demand_change(self, goal: Members) -> None:
        """Check that all served members apply this configuration, and one of its voters leads."""
        oracle = self._oracle

        def missing(_: list[int]) -> str:
            leads = oracle.leadership()
            assert leads is not None, "members are served"
            is_reached = _is_same(self._adapter.members(leads.node), goal)
            is_done = is_reached and self._has_come_to_rest(leads.node)
            return "" if is_done else "has still not completed it"

        self._note(goal)
        await oracle.insist("membership change", None, lambda n: self._ask(n, goal), missing)

    async def demand_notice_of_removal(self) -> None:
        """Check that each removed node finds out, if it can reach a served member that it knows."""
        oracle, s = self._oracle, self._adapter

        def missing(leader: int) -> str:
            served = {*oracle.served()}
            removed = {*s.nodes} - {*s.members(leader).nodes} - oracle.outage.down
            unaware = [
                n
                for n in removed
                if s.is_member(n) and served & oracle.outage.partners(n, s.members(n).nodes)
            ]
            return (
                f"{names_with_verb(unaware, 'has', 'have')} not learned of the removal"
                if unaware
                else ""
            )

        await oracle.until(missing)

    def _draw_goal(self, present: Members) -> Members:
        """Members that keep the connected quorum, or with a new voter that is down."""
        oracle, s = self._oracle, self._adapter
        quorum = oracle.quorum()
        oracle.inherits_change = False
        for _ in range(_DRAWS):
            goal = draw_members(self._random, s.nodes, present)
            if s.promise.single_changes:
                goal = Members(tuple(sorted({*present.voters} ^ {self._random.choice(s.nodes)})))
            coming = {*goal.voters} - {*present.voters}
            can_end = goal.voters and coming <= quorum and decides(goal, quorum)
            if can_end or coming & oracle.outage.down:
                return goal
        return Members(present.voters)

    async def _begin_without(self, coming: set[int], leaving: set[int], goal: Members) -> None:
        """The new voters and a leaving member miss the beginning of a change."""
        oracle = self._oracle
        outage, leader = oracle.outage, (await oracle.demand_leader()).node
        absent = coming.union(sorted(leaving - {leader})[:1]) - {leader}
        await oracle.impose(replace(outage, down=outage.down | absent))
        await self._demand_beginning(goal)
        for _ in range(self._random.choice([0, 2])):
            await oracle.tick()
        await oracle.impose(outage)

    async def _demand_beginning(self, goal: Members) -> None:
        def missing(served: list[int]) -> str:
            has_begun = any(_aims_at(self._adapter.members(n), goal) for n in served)
            return "" if has_begun else "has still not begun it"

        self._note(goal)
        await self._oracle.insist("membership change", None, lambda n: self._ask(n, goal), missing)

    def _ask(self, leader: int, goal: Members) -> bool:
        quorum = self._oracle.quorum()
        if leader not in quorum:  # it need not reach the new voters
            self._oracle.request_transfer(leader, sorted(quorum))
            return False
        # A leader whose log has the goal must get there without being asked again.
        return _aims_at(self._adapter.members(leader), goal) or self._adapter.change(leader, goal)

    def _has_come_to_rest(self, leader: int) -> bool:
        """Whether the change is complete, or waits for a new voter that the leader cannot reach."""
        members, served = self._adapter.members(leader), self._oracle.served()
        if any(self._adapter.applied_members(n) != members for n in served):
            return False
        waits = bool({*members.next_voters} - {*members.voters, *served})
        return (members.is_settled or waits) and leader in members.voters + members.next_voters

    def _note(self, goal: Members) -> None:
        learners = f", and the learners {names(goal.learners)}" if goal.learners else ""
        asked = f"the leader is asked for the voters {names(goal.voters)}{learners}"
        self._oracle.since.append(asked)


def _aims_at(members: Members, goal: Members) -> bool:
    voters = members.next_voters or members.voters
    return {*voters} == {*goal.voters} and {*members.learners} == {*goal.learners}


def _is_same(members: Members, goal: Members) -> bool:
    return members.is_settled and _aims_at(members, goal)
