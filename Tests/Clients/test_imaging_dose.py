"""Dose reports and contrast agents, from STOW-RS to PostgreSQL's views."""

import json
import re
import subprocess
import uuid

import pytest
import requests
from background import started
from clusters import BINARY, ROOT
from conftest import running
from dose_reports import HEAD, administration, code, coded, container, dataset, event, fluoroscopy, measure, report, scan
from hl7_department import Department, message, order, pid, segment
from imaging_service import DEFAULT_DATASTORE, imaging, rejection, series, serving, stow
from ports import free_port
from postgres import psql
from pydicom.uid import EnhancedSRStorage, PositronEmissionTomographyImageStorage, generate_uid
from test_imaging_orders import group, second_order
from waiting import eventually, until

TABLE = "ris-patient-tracking"
TOPOLOGY = f"""
regions:
  - {{name: us-east-1, shards: 1, replication: 1, nodes: [{{name: n1}}], coordinators: [{{name: c1, loops: 1}}]}}
tables:
  - TableName: {TABLE}
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions:
      - {{AttributeName: PK, AttributeType: S}}
      - {{AttributeName: SK, AttributeType: S}}
      - {{AttributeName: GSI1PK, AttributeType: S}}
      - {{AttributeName: GSI1SK, AttributeType: S}}
    KeySchema: [{{AttributeName: PK, KeyType: HASH}}, {{AttributeName: SK, KeyType: RANGE}}]
    GlobalSecondaryIndexes:
      - IndexName: GSI1-StatusBoard
        KeySchema: [{{AttributeName: GSI1PK, KeyType: HASH}}, {{AttributeName: GSI1SK, KeyType: RANGE}}]
        Projection: {{ProjectionType: ALL}}
    StreamSpecification: {{StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}}
postgres: {{name: postgres}}
sink: {{name: sink, table: {TABLE}, mapping: ris}}
"""


def sql(url, query):
    return sorted(psql(url, query).splitlines())


class Site:
    def __init__(self, postgres, service, gateway, index=None):
        self.postgres, self.service, self.gateway = postgres, service, gateway
        self.index = index

    def study(self, ordered=True):
        """Of a new patient."""
        mrn = uuid.uuid4().hex[:10]
        if ordered:
            self.gateway.accept(order(mrn, "NW"))
        patient = {"PatientID": mrn, "PatientName": "Example^Ada", "PatientBirthDate": "19700102"}
        return patient | {"AccessionNumber": f"A{mrn}", "StudyInstanceUID": generate_uid(), "StudyDate": "20240715"}

    def send(self, *instances, path=""):
        answer = stow(self.service.url + path, instances)
        assert answer.status_code == 200, answer.text

    def expect(self, query, *rows):
        eventually(lambda: sql(self.postgres, query), sorted(rows))

    def of_study(self, study, columns, *rows, view="dose_event"):
        self.expect(f"SELECT {columns} FROM {view} WHERE study_uid = '{study['StudyInstanceUID']}'", *rows)

    def of_patient(self, study, columns, *rows):
        source = "dose_by_patient JOIN patient USING (patient_id)"
        self.expect(f"SELECT {columns} FROM {source} WHERE mrn = '{study['PatientID']}'", *rows)

    def delete(self, study):
        only = {"operator": "EQUAL", "values": [{"DICOMStudyInstanceUID": study["StudyInstanceUID"]}]}
        found = self.service.aws.search_image_sets(datastoreId=DEFAULT_DATASTORE, searchCriteria={"filters": [only]})
        for summary in found["imageSetsMetadataSummaries"]:
            self.service.aws.delete_image_set(datastoreId=DEFAULT_DATASTORE, imageSetId=summary["imageSetId"])


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running(TOPOLOGY, tmp_path_factory)


@pytest.fixture(scope="module")
def site(cluster, environment, tmp_path_factory):
    folder, postgres = tmp_path_factory.mktemp("dose"), cluster["regions"][0]["sink"]["postgres"]
    with (
        serving(folder, environment, orders=TABLE) as service,
        Department(None, environment, folder).gateway() as gateway,
    ):
        yield Site(postgres, service, gateway, index=f"{folder.name}-images")
        assert sql(postgres, "SELECT reason FROM gantry_dead_letters") == []


@pytest.fixture
def command(environment):
    return lambda *words: subprocess.check_output([BINARY, *words], env=environment, timeout=120)


