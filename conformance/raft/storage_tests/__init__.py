"""The tests behind `StorageContract`."""
