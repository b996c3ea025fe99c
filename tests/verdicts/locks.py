"""Changes to `cases/lock.py` that several tests make. Each maps a text to its replacement."""

ABOVE = "# above the spec"
UNGUARDED = {"require(self.free())": "require(not self.has[n])"}
STUCK = {"require(self.free())": "require(self.has[n])"}
LEASES = {
    "    has: Map[Node, bool]\n": "    has: Map[Node, bool]\n    leases: Switch\n    old: Map[Node, bool]\n",
    "    def init(self) -> None:\n": "    def init(self) -> None:\n        self.old = Map({n: False for n in Node})\n",
    "    def free(": """    @action
    def expire(self, n: Node) -> None:
        require(self.leases)
        require(self.has[n], rule="only a holder expires")
        self.old[n] = True

    def free(""",
}
ON_BY_DEFAULT = {"Scope(node=2)": "Scope(node=2, leases=1)"}
COMMANDS = ("check", "simulate", "bmc --depth 3", "induct", "prove --jobs 1")


def method(name, body, mark="", parameters="", returns="bool"):
    """The text of a method."""
    decorator = f"    @{mark}\n" if mark else ""
    return f"\n{decorator}    def {name}(self{parameters}) -> {returns}:\n        {body}\n"


def step(name, body, mark="action"):
    """The text of an action of a node."""
    return method(name, body, mark, ", n: Node", "None")


def mixins(**classes):
    """The change that gives the lock these base classes."""
    text = "".join(f"class {name}:{body}\n\n" for name, body in classes.items())
    return {ABOVE: text, "Lock(Protocol)": f"Lock({', '.join(classes)}, Protocol)"}
