"""What another user of the machine gets from a cluster's ports."""

import contextlib
import json
import os
import re
import socket
import subprocess
import tempfile

import pytest
import requests
from cached_board import DEPARTMENT, TABLE
from clusters import BINARY, LocalCluster, attempt, running_cluster
from conftest import environment_of
from dicom_sender import host_and_port, sent
from hl7_department import order
from imaging_service import series
from one_node import ONE_NODE
from ports import free_port
from privileges import NOBODY, can_run, need, other_user
from signed_cluster import read_key
from test_local import started
from waiting import eventually, until

SETTING = "localUsers: all"
LIST_TABLES = {"X-Amz-Target": "DynamoDB_20120810.ListTables", "Content-Type": "application/x-amz-json-1.0",
               "Authorization": "AWS4-HMAC-SHA256 Credential=local/20270101/us-east-1/dynamodb/aws4_request"}
RECEIVERS = DEPARTMENT + f"""
gateway: {{table: {TABLE}}}
documents: {{}}
imaging: {{senders: [{{aeTitle: SCANNER, addresses: [127.0.0.1]}}]}}
"""
SERVICES = RECEIVERS + f"board: {{table: {TABLE}}}\npostgres: {{}}\nfhir: {{}}\n"
# It may read the program and its settings, wherever the test keeps them.
READING_NOBODY = [*NOBODY, "--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search"]


def curl(url, *words):
    """The words of a ListTables call."""
    headers = [f"-H{name}: {value}" for name, value in LIST_TABLES.items()]
    return ["curl", "-sS", "--noproxy", "*", "-d", "{}", *headers, *words, url]


def output(words, given=""):
    return subprocess.run(words, input=given, capture_output=True, text=True, timeout=60).stdout


def verdict(is_served, text):
    return "served" if is_served else "closed" if SETTING in text else text


def over_http(url, method="GET", **options):
    answer = requests.request(method, url, timeout=60, **options)
    return verdict(answer.ok, answer.text)


def over_mllp(address):
    with socket.create_connection(host_and_port(address), timeout=60) as line:
        line.sendall(b"\x0b" + order("4711", "NW").encode() + b"\x1c\r")
        answer = line.recv(4096).decode()
    return verdict("MSA|AA" in answer, answer)


def outcomes(region, instance):
    status = sent(region["imaging"]["dicom"], instance)
    return {
        "api": over_http(region["endpoint"], "POST", headers=LIST_TABLES, data="{}"),
        "board": over_http(f"http://{region['board']['address']}/"),
        "documents": over_http(region["documents"]["endpoint"]),
        "images": over_http(f"{region['imaging']['endpoint']}/studies"),
        "dicom": {0: "served", "never": "closed"}.get(status, status),
        "fhir": over_http(f"{region['fhir']['endpoint']}/Patient"),
        "hl7": over_mllp(region["gateway"]["address"]),
    }


def test_every_port_serves_only_the_owner_until_the_topology_opens_it(tmp_path):
    need("to act as another user", can_run(*NOBODY))
    (instance,) = series()
    with LocalCluster(tmp_path) as cluster:
        for line, expected in [("", "closed"), (SETTING, "served")]:
            region = cluster.start(SERVICES + line)["regions"][0]
            until(lambda region=region: outcomes(region, instance), accepts=lambda found: {*found.values()} == {"served"})
            with other_user():
                found = outcomes(region, instance)
            assert found == dict.fromkeys(found, expected)
            cluster.run("cluster", "down")


def test_with_users_another_user_needs_a_key_on_every_port(tmp_path):
    need("to act as another user", can_run(*NOBODY))
    (instance,) = series()
    with running_cluster(tmp_path, RECEIVERS + "authentication: required") as cluster:
        region, key = cluster.description["regions"][0], read_key(cluster.data / "keys.d/administrator.credentials")
        dicom, studies = region["imaging"]["dicom"], f"{region['imaging']['endpoint']}/studies"
        eventually(lambda: sent(dicom, instance), 0)
        signed = ["curl", "-sS", "--noproxy", "*", "-d", "{}", "--aws-sigv4", "aws:amz:us-east-1:dynamodb", "-K", "-"]
        signed += [f"-H{name}: {LIST_TABLES[name]}" for name in ("X-Amz-Target", "Content-Type")]
        assert "TableNames" in output([*NOBODY, *signed, region["endpoint"]], f"user = {key.access_key}:{key.secret_key}")
        with other_user():
            assert [sent(dicom, instance, key=each) for each in (None, key)] == ["never", 0]
            assert over_http(studies, auth=(key.access_key, key.secret_key)) == "served"
            assert over_mllp(region["gateway"]["address"]) == "closed"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    need("to act as another user", can_run(*READING_NOBODY))
    with running_cluster(tmp_path_factory.mktemp("closed"), ONE_NODE) as cluster:
        yield cluster


@pytest.mark.parametrize("protocol", ["--http1.1", "--http2-prior-knowledge"])
def test_the_api_names_the_setting_in_an_error_that_sdks_show(cluster, protocol):
    call = curl(cluster.description["regions"][0]["endpoint"], protocol)
    assert "TableNames" in output(call)
    error = json.loads(output(NOBODY + call))
    assert error["__type"].endswith("#AccessDeniedException") and SETTING in error["message"]


def test_a_recording_does_not_open_the_cluster(cluster):
    port = free_port()
    done = attempt(
        "record", "--out", "-", "--endpoint", cluster.description["regions"][0]["endpoint"], "--port", port, "--",
        *NOBODY, *curl(f"http://127.0.0.1:{port}"), env=environment_of(cluster.description),
    )
    assert "AccessDeniedException" in done.stdout + done.stderr


@contextlib.contextmanager
def of_other_user(role, settings, folder):
    """Gives a function that reads the process's log."""
    (folder / "settings.yaml").write_text(settings)
    words = [*READING_NOBODY, BINARY, role, "--config", folder / "settings.yaml"]
    with open(folder / "log", "w") as log, subprocess.Popen(words, stderr=log) as process:
        try:
            yield (folder / "log").read_text
        finally:
            process.kill()


def test_another_user_cannot_join_as_a_coordinator(cluster, tmp_path):
    settings = (cluster.data / "c1/settings.yaml").read_text()
    settings = re.sub(r"(?m)^(listen|admin): .*", lambda line: f"{line[1]}: 127.0.0.1:{free_port()}", settings)
    with of_other_user("coordinator", settings, tmp_path) as log:
        until(log, accepts=lambda text: "as one user" in text or "link up" in text)
        assert "link up" not in log()


def test_another_user_cannot_take_the_place_of_a_stopped_node(cluster, tmp_path):
    settings = re.sub(r"(?m)^archive: .*", "", (cluster.data / "n1/settings.yaml").read_text())
    cluster.run("cluster", "stop", "n1")
    # The tests' own temporary folder may be closed to other users.
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:
        os.chown(folder, 65534, -1)
        with of_other_user("node", re.sub(r"(?m)^data: .*", f"data: {folder}/data", settings), tmp_path):
            eventually(lambda: "as one user" in cluster.text("cluster", "logs", "c1"))
    cluster.run("cluster", "start", "n1")


def test_gantry_local_serves_every_user(tmp_path):
    need("to act as another user", can_run(*NOBODY))
    with started("local", tmp_path) as local:
        assert "TableNames" in output(NOBODY + curl(f"http://127.0.0.1:{local.port}"))
