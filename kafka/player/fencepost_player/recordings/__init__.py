"""Makes a recording from the files that a play has left."""
