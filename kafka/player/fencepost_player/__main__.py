"""`python -m fencepost_player`. calls.py describes the arguments."""

import sys

from fencepost_player.calls import main

if __name__ == "__main__":
    sys.exit(main())
