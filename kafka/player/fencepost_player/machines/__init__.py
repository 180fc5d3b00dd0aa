"""The two machines that run a cluster. contract.py says what both provide."""
