# FIELDS, <=> and doctest's macros trip no check of these two groups; the self-test of tests/lint keeps that true.
# easily-swappable-parameters is off because it reports most functions that take two ids, offsets or sizes.
Checks: >
  -*,
  bugprone-*,
  -bugprone-easily-swappable-parameters,
  performance-*
WarningsAsErrors: '*'
