"""`gantry cluster check` in a department with all protections. Each test leaves the stores in agreement."""

import contextlib
import json
import time

import pytest
from clusters import attempt, gantry, running_cluster
from fhir_service import postgres_of
from hl7_department import message, order, pid
from imaging_service import rejection, series, stow
from postgres import psql
from signed_cluster import read_key
from test_board import LOGINS
from test_fhir_cluster import GuardedServer, large_patient
from test_filing import Chart, Site, ed, pdf, tx
from test_imaging_orders import study
from waiting import eventually, until

long = pytest.mark.long
TABLE = "ris-patient-tracking"
REGION = """
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}
"""
SECOND_REGION = "  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: e1}], coordinators: [{name: c2}]}"
DEPARTMENT = """
authentication: required
tls: required
audit: required
encryption: generated
tables:
  - TableName: ris-patient-tracking
    AttributeDefinitions: [{AttributeName: PK, AttributeType: S}, {AttributeName: SK, AttributeType: S},
                           {AttributeName: GSI1PK, AttributeType: S}, {AttributeName: GSI1SK, AttributeType: S}]
    KeySchema: [{AttributeName: PK, KeyType: HASH}, {AttributeName: SK, KeyType: RANGE}]
    GlobalSecondaryIndexes:
      - IndexName: worklists
        KeySchema: [{AttributeName: GSI1PK, KeyType: HASH}, {AttributeName: GSI1SK, KeyType: RANGE}]
        Projection: {ProjectionType: KEYS_ONLY}
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
    PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}
sink: {table: ris-patient-tracking, mapping: ris}
gateway: {table: ris-patient-tracking}
documents: {daySeconds: 8}
filing: {table: ris-patient-tracking}
imaging: {}
fhir: {}
"""
BOARD = "board: {table: ris-patient-tracking, logins: logins.yaml}"


def findings(report):
    return [(store["store"], each["kind"], each["name"]) for store in report["stores"] for each in store["findings"]]


def counts(report, name):
    return {store["store"]: store[name] for store in report["stores"] if store[name]}


class CheckedSite(Site):
    def __init__(self, local):
        super().__init__(local.description, str(local.data), local.folder)
        key = read_key(local.data / "keys.d/administrator.credentials")
        self.local = local
        self.access = {"verify": self.authority, "auth": (key.access_key, key.secret_key)}
        self.fhir = GuardedServer(self.region["fhir"]["endpoint"], **self.access)

    def check(self, *words, status=0):
        done = self.local.attempt("cluster", "check", "--json", *words)
        assert done.returncode == status, done.stderr + done.stdout
        report = json.loads(done.stdout)
        assert report["consistent"] == (status == 0)
        if status != 1:
            is_missing = any(kind == "missing" for _, kind, _ in findings(report))
            assert ("the last check" in self.local.attempt("cluster", "status").stdout) == is_missing
        return report

    def sql(self, query):
        return psql(postgres_of(self.local.description), query).strip()

    def keys(self, bucket):
        return {each["Key"] for each in self.s3.list_objects_v2(Bucket=bucket).get("Contents", [])}

    def scan(self, instances):
        """Returns the keys of the new files."""
        earlier = self.keys("ris-images")
        assert stow(self.region["imaging"]["endpoint"], instances, **self.access).status_code == 200
        return self.keys("ris-images") - earlier

    def studies(self, chart):
        found = self.fhir.search(f"ImagingStudy?identifier=A{chart.mrn}")
        return [(each["status"], each.get("numberOfInstances")) for each in found]

    def lose(self, *items):
        for item in items:
            self.s3.delete_object(Bucket=item["bucket"], Key=item["objectKey"])

    def reported(self, *lines):
        chart = Chart(self)
        chart.report("F", tx("Clear lungs."), *lines)
        chart.filed("CURRENT")
        return chart

    @contextlib.contextmanager
    def stopped(self, name):
        self.cluster("stop", name)
        try:
            yield
        finally:
            self.cluster("start", name)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("check")
    (folder / "logins.yaml").touch(0o600)
    (folder / "logins.yaml").write_text(LOGINS)
    with running_cluster(folder, REGION + DEPARTMENT + BOARD) as cluster:
        yield CheckedSite(cluster)


