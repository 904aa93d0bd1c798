"""The made-up studies of the synthetic day, in a cluster with TLS and authentication."""

import http.server
import io
import subprocess
import threading
import uuid

import boto3
import pydicom
import pytest

from background import started
from signed_cluster import SignedCluster
from waiting import until

TOPOLOGY = """
authentication: required
tls: required
regions: [{name: eu-west-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
tables:
  - TableName: ris
    AttributeDefinitions: [{AttributeName: PK, AttributeType: S}, {AttributeName: SK, AttributeType: S},
                           {AttributeName: GSI1PK, AttributeType: S}, {AttributeName: GSI1SK, AttributeType: S}]
    GlobalSecondaryIndexes:
      - IndexName: by-status
        KeySchema: [{AttributeName: GSI1PK, KeyType: HASH}, {AttributeName: GSI1SK, KeyType: RANGE}]
        Projection: {ProjectionType: ALL}
    KeySchema: [{AttributeName: PK, KeyType: HASH}, {AttributeName: SK, KeyType: RANGE}]
gateway: {table: ris}
documents: {}
imaging: {}
day: {}
"""


class Site(SignedCluster):
    @property
    def authority(self):
        return str(self.data / "tls.d/authority.pem")

    def items(self):
        session = boto3.Session(self.administrator.access_key, self.administrator.secret_key, region_name="eu-west-1")
        client = session.client("dynamodb", endpoint_url=self.endpoint(), verify=self.authority)
        items = client.get_paginator("scan").paginate(TableName="ris").search("Items")
        return [{name: value.get("S") for name, value in item.items()} for item in items]

    def day(self, url, *words):
        to = ["--to", self.description["regions"][0]["gateway"]["address"], "--authorities", self.authority]
        return started(self.folder, self.variables(self.administrator), "hl7", "day", *to, "--imaging", url, *words)

    def send(self, url, *words):
        with self.day(url, *words) as day:
            day.communicate(timeout=300)
            return day.returncode


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with Site(tmp_path_factory.mktemp("day")) as site:
        site.start(TOPOLOGY)
        yield site


class Inbox(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        status = self.server.status
        self.server.files.setdefault(status, []).append(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response_only(status)
        self.send_header("Content-Length", "0")
        self.end_headers()


@pytest.fixture
def inbox():
    """Keeps the files as they are sent, by the status that it answers."""
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Inbox) as server:
        server.status, server.files, server.url = 200, {}, f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        yield server
        server.shutdown()


def test_the_studies_of_a_topology_join_their_orders(site):
    until(lambda: any(item.get("matchStatus") == "JOINED" for item in site.items()))
    site.run("cluster", "stop", "day")


def test_the_command_reaches_a_protected_service(site):
    url = site.description["regions"][0]["imaging"]["endpoint"]
    assert site.send(url, "--seed", "4", "--messages", "30", "--region", "eu-west-1") == 0
    until(lambda: any(item["SK"] == "STUDY" and item["studyDate"] == "2024-03-04" for item in site.items()))


@pytest.mark.filterwarnings("error::UserWarning")
def test_files_are_valid_marked_and_the_same_each_time(site, inbox, tmp_path):
    words = inbox.url, "--seed", "6", "--messages", "110"
    assert site.send(*words) == 0
    files = inbox.files.pop(200)
    assert site.send(*words) == 0 and inbox.files[200] == files
    instances = [pydicom.dcmread(io.BytesIO(file)) for file in files]
    assert len({instance.SOPInstanceUID for instance in instances}) == len(files)
    assert {instance.Modality for instance in instances} == {"CT", "MR", "CR", "DX", "US", "SR"}
    for file, instance in zip(files, instances, strict=True):
        assert "made up" in instance.StudyDescription and "Synthetic" in instance.PatientName.family_name
        assert uuid.UUID(int=int(instance.SOPInstanceUID.removeprefix("2.25."))).version == 8
        if instance.Modality == "SR":
            (tmp_path / "dose.dcm").write_bytes(file)
            assert b"Irradiation Event UID" in subprocess.check_output(["dsrdump", "-q", tmp_path / "dose.dcm"])
        else:
            assert instance.pixel_array[64, 64] > instance.pixel_array[0, 0]
            assert ("ContrastBolusAgent" in instance) == (instance.ProtocolName in {"Chest CT", "Knee MRI"})


def test_the_day_goes_on_while_imaging_is_down(site, inbox):
    inbox.status = 503
    assert site.send(inbox.url, "--seed", "4", "--messages", "30") == 1
    inbox.files.clear()
    with site.day(inbox.url, "--seed", "3", "--live"):
        until(lambda: any("A3-" in item.get("findingsText", "") for item in site.items()))
        waiting = until(lambda: inbox.files.get(503))[0]
        inbox.status = 200
        until(lambda: len(inbox.files.get(200, [])) > 5)
        assert inbox.files[200][0] == waiting
