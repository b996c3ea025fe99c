"""Lets a solution import the modules in its folder, and keeps them from the next solution."""

import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from importlib.machinery import ModuleSpec, PathFinder
from pathlib import Path
from types import ModuleType
from unittest.mock import patch

_RESERVED = sys.stdlib_module_names | {"ionian", "__main__"}


class HelperModules:
    """An import hook. In `sys.path`, a student's `queue.py` would replace that of the grader."""

    def __init__(self, file: Path, solution: ModuleType) -> None:
        self._folder, self._stem, self._solution = file.parent, file.stem, solution
        self._names: set[str] = set()

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """The student's module or package of this name."""
        if path is not None or name in _RESERVED:
            return None
        spec = PathFinder.find_spec(name, [str(self._folder)])
        if spec is None or (spec.origin is None and PathFinder.find_spec(name)):
            return None  # as in Python, a plain folder hides no installed package
        self._names.add(name)
        return spec

    def modules(self) -> dict[str, ModuleType]:
        """Those that are imported now."""
        everything = sys.modules.copy().items()
        return {name: each for name, each in everything if name.partition(".")[0] in self._names}

    @contextmanager
    def importable(self) -> Iterator[None]:
        """Meanwhile, they hide the single modules of the same names that a teacher has imported."""
        names = ({file.stem for file in self._folder.glob("*.py")} & {*sys.modules}) - _RESERVED
        hidden = {n: sys.modules.pop(n) for n in names if not hasattr(sys.modules[n], "__path__")}
        if self._stem.isidentifier() and self._stem not in {*sys.modules, *_RESERVED}:
            self._names.add(self._stem)
            sys.modules[self._stem] = self._solution  # a helper may import its classes
        sys.path_importer_cache.pop(str(self._folder), None)
        sys.meta_path.insert(0, self)
        try:
            # Cached bytecode would miss an edit within the same second.
            with patch.object(sys, "dont_write_bytecode", True):
                yield
        finally:
            sys.meta_path.remove(self)
            for name in self.modules():
                del sys.modules[name]
            sys.modules.update(hidden)
