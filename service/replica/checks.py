"""Checks of the arguments that replicas, clients and objects share."""


def check_number(name: str, value: object) -> None:
    """Raise ValueError unless the value is a positive integer."""
    if type(value) is not int or not 0 < value < 2**63:
        raise ValueError(f"{name} must be a positive integer; got {value!r}")


def check_seconds(name: str, value: object) -> float:
    """Raise ValueError unless the value is a positive number of seconds."""
    if not isinstance(value, int | float) or not value > 0:
        raise ValueError(f"{name} must be a positive number of seconds; got {value!r}")
    return value
