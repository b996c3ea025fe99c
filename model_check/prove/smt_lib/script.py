"""Writes one SMT-LIB script: a heading, the declarations, and assertions with their comments."""

import functools
import textwrap
from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ionian.model_check.prove.encoding.labels import Label
from ionian.model_check.prove.smt_lib.comments import comment_on_fact
from ionian.model_check.prove.smt_lib.names import (
    Name,
    number_of,
    quoted,
    unused,
    wanted_name,
    without_marks,
)
from ionian.model_check.prove.smt_lib.printing import WIDTH, Printer
from ionian.model_check.prove.smt_lib.symbols import Meanings, argument
from ionian.model_check.prove.smt_lib.terms import Sort, Symbol, Term
from ionian.model_check.shared.words.printable import without_controls

_SORTS = "Sorts. A declared sort is any non-empty set: nothing fixes its size."
_STATE = "The state, orders and quorums. The solver may interpret them in any way."
_UNKNOWNS = "Unknowns: the step's parameters, and other values in the assertions."


@dataclass(frozen=True)
class Assertion:
    """A formula, with its comment or the label from which that is made."""

    term: Term
    comment: str | Label
    table: Mapping[str, Name]
    """The spec's names for its bound variables."""
    key: Hashable = None
    """Identifies an axiom or a lemma, which many scripts share."""


@dataclass(frozen=True)
class Section:
    """Some assertions under a heading."""

    title: str
    assertions: Sequence[Assertion]


@functools.lru_cache(maxsize=1024)
def as_comment(text: str) -> str:
    """A paragraph as comment lines. No character of a user's text can end the comment."""
    printable = without_controls(text)
    lines = textwrap.wrap(printable, WIDTH - 2, break_long_words=False, break_on_hyphens=False)
    return "\n".join(f"; {line}" for line in lines)


class ScriptWriter:
    """Writes the scripts of one protocol."""

    def __init__(self, meanings: Meanings) -> None:
        self._meanings = meanings
        self._printed: dict[Hashable, str] = {}

    def script(
        self, heading: Sequence[str], sections: Sequence[Section], table: Mapping[str, Name]
    ) -> str:
        """The text. `heading` has its first paragraphs, and `table` the names of its unknowns."""
        terms = [each.term for section in sections for each in section.assertions]
        used = list(dict.fromkeys(symbol for term in terms for symbol in term.symbols))
        all_sorts = [sort for symbol in used for sort in (*symbol.domain, symbol.result)]
        all_sorts += [sort for term in terms for sort in term.sorts]
        sorts = _names_of_sorts(all_sorts)
        members = [member for sort in sorts for member in _members_of(sort)]
        symbols = self._names_of_symbols([*members, *used], table)
        blocks = ["\n;\n".join(map(as_comment, heading)), "(set-logic ALL)"]
        blocks += self._declarations(symbols, sorts)
        for section in sections:
            if section.assertions:
                blocks.append(as_comment(f"--- {section.title}"))
                blocks += [self._assertion(each, symbols, sorts) for each in section.assertions]
        return "\n\n".join([*blocks, "(check-sat)"]) + "\n"

    def _names_of_symbols(
        self, symbols: Sequence[Symbol], table: Mapping[str, Name]
    ) -> dict[Symbol, str]:
        """The variables choose first. An unknown follows those that its name refers to."""
        names: dict[Symbol, str] = {}
        known: dict[str, str] = {}
        taken = set[str]()
        for symbol in sorted(dict.fromkeys(symbols), key=_age):
            is_unknown = number_of(symbol.name) is not None
            if is_unknown:
                name = unused(wanted_name(symbol.name, table, known), taken)
            else:
                name = unused(self._meanings.name_of(symbol), taken)
            names[symbol] = name
            known[symbol.name] = name
            taken.add(name)
        return names

    def _declarations(
        self, symbols: Mapping[Symbol, str], sorts: Mapping[Sort, str]
    ) -> Iterator[str]:
        declared = [symbol for symbol in symbols if not symbol.is_member]
        lines = {
            _SORTS: [_declare_sort(each, symbols, sorts) for each in sorts if not each.is_built_in],
            _STATE: [
                self._explained(each, symbols[each], sorts)
                for each in declared
                if number_of(each.name) is None
            ],
            _UNKNOWNS: [
                _declare(each, symbols[each], sorts)
                for each in declared
                if number_of(each.name) is not None
            ],
        }
        for title, own in lines.items():
            if own:
                yield as_comment(f"--- {title}")
                yield "\n".join(own)

    def _explained(self, symbol: Symbol, name: str, sorts: Mapping[Sort, str]) -> str:
        declaration = _declare(symbol, name, sorts)
        meaning = self._meanings.meaning_of(symbol)
        if not meaning or meaning == name:
            return declaration
        arguments = " ".join(map(argument, range(len(symbol.domain))))
        use = f"({quoted(name)} {arguments})" if arguments else quoted(name)
        return f"{as_comment(f'{use} means: {meaning}')}\n{declaration}"

    def _assertion(
        self, assertion: Assertion, symbols: Mapping[Symbol, str], sorts: Mapping[Sort, str]
    ) -> str:
        term = assertion.term
        key = (assertion.key, *map(symbols.get, term.symbols), *map(sorts.get, term.sorts))
        text = self._printed.get(key) or Printer(symbols, sorts, assertion.table).assertion(term)
        if assertion.key is not None:
            self._printed[key] = text
        comment = assertion.comment
        if isinstance(comment, Label):
            constants = {symbol.name: quoted(symbols[symbol]) for symbol in term.symbols}
            comment = comment_on_fact(comment, constants)
        return f"{as_comment(comment)}\n{text}"


def _age(symbol: Symbol) -> int:
    number = number_of(symbol.name)
    return -1 if number is None else number


def _names_of_sorts(sorts: Sequence[Sort]) -> dict[Sort, str]:
    """Each sort as the script writes it."""
    names = {}
    taken = set[str]()
    for sort in dict.fromkeys(sorts):
        if sort.is_built_in:
            names[sort] = sort.name
        else:
            # After a colon, the encoding lists the members, if two enumerations share a name.
            name = unused(without_marks(sort.name.partition(":")[0]), taken)
            names[sort] = quoted(name)
            taken.add(name)
    return names


def _members_of(sort: Sort) -> list[Symbol]:
    return [Symbol(name, (), sort, is_member=True) for name in sort.members]


def _declare_sort(sort: Sort, symbols: Mapping[Symbol, str], sorts: Mapping[Sort, str]) -> str:
    if not sort.members:
        return f"(declare-sort {sorts[sort]} 0)"
    members = (f"({quoted(symbols[member])})" for member in _members_of(sort))
    return f"(declare-datatype {sorts[sort]} ({' '.join(members)}))"


def _declare(symbol: Symbol, name: str, sorts: Mapping[Sort, str]) -> str:
    if not symbol.domain:
        return f"(declare-const {quoted(name)} {sorts[symbol.result]})"
    domain = " ".join(sorts[sort] for sort in symbol.domain)
    return f"(declare-fun {quoted(name)} ({domain}) {sorts[symbol.result]})"
