"""What a spec can declare: methods, channels, quorums, switches and scopes."""
