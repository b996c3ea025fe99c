"""Why the register returns nothing stale, for any number of nodes, clients and writes.

Every returned version is stored at a quorum. A later read asks a quorum, and the two share a node.
Every operation also ends, because each answer leaves fewer nodes to wait for.
"""

from register import Client, Node, Phase, Register, Version

from ionian import is_quorum, lemma, quorums, stage


class RegisterProof(Register):
    """The register with the lemmas of its proof."""

    order = (Client, Node, Version)

    @lemma("writer")
    def the_writer_is_ahead(self) -> bool:
        """Every version comes from the writer, so none is newer than the writer's."""
        newest = self.version[Client(0)]
        at_nodes = all(self.stored[n] <= newest for n in Node)
        return (
            at_nodes
            and all(self.version[c] <= newest for c in Client)
            and self.newest_returned <= newest
        )

    @lemma("storing")
    def idle_clients_have_no_replies(self) -> bool:
        """An operation begins without replies."""
        return all(self.phase[c] != Phase.IDLE for c in Client for n in self.replied[c])

    @lemma("storing")
    def replies_confirm_the_store(self) -> bool:
        """A node that has answered a store has this version, or a newer one."""
        return all(
            self.stored[n] >= self.version[c]
            for c in Client
            if self.phase[c] == Phase.STORE
            for n in self.replied[c]
        )

    @lemma("storing")
    def every_quorum_has_what_was_returned(self) -> bool:
        """Each quorum has a node with the newest returned version, or a newer one."""
        return all(any(self.stored[n] >= self.newest_returned for n in q) for q in quorums(Node))

    @lemma("reading")
    def every_quorum_informs_a_reader(self) -> bool:
        """In each quorum, some node has told a reader a recent version,
        or will do so when it is asked.
        """
        return all(
            any(
                self.returned_before[c]
                <= (self.version[c] if n in self.replied[c] else self.stored[n])
                for n in q
            )
            for c in Client
            if self.phase[c] == Phase.QUERY
            for q in quorums(Node)
        )

    @lemma("reading")
    def stores_are_recent(self) -> bool:
        """A client stores no older version than was returned before it began."""
        return all(
            self.version[c] >= self.returned_before[c]
            for c in Client
            if self.phase[c] == Phase.STORE
        )

    # --- Liveness

    def silent(self, c: Client) -> set[Node]:
        """The nodes that have not answered in this phase."""
        return {n for n in Node if n not in self.replied[c]}

    def awaits_answers(self, c: Client) -> bool:
        """No quorum has answered yet."""
        return not self.has_answers(c)

    def has_answers(self, c: Client) -> bool:
        """A quorum has answered."""
        return is_quorum(self.replied[c], Node)

    def is_querying(self, c: Client) -> bool:
        """The second phase is still to come."""
        return self.phase[c] == Phase.QUERY

    @stage(
        Register.every_operation_ends,
        by={Register.exchange: awaits_answers, Register.end_phase: has_answers},
        rank=(is_querying, silent),
    )
    def is_idle(self, c: Client) -> bool:
        """The operation has ended."""
        return self.phase[c] == Phase.IDLE
