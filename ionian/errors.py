"""The errors that a command reports without a traceback. Every layer may raise them."""


class IonianError(Exception):
    """An error that its message alone explains.

    The command line prints it, and exits with status 2.
    """


class InternalError(IonianError):
    """A bug in Ionian, never in the user's input. A command ends with status 4."""

    details: tuple[str, ...] = ()
    """The lines that a command shows below the message."""
