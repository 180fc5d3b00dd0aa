#!/usr/bin/env python3
"""Prometheus evaluates an exported run. `promtool_test.py PROGRAM PROMTOOL`; speaks TAP."""

import subprocess
import sys

import tap
from place import Place
from tap import same

PLACE = Place(sys.argv[1])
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
    PLACE.write("alerts.yml", RULES)
    for server, code in [("b1", 0), ("c1", 1)]:
        exported = PLACE.run("export", "--fault", f"crash {server} at 10s for 30s", "--format", "promtool").out
        command = [sys.argv[2], "test", "rules", PLACE.write("test.yml", exported + EXPECTED)]
        same(subprocess.run(command, cwd=PLACE.name, capture_output=True, check=False).returncode, code)


if __name__ == "__main__":
    sys.exit(tap.main(tap.cases_of(globals())))