def test_cumulative_continued_and_corrected_reports_count_once_in_any_order(site):
    studies = site.study(), site.study()
    for study, step in zip(studies, (1, -1), strict=True):
        first, uid = scan("7.46"), generate_uid()
        reports = [
            report(study, first, ContentTime="0831"),
            report(study, first, scan(90, uid=uid), ContentTime="0832"),
            report(study, first, scan("69.81", uid=uid), ContentTime="0833"),
            report(study, scan(500, phantom=HEAD), SOPClassUID=EnhancedSRStorage),
        ]
        site.send(*reports[::step], reports[0])
    for study in studies:
        site.of_patient(study, "events, dlp_mgy_cm, head_dlp_mgy_cm, body_dlp_mgy_cm, problems", "3|577.27|500|77.27|1")
    columns = "DISTINCT kind, protocol, target_region, event_type, ctdivol_mgy, device, event_date, event_time"
    site.of_study(studies[0], columns, "CT|Chest|Thorax|Sequenced|4.5|Acme|2024-07-15|08:30:00")


def test_events_without_a_uid_are_known_by_their_content(site):
    study, other, twin = site.study(), site.study(), scan(10, uid="")
    site.send(report(study, twin), report(study, twin, twin), report(study, twin, start="20240715090000"))
    site.send(report(other, twin))
    site.of_study(study, "dose, problem", *["10|the event has no UID"] * 3)
    site.of_patient(other, "dlp_mgy_cm", "10")


def test_units_are_converted_exactly(site):
    study = site.study()
    areas = [("1.6e-005", "Gym2"), ("1.323", "dGy.cm2"), (200, "uGy.m2")]
    projections = [event("113706", measure("122130", *area)) for area in areas]
    breast = event("113706", measure("111631", "0.013", "dGy"), coded("272741003", "7771000"))
    site.send(report(study, scan(1, "mGycm"), scan("0.02", "Gy.cm"), scan(3, "mGy*mm"), *projections, breast))
    site.of_patient(study, "dlp_mgy_cm, dap_gy_cm2, left_agd_mgy, right_agd_mgy, problems", "21.3|2.2923|1.3||0")


def test_what_cannot_be_read_is_shown_and_not_summed(site):
    study = site.study()
    odd = [scan(5, "rad"), scan(-1), scan("1e300"), scan("1\\2"), event("113819")]
    localizer, long = event("113819", coded("113820", "113805")), scan(2, protocol="a\0'b" + "e\u0301" * 200_000)
    total = container("113811", measure("113813", 9, "mGy.cm"))
    site.send(report(study, *odd, localizer, long, total, start="20240231"), report(study))
    site.send(report(study, SOPClassUID=EnhancedSRStorage, ConceptNameCodeSequence=[code("126000", "Measurements")]))
    site.of_study(
        study,
        "kind, dose, problem",
        "CT|2|",
        "CT||",
        "CT||DLP has an unknown unit: 5 rad",
        *(f"CT||DLP has an impossible value: {value} mGy.cm" for value in ("-1", "1e300", "1\\2")),
        "CT||the event states no dose",
        "REPORT||the total DLP is 9.0, but the events add up to 2.0",
        "REPORT||the report has no readable irradiation event",
    )
    site.of_patient(study, "events, dlp_mgy_cm, problems, first_date", "7|2|7|2024-07-15")


def test_fluoroscopy_above_a_threshold_is_flagged_until_its_report_is_rejected(site, environment, tmp_path):
    study = site.study()
    early = fluoroscopy(study, {"1.1": 1}, total_gy=1.2, seconds=600, ContentTime="0831")
    late = fluoroscopy(study, {"1.1": 1, "1.2": 6}, total_gy=7.7, seconds=2820, ContentTime="0832")
    site.send(late, early)
    columns, alert = "events, plane_a_air_kerma_mgy, fluoro_time_s, alert", "reference air kerma 7700 mGy is above 5000"
    site.of_study(study, columns, f"2|7700|2820|{alert}", view="dose_by_study")
    site.of_patient(study, "events, air_kerma_mgy, fluoro_time_s, problems", "2|7700|2820|0")
    (patient,) = sql(site.postgres, f"SELECT patient_id FROM patient WHERE mrn = '{study['PatientID']}'")
    with started(tmp_path, environment, "board", "--listen=127.0.0.1:0", "--json") as board:
        url = json.loads(board.stdout.readline())["url"].rstrip("/")
        until(lambda: alert in requests.post(f"{url}/timeline", json={"id": patient}).text)
        until(lambda: '"hasDoseAlert":true' in requests.post(f"{url}/changes", json={}).text)
    site.send(rejection(late))
    site.of_study(study, columns, "1|1200|600|", view="dose_by_study")


