"""A replica's folder: one file `raft-log`, and the file `snapshot-INDEX-TOKEN` that it names.

A restored node has the path of its backup in `raft-origin`. A node that has diverged from the
majority also has the file `diverged` or `quarantined`, perhaps with `quarantined-releasable`, until
it is repaired. One whose object is slow to return its state has the file `slow`.

The rules:

1. One Ready is one record, one write and one sync. So only the last record can be torn.
2. A new file is written under another name, synced, and renamed; then the folder is synced.
3. The log names a snapshot only when its file is durable. An old snapshot is deleted only when the
   durable log names a later one.
4. After a failed or short write, or a failed sync, nothing is written or synced again. The
   exception is a requested snapshot for which the disk has no space. Nothing depends on it, so it
   is deleted.
5. A start changes nothing until it has read and checked everything.

The commit index is not stored, so it cannot be ahead of the log. Compaction writes a new log in
place of the old one: there are no segments, of which one could go missing unnoticed. While the
process has no free descriptor, the new log's first record is appended to the old log instead.

A requested snapshot or backup leaves a quarter of the free space (128 KiB to 8 MiB) to the log, and
fails without stopping the node.

Only threads touch the folder, so a disk that hangs never blocks the event loop.

- `files.py`: atomic file creation. `records.py`: checksums, and torn writes.
- `log.py`: the host's `Disk`. `writer.py`: its thread. `snapshots.py`: snapshots and backups.
- `markers.py`: the small files beside the log.
"""
