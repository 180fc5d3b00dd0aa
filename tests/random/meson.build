# The stored findings of searches on drawn faults and clusters.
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