def test_headers_count_until_a_report_covers_them(site):
    study, agent = site.study(), dataset(Radiopharmaceutical="FDG", RadionuclideTotalDose=250_000_000)
    pet = {"SOPClassUID": PositronEmissionTomographyImageStorage, "RadiopharmaceuticalInformationSequence": [agent]}
    radiographs = series(2, **study, Modality="DX", Manufacturer="Acme", ImageAndFluoroscopyAreaDoseProduct=1.5)
    mammogram = series(**study, Modality="MG", OrganDose=0.013, ImageLaterality="L")
    site.send(*radiographs, *mammogram, *series(3, **study, **pet, Modality="PT"))
    site.of_patient(study, "events, dap_gy_cm2, left_agd_mgy, activity_mbq, problems", "4|0.30|1.3|250|0")
    site.send(report(study, event("113706", measure("122130", 0.31, "Gy.cm2"))), report(study, administration(6.75, "mCi")))
    site.of_study(study, "protocol, dose, unit, source", "|0.31|Gy.cm2|", "|1.3|mGy|IMAGE", "FDG|249.75|MBq|")


def test_new_thresholds_reach_stored_studies(site, environment, tmp_path):
    study, port = site.study(), free_port()
    site.send(report(study, scan(700, protocol="Liver")))
    site.of_study(study, "dlp_mgy_cm, alert", "700|", view="dose_by_study")
    settings = {"table": site.index, "orders": TABLE, "admin": f"127.0.0.1:{port}"}
    thresholds = {"protocol": "liver", "dlpMGyCm": 600}
    with imaging(tmp_path, environment, site.service.documents, doseThresholds=thresholds, **settings):
        site.of_study(study, "alert", "DLP of liver 700 mGy.cm is above 600", view="dose_by_study")
        until(lambda: re.search(r"dose_alerts_total\S* 1\n", requests.get(f"http://127.0.0.1:{port}/metrics").text))


def test_a_rejected_report_leaves_the_dose(site):
    study = site.study()
    wrong = report(study, scan(100))
    site.send(wrong, report(study, scan(20)))
    site.of_patient(study, "dlp_mgy_cm", "120")
    site.send(rejection(wrong), wrong)
    site.of_patient(study, "dlp_mgy_cm", "20")


def test_an_event_counts_once_across_datastores_studies_and_merges(site):
    one, other, uid = site.study(), site.study(), generate_uid()
    shared = f"SELECT dose, patient_id IS NULL, problem FROM dose_event WHERE event_uid = '{uid}'"
    site.send(report(one, scan(100, uid=uid), scan(1)), report(other, scan(100, uid=uid), scan(20)))
    datastore = site.service.aws.create_datastore(datastoreName="second")["datastoreId"]
    site.send(report(other, scan(100, uid=uid), scan(3000)), path=f"/datastore/{datastore}")
    site.expect(shared, "100|t|the event is in studies of different patients")
    site.of_patient(other, "dlp_mgy_cm", "3020")

    site.gateway.accept(message("ADT^A40", pid(one["PatientID"]), f"MRG|{other['PatientID']}^^^GENERAL^MR"))
    site.of_patient(one, "events, dlp_mgy_cm, problems", "4|3121|0")
    site.of_patient(other, "events")

    site.delete(one)
    site.delete(other)
    site.of_patient(one, "events, dlp_mgy_cm", "2|3100")
    site.of_study(one, "study_id", view="imaging_study")


def test_an_unmatched_study_has_no_patient_until_it_is_assigned(site, command):
    study, ordered = site.study(ordered=False), site.study()
    site.send(report(study, scan(42)), *series(**study, ContrastBolusAgent="Iohexol", ContrastBolusVolume=80))
    site.of_study(study, "dose, patient_id, match_status", "42||REVIEW")
    site.of_study(study, "status, review_reason", "REVIEW|the study has no order", view="proposed_contrast_charge")
    review = "imaging", "review"
    uid, target = study["StudyInstanceUID"], ("--patient", ordered["PatientID"], "--order", ordered["AccessionNumber"])
    command(*review, "--dismiss", uid)
    site.of_study(study, "status", view="proposed_contrast_charge")
    command(*review, "--undo", uid)
    command(*review, "--assign", uid, *target)
    site.of_patient(ordered, "dlp_mgy_cm", "42")
    site.of_study(study, "status, service_date", "PROPOSED|2024-07-15", view="proposed_contrast_charge")


