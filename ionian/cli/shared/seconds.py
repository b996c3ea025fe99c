"""The type of every option that is a time limit."""

import math

import click


class Seconds(click.FloatRange):
    """A number above 0. A plain range accepts nan, because every comparison with it is false."""

    def __init__(self, most: float | None = None) -> None:
        super().__init__(0, most, min_open=True)

    def convert(
        self, value: float, param: click.Parameter | None, ctx: click.Context | None
    ) -> float:
        """The number of seconds."""
        seconds = super().convert(value, param, ctx)
        if math.isnan(seconds):
            self.fail("it must be a number above 0; got nan", param, ctx)
        return seconds
