"""Small protocols, each of which needs one part of the search over boxes."""

from tests.model_check.explore.search.boxes.random_clusters import action, claim, cluster

TICK = action("tick", "n: Node", [], ["self.round[n] = self.round[n] + 1"])
SWITCH = action("switch", "n: Node", [], ["self.on[n] = True"])
ASK = action(
    "ask",
    "n: Node",
    ["not self.on[n]"],
    ["self.on[n] = True", "self.asks |= {Ask(n, self.round[n])}"],
)
VOTE = action(
    "vote",
    "n: Node, m: Ask",
    ["m in self.asks", "m.node != n", "self.peer[n] is None", "m.round >= self.round[n]"],
    ["self.peer[n] = m.node", "self.replies |= {Reply(m.node, True)}"],
)
WIN = action("win", "m: Reply", ["m in self.replies", "self.on[m.node]"], ["self.chief = m.node"])
ELECTION = (TICK, ASK, VOTE, WIN)
ECHO = action("echo", "m: Ask", ["m in self.asks"], ["self.replies |= {Reply(m.node, False)}"])
HEAR = action("hear", "n: Node, m: Reply", ["m in self.replies"], ["self.peer[n] = m.node"])
LOCK = action("lock", "n: Node", ["all(not self.on[p] for p in Node)"], ["self.on[n] = True"])
FINISH = action("finish", "n: Node", ["self.on[n]"], ["self.done = True"])
ALL_LATE = action("close", "n: Node", ["all(self.is_late(p) for p in Node)"], ["self.done = True"])
FOLLOW = action("follow", "n: Node, p: Node", ["self.is_late(p)"], ["self.peer[n] = p"])
CHOOSE = action(
    "choose",
    "n: Node, p: Node",
    ["not self.done"],
    ["self.done = True", "self.replies |= {Reply(p, True)}"],
)
_FINAL_UPDATES = ["self.chief = None", "self.done = True"]
TWO_WAYS = (
    action("finish", "n: Node", ["self.chief is None", "not self.done"], _FINAL_UPDATES),
    action("lead", "n: Node", ["not self.done"], ["self.chief = n"]),
    action("tick", "n: Node", ["self.chief == n"], ["self.round[n] = self.round[n] + 1"]),
    action("resign", "n: Node", ["self.chief == n"], _FINAL_UPDATES),
)
"""Both ways end with the same samples. The longer one has larger sets."""
PAIRS = "for n in Node for p in Node if n != p"
VOTES_FOLLOW_REQUESTS = f"all(self.peer[n] != p or self.on[p] {PAIRS})"
"""True, but not if `asks` are relaxed."""


def safe(body):
    return claim("action_property" if "after." in body else "invariant", "safe", body)


CASES = {
    "election": cluster(*ELECTION, safe(VOTES_FOLLOW_REQUESTS)),
    "false witness": cluster(*ELECTION, claim("witness", "seen", f"not {VOTES_FOLLOW_REQUESTS}")),
    "echo": cluster(ASK, ECHO, HEAR, safe("True")),
    "lock": cluster(TICK, LOCK, safe(f"all(not self.on[n] or not self.on[p] {PAIRS})"), nodes=3),
    "finish": cluster(SWITCH, FINISH, safe("True")),
    "follow": cluster(TICK, FOLLOW, safe("True")),
    "choice": cluster(CHOOSE, HEAR, safe("True")),
    "two ways": cluster(SWITCH, *TWO_WAYS, safe("True")),
    "no owner": cluster(TICK, ALL_LATE, safe("not self.done")),
    "pair": cluster(SWITCH, safe(f"all(not self.on[n] or not self.on[p] {PAIRS})"), nodes=3),
    "all three": cluster(SWITCH, safe("any(not self.on[n] for n in Node)"), nodes=3),
    "node and shared": cluster(
        TICK, SWITCH, FINISH, safe("all(not self.done or self.round[n] == 0 for n in Node)")
    ),
    "narrow step": cluster(*ELECTION, safe("all(after.peer[n] == self.peer[n] for n in Node)")),
    "wide step": cluster(
        TICK, SWITCH, safe(f"all(after.on[n] == self.on[n] or self.round[p] == 0 {PAIRS})")
    ),
    "wide joint step": cluster(
        TICK, LOCK, safe(f"all(after.on[n] == self.on[n] or self.round[p] == 0 {PAIRS})")
    ),
    "bystander": cluster(
        TICK,
        SWITCH,
        FINISH,
        safe("all(after.done == self.done or self.on[n] or self.round[n] == 0 for n in Node)"),
    ),
}
