"""Gives the parts of a spec names that Python, Ionian, its generated code, Z3 or TLA+ also use."""

import ast

_WORDS = """items diff keys values new cls tag index count name value type state row out at last
head tail
entries number size hash id np range list set map min_ _hash _values _data _ x x_1 x_2 each compared
i j k s t
changeable select store ite distinct true false let forall exists div mod some none has length next
vars
Init Next Spec IF EXCEPT DOMAIN größe π x_ x__1 defined uint64 counts table words kept mask where
send"""
WORDS = _WORDS.split()
ONLY_VARIABLES = [
    "_names",
    "step",
    "frame",
    "enabled",
    "outcome",
    "holds",
    "choices",
    "ir",
    "record",
    "after",
    "self",
]
_CLASSES = """Int Bool Real Array String List Self State Step Nat Some Unit Type Row Entry Record
Tuple
Größe _Hidden N Init Vars Sender Receiver Slot"""
CLASSES = _CLASSES.split()
_KEPT = {"self", "after", "init", "net", "order", "on"}


def rename(tree: ast.Module, chance, share: float) -> dict[str, str]:
    """Rename a share of the names in place.

    Returns the new names of classes and of their members.
    """
    classes = [node for node in tree.body if isinstance(node, ast.ClassDef)]
    members = [item for cls in classes for item in cls.body]
    declared = [item for item in members if isinstance(item, ast.AnnAssign)]
    constants = {item.target.id for item in declared if ast.unparse(item.annotation) == "Constant"}
    variables = {item.target.id for item in declared} - constants
    methods = {item.name for item in members if isinstance(item, ast.FunctionDef)}
    inside = [
        node for item in members if isinstance(item, ast.FunctionDef) for node in ast.walk(item)
    ]
    local = {node.arg for node in inside if isinstance(node, ast.arg)}
    local |= {
        node.id for node in inside if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)
    }

    def drawn(names, pool, taken=()):
        chosen = [name for name in sorted(names - _KEPT) if chance.random() < share]
        free = [word for word in pool if word not in names and word not in taken]
        chance.shuffle(free)
        return dict(zip(chosen, free, strict=False))

    types = drawn({cls.name for cls in classes} - {"P", "Base"}, CLASSES)
    sorts = [name.lower() for name in ("Index", *types.values())]
    attributes = drawn(methods | constants, WORDS, [*variables, *sorts])
    attributes |= drawn(variables, WORDS + ONLY_VARIABLES, attributes.values())
    plain = types | drawn(local, WORDS, types.values())
    targets = {id(item.target) for item in declared}
    for node in ast.walk(tree):
        match node:
            case ast.Name():
                node.id = (attributes if id(node) in targets else plain).get(node.id, node.id)
            case ast.arg():
                node.arg = plain.get(node.arg, node.arg)
            case ast.keyword():
                node.arg = attributes.get(node.arg, node.arg)
            case ast.Attribute():
                node.attr = attributes.get(node.attr, node.attr)
            case ast.FunctionDef() | ast.ClassDef():
                node.name = (attributes | types).get(node.name, node.name)
    return attributes | types
