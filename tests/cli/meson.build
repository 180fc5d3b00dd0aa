# What people and CI call, from outside.
called = ['audit', 'ci_docs', 'ci_jobs', 'commands', 'completion', 'editors', 'inputs', 'json_docs', 'junit', 'lab', 'mistakes']
called += ['released_kafka', 'released_names']
called += ['new_cluster', 'real_size', 'released', 'released_outputs', 'run_output', 'saved_files', 'searching', 'seeing', 'step']
called += ['every_moment', 'failing_loss', 'saved_findings', 'story_end', 'verdict_line']
called += ['audit_rule', 'progress']
called += ['audit_assumptions', 'audit_findings', 'cluster_kinds', 'collect', 'harms', 'playground', 'tap', 'wrapper']
called += ['exhaustive', 'outcome', 'random_clusters', 'rehearse', 'rehearse_client', 'rehearse_script', 'scenario_format']
called += ['audit_commands', 'audit_folders', 'compose_rules', 'rehearse_scaling', 'disks', 'commits', 'librdkafka']
called += ['docs_links', 'impact', 'incidents', 'own_invariants', 'protocol', 'rehearse_prediction', 'serve', 'workloads']
called += ['docs_copies', 'site']
called += ['answers', 'blame', 'laws', 'set_owners', 'guards', 'one_input', 'what_if', 'groups', 'gate', 'teachers']
called += ['audit_patch', 'drill', 'from_files', 'equal_answers', 'gate_script', 'outputs', 'group_promises', 'memory']
called += ['large_search']
called += ['blind_spots', 'boot', 'model_limits', 'limits', 'measures', 'moments', 'on_kafka', 'one_answer', 'races']
called += ['ci_turns', 'client_options', 'drawn_remedies', 'history', 'known_cures', 'layout_options']
called += ['first_moves', 'last_replica', 'last_setting', 'operator_cures']
called += ['questions', 'rehearse_virtual', 'remedies', 'small_cases', 'timeouts', 'translations', 'words']
called += ['assumptions', 'expert_remedies', 'explanations', 'fair_lessons', 'kafka_only', 'kafka_races', 'kafka_search']
called += ['client_files', 'file_settings', 'input_effects', 'kafka_words', 'own_files', 'typed_secrets']
called += ['why_on_kafka']
called += ['disagreements', 'drawn_servers', 'quiet_end']
called += ['low_rate', 'shortcuts']
installing = ['docs_commands', 'installed']
# Of these areas, the cases with `@tap.long` form a test of the suite `long`.
split_calls = ['answers', 'audit_commands', 'audit_findings', 'audit_folders', 'audit_patch', 'audit_rule', 'audit', 'blame']
split_calls += ['ci_docs', 'ci_jobs', 'cluster_kinds', 'commands', 'completion', 'docs_commands', 'drill']
split_calls += ['exhaustive', 'harms', 'history', 'impact', 'incidents', 'json_docs', 'lab', 'laws', 'layout_options']
split_calls += ['moments', 'new_cluster', 'one_input', 'outcome', 'own_files', 'own_invariants']
split_calls += ['protocol', 'random_clusters', 'rehearse_client', 'rehearse_script', 'rehearse']
split_calls += ['saved_files', 'saved_findings', 'workloads', 'wrapper']
split_calls += ['expert_remedies', 'explanations', 'fair_lessons', 'kafka_search', 'quiet_end', 'shortcuts']
foreach area : called + installing
  cases = area in slow_areas ? {'slow': 'all'} : {'unit': 'all'}
  if area in split_calls
    cases = {'unit': 'quick', 'long': 'long'}
  endif
  foreach suite, chosen : cases
    test(
      area == 'history' ? 'each change of Kafka has its scenario' : area,
      python,
      args: [files(area + '_test.py'), fencepost, area in installing ? meson.project_build_root() : []],
      env: {'FENCEPOST_CASES': chosen},
      depends: area in installing ? manual_page : [],
      protocol: 'tap',
      workdir: source_root,
      timeout: area == 'gate' ? 1200 : 600,
      suite: suite,
    )
  endforeach
endforeach

# The player of `rehearse`, without Java.
player_areas = ['excuses', 'invariants', 'metadata', 'overlaps', 'parts', 'releases', 'saved_logs', 'search']
player_areas += ['commits', 'exceptions', 'history', 'programs', 'diagnosis', 'service', 'signatures', 'start_errors', 'virtual']
player_areas += ['bounded_log', 'bytecode', 'permissions', 'internal_topics', 'kafka_home', 'needed_lines']
player_areas += ['obstacles', 'hints', 'program_commits', 'snapshots', 'history_file', 'explanation', 'unanswered_writes']
foreach area : player_areas + ['client_transactions', 'compaction', 'directories', 'markers', 'requests', 'story_end', 'verdicts']
  test(
    'player_' + area,
    python,
    args: ['-B', files('..' / 'player' / area + '_test.py'), fencepost],
    protocol: 'tap',
    timeout: 120,
    suite: 'unit',
  )
endforeach
