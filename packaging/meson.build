# What `meson install` puts beside the program. Its paths are those of a checkout, so that it looks for one thing alone.
share = get_option('datadir') / 'fencepost'

install_subdir('../scenarios/library', install_dir: share / 'scenarios')
install_subdir('../scenarios/history', install_dir: share / 'scenarios')
install_subdir('../scenarios/findings', install_dir: share / 'scenarios')
install_subdir('../scenarios/kafka', install_dir: share / 'scenarios')
install_subdir('../scenarios/lessons', install_dir: share / 'scenarios')
install_data('../scenarios/scenario.schema.json', install_dir: share / 'scenarios')
install_subdir('../tests/recordings', install_dir: share / 'tests', exclude_files: 'meson.build')
# The player is private to the program, so it suits every version of Python.
install_subdir(
  '../kafka/player/fencepost_player',
  install_dir: share / 'kafka' / 'player',
  exclude_directories: player_caches,
)
install_subdir('../kafka/jvm', install_dir: share / 'kafka')
install_data('../kafka/junit/fencepost-junit.jar', install_dir: share / 'kafka' / 'junit')

# The manual page is made of the program's help, so a program for another machine needs an emulator.
emulator = get_option('emulator') == '' ? [] : [get_option('emulator')]
manual = {
  'output': 'fencepost.1',
  'command': [python, files('manual.py'), emulator, fencepost],
  'capture': true,
  'install': true,
  'install_dir': (get_option('python_module').enabled() ? in_wheel / 'man' : get_option('mandir')) / 'man1',
}
manual_page = []
is_built = get_option('program') == ''
if is_built and (emulator != [] or not meson.is_cross_build())
  manual_page = custom_target(kwargs: manual)
elif not is_built and run_command('sh', '-c', '"$@" --version', 'sh', emulator, fencepost, check: false).returncode() == 0
  configure_file(kwargs: manual)
else
  warning('The program does not run here, so the manual page is left out. -Demulator=COMMAND can run it.')
endif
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
# The tutorial and the guides work with these files.
install_subdir('../examples', install_dir: doc, exclude_directories: 'orders/target', exclude_files: 'orders/.gitignore')
