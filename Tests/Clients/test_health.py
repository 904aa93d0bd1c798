"""Ready means able to do the work. The admin ports, the status, the page and the metrics all say the same."""

import contextlib
import http.client
import http.server
import json
import shutil
import socket
import subprocess
import threading
from pathlib import Path

import boto3
import botocore.exceptions
import pytest
from backed_up import active
from browser import chromium
from clusters import BINARY, SMALL_LOGS, LocalCluster, running_cluster
from document_service import s3_client
from ports import free_port
from privileges import can_run, need
from waiting import eventually, until

FIRST = "{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1, port: 0}]}"
SECOND = "{name: eu-west-1, shards: 1, replication: 1, nodes: [{name: n2}], coordinators: [{name: c2, port: 0}]}"
REGION = f"{SMALL_LOGS}regions: [{FIRST}]\n"
SERVICES = """
tables:
  - TableName: charts
    AttributeDefinitions: [{AttributeName: PK, AttributeType: S}, {AttributeName: SK, AttributeType: S},
                           {AttributeName: GSI1PK, AttributeType: S}, {AttributeName: GSI1SK, AttributeType: S}]
    GlobalSecondaryIndexes:
      - IndexName: by-status
        KeySchema: [{AttributeName: GSI1PK, KeyType: HASH}, {AttributeName: GSI1SK, KeyType: RANGE}]
        Projection: {ProjectionType: ALL}
    KeySchema: [{AttributeName: PK, KeyType: HASH}, {AttributeName: SK, KeyType: RANGE}]
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
postgres: {}
sink: {table: charts}
gateway: {table: charts}
filing: {table: charts}
imaging: {}
fhir: {}
redis: {}
"""


def get(address, path):
    with contextlib.closing(http.client.HTTPConnection(address, timeout=60)) as connection:
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()


def described(cluster, name):
    return json.loads((cluster.data / "cluster.json").read_text())["regions"][0][name]


def scrape(cluster, name):
    [target] = [one for one in json.loads(cluster.text("cluster", "targets")) if one["labels"]["instance"] == name]
    return get(target["targets"][0], target["labels"].get("__metrics_path__", "/metrics"))


def problems(cluster):
    return "; ".join(cluster.run("cluster", "status")["problems"])


def expect_unready(cluster, *names):
    eventually(lambda: {one["name"] for one in cluster.run("cluster", "status")["processes"] if not one["ready"]}, set(names))


def upload(cluster, **options):
    s3 = s3_client(described(cluster, "documents")["endpoint"])
    with contextlib.suppress(s3.exceptions.BucketAlreadyOwnedByYou):
        s3.create_bucket(Bucket="scans")
    s3.put_object(Bucket="scans", Key="knee", Body=b"left", **options)


@contextlib.contextmanager
def unmounted(folder):
    away = folder.rename(folder.with_name("away"))
    folder.mkdir()
    yield
    # This fails if anything was written under the mount point.
    away.rename(folder)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("health")
    tiers = f"[{{classes: [STANDARD], folder: {folder}/hot}}, {{classes: [GLACIER], folder: {folder}/cold}}]"
    with running_cluster(folder, f"{REGION}{SERVICES}documents: {{backup: true, tiers: {tiers}}}\n") as cluster:
        expect_unready(cluster)
        for tier in "STANDARD", "GLACIER":
            upload(cluster, StorageClass=tier)
        yield cluster


def test_every_service_and_postgres_are_targets(site):
    for name in "documents", "filing", "imaging", "fhir", "gateway", "redis", "sink", "postgres", "supervisor":
        until(lambda: scrape(site, name)[1], accepts=lambda page: "\ngantry_health_ready 1\n" in page)


def test_a_missing_tier_stops_only_those_who_need_it(site):
    with unmounted(site.folder / "cold"):
        expect_unready(site, "documents")
        until(lambda: f"{site.folder}/cold (tier GLACIER) is gone" in problems(site))
        assert 'gantry_health_problem{check="tier-GLACIER"} 1' in scrape(site, "documents")[1]
        assert [get(described(site, "documents")["admin"], path)[0] for path in ("/readyz", "/startedz")] == [503, 200]
    with unmounted(site.folder / "hot"):
        expect_unready(site, "documents", "imaging", "filing")
    expect_unready(site)


