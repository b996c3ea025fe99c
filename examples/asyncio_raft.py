"""A Raft for asyncio that knows nothing of Ionian. `asyncio_raft_node.py` is its adapter.

Its messages are dataclasses, a lock guards its state, and it awaits each write of its file.
"""

import asyncio
import enum
import json
import logging
import random
from contextlib import suppress
from dataclasses import dataclass
from time import monotonic
from typing import NamedTuple

logger = logging.getLogger(__name__)
Role = enum.Enum("Role", "FOLLOWER CANDIDATE LEADER")


class Entry(NamedTuple):
    term: int
    command: str | None


@dataclass
class RequestVote:
    term: int
    candidate: str
    last_log_index: int
    last_log_term: int


@dataclass
class AppendEntries:
    term: int
    prev_log_index: int
    prev_log_term: int
    entries: list[Entry]
    commit: int


@dataclass
class Reply:
    term: int
    ok: bool


class Server:
    def __init__(self, name, peers, call, path, apply):
        self.name, self.peers, self.call, self.path, self.apply = name, peers, call, path, apply
        saved = json.loads(path.read_text()) if path.exists() else (0, None, [(0, None)])
        self.term, self.vote, self.log = *saved[:2], [Entry(*entry) for entry in saved[2]]
        self.role, self.commit = Role.FOLLOWER, 0
        self.majority = (len(peers) + 1) // 2 + 1
        self.lock = asyncio.Lock()

    async def run(self):
        self.postpone_election()
        async with asyncio.TaskGroup() as self.tasks:
            while True:
                await asyncio.sleep(0.1)
                async with self.lock:
                    if self.role is Role.LEADER:
                        self.postpone_election()
                    elif monotonic() > self.deadline:
                        await self.campaign()

    async def execute(self, command):
        async with self.lock:
            if self.role is not Role.LEADER:
                raise RuntimeError("not the leader")
            await self.append(command)

    # --- Elections

    def postpone_election(self):
        self.deadline = monotonic() + random.uniform(1, 2)

    async def campaign(self):
        self.term, self.vote, self.role = self.term + 1, self.name, Role.CANDIDATE
        self.postpone_election()
        await self.save()
        self.votes = set()
        request = RequestVote(self.term, self.name, len(self.log) - 1, self.log[-1].term)
        for peer in self.peers:
            self.tasks.create_task(self.ask(peer, request))
        await self.count_vote(self.name)

    async def ask(self, peer, request):
        with suppress(OSError):
            reply = await self.call(peer, "request_vote", request)
            async with self.lock:
                await self.see_term(reply.term)
                if reply.ok and (self.term, self.role) == (request.term, Role.CANDIDATE):
                    await self.count_vote(peer)

    async def count_vote(self, voter):
        self.votes.add(voter)
        if len(self.votes) >= self.majority:
            logger.warning("leading term %d", self.term)
            self.role, self.held = Role.LEADER, dict.fromkeys(self.peers, 0)
            await self.append(None)
            for peer in self.peers:
                self.tasks.create_task(self.replicate(peer, self.term))

    async def request_vote(self, request):
        async with self.lock:
            await self.see_term(request.term)
            theirs = request.last_log_term, request.last_log_index
            ok = request.term == self.term and self.vote in (None, request.candidate)
            ok = ok and theirs >= (self.log[-1].term, len(self.log) - 1)
            if ok:
                self.vote = request.candidate
                self.postpone_election()
                await self.save()
            return Reply(self.term, ok)

    # --- Replication

    async def append(self, command):
        self.log.append(Entry(self.term, command))
        await self.save()
        self.count_copies()

    async def replicate(self, peer, term):
        prev = max(0, len(self.log) - 2)
        while self.term == term:
            entries = self.log[prev + 1 : prev + 9]
            request = AppendEntries(term, prev, self.log[prev].term, entries, self.commit)
            with suppress(OSError):
                reply = await asyncio.wait_for(self.call(peer, "append_entries", request), 0.5)
                prev = prev + len(entries) if reply.ok else prev // 2
                async with self.lock:
                    await self.see_term(reply.term)
                    if reply.ok and self.term == term:
                        self.held[peer] = prev
                        self.count_copies()
            if prev == len(self.log) - 1:
                await asyncio.sleep(0.15)

    def count_copies(self):
        index = sorted([len(self.log) - 1, *self.held.values()])[-self.majority]
        if self.log[index].term == self.term:
            self.commit_up_to(index)

    async def append_entries(self, request):
        async with self.lock:
            await self.see_term(request.term)
            if request.term < self.term:
                return Reply(self.term, False)
            self.role, prev = Role.FOLLOWER, request.prev_log_index
            self.postpone_election()
            if prev >= len(self.log) or self.log[prev].term != request.prev_log_term:
                return Reply(self.term, False)
            last = prev + len(request.entries)
            if self.log[prev + 1 : last + 1] != request.entries:
                self.log[prev + 1 :] = request.entries
                await self.save()
            self.commit_up_to(min(request.commit, last))
            return Reply(self.term, True)

    def commit_up_to(self, index):
        for entry in self.log[self.commit + 1 : index + 1]:
            self.commit += 1
            if entry.command is not None:
                self.apply(entry.command)

    # --- For all roles

    async def see_term(self, term):
        if term > self.term:
            self.term, self.vote, self.role = term, None, Role.FOLLOWER
            await self.save()

    async def save(self):
        await asyncio.to_thread(self.path.write_text, json.dumps([self.term, self.vote, self.log]))
