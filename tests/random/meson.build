# Searches and audits on drawn faults and clusters.
test(
  'a search breaks no invariant',
  python,
  args: [files('searches.py'), fencepost, 'sound'],
  workdir: source_root,
  timeout: 600,
  suite: ['library', 'long'],
)
test(
  'audit_against_runs',
  python,
  args: [files('audits.py'), fencepost, '1', '2', '--runs', '30'],
  timeout: 600,
  suite: 'slow',
)
test(
  'an audit passes sound clusters, and fails their weakenings',
  python,
  args: ['-B', files('weakenings.py'), fencepost, '1', '8', '--pairs', '4'],
  timeout: 600,
  suite: 'long',
)
test(
  'the shortcuts give the verdict and the worst case of the full experiment',
  python,
  args: ['-B', files('shortcuts.py'), fencepost, '--seed', '501', '--small', '4', '--medium', '6', '--large', '0'],
  timeout: 900,
  suite: 'long',
)
test(
  'known gaps break no invariant, and hide no defect',
  fencepost,
  args: [
    'test',
    'scenarios/findings',
    'tests/random/defects',
    'tests/random/gaps',
    'tests/random/nearby',
    'tests/random/open',
    'tests/random/settled',
  ],
  workdir: source_root,
  timeout: 300,
  suite: 'library',
)
test(
  'known behaviour of Kafka',
  fencepost,
  args: ['test', 'tests/behaviour', '--seeds', '1:10'],
  workdir: source_root,
  timeout: 300,
  suite: 'library',
)
