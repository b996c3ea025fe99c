"""Tools that read a replica's folder without a cluster.

- `inspecting.py`: reports what a folder holds, and whether it is damaged.
- `salvaging.py`: makes a backup from the folder of a stopped node.
"""
