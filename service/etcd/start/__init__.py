"""From flags to a running member.

- `process.py`: the process of a member: logs, signals and the event loop.
- `local.py`: several such processes, for `--local`.
- `server.py`: joins the replica, the services and the ports.
- `identity.py`: which member of which cluster a data folder is.
- `flags.py`: checks etcd's flags, and makes a `Config` of them. `environment.py`: the environment.
"""
