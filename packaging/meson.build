# What `meson install` puts beside the program. Its paths are those of a checkout, so that it looks for one thing alone.
share = get_option('datadir') / 'fencepost'

install_subdir('../scenarios/library', install_dir: share / 'scenarios')
install_subdir('../scenarios/history', install_dir: share / 'scenarios')
install_subdir('../scenarios/findings', install_dir: share / 'scenarios')
install_subdir('../scenarios/kafka', install_dir: share / 'scenarios')
install_subdir('../scenarios/lessons', install_dir: share / 'scenarios')
install_data('../scenarios/scenario.schema.json', install_dir: share / 'scenarios')
install_subdir('../tests/recordings', install_dir: share / 'tests', exclude_files: 'meson.build')
# `rehearse` runs this package. It is private to the program, so it suits every version of Python.
install_subdir(
  '../python/fencepost',
  install_dir: share / 'python',
  exclude_directories: ['__pycache__', 'rehearse/__pycache__', 'rehearse/invariants/__pycache__', 'rehearse/virtual/__pycache__'],
)
install_subdir('../jvm', install_dir: share)

# The manual is made of what the program says of itself (manual.py); a completion asks it for the rest.
install_man('fencepost.1')
install_data(
  'completions/fencepost',
  install_dir: get_option('datadir') / 'bash-completion' / 'completions',
)
install_data(
  'completions/_fencepost',
  install_dir: get_option('datadir') / 'zsh' / 'site-functions',
)
install_data(
  'completions/fencepost.fish',
  install_dir: get_option('datadir') / 'fish' / 'vendor_completions.d',
)
doc = get_option('datadir') / 'doc' / 'fencepost'
install_data('../CHANGELOG.md', '../LICENSE', install_dir: doc)
install_subdir('../docs', install_dir: doc, strip_directory: true)
