"""The stages of the labs."""

from dataclasses import dataclass

from ionian.errors import IonianError


@dataclass(frozen=True)
class Stage:
    """A part of a lab. It also demands all that the earlier ones do."""

    lab: str
    name: str
    owner: str
    """The student's class that has the new handlers."""
    handlers: tuple[str, ...] = ()

    @property
    def so_far(self) -> list[Stage]:
        """The stages of the lab up to this one."""
        return [each for each in STAGES[: STAGES.index(self) + 1] if each.lab == self.lab]

    @property
    def later(self) -> list[Stage]:
        """The other stages of the lab."""
        return [each for each in STAGES[STAGES.index(self) + 1 :] if each.lab == self.lab]


_OF_VOTES = ("on_election_timeout", "on_request_vote", "on_vote_reply")
_OF_HEARTBEATS = ("on_heartbeat_timeout", "on_append_entries", "on_append_reply")

ELECTIONS = Stage("raft", "elections", "Node", (*_OF_VOTES, *_OF_HEARTBEATS))
REPLICATION = Stage("raft", "replication", "Node", ("on_command", "apply_committed"))
CRASHES = Stage("raft", "crashes", "Node", ("save", "restore"))
FIGURE_8 = Stage("raft", "figure-8", "Node")
ACCEPTOR = Stage("paxos", "acceptor", "Acceptor", ("on_prepare", "on_accept"))
PROPOSER = Stage("paxos", "proposer", "Proposer", ("start_ballot", "on_promise"))
LEARNER = Stage("paxos", "learner", "Learner", ("on_accepted",))
PROOF = Stage("paxos", "proof", "Learner")

STAGES = (ELECTIONS, REPLICATION, CRASHES, FIGURE_8, ACCEPTOR, PROPOSER, LEARNER, PROOF)
FIRST_STAGES = {"raft": ELECTIONS, "paxos": ACCEPTOR}
PAGES = {"raft": "proofs/labs/raft.md", "paxos": "proofs/labs/paxos.md"}
SKELETONS = {"raft": "examples/labs/my_raft.py", "paxos": "examples/labs/my_paxos.py"}


def stages_of(lab: str) -> list[Stage]:
    """In the order in which a student takes them."""
    return [stage for stage in STAGES if stage.lab == lab]


def stage_named(name: str) -> Stage:
    """Raises IonianError."""
    for stage in STAGES:
        if stage.name == name:
            return stage
    choices = [
        f"{lab} has {', '.join(each.name for each in stages_of(lab))}" for lab in FIRST_STAGES
    ]
    raise IonianError(f"there is no stage {name!r}; {'; '.join(choices)}")