def test_a_failed_write_to_the_archive_counts_until_writes_work_again(site):
    archive = site.data / "archive.d/us-east-1/documents"
    with unmounted(archive):
        # Files take the names of all subfolders. A chunk's folder has two digits in base 32.
        digits = "0123456789abcdefghijklmnopqrstuv"
        blocks = [archive / "health", *(archive / (first + second) for first in digits for second in digits)]
        for block in blocks:
            block.touch()
        with pytest.raises(botocore.exceptions.ClientError):
            upload(site)
        until(lambda: "(the documents' archive) takes no writes" in problems(site))
        for block in blocks:
            block.unlink()
        until(lambda: 'gantry_health_problem{check="archive"} 0' in scrape(site, "documents")[1])
        until(lambda: "takes no writes" not in problems(site))
    expect_unready(site)


@pytest.mark.parametrize("restarts", [False, pytest.param(True, marks=pytest.mark.long)])
@pytest.mark.parametrize("place", ["tier STANDARD", "the documents' archive"])
def test_an_emptied_place_fails_until_it_is_refilled(site, place, restarts):
    s3 = s3_client(described(site, "documents")["endpoint"])
    s3.put_object(Bucket="scans", Key="hip", Body=b"left")
    folder = site.folder / "hot/STANDARD" if "tier" in place else site.data / "archive.d/us-east-1/documents"
    for part in folder.glob("??"):
        shutil.rmtree(part)
    s3.put_object(Bucket="scans", Key="a later one", Body=b"right")
    if restarts:
        site.run("cluster", "stop", "documents")
        site.run("cluster", "start", "documents")
    until(lambda: f"({place}) has lost documents" in problems(site))
    assert f"run: gantry documents repair --data {site.data.resolve()})" in problems(site)
    check = "tier-STANDARD" if "tier" in place else "archive"
    assert f'gantry_health_problem{{check="{check}-contents"}} 1' in scrape(site, "documents")[1]
    expect_unready(site, "documents")
    site.run("documents", "repair")
    expect_unready(site)


def test_fhir_and_the_sink_are_not_ready_without_postgres(site):
    site.run("cluster", "stop", "postgres")
    expect_unready(site, "postgres", "fhir", "sink")
    eventually(lambda: get(described(site, "fhir")["admin"], "/readyz"), (503, "not ready\nPostgreSQL is not available\n"))
    assert scrape(site, "postgres")[0] == 503
    site.run("cluster", "start", "postgres")
    expect_unready(site)


@pytest.mark.long
def test_services_are_not_ready_without_their_tables(site):
    site.run("cluster", "stop", "c1")
    expect_unready(site, "c1", "documents", "imaging", "filing", "fhir", "gateway", "sink")
    site.run("cluster", "start", "c1")
    expect_unready(site)


@pytest.mark.long
def test_the_page_names_the_tier(site):
    with chromium() as window, unmounted(site.folder / "cold"):
        window.open(site.description["page"])
        until(lambda: "documents cannot do its work" in window.texts("body")[0])
        assert "without errors" not in window.texts("body")[0]
        assert "fails" in window.texts(f"#processes [title='{site.folder}/cold']")[0]
        assert "free of" in window.texts(f"#processes [title='{site.folder}/hot']")[0]


def test_a_start_without_a_tier_fails_but_stays_up(tmp_path):
    with running_cluster(tmp_path, f"{REGION}documents: {{port: {free_port()}, tiers: [{{folder: {tmp_path}/hot}}]}}") as cluster:
        upload(cluster)
        cluster.run("cluster", "down")
        with unmounted(tmp_path / "hot"):
            done = cluster.attempt("cluster", "up", "--detach")
            assert done.returncode == 1 and f"{tmp_path}/hot/STANDARD" in done.stderr
            assert cluster.attempt("cluster", "status", "--expect-healthy").returncode == 99
            cluster.run("cluster", "stop", "documents")
            cluster.run("cluster", "start", "documents")
        eventually(lambda: problems(cluster), "")


@contextlib.contextmanager
def silent_health(cluster, silences):
    """Commands reach the admin port of `documents` through a relay, which drops the first questions about its health."""
    admin = described(cluster, "documents")["admin"]
    dropped = []

    class Relay(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            if self.path == "/health" and len(dropped) < silences:
                dropped.append(self.path)
                return
            status, text = get(admin, self.path)
            self.wfile.write(f"HTTP/1.0 {status} OK\r\nContent-Length: {len(text.encode())}\r\n\r\n{text}".encode())

    file = cluster.data / "cluster.json"
    original = file.read_text()
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Relay) as relay:
        threading.Thread(target=relay.serve_forever).start()
        try:
            file.write_text(original.replace(admin, f"127.0.0.1:{relay.server_port}"))
            yield
        finally:
            file.write_text(original)
            relay.shutdown()


