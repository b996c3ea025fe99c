"""Takes, sends and restores snapshots and backups."""
