"""The definition of a certificate, under CPython: it lists all states, and caches nothing."""

import itertools
from collections import defaultdict

from ionian.model_check.explore.common.certificate import BoxEntry
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.interpreted.permutations import permutations, permute
from ionian.model_check.explore.native.generating.layout import Layout


def list_at(certificate, position):
    return certificate.data[position : position + certificate.data[position - 1]].tolist()


def numbers(words):
    return {64 * j + i for j, word in enumerate(words) for i in range(64) if word >> i & 1}


def state_with(layout, certificate, row, messages):
    for number, word in enumerate(certificate.messages, 1):
        if number in messages and word < 0:
            row[~word >> 6] |= 1 << (~word & 63)
        elif number in messages:
            row.append(word)
    return layout.unpack_state(row)


def greatest_states(protocol, certificate):
    """Each state of each entry, with all messages that it may have."""
    layout, width = Layout(protocol), len(certificate.messages) // 64 + 1
    for entry in (list_at(certificate, position) for position in certificate.entries):
        if not certificate.node:
            yield state_with(layout, certificate, entry[width:], numbers(entry[:width]))
            continue
        lists = [list_at(certificate, position) for position in entry]
        for positions in itertools.product(*lists[BoxEntry.SETS :]):
            chosen = [list_at(certificate, position) for position in positions]
            effects = [list_at(certificate, local[0]) for local in chosen]
            absent = [0]
            for reply, matrix in ((reply, matrix) for reply in absent for matrix in effects):
                causes = numbers(matrix[reply * width :][:width])
                absent += causes - numbers(lists[BoxEntry.MESSAGES]) - set(absent)
            parts = [lists[BoxEntry.SHARED], *(local[1:] for local in chosen)]
            row = [sum(words) for words in zip(*parts, strict=True)]
            yield state_with(layout, certificate, row, set(range(64 * width)) - set(absent))


def is_valid(protocol, certificate):
    sets, by_core = certificate.message_sets, defaultdict(list)
    states = set(greatest_states(protocol, certificate))

    def core(state):
        return tuple(value for name, value in state.items() if name not in sets)

    def is_inside(state):
        return any(all(state[n] <= other[n] for n in sets) for other in by_core[core(state)])

    for renaming in [{}, *(permutations(protocol) if certificate.sorts else ())]:
        for renamed in (permute(state, renaming) for state in states):
            by_core[core(renamed)].append(renamed)
    checks = Checks(protocol, None, ())
    if any(map(checks.state, states)) or not all(map(is_inside, protocol.initial_states())):
        return False
    steps = ((state, after) for state in states for _, after in protocol.successors(state))
    return all(is_inside(after) and not checks.step(state, after) for state, after in steps)
