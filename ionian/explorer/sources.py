"""The texts of the spec and its proof, as this process has loaded them."""

import sys
from pathlib import Path

from ionian.model_check.shared.loading.spec_modules import executed_texts

_SHIPPED = ("ionian.spec.", "ionian.proofs.")


class Sources:
    """The user's files, and the loaded ones of `spec/` and `proofs/`, which people edit, too."""

    def __init__(self) -> None:
        self._texts: dict[Path, bytes | None] = {}
        self.add_loaded()

    def add_loaded(self) -> None:
        """Add the files that were loaded since the last call. A proof is loaded on demand."""
        self._texts = {**executed_texts(), **self._texts}
        for name, module in list(sys.modules.items()):
            file = getattr(module, "__file__", None) if name.startswith(_SHIPPED) else None
            if file and Path(file) not in self._texts:
                self._texts[Path(file)] = _text_of(Path(file))

    def are_current(self) -> bool:
        """Whether each file still has its text."""
        return all(_text_of(file) == text for file, text in self._texts.items())


def _text_of(file: Path) -> bytes | None:
    try:
        return file.read_bytes()
    except OSError:
        return None
