"""Why node 0 raises no false alarm, in a ring of any size. The lemma is Dijkstra's invariant."""

from termination import Node, Termination

from ionian import lemma


class TerminationProof(Termination):
    """Termination detection with the lemma of its proof."""

    order = (Node,)

    @lemma("probe")
    def work_behind_the_token_spoils_the_probe(self) -> bool:
        """All nodes that the token has passed are idle, or it is black,
        or it will meet a black node.
        """
        passed_are_idle = not any(self.active[n] for n in Node if n > self.token_at)
        will_turn_black = any(self.black[n] for n in Node if n <= self.token_at)
        return passed_are_idle or self.token_black or will_turn_black
