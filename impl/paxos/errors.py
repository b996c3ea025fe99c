"""The errors of the Paxos state machines. Each message says what is wrong and how to fix it."""


class PaxosError(Exception):
    """The base of all errors of a state machine. Its state is as it was before the call."""


class ConfigError(PaxosError):
    """A configuration, or a restored state, that is impossible in a correct cluster."""


class UsageError(PaxosError):
    """A call that violates the caller's contract."""


class MessageError(PaxosError):
    """A message that no correct node sends to this one. `kind` and `field` name what is wrong."""

    def __init__(self, kind: str, field: str, fault: str) -> None:
        self.kind, self.field = kind, field
        super().__init__(f"{kind}.{field}: {fault}")
