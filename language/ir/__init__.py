"""The typed intermediate representation that every engine reads.

Expressions are trees of frozen dataclasses; each node carries its type and its place in the source.
Parts are evaluated in the order of a node's fields, and all of them unless the node says otherwise.
Places are for messages and comments only: an engine never depends on them. A name is a parameter, a
`let` or a bound variable; names are unique within one definition.

Modules:

- `expressions.py`: expressions and domains.
- `definitions.py`: statements, actions and properties.
- `analysis.py`: walks the IR.
"""

from ionian.language.ir.analysis import *  # noqa: F403  # engines write `ir.walk`
from ionian.language.ir.definitions import *  # noqa: F403  # engines write `ir.Store`
from ionian.language.ir.expressions import *  # noqa: F403  # engines write `ir.Read`
