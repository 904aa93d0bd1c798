"""Writes and reads one value in each store. A read gives None if the value is not there."""

import io
import json
import time

import boto3
import botocore.config
import pydicom
import requests
from botocore.credentials import Credentials
from clusters import gantry
from hl7_department import message, pid, segment
from imaging_service import series, stow
from postgres import psql
from signed_cluster import US, allowing, outcome, read_key
from waiting import eventually, until

TABLE = "ris-patient-tracking"
BUCKET = "letters"


class Stores:
    """The clients of one run of a cluster. Names and values are numbers."""

    def __init__(self, machine):
        self.machine = machine
        self.region = machine.region
        self.authority = machine.protections.tls and str(machine.data / "tls.d/authority.pem")
        self.web = {"verify": self.authority}
        key = Credentials("local", "local")
        if machine.protections.authentication:
            key = read_key(machine.data / "keys.d/administrator.credentials")
            self.web["auth"] = (key.access_key, key.secret_key)
        self.tables = self.client("dynamodb", self.region["endpoint"], key)
        self.s3 = self.client("s3", self.region["documents"]["endpoint"], key)

    def client(self, service, url, key):
        config = botocore.config.Config(retries={"total_max_attempts": 1})
        keys = {"aws_access_key_id": key.access_key, "aws_secret_access_key": key.secret_key}
        return boto3.client(service, US, endpoint_url=url, verify=self.authority, config=config, **keys)

    def call(self, service, path, method="GET", **options):
        answer = requests.request(method, f"{self.region[service]['endpoint']}/{path}", timeout=60, **self.web, **options)
        assert answer.ok or (method, answer.status_code) == ("GET", 404), answer.text
        return answer if answer.ok else None

    def sql(self, query):
        return psql(self.region["sink"]["postgres"], query).strip() or None

    def send(self, *messages):
        tls = ["--authorities", self.authority] if self.authority else []
        file = self.machine.file("messages.hl7", "".join(messages))
        gantry("hl7", "send", "--to", self.region["gateway"]["address"], *tls, file)

    def read(self, key):
        kind, name = key
        return getattr(self, f"read_{kind}")(name)

    def write_item(self, name, value):
        if value is None:
            self.tables.delete_item(TableName=TABLE, Key=item_key(name))
        else:
            self.tables.put_item(TableName=TABLE, Item=item_key(name) | {"value": {"N": str(value)}})

    def read_item(self, name):
        item = self.tables.get_item(TableName=TABLE, Key=item_key(name), ConsistentRead=True).get("Item")
        return item and int(item["value"]["N"])

    def write_document(self, name, value):
        outcome(self.s3.create_bucket, Bucket=BUCKET)
        if value is None:
            self.s3.delete_object(Bucket=BUCKET, Key=str(name))
        else:
            self.s3.put_object(Bucket=BUCKET, Key=str(name), Body=str(value))

    def read_document(self, name):
        try:
            return int(self.s3.get_object(Bucket=BUCKET, Key=str(name))["Body"].read())
        except (self.s3.exceptions.NoSuchKey, self.s3.exceptions.NoSuchBucket):
            return None

    def write_image(self, name, value):
        uids = {"StudyInstanceUID": f"2.25.{name}.1", "SeriesInstanceUID": f"2.25.{name}.2", "SOPInstanceUID": f"2.25.{name}.3"}
        stow(self.region["imaging"]["endpoint"], series(InstanceNumber=value, **uids), **self.web).raise_for_status()

    def read_image(self, name):
        path = f"studies/2.25.{name}.1/series/2.25.{name}.2/instances/2.25.{name}.3"
        if not (answer := self.call("imaging", path, headers={"Accept": "application/dicom"})):
            return None
        instance = pydicom.dcmread(io.BytesIO(answer.content))
        assert instance.PixelData == series()[0].PixelData
        return instance.InstanceNumber

    def write_resource(self, name, value):
        patient = {"resourceType": "Patient", "id": f"p{name}", "multipleBirthInteger": value}
        self.call("fhir", f"Patient/p{name}", "PUT", json=patient)

    def read_resource(self, name):
        answer = self.call("fhir", f"Patient/p{name}")
        return answer and answer.json()["multipleBirthInteger"]

    def write_row(self, name, value):
        self.sql(f"CREATE TABLE note_{name} AS SELECT {value}")

    def read_row(self, name):
        return self.sql(f"SELECT to_regclass('note_{name}')") and int(self.sql(f"TABLE note_{name}"))

    def write_report(self, name, value):
        """It also makes the exam's bill. Its PDF follows later."""
        exam = {"f2": f"P{name}", "f4": f"X{name}^Head CT", "f18": f"A{name}", "f23": "120.50", "f24": "CT"}
        order = message("ORM^O01", pid(str(name)), f"ORC|NW|P{name}", segment("OBR", **exam))
        text = f"OBX|1|TX|IMP||{value}||||||F"
        self.send(order, message("ORU^R01", pid(str(name)), segment("OBR", **exam, f25="F"), text, at="0900"))

    def read_report(self, name):
        for entry in self.call("fhir", f"DocumentReference?identifier=A{name}").json().get("entry", []):
            pdf = self.call("fhir", entry["resource"]["content"][1]["attachment"]["url"], headers={"Accept": "application/pdf"})
            assert pdf and pdf.content.startswith(b"%PDF"), "the report has no PDF"
            return int(self.call("fhir", f"DiagnosticReport?identifier=A{name}").json()["entry"][0]["resource"]["conclusion"])
        return None

    def read_patient(self, name):
        """Whether SQL or FHIR knows the record number."""
        is_known = self.sql(f"SELECT 1 FROM patient WHERE mrn = '{name}'")
        return name if is_known or self.call("fhir", f"Patient?identifier={name}").json().get("entry") else None

    def restorable_moment(self):
        """It lies after all writes so far, and before all later ones."""
        moment = int(time.time()) + 2
        until(lambda: time.time() > moment)
        return moment

    def write_payment(self, name, value):
        self.write_report(name, value)
        change = f"UPDATE billing_ledger SET payment_status = 'PAID', claim_number = '{value}' WHERE {of_exam(name)} RETURNING 1"
        eventually(lambda: self.sql(change), "1")

    def read_payment(self, name):
        claim = self.sql(f"SELECT claim_number FROM billing_ledger WHERE payment_status = 'PAID' AND {of_exam(name)}")
        return claim and int(claim)

    def merge(self, name, into):
        """Moves the exam of that name to a new patient."""
        owner = f"SELECT mrn FROM billing_ledger JOIN patient USING (patient_id) WHERE {of_exam(name)}"
        merge = message("ADT^A40", pid(str(into)), f"MRG|{self.sql(owner)}^^^GENERAL^MR", at="1000")
        self.send(message("ADT^A04", pid(str(into))), merge)
        eventually(lambda: self.sql(owner), str(into))

    def write_user(self, name, value):
        policy = self.machine.file("policy.json", allowing("dynamodb:ListTables"))
        made = self.machine.run("users", "create", f"user-{name}", "--policy", policy)
        self.machine.file(f"user-{name}.json", made | {"value": value})

    def read_user(self, name):
        made = json.loads((self.machine.folder / f"user-{name}.json").read_text())
        client = self.client("dynamodb", self.region["endpoint"], Credentials(made["accessKeyId"], made["secretAccessKey"]))
        return made["value"] if outcome(client.list_tables) == "ok" else None

    def write_audit(self, name, value):
        self.tables.get_item(TableName=TABLE, Key={"PK": {"S": f"READ#{name}"}, "SK": {"S": str(value)}})

    def read_audit(self, name):
        """After a crash the trail may report a gap, but it must still show the reader."""
        return name if json.loads(self.machine.attempt("audit", "who", f"READ#{name}", "--json").stdout)["entries"] else None

    def read_shape(self, _):
        return len(self.machine.nodes), self.machine.run("cluster", "status")["shards"][0]["copies"]


def item_key(name):
    return {"PK": {"S": f"NOTE#{name}"}, "SK": {"S": "NOTE"}}


def of_exam(name):
    return f"procedure_code = 'X{name}'"
