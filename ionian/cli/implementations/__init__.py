"""The commands that test and measure an implementation."""