def test_a_lost_pdf_is_filed_again_and_received_files_can_be_sent_again(site):
    chart = site.reported(ed(pdf(1)))
    instances = series(2, **study(chart.mrn))
    keys = site.scan(instances)
    eventually(lambda: site.studies(chart), [("available", 2)])
    printed, attached = chart.documents("REPORT") + chart.documents("ATTACHMENT")
    site.lose(printed, attached, {"bucket": "ris-images", "objectKey": min(keys)})
    missing = [("filing", "missing", f"{chart.key} {attached['SK']}"), ("images", "missing", instances[0].StudyInstanceUID)]

    assert set(findings(site.check(status=99))) == {*missing, ("filing", "differs", f"{chart.key} {printed['SK']}")}
    assert printed["objectKey"] not in site.keys("ris-documents") and site.studies(chart) == [("available", 2)]

    assert findings(site.check("--repair", status=99)) == missing
    assert "Clear lungs." in site.text(printed) and site.studies(chart) == [("registered", 2)]

    assert site.send(chart.last) == "AA already applied" and site.read(attached) == pdf(1)
    site.scan(instances)
    eventually(lambda: site.studies(chart), [("available", 2)])
    assert site.cluster("check").endswith("The stores agree.\n")


def test_filing_finds_a_lost_pdf_at_its_start(site):
    (printed,) = site.reported().documents("REPORT")
    with site.stopped("filing"):
        site.lose(printed)
    until(lambda: printed["objectKey"] in site.keys("ris-documents"))


def test_copies_indexes_and_the_mirror_are_remade(site):
    chart = site.reported()
    large = site.fhir.put(large_patient())
    (commit,) = site.keys("ris-fhir")
    site.s3.delete_object(Bucket="ris-fhir", Key=commit)
    for chunk in (site.local.data / "archive.d/us-east-1/documents").glob("??/*"):
        chunk.write_bytes(b"rot")
    schema = site.sql("SELECT nspname FROM pg_namespace WHERE nspname LIKE 'fhir%'")
    until(lambda: site.sql(f"UPDATE {schema}.versions SET body = body || ' ' WHERE type = 'ServiceRequest' RETURNING 1"))
    until(lambda: site.sql(f"DELETE FROM gantry_mirror WHERE pk = '{chart.key}' AND sk LIKE 'DOCUMENT#%' RETURNING 1"))

    assert [each[:2] for each in findings(site.check(status=99))] == [(name, "differs") for name in ["documents", "fhir", "mirror"]]
    repaired = counts(site.check("--repair"), "repaired")
    assert repaired.pop("documents") and repaired == {"fhir": 2, "mirror": 1}
    assert site.fhir.get(f"Patient/{large['id']}") == large
    site.check()


def test_each_store_that_missed_a_new_name_is_found(site):
    chart = site.reported()
    (printed,) = chart.documents("REPORT")
    (instance,) = series(**study(chart.mrn))
    site.scan([instance])
    eventually(lambda: site.studies(chart), [("available", 1)])
    with site.stopped("filing"), site.stopped("imaging"), site.stopped("fhir"), site.stopped("sink"):
        assert site.send(message("ADT^A31", pid(chart.mrn, "Married^Ada||19700102|F"), at="1200")) == "AA"
        found = findings(site.check("--wait", 1, status=99))
    names = {"filing": f"{chart.key} {printed['SK']}", "images": instance.StudyInstanceUID, "fhir": chart.key}
    assert [each for each in found if each[0] != "mirror"] == [(store, "differs", name) for store, name in names.items()]
    assert any(store == "mirror" and chart.key in name for store, _, name in found)
    site.check()
    assert "Married" in site.text(printed)


def test_a_study_is_compared_while_its_report_waits_for_imaging(site):
    chart = site.reported()
    (instance,) = series(**study(chart.mrn))
    (key,) = site.scan([instance])
    eventually(lambda: site.studies(chart), [("available", 1)])
    file = {"bucket": "ris-images", "objectKey": key}
    content = site.s3.get_object(Bucket="ris-images", Key=key)["Body"].read()
    with site.stopped("imaging"):
        # A repair marks the series as changed, and only imaging takes that mark off.
        site.lose(file)
        site.check("--repair", status=99)
        site.s3.put_object(Bucket="ris-images", Key=key, Body=content)
        site.check("--repair", "--wait", 5)
        assert site.studies(chart) == [("available", 1)]

        assert site.send(message("ADT^A31", pid(chart.mrn, "Married^Ada||19700102|F"), at="1200")) == "AA"
        assert ("images", "differs", instance.StudyInstanceUID) in findings(site.check("--wait", 1, status=99))
    site.check()


def test_a_study_that_missed_its_late_order_is_found(site):
    # The images name the patient exactly as the chart will, so only the order can differ.
    (instance,) = series(**study("LATE", PatientName="Example^Ada", PatientSex="F", IssuerOfPatientID="GENERAL"))
    site.scan([instance])
    until(lambda: instance.StudyInstanceUID in attempt("imaging", "review", "--json", env=site.environment).stdout)
    with site.stopped("imaging"):
        assert site.send(order("LATE", "NW")) == "AA"
        assert ("images", "differs", instance.StudyInstanceUID) in findings(site.check("--wait", 1, status=99))
    site.check()