def test_outliers_are_far_above_their_protocol(site):
    doses = {"wide": [*range(100, 1000, 100), 2350, 9000], "fixed": [100] * 9 + [150, 151], "rare": [1] * 8 + [900]}
    scans = [scan(dose, protocol=protocol) for protocol in doses for dose in doses[protocol]]
    study = site.study()
    site.send(report(study, *scans, scan(800, protocol="fixed", phantom=HEAD)))
    site.expect(
        "SELECT protocol, phantom, events, median, outlier_above::float, outliers FROM dose_by_protocol "
        f"WHERE protocol IN {tuple(doses)}",
        *("wide|BODY|11|600|2350|1", "fixed|BODY|11|100|150|1", "fixed|HEAD|1|800||0", "rare|BODY|9|1||0"),
    )
    site.of_study(study, "protocol, dose", "wide|9000", "fixed|151", view="dose_outlier")


def given(agent, volume=None, **more):
    return {"ContrastBolusAgent": agent, "ContrastBolusVolume": volume} | more


def test_a_study_gets_one_proposed_charge(site):
    route = {"ContrastBolusAdministrationRouteSequence": [code("47625008", "Intravenous", "SCT")]}
    enhanced = [code("S", "Saline", ContrastBolusVolume=30), code("X1", "Iohexol", "99X", ContrastBolusVolume=70, **route)]
    nothing = ["", "NONE", "n/a", "-", "No IV contrast", "w/o", "non-contrast", "0", "NaCl 0.9%", "H2O"]
    cases = {
        "IOHEXOL||80||PROPOSED|": [given("NONE"), given("Iohexol", 80), given("IOHEXOL", "80.0"), given("Iohexol", 0)],
        "Iohexol|99X:X1|70|Intravenous|PROPOSED|": [{"ContrastBolusAgentSequence": enhanced}],
        "Iohexol|99X:X1|60||PROPOSED|": [given("yes", 60, ContrastBolusAgentSequence=[code("X1", "Iohexol", "99X")])],
        "11 ml Gadolin||||REVIEW|the volume is missing": [given("11 ml Gadolin", 0)],
        "7.5ml Gadolin||15||REVIEW|the volumes differ": [given("7.5ml Gadolin", 15)],
        "Iohexol||||REVIEW|the volumes differ": [given("Iohexol", 20), given("Iohexol", 80)],
        "Iohexol||120||REVIEW|there are several injections": [given("Iohexol", 60, ContrastBolusStartTime=at) for at in ("08", "0810")],
        "Barium + Iohexol||||REVIEW|there are several agents or routes": [given("Iohexol", 80), given("Barium", 80)],
        "Barium & Omnipaque||90||REVIEW|there are several agents or routes": [given("Barium & Omnipaque", 90)],
        "Omnipaque (iohexol)||90||PROPOSED|": [given("Omnipaque (iohexol)", 90)],
        "Omnipaque||900||REVIEW|the volume is unusual": [given("Omnipaque", 900)],
        "NONE||80||REVIEW|the agent is unclear": [given("NONE", 80)],
        "Lasix||4||REVIEW|the agent is unclear": [given("Lasix", 4)],
        "non-ionic Gadovist 7,5 ml||7.5||PROPOSED|": [given("non-ionic Gadovist 7,5 ml", 7.5)],
        "APPLIED||80||REVIEW|the agent is unclear": [given("APPLIED", 80)],
        "Iohexol not given||80||REVIEW|the agent is unclear": [given("Iohexol not given", 80)],
        "Iohexol||||REVIEW|a volume is impossible; the volume is missing": [given("Iohexol", "9e200")],
        "": [given(text, 0) for text in nothing],
    }
    studies = {row: site.study() for row in cases}
    for row, statements in cases.items():
        site.send(*(series(**studies[row], **statement)[0] for statement in statements))
    columns = "agent, agent_code, volume_ml, route, status, review_reason"
    for row, study in studies.items():
        site.of_study(study, "instance_count", str(len(cases[row])), view="imaging_study")
        site.of_study(study, columns, *row.splitlines(), view="proposed_contrast_charge")
    site.expect("SELECT count(*) FROM billing_ledger", "0")