@pytest.mark.long
def test_a_start_waits_for_a_silent_service(tmp_path):
    with running_cluster(tmp_path, f"{REGION}documents: {{tiers: [{{folder: {tmp_path}/hot}}]}}") as cluster:
        upload(cluster)
        with silent_health(cluster, 5):
            cluster.text("cluster", "up", "--detach")
        for silences, problem in (5, "is gone"), (10_000, "does not tell whether its stores work"):
            with unmounted(tmp_path / "hot"), silent_health(cluster, silences):
                done = cluster.attempt("cluster", "up", "--detach")
            assert done.returncode == 1 and problem in done.stderr


def test_a_full_tier_is_measured_on_its_own_disk(tmp_path):
    disk = tmp_path / "hot"
    disk.mkdir()
    mounted = ["unshare", "--map-root-user", "--mount", "sh", "-c", 'mount -t tmpfs -o size=8m none "$0" && "$@"', str(disk)]
    need("to mount a file system", can_run(*mounted))
    with LocalCluster(tmp_path) as cluster:
        topology = cluster.file("topology.yaml", f"{REGION}documents: {{tiers: [{{classes: [STANDARD], folder: {disk}}}]}}")
        up = [BINARY, "cluster", "up", "--topology", topology, "--detach", "--data", cluster.data]
        subprocess.run([*mounted, *up], check=True, timeout=180)
        filler = Path(f"/proc/{described(cluster, 'documents')['pid']}/root{disk}/filler")
        filler.write_bytes(bytes(8 << 20))
        eventually(lambda: problems(cluster), f"documents is not ready: {disk} (tier STANDARD) is full")
        store = until(lambda: cluster.run("cluster", "status")["processes"][-1].get("stores"))[0]
        assert (store["place"], store["freeBytes"], store["sizeBytes"]) == (str(disk), 0, 8 << 20)
        filler.unlink()
        eventually(lambda: problems(cluster), "")


def test_a_lost_port_is_a_problem_until_it_is_back_or_given_up(tmp_path):
    def start(wanted):
        if cluster.data.exists():
            cluster.run("cluster", "down")
        topology = cluster.file("topology.yaml", services % wanted)
        done = cluster.attempt("cluster", "up", "--topology", topology, "--detach")
        assert done.returncode == 0, done.stderr
        is_lost = f"imaging lost its dicomPort {port}" in problems(cluster)
        assert ("NOT HEALTHY" in done.stderr) == is_lost
        assert f'gantry_health_problem{{check="port"}} {is_lost:d}' in scrape(cluster, "supervisor")[1]
        return is_lost

    def taken():
        if cluster.data.exists():
            cluster.run("cluster", "down")
        return socket.create_server(("127.0.0.1", port))

    port = free_port()
    # Another test could take a port that is not reserved.
    services = f"{REGION}documents: {{port: {free_port()}}}\nimaging: {{port: {free_port()}, dicomPort: %d}}"
    with LocalCluster(tmp_path) as cluster:
        with taken():
            assert not start(port)
        assert not start(port)
        with taken():
            assert start(port) and start(port)
        assert not start(port) and described(cluster, "imaging")["dicom"] == f"127.0.0.1:{port}"
        with taken():
            assert not start(0)


def test_a_copy_does_not_claim_the_ports_of_its_original(tmp_path):
    with running_cluster(tmp_path, REGION + "redis: {}") as original, LocalCluster(tmp_path / "copy") as copy:
        original.run("cluster", "down")
        shutil.copytree(original.data, copy.data)
        for cluster in original, copy:
            cluster.run("cluster", "up", "--detach")
        eventually(lambda: problems(copy), "")


def test_services_stay_in_the_first_region(tmp_path):
    with running_cluster(tmp_path, f"regions: [{FIRST}, {SECOND}]\ndocuments: {{}}") as cluster:
        before = cluster.text("cluster", "status")
        assert "Services run only in the first region, us-east-1" in before and "must not be global" not in before
        endpoint = cluster.description["regions"][0]["endpoint"]
        tables = boto3.Session("local", "local").client("dynamodb", "us-east-1", endpoint_url=endpoint)
        stream = {"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"}
        tables.update_table(TableName="ris-documents", StreamSpecification=stream)
        active(tables, "ris-documents")
        tables.update_table(TableName="ris-documents", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
        until(lambda: "ris-documents, which must not be global" in str(cluster.run("cluster", "status")["warnings"]))
