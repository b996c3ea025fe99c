"""Commands and reads, from the call to the result."""
