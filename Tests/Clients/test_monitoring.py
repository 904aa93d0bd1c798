"""The shipped rules, scrape configurations and dashboard, with a real Prometheus."""

import json
import pathlib
import re
import socket
import subprocess

import pytest
import yaml
from clusters import ROOT, gantry
from conftest import running
from monitoring import expected, recording, replay
from monitoring.prometheus import SHIPPED, Prometheus

ALERTS: list[dict] = [
    rule for group in yaml.safe_load((SHIPPED / "alerts.yml").read_text())["groups"] for rule in group["rules"]
]
DASHBOARD: dict = json.loads((ROOT / "deploy/grafana/gantry.json").read_text())
VARIABLES: dict[str, str] = {"$cluster": ".*", "$region": ".*", "$__rate_interval": "1m"}


def test_the_rules_pass_their_unit_tests():
    done = subprocess.run(["promtool", "test", "rules", SHIPPED / "tests.yml"], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def test_each_alert_is_tested_says_what_to_do_and_is_in_its_section_of_the_manual():
    tests = (SHIPPED / "tests.yml").read_text()
    sections = {
        text.split("\n")[0].lower().replace(" ", "-"): text
        for text in (ROOT / "docs/operating/alerts.md").read_text().split("\n## ")
    }
    for alert in ALERTS:
        page, anchor = alert["annotations"]["runbook"].split("#")
        assert f'"{alert["alert"]}"' in tests
        assert alert["annotations"]["summary"] and alert["annotations"]["action"]
        assert (
            page == "docs/operating/alerts.md" and f"| `{alert['alert']}` | {alert['labels']['severity']} |" in sections[anchor]
        )


def test_each_drill_has_its_expected_alerts():
    # A drill of instances strikes only the user's program, and no alert watches that.
    files = [file for file in (ROOT / "Cluster/drills").rglob("*.yaml") if "\ninstances:" not in file.read_text()]
    assert set(expected.DRILLS) == {file.stem for file in files}
    names = {alert["alert"].removeprefix("Gantry") for alert in ALERTS}
    assert all(drill.must | drill.may <= names for drill in expected.DRILLS.values())


def test_a_replay_finds_missing_and_wrong_alerts():
    series = [
        {"labels": {"__name__": "up", "job": "gantry", "instance": "c1"}, "values": ["1", "0", "0", "0", "1", None]},
        {"labels": {"__name__": "gantry_sink_lag_seconds"}, "values": ["3"] * 6},
    ]
    assert replay.fired(series, 15) == {"ProcessDown"}
    faults = expected.DRILLS["coordinator-kill"].faults(replay.fired(series, 1))
    assert faults == ["ProcessRestarted is missing", "MirrorBehind is wrong"]


@pytest.fixture(scope="module")
def watched(tmp_path_factory):
    """Prometheus with the configuration for TLS, and two regions with a mirror and services that have done some work."""
    folder = tmp_path_factory.mktemp("watched")
    topology = (ROOT / "Cluster/topologies/global-mirror.yaml").read_text().replace("patients: 200", "patients: 5")
    # No span is sent here. The setting only makes the metrics of traces appear.
    receiver = socket.create_server(("127.0.0.1", 0))
    topology += f"tracesEndpoint: http://127.0.0.1:{receiver.getsockname()[1]}\n"
    topology += f"tls: required\ngateway: {{table: {recording.QUIET_TABLE}}}\n"
    topology += f"documents: {{}}\nimaging: {{}}\nfhir: {{}}\nfiling: {{table: {recording.QUIET_TABLE}}}\n"
    for cluster in running(topology, tmp_path_factory):
        first, second = cluster["regions"]
        data = pathlib.Path(first["nodes"][0]["dataDir"]).parents[1]
        gantry("certificates", "issue", "prometheus", "--monitor", "--data", str(data))
        with Prometheus(folder / "prometheus", 1, data / "tls.d") as prometheus, pytest.MonkeyPatch.context() as patch:
            prometheus.scrape(json.loads(gantry("cluster", "targets", "--data", str(data))))
            for name in ("AWS_CA_BUNDLE", "CURL_CA_BUNDLE"):
                patch.setenv(name, str(data / "tls.d/authority.pem"))
            recording.replicate(first["endpoint"], second["name"])
            prometheus.wait_for_targets()
            gantry(
                "load",
                "--endpoint",
                first["endpoint"],
                "--region",
                first["name"],
                "--workload",
                "ris-day",
                "--no-prepare",
                "--set",
                "patients=5",
                "--set",
                f"table={recording.QUIET_TABLE}",
                "--rate",
                "50",
                "--duration",
                "2s",
            )
            yield prometheus, cluster
    receiver.close()


def test_the_targets_name_every_process_with_metrics(watched):
    prometheus, cluster = watched
    by_name = {target["labels"]["instance"]: target for target in prometheus.targets}
    recorded = {target["labels"]["instance"]: target for target in recording.targets_of(cluster)}
    assert set(recorded) == {"us-n1", "us-n2", "us-n3", "us-c1", "sink", "gateway", "eu-n1", "eu-c1"}
    assert set(by_name) - set(recorded) == {"documents", "imaging", "fhir", "filing", "postgres", "supervisor"}
    assert by_name | recorded == by_name


def test_every_query_of_the_dashboard_returns_data(watched):
    prometheus, _ = watched
    queries = [target["expr"] for panel in DASHBOARD["panels"] for target in panel.get("targets", [])]
    for variable in DASHBOARD["templating"]["list"][1:]:
        selector, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]).groups()
        queries.append(f"count by ({label}) ({selector}) unless on ({label}) vector(0)")
    assert len(queries) > 25
    for query in queries:
        for variable, value in VARIABLES.items():
            query = query.replace(variable, value)
        # NaN, such as a percentile of nothing, fails the comparison.
        assert prometheus.wait_for(f"({query}) > -Inf")


def test_the_rules_use_only_metrics_that_exist(watched):
    prometheus, _ = watched
    rules = (SHIPPED / "records.yml").read_text() + "\n".join(alert["expr"] for alert in ALERTS)
    for name in set(re.findall(r"(?<![:\w])(?:gantry|process)_\w+", rules)):
        assert prometheus.wait_for(name)
