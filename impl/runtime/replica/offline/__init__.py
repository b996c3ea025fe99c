"""Tools that read a replica's folder without a cluster."""
