# What people and CI call, from outside.
called = ['audit', 'ci_docs', 'ci_jobs', 'commands', 'completion', 'editors', 'inputs', 'json_docs', 'junit', 'lab', 'mistakes']
called += ['new_cluster', 'real_size', 'released', 'released_outputs', 'run_output', 'saved_files', 'searching', 'seeing', 'step']
called += ['audit_assumptions', 'audit_findings', 'cluster_kinds', 'collect', 'harms', 'playground', 'tap', 'wrapper']
called += ['exhaustive', 'outcome', 'random_clusters', 'rehearse', 'rehearse_client', 'rehearse_script', 'scenario_format']
called += ['audit_commands', 'audit_folders', 'compose_rules', 'rehearse_scaling', 'disks', 'commits', 'librdkafka']
called += ['docs_links', 'impact', 'incidents', 'own_invariants', 'protocol', 'rehearse_prediction', 'serve', 'workloads']
called += ['answers', 'blame', 'laws', 'set_owners', 'guards', 'one_input', 'what_if', 'groups', 'gate', 'teachers']
called += ['audit_patch', 'drill', 'from_files', 'equal_answers', 'gate_script', 'outputs', 'group_promises']
called += ['blind_spots', 'limits', 'measures', 'moments', 'on_kafka', 'one_answer', 'races']
called += ['ci_turns', 'drawn_remedies', 'known_cures', 'layout_options']
called += ['questions', 'rehearse_virtual', 'remedies', 'timeouts', 'translations']
foreach area : called
  test(
    area,
    python,
    args: [files(area + '_test.py'), fencepost],
    protocol: 'tap',
    workdir: source_root,
    timeout: area == 'gate' ? 1200 : 300,
    suite: area in slow_areas ? 'slow' : 'unit',
  )
endforeach

test(
  'each change of Kafka has its scenario',
  python,
  args: [files('history_test.py'), fencepost],
  protocol: 'tap',
  workdir: source_root,
  timeout: 300,
  suite: 'unit',
)

test(
  'installed',
  python,
  args: [files('installed_test.py'), fencepost, meson.project_build_root()],
  depends: manual_page,
  protocol: 'tap',
  workdir: source_root,
  timeout: 300,
  suite: 'unit',
)
test(
  'docs_commands',
  python,
  args: [files('docs_commands_test.py'), fencepost, meson.project_build_root()],
  depends: manual_page,
  protocol: 'tap',
  workdir: source_root,
  timeout: 300,
  suite: 'unit',
)

# The player of `rehearse`, without Java.
foreach area : ['invariants', 'overlaps', 'parts', 'saved_logs', 'virtual']
  test(
    'player_' + area,
    python,
    args: ['-B', files('..' / 'player' / area + '_test.py'), fencepost],
    protocol: 'tap',
    suite: 'unit',
  )
endforeach
