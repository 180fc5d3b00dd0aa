"""`python -m fencepost_player`. calls.py describes the arguments. An older Python must be able to parse this file."""

import importlib
import sys

OLDEST_PYTHON = (3, 15)
UNAVAILABLE = 69  # as in errors.py, which an older Python may be unable to import

if __name__ == "__main__":
    if sys.version_info < OLDEST_PYTHON:
        print(
            f"fencepost: Kafka's code needs Python 3.15, but {sys.executable} is Python {sys.version.split()[0]}; "
            "install 3.15 from your distribution, python.org or conda-forge, and name it in FENCEPOST_PYTHON",
            file=sys.stderr,
        )
        sys.exit(UNAVAILABLE)
    importlib.import_module("fencepost_player.bytecode").use_cache()
    sys.exit(importlib.import_module("fencepost_player.calls").main())
