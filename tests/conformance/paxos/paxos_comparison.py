"""Compares all acceptors with the spec. The checker compares only what an event changes."""


def compare_paxos(cluster):
    translation, run = cluster.checker.translation, cluster.checker.run
    for n, host in cluster.hosts.items():
        state, a = host.disk.storage.acceptor, translation.acceptor(n)
        assert run.peek("max_bal", a) == (
            None if state.max_bal is None else translation.ballot(state.max_bal)
        )
        assert run.peek("max_vote", a) == translation.vote(state.max_vote)


def compare_multi_paxos(cluster):
    translation, run = cluster.checker.translation, cluster.checker.run
    for n, host in cluster.hosts.items():
        storage, a = host.disk.storage, translation.acceptor(n)
        assert run.peek("max_bal", a) == (
            None if storage.max_bal is None else translation.ballot(storage.max_bal)
        )
        held = {
            keys[1].number + 1: v
            for keys, v in run.value("max_vote").items()
            if keys[0] == a and v is not None
        }
        assert held == {
            v.slot: translation.proposal(v.ballot, v.command) for v in storage.log.votes_from(1)
        }
