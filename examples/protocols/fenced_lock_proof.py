"""Why the fenced lock loses no update, for any number of clients and leases.

A read raises `highest` to the reader's token. So only the reader with the highest token can still
write, and nobody has written since its read.
"""

from fenced_lock import Client, Count, FencedLock, Token

from ionian import lemma


class FencedLockProof(FencedLock):
    """The fenced lock with the lemmas of its proof."""

    order = (Client, Token, Count)

    @lemma("tokens")
    def tokens_were_issued(self) -> bool:
        """No client has a token that is still to be issued."""
        return all(self.token[c] <= self.issued for c in Client if self.token[c] is not None)

    @lemma("tokens")
    def tokens_differ(self) -> bool:
        """No two clients have the same token."""
        return all(c == d for c in Client if self.token[c] is not None for d in Client if self.token[c] == self.token[d])

    @lemma("storage")
    def reads_fence(self) -> bool:
        """The storage has seen the token of each client that has read."""
        return all(self.token[c] is not None and self.token[c] <= self.highest for c in Client if self.value_read[c] is not None)

    @lemma("storage")
    def the_newest_read_is_current(self) -> bool:
        """A client that has read, and may still write, has read the present value."""
        return all(self.value_read[c] in (None, self.counter) for c in Client if self.token[c] == self.highest)
