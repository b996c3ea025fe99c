"""The console, verdicts and caveats of all reports."""
