"""Writes the parts of an exported module.

These are constants, sorts, records, variables, operators, Init, actions and properties.
"""

import re

from ionian.language import ir
from ionian.language.types import (
    EnumType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    Type,
    closure,
)
from ionian.model_check.shared.loading.known_kinds import refuse_unknown_kinds
from ionian.model_check.shared.running.evaluation import abstraction
from ionian.model_check.shared.running.fairness import Entry, Fairness, Part
from ionian.model_check.shared.running.scope_bounds import sorts_passed
from ionian.model_check.shared.words.printable import without_controls
from ionian.model_check.tla import layout as tla
from ionian.model_check.tla.comments import block, prose
from ionian.model_check.tla.expressions import Translator
from ionian.model_check.tla.layout import Bullet, Piece, atom
from ionian.model_check.tla.library import LIBRARY
from ionian.model_check.tla.names import FAIRNESS, KEYWORDS, RESERVED, fresh
from ionian.model_check.tla.steps import Stepper, formula, leaving, written
from ionian.model_check.tla.types import greatest, members_of, mentioned, record_set, type_set
from ionian.spec.language import Protocol, SpecError
from ionian.spec.quorums import majorities

_INDENT = "    "
_ENDED = "Ended"
_TEMPORAL = {"eventually": "<>", "infinitely_often": "[]<>", "eventually_always": "<>[]"}


