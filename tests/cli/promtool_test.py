"""Prometheus evaluates an exported run. FENCEPOST_PROMTOOL is the absolute path of a promtool outside the PATH."""

import os
import re
import subprocess

from assertions import need, same
from place import Place

PLACE = Place()
PROMTOOL = os.environ.get("FENCEPOST_PROMTOOL", "promtool")
RULES = """groups:
  - name: kafka
    rules:
      - {alert: UnderReplicated, expr: sum(kafka_server_replicamanager_underreplicatedpartitions) > 0, for: 10s}
      - {alert: BrokerMissing, expr: count(kafka_server_replicamanager_leadercount) < 3}
"""
EXPECTED = """    alert_rule_test:
      - {eval_time: 9s, alertname: BrokerMissing, exp_alerts: []}
      - {eval_time: 10s, alertname: BrokerMissing, exp_alerts: [{}]}
      - {eval_time: 39s, alertname: BrokerMissing, exp_alerts: [{}]}
      - {eval_time: 40s, alertname: BrokerMissing, exp_alerts: []}
      - {eval_time: 20s, alertname: UnderReplicated, exp_alerts: []}
      - {eval_time: 35s, alertname: UnderReplicated, exp_alerts: [{}]}
      - {eval_time: 60s, alertname: UnderReplicated, exp_alerts: []}
"""


def test_alerts():
    """The alerts fire during a broker's crash, and not during a controller's crash"""
    need(PROMTOOL)
    PLACE.write("alerts.yml", RULES)
    for server, code in [("b1", 0), ("c1", 1)]:
        exported = PLACE.run("export", "--fault", f"crash {server} at 10s for 30s", "--format", "promtool").out
        command = [PROMTOOL, "test", "rules", PLACE.write("test.yml", exported + EXPECTED)]
        same(subprocess.run(command, cwd=PLACE.name, capture_output=True, check=False).returncode, code)


def test_exporter():
    """kafka_exporter's series follow the run, the file lists them, and a label stays text"""
    need(PROMTOOL)
    faults = ["--fault", "pause app at 8s", "--fault", "crash b2 at 10s for 30s", "--set", 'group.id=it\'s \\ "x"']
    exported = PLACE.run("export", *faults, "--format", "promtool", "--label", "pod=kafka-{id}").out
    same(set(re.findall(r"^#   (\w+)$", exported, re.M)), set(re.findall(r"series: '(\w+)", exported)))
    expected = "    promql_expr_test:\n"
    for second, query, value in [
        (9, "sum(kafka_topic_partition_under_replicated_partition)", 0),
        (30, "sum(kafka_topic_partition_under_replicated_partition)", 4),
        (30, "min(kafka_topic_partition_in_sync_replica)", 2),
        (30, "sum(kafka_brokers)", 2),
        (30, "sum(kafka_cluster_partition_underminisr)", 0),
        (30, 'sum(up{pod="kafka-2",instance="b2"})', 0),
        (60, 'round(sum(kafka_topic_partition_current_offset{topic="t"}), 100)', 6000),
        (60, "round(sum(kafka_consumergroup_lag), 100)", 5500),  # the last commit was at 5 s
    ]:
        sample = f"{{labels: '{{}}', value: {value}}}"
        expected += f"      - {{eval_time: {second}s, expr: '{query}', exp_samples: [{sample}]}}\n"
    command = [PROMTOOL, "test", "rules", PLACE.write("test.yml", exported + expected)]
    done = subprocess.run(command, cwd=PLACE.name, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
