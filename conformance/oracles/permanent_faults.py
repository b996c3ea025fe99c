"""The faults and the load that stay after a run, while the cluster must serve its clients."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, fields, replace

from ionian.impl.liveness_oracle.guarantee import Link, Outage
from ionian.impl.liveness_oracle.oracle import describe_cuts, names_with_verb
from ionian.model_check.shared.words.wording import counted, listed


@dataclass(frozen=True, repr=False)
class World:
    """The environment of a liveness check: the faults that remain. By default, there are none."""

    down: tuple[int, ...] = ()
    """These nodes are down."""
    late: bool = False
    """The nodes crash only after the cluster has served a client."""
    in_flight_lost: bool = False
    """The messages that are in flight when the run ends are lost."""
    cut: tuple[int, int] | None = None
    """All messages from the first of these nodes to the second are lost."""
    bad_link: tuple[int, int] | None = None
    """Messages from the first of these nodes to the second arrive late, and twice."""
    slow_disk: int | None = None
    """This node's disk is slower than a network round trip."""
    slow_clock: int | None = None
    """This node's clock misses some ticks."""
    brief: bool = False
    """Clients send only one command, and the faults never end.
    This is cheap enough for the end of every run.
    """
    same_members: bool = False
    """Where members can change, no further change is asked for."""
    cuts: tuple[Link, ...] = ()
    """More links like `cut`."""
    busy: bool = False
    """Other clients never stop writing, as far as the limits of the Config leave room for that."""
    lasting: bool = False
    """All operations are demanded, but no other nodes fail afterwards."""
    requests: tuple[str, ...] = ()
    """All members keep submitting these kinds of requests, and retry none (`steady_load/`)."""
    delay: int = 1
    """Under that load, a message takes at most this many ticks."""

    @property
    def outage(self) -> Outage:
        """The nodes that are down, and the links that are cut."""
        return Outage(frozenset(self.down), frozenset(filter(None, (self.cut, *self.cuts))))

    def __repr__(self) -> str:
        return f"World({', '.join(f'{name}={getattr(self, name)!r}' for name in self._faults())})"

    def _faults(self) -> list[str]:
        return [f.name for f in fields(self) if getattr(self, f.name) != f.default]

    def __str__(self) -> str:
        """A description of the faults."""
        found = [f"{names_with_verb(self.down, 'is', 'are')} down"] if self.down else []
        found += ["the messages in flight are lost"] if self.in_flight_lost else []
        found += [describe_cuts(self.outage.cuts)] if self.outage.cuts else []
        found += (
            [f"messages from n{self.bad_link[0]} to n{self.bad_link[1]} arrive late and twice"]
            if self.bad_link
            else []
        )
        found += [f"n{self.slow_disk} has a slow disk"] if self.slow_disk else []
        found += [f"n{self.slow_clock} has a slow clock"] if self.slow_clock else []
        found += ["other clients keep writing"] if self.busy else []
        if self.requests:
            found.append(f"they keep asking for {listed(self.requests)}")
            found.append(f"no message takes more than {counted(self.delay, 'tick')}")
        return listed(found)

    def renamed(self, names: Mapping[int, int | None]) -> World:
        """The world with renamed nodes. The name None removes a node and its faults."""

        def pair(link: tuple[int, int] | None) -> tuple[int, int] | None:
            a, b = (None, None) if link is None else (names[link[0]], names[link[1]])
            return None if a is None or b is None or a == b else (a, b)

        down = tuple(sorted({m for n in self.down if (m := names[n]) is not None}))
        slow_disk, slow_clock = (n and names[n] for n in (self.slow_disk, self.slow_clock))
        return replace(
            self,
            down=down,
            cut=pair(self.cut),
            cuts=tuple(sorted({*filter(None, map(pair, self.cuts))})),
            bad_link=pair(self.bad_link),
            slow_disk=slow_disk,
            slow_clock=slow_clock,
        )

    def simpler(self) -> Iterable[World]:
        """The worlds with fewer faults, the simplest first."""
        yield World()
        yield from (replace(self, **{name: getattr(World(), name)}) for name in self._faults())
        for link in self.cuts:
            yield replace(self, cuts=tuple(other for other in self.cuts if other != link))
        for kind in self.requests:
            yield replace(self, requests=tuple(other for other in self.requests if other != kind))
