"""Reads the facts that each store shows of a model's patients, in the forms of model.py."""

import collections
import re

from scanner import Scanner
from test_filing import poppler
from waiting import eventually, until

from patient_model.model import Details

# By the kind of fact. `own` has the model's ids and numbers.
QUERIES = {
    "patient": "SELECT number, last_name FROM own JOIN patient USING (patient_id) WHERE patient_id NOT IN (SELECT patient_id FROM patient_merge)",
    "merged": "SELECT number, mrn FROM own JOIN patient_merge USING (patient_id) JOIN patient p ON p.patient_id = merged_into",
    "order": """SELECT number, procedure_code, order_status, clinical_indication FROM own JOIN radiology_order USING (patient_id)
        WHERE procedure_description IS DISTINCT FROM 'Moved to another patient' """,
    "study": """SELECT number, procedure_code, series_count FROM own JOIN imaging_match USING (patient_id)
        JOIN radiology_order USING (order_id) JOIN imaging_study USING (study_id)""",
    "report": """SELECT number, procedure_code, report_status, impression_text FROM own JOIN radiology_order USING (patient_id)
        JOIN radiology_report USING (order_id)""",
    "bill": """SELECT number, b.procedure_code, charge_amount::int, patient_responsibility::int, payment_status
        FROM own JOIN billing_ledger b USING (patient_id) JOIN radiology_order USING (order_id, patient_id)""",
    "ledger": "SELECT number, new_status FROM own JOIN billing_ledger_audit USING (patient_id) WHERE new_status <> 'IN_PROGRESS'",
}
OWN = "WITH own (patient_id, number) AS (SELECT * FROM unnest(CAST(:ids AS text[]), CAST(:numbers AS text[])))"
# The model does not know when these are due.
OTHER_DOUBTS = "ALLERGIES_AFTER_MOVE", "BILLED_TWICE", "OVERPAID"
DOUBTS = f"""SELECT DISTINCT number, procedure_code, kind FROM own JOIN radiology_doubt USING (patient_id)
    LEFT JOIN radiology_order USING (order_id) WHERE settled_at IS NULL AND kind NOT IN {OTHER_DOUBTS}"""
ENTRIES = """SELECT transaction_id, number, payment_status, procedure_code, service_date, charge_amount, insurance_amount,
    patient_responsibility FROM own JOIN billing_ledger USING (patient_id)"""


