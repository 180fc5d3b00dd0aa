# What a wheel has besides the program; pyproject.toml turns it on.

python.install_sources(
  'fencepost/__init__.py',
  'fencepost/__main__.py',
  'fencepost/audits.py',
  'fencepost/kafka_tests.py',
  'fencepost/late_failures.py',
  'fencepost/options.py',
  'fencepost/program.py',
  'fencepost/py.typed',
  'fencepost/pytest_clusters.py',
  'fencepost/pytest_plugin.py',
  'fencepost/pytest_scenarios.py',
  'fencepost/result.py',
  'fencepost/scenario_file.py',
  'fencepost/sessions.py',
  subdir: 'fencepost',
)
install_subdir(
  '../kafka/player/fencepost_player',
  install_dir: python.get_install_dir(),
  exclude_directories: player_caches,
  install_tag: 'python-runtime',
)
install_subdir(
  '../kafka/jvm',
  install_dir: python.get_install_dir() / 'fencepost_player',
  install_tag: 'python-runtime',
)

# A wheel lays {datadir} over the root of its environment, and {mandir} nowhere. So the files have their share/ once more
# here, and pyproject.toml leaves those of packaging/ out.
in_wheel = get_option('datadir') / 'share'
install_subdir('../scenarios/library', install_dir: in_wheel / 'fencepost' / 'scenarios')
install_subdir('../scenarios/history', install_dir: in_wheel / 'fencepost' / 'scenarios')
install_subdir('../scenarios/findings', install_dir: in_wheel / 'fencepost' / 'scenarios')
install_subdir('../scenarios/kafka', install_dir: in_wheel / 'fencepost' / 'scenarios')
install_subdir('../scenarios/lessons', install_dir: in_wheel / 'fencepost' / 'scenarios')
install_subdir('../tests/recordings', install_dir: in_wheel / 'fencepost' / 'tests', exclude_files: 'meson.build')
# Meson's plan of the installation has one destination for each file, so these two need a copy.
foreach folder, name : {'scenarios': 'scenario.schema.json', 'kafka/junit': 'fencepost-junit.jar'}
  configure_file(input: '..' / folder / name, output: name, copy: true, install_dir: in_wheel / 'fencepost' / folder)
endforeach
