"""The commands that both the checker and the search need."""

from ionian.model_check.explore.native.kernel_types import Word
from ionian.model_check.explore.native.records import List

from .exits import candidates, find_exits
from .labels import address_of, ask
from .records import ExitAction, InvariantGroup, Labels, Members, Memory, Row
from .sets import all_sent, forgotten, having_sent, invariants_hold, is_subset, views_of


class Command:
    """Each command calls the function of its name. The callers implement those from CLOSE on."""

    ADDRESS_OF, ASK, IS_SUBSET, ALL_SENT, HAVING_SENT, VIEWS_OF = range(6)
    FORGOTTEN, INVARIANTS_HOLD, CANDIDATES, FIND_EXITS = range(6, 10)
    CLOSE, BEGIN, LOAD, FINISH, DISTANCES, SOURCES = range(10, 16)


def execute(H: Memory, command: Word, a: Word, b: Word, c: Word, d: Word) -> Word:
    """Execute one of the common commands. `a` to `d` are the arguments of its function."""
    result = 0
    if command == Command.ADDRESS_OF:
        result = address_of(H, H.given)
    elif command == Command.ASK:
        result = ask(H, a, b, c, d)
    elif command == Command.IS_SUBSET:
        result = int(is_subset(H, Members(H, a), Members(H, b)))
    elif command == Command.ALL_SENT:
        result = all_sent(H, Members(H, a))
    elif command == Command.HAVING_SENT:
        result = having_sent(H, Members(H, a), List[Labels](H, b))
    elif command == Command.VIEWS_OF:
        result = views_of(H, Members(H, a), Row(H, b))
    elif command == Command.FORGOTTEN:
        result = forgotten(H, List[Row](H, a), Row(H, b))
    elif command == Command.INVARIANTS_HOLD:
        group = InvariantGroup(H, a)
        result = int(invariants_hold(H, group, Row(H, b), List[Row](H, c), List[Row](H, d)))
    elif command == Command.CANDIDATES:
        result = candidates(H, a, Members(H, b))
    elif command == Command.FIND_EXITS:
        result = find_exits(H, ExitAction(H, a), Row(H, b), Members(H, c), List[List[Word]](H, d))
    return result
