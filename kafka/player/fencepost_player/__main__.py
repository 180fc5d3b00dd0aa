"""`python -m fencepost_player`. calls.py describes the arguments."""

import importlib
import sys

from fencepost_player.errors import UnavailableError

OLDEST_PYTHON = (3, 11)

if __name__ == "__main__":
    if sys.version_info < OLDEST_PYTHON:
        print(f"fencepost: {sys.executable} is too old; name Python 3.11 or later in FENCEPOST_PYTHON", file=sys.stderr)
        sys.exit(UnavailableError.exit_code)
    importlib.import_module("fencepost_player.bytecode").use_cache()
    sys.exit(importlib.import_module("fencepost_player.calls").main())
