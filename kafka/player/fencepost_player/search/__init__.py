"""One play of `find --on-kafka`: draws its faults, ends it at a breach, and recognises the documented bugs."""
