"""The runs of `refine impl --quick`, which the full test makes first.

They are all scripted runs, seed 0's test of the log alone, and these others: for each seed, by
their positions among its unscripted runs. For Raft and Multi-Paxos, each has found a mutant that is
recorded in `benchmarks/mutation/finders.json`, and a test checks that none is missing. Runs of
Paxos are so short that it takes whole seeds: one for each cluster size of the full test.

None of these runs gets extras, which would change its course. So a second table for each core lists
the runs that the short test makes with extras.

If the log's code is not the shipped one, the short test has every seed's test of the log alone.
"""

from enum import Enum, auto


class Order(Enum):
    """Which runs of a seed are made, and when."""

    AS_PLANNED = auto()
    QUICK_FIRST = auto()
    ONLY_QUICK = auto()


RAFT = {
    0: (
        *(0, 1, 2, 4, 5, 7, 8, 9, 11, 14, 15, 18, 29, 31, 32, 33, 34, 38, 39, 50, 53),
        *(57, 65, 66, 72, 82, 95, 96, 101, 102, 105, 117, 145, 164, 175),
    ),
    1: (21, 27, 28, 30, 44, 57, 61, 87, 115, 119, 223, 228),
    2: (29, 42, 50),
    3: (9, 10, 26),
    4: (18, 83),
    7: (52, 89),
    8: (17, 60),
    9: (12, 39, 68, 78, 89),
    10: (42,),
    11: (49, 57, 65, 91),
    12: (0,),
    13: (0,),
    14: (26, 57),
    15: (17, 56, 58),
    16: (25,),
    17: (15, 29),
    18: (27, 48),
    19: (17, 40, 90, 91, 92),
    21: (38, 63, 79),
    23: (0, 9, 16),
    24: (56, 75, 80),
    25: (21, 46, 53, 69),
    27: (22, 62),
}
MULTI_PAXOS = {
    0: (0, 2, 4, 9, 11, 12, 14, 21, 36, 59, 113),  # the last one has large ids
    1: (31, 80),
    2: (33,),
    3: (3, 4, 6),
    4: (16, 31, 51),
    6: (0, 19, 23),
    8: (15,),
    9: (0, 10, 40, 50),
    10: (8, 15, 18, 51),
    11: (16, 18),
    13: (0, 2, 3),
    14: (15,),
    15: (0,),
    17: (0, 38),
    18: (40,),
    19: (28, 48),
    21: (53,),
    24: (15,),
}
PAXOS = dict.fromkeys((0, 1, 6, 9, 13, 14), range(100))

RAFT_WITH_EXTRAS = {0: (52, 68, 111), 4: (80,), 5: (19, 44, 63), 12: (31, 72)}
MULTI_PAXOS_WITH_EXTRAS = {2: (5, 10, 15, 20, 25)}
PAXOS_WITH_EXTRAS = {2: (0, 4, 8, 12, 16, 20)}
