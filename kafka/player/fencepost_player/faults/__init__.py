"""Injects and ends the faults and the actions of an operator. table.py has one row for each kind."""
