"""The operations that users and clients start on a running node."""