def test_an_order_that_the_board_would_miss_is_found(site):
    (waiting,), (read,) = Chart(site).items("ORDER"), site.reported().items("ORDER")
    for item in waiting, read:
        site.table.update_item(Key={"PK": item["PK"], "SK": item["SK"]}, UpdateExpression="REMOVE GSI1PK, reportedAt")
    found = findings(site.check("--wait", 1, status=99))
    assert [each for each in found if each[0] == "board"] == [("board", "refused", f"{waiting['PK']} {waiting['SK']}")]
    site.table.put_item(Item=waiting)


@long
def test_a_withdrawn_form_is_mended_and_stays_withdrawn(site):
    chart = Chart(site)
    chart.mdm("T02", "1", ed(pdf(2)), kind="CONSENT")
    chart.mdm("T11", "1", kind="CONSENT")
    site.lose(*chart.documents("CONSENT"))
    assert f"send this consent form again (patient {chart.mrn}" in site.local.attempt("cluster", "check").stdout
    chart.mdm("T02", "1", ed(pdf(2)), kind="CONSENT", answer="AE.*")
    assert chart.files("CONSENT") == {pdf(2): "WITHDRAWN"}


@long
def test_a_stopped_service_lags_and_a_stopped_store_is_not_checked(site):
    with site.stopped("fhir"):
        chart = Chart(site)
        assert ("fhir", "differs", chart.key) in findings(site.check("--wait", 1, status=99))
        assert "fhir" in counts(site.check("--wait", 1, "--repair"), "repaired")
    with site.stopped("postgres"):
        assert [each["store"] for each in site.check(status=1)["stores"] if "failure" in each] == ["fhir", "mirror"]


@long
def test_expired_and_archived_files_are_left_alone(site):
    chart = site.reported(ed(pdf(3)))
    (image,) = site.scan(series(**study(chart.mrn)))
    printed, attached = [item["objectKey"] for item in chart.documents("REPORT") + chart.documents("ATTACHMENT")]

    def rule(key, **action):
        return {"Status": "Enabled", "Filter": {"And": {"Prefix": key, "ObjectSizeGreaterThan": 1}}, **action}

    rules = [rule(key, Expiration={"Days": 1}) for key in (printed, image)]
    rules.append(rule(attached, Transitions=[{"Days": 1, "StorageClass": "DEEP_ARCHIVE"}]))
    for bucket in "ris-documents", "ris-images":
        site.s3.put_bucket_lifecycle_configuration(Bucket=bucket, LifecycleConfiguration={"Rules": rules})
    until(lambda: not {printed, image} & (site.keys("ris-documents") | site.keys("ris-images")))
    eventually(lambda: site.s3.head_object(Bucket="ris-documents", Key=attached).get("StorageClass"), "DEEP_ARCHIVE")
    with site.stopped("filing"):
        scans = site.cluster("logs", "filing").count("was searched")
    until(lambda: site.cluster("logs", "filing").count("was searched") > scans)
    assert counts(site.check("--repair"), "expired") == {"filing": 1, "images": 1}


@long
def test_a_rule_explains_only_the_files_that_it_is_due_for(tmp_path):
    with running_cluster(tmp_path, REGION + DEPARTMENT) as cluster:
        site = CheckedSite(cluster)
        first, second, late = series(3)
        (tagged,), (untagged,) = site.scan([first]), site.scan([second])
        tag = {"Key": "keep", "Value": "no"}

        def expire(**chosen):
            rule = {"Status": "Enabled", "Filter": chosen, "Expiration": {"Days": 3}}
            site.s3.put_bucket_lifecycle_configuration(Bucket="ris-images", LifecycleConfiguration={"Rules": [rule]})

        def expect_loss_of(key, expired):
            site.s3.delete_object(Bucket="ris-images", Key=key)
            report = site.check(status=99)
            assert findings(report) == [("images", "missing", first.StudyInstanceUID)]
            assert counts(report, "expired") == {"images": expired}

        site.s3.put_object_tagging(Bucket="ris-images", Key=tagged, Tagging={"TagSet": [tag]})
        expire(Tag=tag)
        until(lambda: tagged not in site.keys("ris-images"), seconds=120)
        expect_loss_of(untagged, expired=1)
        expire(Prefix="")
        until(lambda: cluster.attempt("cluster", "check").returncode == 0)
        expect_loss_of(*site.scan([late]), expired=2)


