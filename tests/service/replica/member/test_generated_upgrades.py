"""Random sequences of releases, as docs/how-to/operate-replicas.md allows them.

Each release changes one thing. It may first run on some canaries, which are then rolled back or
replaced. No node may stop, every command must succeed, and the nodes must report a difference
exactly if their states have one.
"""

import asyncio
import enum
from dataclasses import dataclass, field, make_dataclass, replace
from functools import cached_property
from itertools import count
from random import Random

import pytest

from ionian import ReplicaError
from ionian.service.replica.machine.defaults import Defaults
from ionian.service.replica.member.divergence.state_check import StateCheck
from ionian.service.replica.member.rolling_upgrades import default_choice
from tests.seeds import shifted
from tests.service.replica.member.test_changing_classes import restart
from tests.service.replica.testing.test_mutants import inject
from tests.service.replica.worlds import play

WRONG = -1
"""Only canaries have this default."""
RELEASES = 6


@dataclass(frozen=True)
class Release:
    members: tuple[str, ...]
    defaults: dict[str, int | str]
    """By field: a number, or the name of a member."""
    limit: int
    """A default within the initial state. To change it makes the nodes differ."""
    has_results: bool
    removes: bool = field(default=False, compare=False)

    @cached_property
    def machine(self):
        status = enum.Enum("Status", self.members)
        fields = [
            (name, object, status[value] if type(value) is str else value)
            for name, value in self.defaults.items()
        ]
        job = make_dataclass("Job", [("number", int), *fields])
        settings = make_dataclass("Settings", [("limit", int, self.limit)])
        has_results = self.has_results

        class Jobs:
            replicated_types = (job, status, settings)

            def __init__(self):
                self.settings, self.jobs = settings(), []

            def apply(self, command):
                if command is None:
                    self.jobs = []
                    return None
                self.jobs.append(job(command) if type(command) is int else command)
                return self.jobs[-1] if has_results else None

            def snapshot(self):
                return self.settings, self.jobs

            def restore(self, state):
                self.settings, self.jobs = state

        return Jobs


def shown(machine):
    jobs = [{name: str(value) for name, value in vars(job).items()} for job in machine.jobs]
    return machine.settings.limit, jobs


def successor(release, random, fresh, may_differ):
    """The next release, and a wrong attempt at it or None."""
    members, defaults = release.members, release.defaults
    changed = random.choice([*defaults]) if defaults else None
    kinds = ["add field", "add field", "add member", "reorder", *["limit"] * may_differ]
    kinds += ["default", "new default", "retire field"] * bool(defaults)
    kinds += 2 * ["retire member"] * (len(members) > 1)
    after = lambda **changes: replace(release, **{"removes": False} | changes)  # noqa: E731
    value = random.choice([fresh, *members])
    match random.choice(kinds):
        case "add field":
            right, wrong = ({**defaults, f"f{fresh}": each} for each in (value, WRONG))
            return after(defaults=right), after(defaults=wrong)
        case "add member":
            return after(members=(f"M{fresh}", *members)), None
        case "reorder":
            return after(members=members[::-1], defaults=dict(reversed(defaults.items()))), None
        case "limit":
            return after(limit=fresh), None
        case "default":
            return after(defaults=defaults | {changed: value}), None
        case "new default":
            new = f"M{fresh}"
            return after(members=(*members, new), defaults=defaults | {changed: new}), None
        case "retire field":
            rest = {name: each for name, each in defaults.items() if name != changed}
            return after(defaults=rest, removes=True), None
    gone, *kept = random.sample(members, len(members))
    rest = {name: kept[0] if each == gone else each for name, each in defaults.items()}
    return after(members=tuple(kept), defaults=rest, removes=True), None


