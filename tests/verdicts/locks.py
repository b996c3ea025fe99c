"""Changes to `cases/lock.py` that several tests make. Each maps a string to its replacement."""

ABOVE = "# above the spec"
UNGUARDED = {"require(self.free())": "require(not self.has[n])"}
STUCK = {"require(self.free())": "require(self.has[n])"}


def declaring(*lines, **initial):
    """The change that adds these lines to the class, and gives variables their initial values."""
    head, init = "    has: Map[Node, bool]\n", "    def init(self) -> None:\n"
    starts = "".join(f"        self.{name} = {value}\n" for name, value in initial.items())
    return {head: head + "".join(f"    {line}\n" for line in lines), init: init + starts}


LEASES = {
    **declaring("leases: Switch", "old: Map[Node, bool]", old="Map({n: False for n in Node})"),
    "    def free(": """    @action
    def expire(self, n: Node) -> None:
        require(self.leases)
        require(self.has[n], rule="only a holder expires")
        self.old[n] = True

    def free(""",
}
ON_BY_DEFAULT = {"Scope(node=2)": "Scope(node=2, leases=1)"}
COMMANDS = ("check", "simulate", "bmc --max-depth 3", "induct", "prove --workers 1")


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