class Module:
    """Translates a protocol part by part, and collects the helpers and library operators used.

    With a refinement mapping, the module also contains an instance of the abstract protocol's
    module, and declares its constants.
    """

    def __init__(self, protocol: Protocol, mapping: ir.Refinement | None = None) -> None:
        refuse_unknown_kinds(
            protocol.ir, "TLA+", lambda kind: hasattr(Translator, f"_{kind.__name__.lower()}")
        )
        self.protocol, self.ir, self.mapping = protocol, protocol.ir, mapping
        self.abstract = None if mapping is None else Module(abstraction(protocol, mapping.name)[0])
        self.types: list[Type] = mentioned(protocol.ir)
        self.sorts = list(
            dict.fromkeys([*protocol.ir.sorts, *(t for t in self.types if isinstance(t, SortType))])
        )
        bodies = (
            *(b.domain for a in self.ir.actions for b in a.parameters),
            *(s for a in (self.ir.init, *self.ir.actions) for s in a.body),
        )
        mapped = () if mapping is None else tuple(value for _, value in mapping.assignments)
        self.nodes = ir.walk_all((*bodies, *self.ir.properties, *mapped))
        # The names of all definitions. The names of helpers are added when they are defined.
        self.defined: set[str] = self._defined()
        self._refuse_names()
        # No bound variable may have a helper's name, even if the helper is defined later.
        called = {node.helper.name for node in self.nodes if isinstance(node, ir.Call)}
        self.globals: set[str] = self.defined | called
        self.growing = sorts_passed(self.ir.init, *self.ir.actions)
        self.helpers: list[str] = []
        self._made: dict[int, str] = {}
        self._used: set[str] = set()
        self._leaving: dict[str, str] = {}
        """For each action that may leave the scope, the operator that says so."""
        self.quorum_sorts: dict[str, SortType] = {}

    def _defined(self) -> set[str]:
        named = {t.name for t in self.types if isinstance(t, (EnumType, RecordType))}
        named |= {s.name for s in self.sorts} | {f"Max{s.name}" for s in self.sorts if s.ordered}
        named |= (
            {v.name for v in self.ir.variables}
            | {a.name for a in self.ir.actions}
            | {p.name for p in self.ir.properties}
        )
        named |= {name for name, _ in self.ir.constants}
        quorums = [s.name for s in self.sorts]
        quorums += [kind.name for kind in self.ir.quorum_kinds]
        return (
            named
            | {self.ir.name, "Quorum"}
            | {f"{name}Quorum" for name in quorums}
            | {f"no_{p.name}" for p in self.ir.of_kind("witness")}
        )

    def _refuse_names(self) -> None:
        fields = {name for t in self.types if isinstance(t, RecordType) for name, _ in t.fields}
        taken = (
            self.defined & RESERVED
            | fields & KEYWORDS
            | {name for name in self.defined | fields if name.startswith(FAIRNESS)}
        )
        faults = dict.fromkeys(sorted(taken), "is reserved in TLA+; rename it in the spec")
        faults |= {
            name: "has a letter that TLA+ does not allow; rename it"
            for name in sorted(self.defined | fields)
            if not re.fullmatch(r"\w+", name, re.ASCII)
        }
        # `Enum("Role", {...})` allows any text as a member's name, which becomes a string here.
        members = (name for t in self.types if isinstance(t, EnumType) for name in t.members)
        faults |= {
            without_controls(name): "has a character that a TLA+ string does not allow; rename it"
            for name in members
            if name != without_controls(name) or '"' in name or "\\" in name
        }
        for name, fault in faults.items():
            where = self.ir.place
            raise SpecError(
                f"export to TLA+: `{name}` {fault}", where.file, where.line, where.column
            )

    # --- what expressions refer to

    def helper(self, helper: ir.Helper) -> str:
        """The operator for a helper. The first call defines it."""
        key = id(helper)
        if key not in self._made:
            translate = Translator(self)
            names = [translate.bind(n) for n, _ in helper.parameters]
            piece = translate(helper.body)
            name = fresh(helper.name, self.defined)
            self.defined.add(name)
            self.globals.add(name)
            self._made[key] = name
            self.helpers.append(definition(name, names, piece, prose(helper.doc)))
        return self._made[key]

    def is_helper(self, name: str) -> bool:
        """Whether a name is that of a helper's operator."""
        return name in self._made.values()

    def library(self, name: str) -> str:
        """An operator of the library, which is then included in the module."""
        self._used.add(name)
        return name

    def quorum(self, sort: SortType, kind: type | None = None) -> str:
        """The set of the quorums of a sort, or of one kind."""
        if kind is not None:
            return f"{kind.__name__}Quorum"
        self.quorum_sorts[sort.name] = sort
        return (
            "Quorum"
            if [s for s in self.sorts if not s.ordered] == [sort] or self._only_quorum(sort)
            else f"{sort.name}Quorum"
        )

    def _only_quorum(self, sort: SortType) -> bool:
        return {n.sort for n in self.nodes if isinstance(n, (ir.QuorumDomain, ir.IsQuorum))} <= {
            sort
        }

    # --- sections

    def constants(self) -> list[str]:
        """Constants, ordered sorts and quorums."""
        names = {
            f"Max{s.name}" if s.ordered else s.name: () if s.ordered else _doc(s.cls)
            for s in self.sorts
        }
        names |= {name: prose(doc) for name, doc in self.ir.constants}
        names |= {
            self.quorum(s): (f"The minimal quorums of {s.name}.",)
            for s in self.quorum_sorts.values()
            if not self.by_majority(s)
        }
        lines = ["CONSTANTS"] if names else []
        for i, (name, comment) in enumerate(names.items()):
            lines += [
                _INDENT + line
                for line in (*block(comment), name + ("," if i < len(names) - 1 else ""))
            ]
        for sort in self.sorts:
            lines += self._sort(sort) if sort.ordered else []
        for sort in self.quorum_sorts.values():
            if self.by_majority(sort):
                size = f"(Cardinality({sort.name}) \\div 2) + 1"
                majority = f"{{q \\in SUBSET {sort.name} : Cardinality(q) = {size}}}"
                lines += [
                    "",
                    "\\* Any two majorities have a member in common.",
                    f"{self.quorum(sort)} == {majority}",
                ]
        for kind in self.ir.quorum_kinds:
            count = self.protocol.context.quorum_sizes[kind.cls]
            sets = f"{{q \\in SUBSET {kind.sort.name} : Cardinality(q) = {count}}}"
            lines += ["", *block(_doc(kind.cls)), f"{self.quorum(kind.sort, kind.cls)} == {sets}"]
        return lines

    def values(self) -> list[str]:
        """Enumerations and records."""
        lines: list[str] = []
        for type_ in self.types:
            if isinstance(type_, EnumType):
                lines += [
                    "",
                    *block(_doc(type_.cls)),
                    f"{type_.name} == "
                    f"{{{', '.join(chr(34) + m + chr(34) for m in members_of(type_).values())}}}",
                ]
        for type_ in self.types:
            if isinstance(type_, RecordType):
                lines += ["", definition(type_.name, [], record_set(type_), _doc(type_.cls))]
        return lines

    @property
    def has_none(self) -> bool:
        """Whether the module uses None."""
        of_abstract = self.abstract is not None and self.abstract.has_none
        return (
            of_abstract
            or "Least" in self._used
            or any(isinstance(t, OptionType) for t in self.types)
        )

    def by_majority(self, sort: SortType) -> bool:
        """Whether the quorums of a sort are the majorities."""
        return self.protocol.context.quorums[sort.cls] is majorities

    def _sort(self, sort: SortType) -> list[str]:
        last = greatest(sort).text
        note = (
            (
                "Positions in sequences: 0 before the first entry, then those of entries, "
                "one after the last.",
            )
            if sort.position
            else ()
        )
        return [
            "",
            *block((*_doc(sort.cls), *note)),
            f"{sort.name} == 0..{f'({last})' if sort.position else last}",
        ]

    def library_text(self) -> list[str]:
        """None, and the library operators in use.

        They come first, so that their parameters clash with no name of the spec.
        """
        if any(isinstance(t, SeqType) for t in closure(self.types)):
            self._used.add("Sequences")
        none = ["\\* The absent value of an option.", "CONSTANT None"] if self.has_none else []
        return none + [
            line for name, text in LIBRARY.items() if name in self._used for line in ("", text)
        ]

    def variables(self) -> list[str]:
        """Variables with their comments, `vars`, and the type invariant."""
        lines = ["VARIABLES"]
        for i, variable in enumerate(self.ir.variables):
            kind = "" if variable.kind == "persistent" else f" ({variable.kind})"
            lines += [f"{_INDENT}{line}" for line in block(prose(variable.doc + kind))]
            lines.append(f"{_INDENT}{variable.name}{',' if i < len(self.ir.variables) - 1 else ''}")
        names = tla.hang("vars == <<", tla.filled([v.name for v in self.ir.variables]), ">>")
        typed = tla.bulleted([Bullet(_typed(v)) for v in self.ir.variables])
        return [
            *lines,
            "",
            *names.lines,
            "",
            definition(
                "TypeOK", [], typed, ("Each variable holds a value of its type, within the scope.",)
            ),
        ]

    def init(self) -> str:
        """Init."""
        step = Stepper(self, initial=True)
        with step.translate.scope():
            bounds = [
                (step.translate.domain(b.domain), step.translate.bind(b.name))
                for b in self.ir.init.parameters
            ]
            piece = formula(
                step.take(self.ir.init), tuple(v.name for v in self.ir.variables), prime=""
            )
        for domain, name in reversed(bounds):
            piece = tla.quantified("\\E", [tla.bound(name, domain)], piece)
        return definition("Init", [], piece, prose(self.ir.init.doc))

    def action(self, action: ir.Action) -> str:
        """One action as an operator of its parameters."""
        step = Stepper(self)
        names = [step.translate.bind(b.name) for b in action.parameters]
        path = step.take(action)
        changed = written(path)
        order = [v.name for v in self.ir.variables]
        kept = tuple(v for v in order if v not in changed)
        return definition(
            action.name,
            names,
            formula(path, tuple(v for v in order if v in changed), rest=kept),
            prose(action.doc),
        )

    def next(self) -> list[str]:
        """Next: some action with some arguments, or the end. Before it, where the protocol ends."""
        ends = self._ends()
        choices = [self._some(action, action.name) for action in self.ir.actions] + [
            atom(_ENDED)
        ] * bool(ends)
        lines = [_INDENT + line for choice in choices for line in tla.hang("\\/ ", choice).lines]
        return [*ends, "\n".join(["Next ==", *lines])]

    def _some(self, action: ir.Action, operator: str) -> Piece:
        """An operator with the parameters of an action, for some arguments."""
        translate = Translator(self)
        return translate.quantify(
            "\\E",
            action.parameters,
            lambda: tla.application(operator, [translate.bound[b.name] for b in action.parameters]),
        )

    def _ends(self) -> list[str]:
        """The definition of the end, after those that it needs.

        Without it, TLC would report a deadlock where only the scope ends a behaviour.

        Empty if the protocol never ends.
        """
        meant = self.ir.of_kind("may_end")
        texts, cases = [self.property(p) for p in meant], [atom(p.name) for p in meant]
        for action in self.ir.actions:
            if not ir.may_leave_scope(action):
                continue
            step = Stepper(self)
            names = [step.translate.bind(b.name) for b in action.parameters]
            if (leaves := leaving(step.take(action))) == tla.FALSE:
                continue
            name = fresh(f"{action.name}_leaves_scope", self.defined | self.globals)
            self.defined.add(name)
            self._leaving[action.name] = name
            texts.append(
                definition(
                    name,
                    names,
                    leaves,
                    (f"Whether `{action.name}` is impossible only because of the scope.",),
                )
            )
            cases.append(self._some(action, name))
        if not cases:
            return []
        said = (
            "Nothing needs to happen here, or only the scope ends the behaviour. "
            "Any other state without a step is a deadlock.",
        )
        ended = tla.bulleted([Bullet(tla.junction("\\/", cases)), Bullet(atom("UNCHANGED vars"))])
        return [*texts, definition(_ENDED, [], ended, said)]

    def property(self, prop: ir.Property) -> str:
        """An invariant, action property, temporal property, witness or constraint."""
        if prop.kind in ir.TEMPORAL:
            return definition(prop.name, [], self._temporal(prop), prose(prop.doc))
        piece = Translator(self)(prop.body)
        if prop.kind == "action_property":
            # TLA+ would read `[x \in S` as the beginning of a function.
            piece = tla.hang("(", piece, ")") if piece.text.split()[1:2] == ["\\in"] else piece
            return definition(prop.name, [], tla.hang("[][", piece, "]_vars"), prose(prop.doc))
        text = definition(prop.name, [], piece, prose(prop.doc))
        if prop.kind == "witness":
            text += f"\nno_{prop.name} == " + (
                f"[][~{prop.name}]_vars" if prop.on_step else f"~{prop.name}"
            )
        return text

    def _temporal(self, prop: ir.Property) -> Piece:
        translate = Translator(self)

        def one() -> Piece:
            if prop.premise is None:
                return tla.hang(f"{_TEMPORAL[prop.kind]}(", translate(prop.body), ")")
            return tla.infix(
                "~>",
                tla.RELATION,
                *(tla.hang("(", translate(side), ")") for side in (prop.premise, prop.body)),
            )

        return translate.quantify("\\A", prop.parameters, one)

    def fairness(self) -> list[str]:
        """Fairness, and the specification with it. Empty if the protocol has none."""
        conditions = [Bullet(self._fair(entry)) for entry in Fairness(self.protocol).entries]
        if not conditions:
            return []
        return [
            definition("Fairness", [], tla.bulleted(conditions)),
            "FairSpec == Spec /\\ Fairness",
        ]

    def _fair(self, entry: Entry) -> Piece:
        """The fairness of an entry's actions. A step that would leave the scope is possible."""
        translate, first = Translator(self), entry.parts[0]
        operator = "SF" if entry.strong else "WF"

        def applied(part: Part, name: str) -> Piece:
            binders = self.ir.action(part.action).parameters
            others = tuple(binder for binder in binders if binder.name not in part.parameters)

            def call() -> Piece:
                return tla.application(name, [translate.bound[b.name] for b in binders])

            with translate.scope():
                shared = [translate.bound[parameter] for parameter in first.parameters]
                translate.bound.update(zip(part.parameters, shared, strict=True))
                return translate.quantify("\\E", others, call)

        def condition() -> Piece:
            taken = tla.junction("\\/", [applied(part, part.action) for part in entry.parts])
            at_bounds = [part for part in entry.parts if part.action in self._leaving]
            if not at_bounds:
                return tla.hang(f"{operator}_vars(", taken, ")")
            step = tla.hang("<<", taken, ">>_vars")
            leaves = [applied(part, self._leaving[part.action]) for part in at_bounds]
            possible = tla.junction("\\/", [tla.hang("ENABLED ", step, level=tla.NOT), *leaves])
            always = "[]<>" if operator == "WF" else "<>[]"
            return tla.junction(
                "\\/",
                [
                    tla.hang(always, tla.negation(possible), level=tla.NOT),
                    tla.hang("[]<>", step, level=tla.NOT),
                ],
            )

        each = (b for b in self.ir.action(first.action).parameters if b.name in first.parameters)
        return translate.quantify("\\A", tuple(each), condition)

    def refinement(self) -> list[str]:
        """An instance of the abstract module, and the named property that it is refined.

        The property says that every behaviour is one of the abstract protocol.

        Empty without a mapping.
        """
        if self.mapping is None or self.abstract is None:
            return []
        target, translate = self.abstract.ir.name, Translator(self)
        values = [(name, translate(value)) for name, value in self.mapping.assignments]
        # The abstract module defines majority quorums itself. All other constants have the same
        # name in both modules.
        values += [
            (self.abstract.quorum(s), atom(self.quorum(s)))
            for s in self.abstract.quorum_sorts.values()
            if not self.abstract.by_majority(s)
        ]
        instance, name = (
            fresh(wanted, self.defined | self.globals)
            for wanted in ("Abstract", f"Refines{target}")
        )
        given = [
            tla.hang(f"{variable} <- ", value, "," if i < len(values) - 1 else "")
            for i, (variable, value) in enumerate(values)
        ]
        lines = [
            f"{instance} == INSTANCE {target} WITH",
            *(_INDENT + line for piece in given for line in piece.lines),
        ]
        return [
            "\n".join(lines),
            definition(name, [], atom(f"{instance}!Spec"), prose(self.mapping.doc)),
            name,
        ]


def definition(name: str, parameters: list[str], body: Piece, comment: tuple[str, ...] = ()) -> str:
    """`name(parameters) == body` under its comment."""
    head = f"{name}({', '.join(parameters)})" if parameters else name
    lines = block(comment)
    if (body.single and body.operator != "") or (
        body.single and len(head) + body.width + 4 <= tla.WIDTH and not body.text.startswith("/\\")
    ):
        return "\n".join([*lines, f"{head} == {body.text}"])
    return "\n".join([*lines, f"{head} ==", *(_INDENT + line for line in body.lines)])


def _typed(variable: ir.Variable) -> Piece:
    if isinstance(variable.type, SetType):
        return tla.infix(
            "\\subseteq", tla.RELATION, atom(variable.name), type_set(variable.type.of)
        )
    return tla.bound(variable.name, type_set(variable.type))


def _doc(cls: type) -> tuple[str, ...]:
    """The docstring of a sort, an enumeration or a record; empty if it was generated."""
    doc = cls.__doc__ or ""
    return () if doc.startswith(f"{cls.__name__}(") else prose(doc)