class Story:
    def __init__(self, virtual, seed):
        self.virtual = virtual
        self.random = Random(seed)
        self.ids = range(1, self.random.choice((3, 3, 5)) + 1)
        self.may_differ = seed % 4 == 3
        self.numbers = count(1)
        first = Release(("A", "B"), {"status": "A"}, 0, has_results=self.random.random() < 0.5)
        self.running = dict.fromkeys(self.ids, first)

    async def play(self):
        random, release = self.random, self.running[1]
        size = random.choice((500, 50_000))
        policy = "report" if self.may_differ else "quarantine"
        options = {"snapshot_bytes": size, "timeout": 10, "on_difference": policy}
        await self.virtual.found(len(self.ids), release.machine, **options)
        if self.may_differ:  # only the nodes without a snapshot get the new limit
            await self.virtual[1].snapshot()
            release = replace(release, limit=next(self.numbers))
            await self.roll_out(release, self.ids[::-1], removes=False)
            await self.check()
        for _ in range(RELEASES):
            later, wrong = successor(release, random, next(self.numbers), self.may_differ)
            order = random.sample(self.ids, len(self.ids))
            if random.random() < 0.6:
                is_rolled_back = random.random() < 0.7
                most = len(order) - 1 if is_rolled_back else len(order) // 2
                canaries = order[: random.randint(1, most)]
                await self.roll_out(wrong or later, canaries, later.removes)
                if is_rolled_back:
                    await self.roll_out(release, canaries, later.removes)
                random.shuffle(order)
            await self.roll_out(later, order, later.removes)
            await self.check()
            release = later

    async def roll_out(self, release, ids, removes):
        virtual = self.virtual
        for n in ids:
            virtual.world.tell(f"node {n} gets {release}")
            if removes:
                await virtual[n].submit(None)
                await asyncio.gather(*(virtual[each].snapshot() for each in self.ids))
            await virtual.nodes.close(virtual.node(n))
            if not removes:
                await self.use([each for each in self.ids if each != n])
            self.running[n] = release
            await restart(virtual, release.machine, n)
            await virtual[n].read(id)
            await self.use(self.ids)

    async def use(self, ids):
        first, *others = self.running.values()
        is_uniform = all(each == first for each in others)
        has_same_fields = all(each.defaults.keys() == first.defaults.keys() for each in others)
        for n in self.random.sample(ids, 2):
            if has_same_fields and WRONG in self.running[n].defaults.values():
                continue  # now its default would be a value like any other
            assert not self.virtual.world.findings, "a node has stopped"
            number = next(self.numbers)
            job = self.running[n].machine.replicated_types[0]
            # A value in a command must not have what some member lacks.
            adds_fields = all(self.differ_in_new_fields_only(first, each) for each in others)
            is_value = (is_uniform or adds_fields) and self.random.random() < 0.5
            await self.virtual[n].submit(job(number) if is_value else number)
            if self.random.random() < 0.3:
                await self.virtual[n].snapshot()

    @staticmethod
    def differ_in_new_fields_only(one, other):
        is_addition = not (one.removes or other.removes) and one.members == other.members
        return is_addition and one.defaults.keys() != other.defaults.keys()

    async def check(self):
        await asyncio.sleep(2)  # for the comparison after the last start
        states = [await self.virtual[n].read(shown) for n in self.ids]
        jobs = states[0][1]
        assert all(state[1] == jobs for state in states), "stored values differ"
        assert all(str(WRONG) not in job.values() for job in jobs), "a canary's default is in use"
        differ = len({limit for limit, _ in states}) > 1
        for n in self.ids:
            assert bool(self.virtual.status(n).difference) == differ, "the report is wrong"
        alarms = [line for line in self.virtual.world.story if "states differ" in line]
        assert self.may_differ or not alarms, "a false alarm"


@pytest.mark.parametrize(
    "seed",
    [pytest.param(n, marks=pytest.mark.slow if n < 4 else pytest.mark.long) for n in range(60)],
)
def test_the_nodes_keep_serving_and_agree_or_say_so(seed):
    seed = shifted(seed)
    play(kind=Story, seed=seed)


BUGS = {
    "a canary records its default": (
        default_choice.DefaultChoice.to_record,
        "if all(name in",
        "if any(name in",
    ),
    "a provisional default is stored": (
        Defaults._set_provisional,
        "frozenset(names)",
        "frozenset()",
    ),
    "nobody asks who can read a default": (
        default_choice._can_read,
        "for codec in codecs:",
        "for codec in []:",
    ),
    "a start compares nothing": (StateCheck.tick, "if is_due and", "if False and"),
}


@pytest.mark.long
@pytest.mark.mutants
@pytest.mark.parametrize("bug", BUGS)
def test_an_injected_bug_is_found(monkeypatch, bug):
    inject(monkeypatch, *BUGS[bug])
    with pytest.raises((AssertionError, ReplicaError)):  # noqa: PT012
        for seed in range(40):
            play(kind=Story, seed=seed)
