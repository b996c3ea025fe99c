"""Decides which unreached code keeps a proof open.

A path that is missing shows as code that no path reaches. So all code must be reached, unless its
source shows that it belongs to one of the scope's exclusions.

- `exclusions.py`: how a scope names such code, and which blocks that covers.
- `switches.py`: the code that cannot run while a feature is off.
- `errors.py`: the code that only raises or describes an error.
- `names.py`: where the code defines and uses each name. `flows.py`: where values go from there.
"""
