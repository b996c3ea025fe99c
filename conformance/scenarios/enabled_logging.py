"""The setting `logged`: all log levels are on, and each record is formatted.

Otherwise no run would reach code behind `logger.isEnabledFor(DEBUG)`, or notice a format that does
not fit its arguments. Other runs leave logging alone, since the code must work without it too.
"""

import logging
import sys
from collections.abc import Iterator
from contextlib import contextmanager

_ALL_LEVELS = 1


class _Formatting(logging.Handler):
    def emit(self, record: logging.LogRecord) -> None:
        """Unlike the standard handlers, let an error reach the node."""
        self.format(record)


def logging_names(package: str) -> list[object]:
    """What the modules of a package hold of `logging`: that module, its functions, or loggers."""
    modules = [module for name, module in [*sys.modules.items()] if name.startswith(package)]
    values = [value for module in modules for value in vars(module).values()]
    return [v for v in values if v is logging or getattr(v, "__module__", "") == logging.__name__]


@contextmanager
def all_logging(loggers: list[logging.Logger]) -> Iterator[None]:
    """Enable the root logger, and some that may have a level of their own. Nothing is printed."""
    before = [(logger, logger.level, logger.handlers) for logger in (logging.root, *loggers)]
    try:
        for logger, _, _ in before:
            logger.handlers = [_Formatting()]
            logger.setLevel(_ALL_LEVELS)
        yield
    finally:
        for logger, level, handlers in before:
            logger.handlers = handlers
            logger.setLevel(level)
