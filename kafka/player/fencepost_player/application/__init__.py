"""The user's own Java programs on the virtual clock: `--client` and `--check` of `--on-kafka`."""