class Stores:
    def __init__(self, site, model):
        self.site = site
        self.model = model
        self.version = 0
        self.cards = {}
        # The ledger's rows as they were last seen, by their ids.
        self.entries = {}

    def compare(self, names=("sql", "doubts", "table", "worklist", "pdfs", "fhir", "dicomweb", "board")):
        """Waits until each store has agreed with the model."""
        left = dict.fromkeys(names)

        def differences():
            for name in list(left):
                expected, shown = (collections.Counter(getattr(side, name)()) for side in (self.model, self))
                left[name] = f"{name} lacks {list(expected - shown)} and has {list(shown - expected)}"
                if shown == expected:
                    del left[name]
            return list(left.values())

        eventually(differences, [], seconds=60)
        self.audit()

    def audit(self):
        """No entry goes or changes. It may only follow a merge, and become paid."""
        before = self.entries

        def lost():
            self.entries = {name: row for name, *row in self.rows(ENTRIES)}
            return [row for name, row in before.items() if name not in self.entries]

        # A row that a merge moves may be absent for a moment.
        eventually(lost, [], 60)
        for name, (mrn, status, *content) in before.items():
            owner, present, *rest = self.entries[name]
            assert owner in self.model.heirs(mrn) and present in (status, "PAID") and rest == content, f"{before[name]} has become {self.entries[name]}"

    def rows(self, query):
        patients = self.model.patients
        return self.site.sql(f"{OWN} {query}", ids=[each.id for each in patients], numbers=[each.mrn for each in patients])

    def watch(self):
        """As an open page does. It also fills the board's cache."""
        answer = until(lambda: self.post("changes", after=self.version), accepts=lambda found: "state" in found)
        self.version = answer["state"]["version"]
        if answer["state"]["whole"]:
            self.cards.clear()
        for gone in answer["state"]["gone"]:
            self.cards.pop(gone, None)
        self.cards |= {each["id"]: each for each in answer["patients"]}
        return [found for each in self.model.patients if (found := self.post("patient", id=each.id))]

    def post(self, path, **body):
        return self.site.call("board", "POST", path, json=body)

    def board(self):
        for found in self.watch():
            if "mergedInto" not in found:
                yield "found", found["mrn"], found["lastName"]
            for order in found["orders"]:
                yield "found order", found["mrn"], *map(order.get, ("accessionNumber", "procedureCode", "orderStatus"))
        for patient in self.model.patients:
            card = self.cards.get(patient.id, {})
            for order in card.get("orders", []):
                facts = [order.get(name) for name in ("accessionNumber", "procedureCode", "orderStatus", "reportStatus")]
                yield "card", card["mrn"], card["lastName"], *facts, order.get("images", {}).get("seriesCount", 0)
            if not patient.survivor:
                for allergy in self.post("timeline", id=patient.id).get("allergies", []):
                    yield "allergy", patient.mrn, allergy["name"]

    def sql(self):
        rows = " UNION ALL ".join(f"SELECT '{kind}', to_json(q) FROM ({query}) q" for kind, query in QUERIES.items())
        for kind, row in self.rows(rows):
            _, first, *_ = row.values()
            # An erasure leaves blank rows for the bill to refer to.
            if kind not in ("patient", "order") or not first.startswith("erased-"):
                yield kind, *row.values()

    def doubts(self):
        return map(tuple, self.rows(DOUBTS))

    def table(self):
        for patient in self.model.patients:
            for order in self.site.items(patient.id, "ORDER"):
                if "closedCopyOf" not in order and not patient.is_erased:
                    details = (order.get(name, {}).get("S") for name in ("clinicalIndication", "medicalAlerts", "laterality"))
                    yield patient.mrn, order["accessionNumber"]["S"], Details(*details)

    def worklist(self):
        """The titles of doubts precede the order's own alerts."""
        keys = dict.fromkeys(["ReasonForTheRequestedProcedure", "MedicalAlerts", "RequestedProcedureDescription"], "")
        scanner = Scanner(self.site.region["imaging"]["dicom"])
        for patient in self.model.active:
            for entry in scanner.find(PatientID=patient.mrn, **keys)[1]:
                alerts = [entry.MedicalAlerts] if isinstance(entry.MedicalAlerts, str) else list(entry.MedicalAlerts)
                alert = "; ".join(re.findall(r"Alert\w+", " ".join(alerts))) or None
                side = next(iter(entry.RequestedProcedureDescription.split()[2:]), None)
                details = Details(entry.ReasonForTheRequestedProcedure or None, alert, side)
                yield entry.PatientID, str(entry.PatientName), entry.AccessionNumber, details, "Check the patient" in alerts

    def pdfs(self):
        """Reads the whole bucket, so it also finds a file that no chart lists."""
        accessions = {exam.accession for exam in self.model.exams}
        for each in self.site.s3.get_paginator("list_objects_v2").paginate(Bucket="ris-documents").search("Contents || `[]`"):
            text = self.pdf_text(each["Key"], each["ETag"])
            facts = dict(re.findall(r"^([\w ]+): ([^·\n]*)$", text, re.MULTILINE))
            if facts.get("Accession") in accessions:
                status = facts["Status"].split(",")[0]
                current = facts["Patient"].split(",")[0], facts["Procedure"].split(", ")[-1]
                impression = re.search(r"^Impression\n(.*)", text, re.MULTILINE)[1]
                # A version of a withdrawn report says SUPERSEDED only if filing saw it replaced before that.
                details = ["outdated"] if status in ("SUPERSEDED", "WITHDRAWN") else current
                yield facts["Record number"].split(",")[0], facts["Accession"], impression, *details

    def pdf_text(self, key, tag):
        s3, texts = self.site.s3, self.site.pdf_texts
        if (key, tag) not in texts:
            try:
                found = s3.get_object(Bucket="ris-documents", Key=key)
            except s3.exceptions.NoSuchKey:
                return ""
            tag = found["ETag"]
            # Filing empties a file that it has written during an erasure.
            data = found["Body"].read()
            texts[key, tag] = poppler(data, "pdftotext", "-raw", "-", "-").decode() if data else ""
        return texts[key, tag]

    def fhir(self):
        for patient in self.model.patients:
            path = f"Patient/ris-{patient.id}"
            if patient.is_erased:
                for gone in [path, *(f"Condition/{note}" for note in patient.notes)]:
                    history = self.site.call("fhir", "GET", f"{gone}/_history") or {}
                    yield from ((patient.mrn, "history", gone) for each in history.get("entry", []) if "resource" in each)
            elif patient.survivor:
                if (self.site.call("fhir", "GET", path) or {}).get("active") is False:
                    yield patient.mrn, "replaced"
            else:
                for entry in (self.site.call("fhir", "GET", f"{path}/$everything?_count=500") or {}).get("entry", []):
                    if facts := facts_of(entry["resource"]):
                        yield patient.mrn, entry["resource"]["resourceType"], *facts

    def dicomweb(self):
        for patient in self.model.patients:
            for study in self.site.call("imaging", "GET", f"studies?PatientID={patient.mrn}") or []:
                yield "found", patient.mrn, *identity(study), study["00201206"]["Value"][0]
        for exam in self.model.exams:
            yield from (("instance", *identity(each)) for each in self.site.call("imaging", "GET", f"studies/{exam.study}/metadata") or [])


def identity(attributes):
    accession, mrn, name, born = (attributes[tag]["Value"][0] for tag in ("00080050", "00100020", "00100010", "00100030"))
    return accession, mrn, name["Alphabetic"].split("^")[0], born


def facts_of(resource):
    accession = next((each["value"] for each in resource.get("identifier", []) if each["system"].endswith("accession")), None)
    code = resource.get("code", {}).get("coding", [{}])[0].get("code")
    match resource["resourceType"]:
        case "Patient" if resource.get("active") is not False:
            return [resource["name"][0]["family"]]
        case "AllergyIntolerance":
            return [resource["code"]["text"]]
        case "Condition":
            return [resource["id"]]
        case "ServiceRequest":
            return accession, code, resource["status"]
        case "ImagingStudy":
            return accession, resource.get("numberOfSeries")
        case "DiagnosticReport":
            return accession, code, resource["status"], resource.get("conclusion")
    return None
