"""Images as a member of a cluster with users, TLS, an audit and backups."""

import json
import shutil
import ssl

import pytest
from botocore.credentials import Credentials

from cached_board import DEPARTMENT, SAMPLE_DATA, TABLE
from dicom_sender import associated, dcmtk, sent
from guarded_documents import TOPOLOGY, GuardedDocuments
from imaging_service import DEFAULT_DATASTORE, file_of, series, uids
from power_cut import cut_power
from scanner import Scanner
from signed_cluster import allowing
from waiting import eventually

WITHOUT_DOCUMENTS = TOPOLOGY.split("documents")[0]
BACKED_UP = WITHOUT_DOCUMENTS + "documents: {backup: true}\n"
ORDERS = DEPARTMENT[DEPARTMENT.index("tables:") :] + SAMPLE_DATA + "backup: true\n"


def up(cluster, topology):
    return cluster.attempt("cluster", "up", "--topology", cluster.file("topology.yaml", topology), "--port", "0", "--detach")


@pytest.fixture(scope="module")
def guarded(tmp_path_factory):
    """It began without images."""
    with GuardedDocuments(tmp_path_factory.mktemp("images")) as cluster:
        assert up(cluster, BACKED_UP + ORDERS).returncode == 0
        cluster.run("cluster", "down")
        done = up(cluster, BACKED_UP + ORDERS + f"imaging: {{orders: {TABLE}, senders: [{{aeTitle: CT1, addresses: [127.0.0.1]}}]}}")
        assert done.returncode == 0, done.stderr
        imaging = json.loads((cluster.data / "cluster.json").read_text())["regions"][0]["imaging"]
        cluster.url, cluster.dicom = imaging["endpoint"], imaging["dicom"]
        assert f"AWS_ENDPOINT_URL_MEDICAL_IMAGING={cluster.url} " in done.stdout and cluster.dicom in done.stdout
        cluster.authority = str(cluster.data / "tls.d/authority.pem")
        cluster.tls = ssl.create_default_context(cafile=cluster.authority)
        await_port(cluster)
        yield cluster


def await_port(cluster):
    eventually(lambda: sent(cluster.dicom, series()[0], tls=cluster.tls, title="CT1"), 0)


def restore(cluster):
    for folder in "n1/data", "documents/data":
        shutil.rmtree(cluster.data / folder)
    cluster.run("cluster", "restore")
    await_port(cluster)


def frame(cluster, instance):
    key = cluster.administrator
    url = "{}/studies/{}/series/{}/instances/{}/frames/1".format(cluster.url, *uids(instance))
    accept = {"Accept": 'multipart/related; type="application/octet-stream"'}
    return cluster.fetch(url, auth=(key.access_key, key.secret_key), headers=accept).content


def commitment(scanner, instance):
    return scanner.report(scanner.ask([instance], stays=True)[1])[instance.SOPInstanceUID]


@pytest.mark.parametrize(
    ("topology", "words"),
    [
        (WITHOUT_DOCUMENTS + "imaging: {}", "needs 'documents'"),
        (BACKED_UP + "imaging: {table: ris-documents}", "a table of its own"),
        (BACKED_UP + "imaging: {orders: absent}", "not among 'tables'"),
    ],
    ids=["documents", "table", "orders"],
)
def test_a_wrong_topology_is_refused(tmp_path, topology, words):
    done = up(GuardedDocuments(tmp_path), topology)
    assert done.returncode == 1 and words in done.stderr


def test_only_users_and_named_senders_store_and_the_trail_has_them(guarded, tmp_path):
    (instance,) = series(PatientID="audited")
    name, key = guarded.holder(allowing("medical-imaging:StoreDICOM"))
    _, reader = guarded.holder(allowing("medical-imaging:Get*"))
    keys = [None, Credentials(key.access_key, "wrong"), Credentials(key.secret_key, key.access_key), reader]
    assert [sent(guarded.dicom, instance, tls=guarded.tls, key=key) for key in keys] == ["never"] * 3 + [0x0124]
    with associated(guarded.dicom, tls=guarded.tls, key=key) as link:
        assert link.acceptor.user_identity and link.send_c_store(instance).Status == 0
        guarded.run("users", "revoke", name)
        eventually(lambda: link.send_c_store(series()[0]).Status, 0x0124)
    (tmp_path / "slice").write_bytes(file_of(instance))
    dcmtk("storescu", guarded.dicom, "-aet", "CT1", "+tla", "+cf", guarded.authority, tmp_path / "slice")

    user, sender = guarded.run("audit", "who", "audited", "--table", DEFAULT_DATASTORE)["entries"]
    assert user["principal"].endswith(name) and sender["accessKey"] == "sender:CT1"
    assert user["operation"] == sender["operation"] == "CStore"
    assert key.secret_key not in str(guarded.run("audit", "list")) + guarded.attempt("cluster", "logs", "imaging").stdout


def test_a_worklist_needs_its_own_right_and_the_trail_has_its_patients(guarded):
    def scanner(action):
        return Scanner(guarded.dicom, tls=guarded.tls, key=guarded.holder(allowing(f"medical-imaging:{action}"))[1])

    storing, reading = scanner("StoreDICOM*"), scanner("ReadWorklist")
    assert storing.find() == (0x0124, []) and storing.ask(series(), stays=True)[0] == 0
    status, (entry, *_) = reading.find()
    assert (status, reading.begin("1.2.3", entry), reading.ask(series())[0]) == (0, 0x0124, 0x0124)
    assert scanner("ReportProcedureStep").begin("1.2.3", entry) == 0
    entries = guarded.run("audit", "who", entry.PatientID, "--table", DEFAULT_DATASTORE)["entries"]
    assert {each["operation"] for each in entries} == {"CFind", "NCreate"}
    assert entry.PatientID not in guarded.attempt("cluster", "logs", "imaging").stdout


def test_a_failed_store_has_an_unknown_outcome_and_a_restore_brings_its_repeat_back(guarded):
    (instance,), key = series(), guarded.administrator
    with associated(guarded.dicom, tls=guarded.tls, key=key) as link:
        guarded.run("cluster", "kill", "documents")
        answer = link.send_c_store(instance)
        assert answer.Status == 0xA700 and "outcome unknown" in answer.ErrorComment
        guarded.run("cluster", "start", "documents")
        eventually(lambda: link.send_c_store(instance).Status, 0)

    guarded.run("cluster", "down")
    restore(guarded)
    assert instance.PixelData in frame(guarded, instance)


def test_a_committed_image_outlasts_a_power_cut(guarded):
    scanner = Scanner(guarded.dicom, tls=guarded.tls, title="CT1")
    first, last = series(2)
    # The second comes just after a checkpoint, so the next regular one is far away.
    for instance in first, last:
        assert scanner.store(instance) == 0 and commitment(scanner, instance) == 0
    cut_power(guarded.data)
    restore(guarded)
    assert last.PixelData in frame(guarded, last)


@pytest.mark.long
def test_nothing_is_committed_while_the_archive_is_away(guarded):
    scanner = Scanner(guarded.dicom, tls=guarded.tls, title="CT1")
    (instance,) = series()
    assert scanner.store(instance) == 0
    archive = guarded.data / "archive.d"
    away = archive.rename(guarded.data / "away")
    archive.touch()
    try:
        assert commitment(scanner, instance) == 0x0110
    finally:
        archive.unlink()
        away.rename(archive)
    assert "the archive may lack the images" in guarded.attempt("cluster", "logs", "imaging").stdout
    # The second request finds the tables idle.
    assert [commitment(scanner, instance) for _ in range(2)] == [0, 0]
