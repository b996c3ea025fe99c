"""Graph algorithms on plain arrays.

The native engine compiles them with its program; the interpreter runs them as they are.

`first[v]` to `first[v + 1]` are the numbers of the edges from state v, and `targets` has the state
that each edge leads to. Only states with `allowed[v] != 0` are visited.
"""

from ionian.model_check.explore.native.kernel_types import Array, Int32, Word


def components(
    first: Array[Word],
    targets: Array[Int32],
    allowed: Array[bool],
    component: Array[Word],
    low: Array[Word],
    order: Array[Word],
    stack: Array[Word],
    path: Array[Word],
    at: Array[Word],
) -> Word:
    """Number the strongly connected components (Tarjan, without recursion).

    Writes -1 for states that are not allowed. Returns their number.
    """
    # A state that is finished or not allowed comes last in the order, so it lowers no other.
    last = allowed.size + 1
    for v in range(allowed.size):
        component[v] = -1
        order[v] = 0 if allowed[v] != 0 else last
    count = number = top = 0
    for root in range(allowed.size):
        length = 0
        if order[root] == 0:
            path[0] = root
            length = 1
        while length > 0:
            v = path[length - 1]
            if order[v] == 0:
                number += 1
                order[v] = number
                low[v] = number
                at[v] = first[v]
                stack[top] = v
                top += 1
            edge, end, least = at[v], first[v + 1], low[v]
            while edge < end and order[targets[edge]] != 0:
                least = min(least, order[targets[edge]])
                edge += 1
            at[v], low[v] = edge + 1, least
            if edge < end:
                path[length] = targets[edge]
                length += 1
            else:
                length -= 1
                if length > 0:
                    low[path[length - 1]] = min(low[path[length - 1]], low[v])
                if low[v] == order[v]:
                    w = -1
                    while w != v:
                        top -= 1
                        w = stack[top]
                        component[w], order[w] = count, last
                    count += 1
    return count


def nearest(
    first: Array[Word],
    targets: Array[Int32],
    allowed: Array[bool],
    goal: Array[bool],
    queue: Array[Word],
    count: Word,
    parent: Array[Word],
) -> Word:
    """The nearest state with `goal[v] != 0`, or -1 if there is none.

    The search is breadth-first, and begins at the first `count` states of `queue`.

    `parent` has the number of the edge that led to each visited state, -2 for the first ones, and
    -1 for all others. So it also says what can be reached.
    """
    for v in range(allowed.size):
        parent[v] = -1
    for i in range(count):
        parent[queue[i]] = -2
    i = 0
    while i < count:
        v = queue[i]
        i += 1
        if goal[v] != 0:
            return v
        for edge in range(first[v], first[v + 1]):
            w = targets[edge]
            if allowed[w] != 0 and parent[w] == -1:
                parent[w] = edge
                queue[count] = w
                count += 1
    return -1


def conditions(
    first: Array[Word],
    targets: Array[Int32],
    labels: Array[Int32],
    bits: Array[Word],
    component: Array[Word],
    found: Array[Word],
) -> None:
    """For each state of a component, the fairness conditions of its steps within the component.

    Label i represents the mask `bits[i + 1]`.
    """
    for v in range(component.size):
        mask = 0
        if component[v] >= 0:
            for edge in range(first[v], first[v + 1]):
                mask |= bits[labels[edge] + 1] * int(component[targets[edge]] == component[v])
        found[v] = mask


def join(component: Array[Word], masks: Array[Word], some: Array[Word], every: Array[Word]) -> None:
    """For each component, the union and the intersection of the masks of its states."""
    for v in range(component.size):
        if component[v] >= 0:
            some[component[v]] |= masks[v]
            every[component[v]] &= masks[v]