def test_a_split_or_cancelled_examination_proposes_no_charge(site):
    study = site.study() | given("Iohexol", 80)
    split = study | {"StudyInstanceUID": generate_uid()}
    site.send(*series(**study), *series(**split))
    charges = f"SELECT status, review_reason FROM proposed_contrast_charge WHERE accession_number = 'A{study['PatientID']}'"
    site.expect(charges, *["REVIEW|another study of the order has contrast"] * 2)
    site.delete(split)
    site.expect(charges, "PROPOSED|")
    mrn = study["PatientID"]
    site.gateway.accept(message("ORM^O01", pid(mrn), f"ORC|NW|2{mrn}", segment("OBR", f4="X2", f18=f"B{mrn}")))
    site.send(*series(**split | {"AccessionNumber": f"B{mrn}"}))
    site.expect(charges, "REVIEW|another study of that day has this agent")
    site.gateway.accept(order(mrn, "CA", at="0810"))
    site.expect(charges, "REVIEW|the order is cancelled")


def test_a_scan_for_two_orders_counts_once_and_a_prior_proposes_no_charge(site, command):
    study, prior = site.study(), site.study(ordered=False)
    mrn = study["PatientID"]
    site.gateway.accept(second_order(mrn))
    site.send(report(study | {"AccessionNumber": ""}, scan(40)), *series(**study | group(mrn) | given("Iohexol", 80)))
    site.send(report(prior, scan(2)), *series(**prior | given("Iopamidol", 50)))
    site.of_study(prior, "status", "REVIEW", view="proposed_contrast_charge")
    command("imaging", "review", "--assign", prior["StudyInstanceUID"], "--patient", mrn, "--prior")
    site.of_patient(study, "studies, dlp_mgy_cm", "2|42")
    own = f"JOIN patient USING (patient_id) WHERE mrn = '{mrn}'"
    orders = f"SELECT procedure_code, order_status FROM imaging_order JOIN radiology_order USING (order_id, patient_id) {own}"
    site.expect(orders, "X1|IN_PROGRESS", "X2|IN_PROGRESS")
    site.expect(f"SELECT volume_ml, status, accession_number FROM proposed_contrast_charge {own}", f"80|PROPOSED|A{mrn}")


def test_a_mirror_from_before_images_gets_the_earlier_doses(site, environment, command, tmp_path):
    study, ris = site.study(), (ROOT / "Cluster/mappings/ris.yaml").read_text()
    site.send(report(study, scan(33)))
    site.of_patient(study, "dlp_mgy_cm", "33")
    sql(site.postgres, "CREATE SCHEMA earlier")
    earlier = Site(f"{site.postgres}&options=-csearch_path%3Dearlier", None, None)
    common = "--endpoint", environment["AWS_ENDPOINT_URL"], "--table", TABLE, "--postgres", earlier.postgres
    (tmp_path / "old.yaml").write_text(ris.partition("  - table: imaging_study")[0])
    (tmp_path / "new.yaml").write_text(ris + "residency: [{attribute: device, rule: drop}]")
    with started(tmp_path, environment, "sink", *common, "--mapping", "old.yaml"):
        earlier.expect("SELECT to_regclass('patient')", "patient")
        earlier.expect("SELECT count(loaded_at), to_regclass('dose_event') FROM gantry_tables", "1|")
    sql(earlier.postgres, "CREATE TABLE imaging_dose (own text)")
    with started(tmp_path, environment, "sink", *common, "--mapping", "ris") as refused:
        assert refused.wait(120) == 1 and "rename your table" in (tmp_path / "log").read_text()
    sql(earlier.postgres, "ALTER TABLE imaging_dose RENAME TO own")
    with started(tmp_path, environment, "sink", *common, "--mapping", "new.yaml"):
        earlier.expect("SELECT count(loaded_at) FROM gantry_tables WHERE mapping LIKE '%imaging_dose%'", "1")
        earlier.of_study(study, "dose, device, patient_id IS NULL", "33||f")
        assert json.loads(command("sink", "verify", *common, "--json"))["differenceCount"] == 0


def test_the_queries_of_the_manual_find_rows(site):
    study = site.study()
    scans = [scan(dose, protocol="manual") for dose in [100] * 10 + [900, -1]]
    site.send(report(study, *scans), *series(**study, **given("Iohexol", 80)))
    site.send(fluoroscopy(study, {generate_uid(): 6}, total_gy=6, seconds=60))
    queries = re.findall(r"```sql\n(.*?)```", (ROOT / "docs/radiology/dose.md").read_text(), re.DOTALL)
    assert queries
    for query in queries:
        until(lambda query=query: sql(site.postgres, query))
