extends: stylelint-config-recommended
rules:
  # This rule also compares selectors that never match the same element.
  no-descending-specificity: null
  # A selector may appear in two places, for two purposes.
  no-duplicate-selectors: null
