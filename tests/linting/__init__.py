"""The modules of tests/lint."""