@long
def test_a_rejected_instance_is_no_loss(site):
    chart = Chart(site)
    kept, wrong = series(2, **study(chart.mrn))
    site.scan([kept, wrong])
    eventually(lambda: site.studies(chart), [("available", 2)])
    site.scan([rejection(wrong)])
    site.check()
    eventually(lambda: site.studies(chart), [("available", 1)])
    site.check()


@long
def test_a_series_from_before_its_first_instance_is_no_deletion(site):
    chart = Chart(site)
    (instance,) = series(**study(chart.mrn))
    site.scan([instance])
    eventually(lambda: site.studies(chart), [("available", 1)])
    client = site.table.meta.client

    def rows():
        return client.scan(TableName="ris-images", ConsistentRead=True)["Items"]

    # This is what a restore to that moment leaves, more than an hour later.
    with site.stopped("imaging"):
        (row,) = [each for each in rows() if each["SK"] == f"series/{instance.SeriesInstanceUID}"]
        record = json.loads(row["record"]) | {"instanceCount": 0, "isChanged": True, "createdAtMs": 1}
        note = {"PK": "changed", "SK": record["place"]["imageSet"], "record": json.dumps(record["place"])}
        for change in {"record": json.dumps(record)}, note:
            client.put_item(TableName="ris-images", Item=row | change)
    until(lambda: all(each["PK"] not in ("changed", row["PK"]) for each in rows()))
    assert findings(site.check("--repair", status=99)) == [("images", "missing", instance.StudyInstanceUID)]
    site.scan([instance])
    eventually(lambda: site.studies(chart), [("available", 1)])


@long
def test_a_region_whose_charts_are_ahead_of_its_files(tmp_path):
    with running_cluster(tmp_path, REGION + SECOND_REGION + DEPARTMENT) as cluster:
        site = CheckedSite(cluster)
        client = site.table.meta.client
        client.update_table(TableName=TABLE, ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
        eventually(lambda: client.describe_table(TableName=TABLE)["Table"]["Replicas"][0]["ReplicaStatus"], "ACTIVE")
        early = site.reported()
        moment = int(time.time()) + 2
        until(lambda: time.time() > moment)

        early.report("C", tx("A nodule."))
        early.filed("SUPERSEDED", "CURRENT")
        late, forgone = site.reported(), Chart(site)
        instances, (unwanted,) = series(2, **study(late.mrn, AccessionNumber="mistyped")), series(**study(forgone.mrn))
        site.scan([*instances, unwanted])

        def review(*words):
            return attempt("imaging", "review", *words, env=site.environment).returncode == 0

        until(lambda: review("--assign", instances[0].StudyInstanceUID, "--patient", late.mrn, "--order", f"A{late.mrn}"))
        eventually(lambda: site.studies(late) + site.studies(forgone), [("available", 2), ("available", 1)])
        site.cluster("check")

        words = ["--region", "us-east-1", "--discard-nodes", "--time", moment, "--json"]
        done = cluster.attempt("cluster", "restore", *words)
        assert done.returncode == 1 and done.stdout, done.stderr
        lost = {("images", "missing", each.StudyInstanceUID) for each in (instances[0], unwanted)}
        assert set(findings(json.loads(done.stdout)["check"])) == lost
        texts = [site.text(item) for item in early.documents("REPORT") + late.documents("REPORT")]
        assert ["SUPERSEDED" in text for text in texts] == [True, False, False]
        assert site.studies(late) == [("registered", 2)]

        for instance, shown in zip(instances, [("registered", 1), ("available", 2)], strict=True):
            site.scan([instance])
            eventually(lambda: site.studies(late), [shown])
        assert review("--undo", unwanted.StudyInstanceUID) and review("--dismiss", unwanted.StudyInstanceUID)
        gantry("sink", "rebind", "--table", TABLE, "--postgres", postgres_of(cluster.description))
        site.cluster("start", "sink")
        site.check("--repair")
        site.check()


@long
def test_a_busy_department_raises_no_alarm(tmp_path):
    with running_cluster(tmp_path, REGION + DEPARTMENT + "day: {}") as cluster:
        site = CheckedSite(cluster)

        def files_checked():
            report = site.check("--repair")
            assert counts(report, "repaired") == {}
            return min(counts(site.check(), "checked").get(name, 0) for name in ("filing", "images"))

        until(lambda: files_checked() >= 8, seconds=600)


def test_a_cluster_of_tables_has_nothing_to_compare(tmp_path):
    with running_cluster(tmp_path, REGION) as cluster:
        assert cluster.run("cluster", "check") == {"consistent": True, "stores": []}
        assert cluster.attempt("cluster", "check", "--wait", 0).returncode == 2
        cluster.run("cluster", "down")
        assert "no cluster is up" in cluster.attempt("cluster", "check").stderr
