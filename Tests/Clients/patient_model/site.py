"""A cluster with every radiology service. Its clients repeat what a killed process has not answered."""

import socket
import threading

import botocore.exceptions
import hl7
import pg8000.native
import requests
import yaml
from clusters import ROOT, attempt
from document_service import s3_client
from releases import Release
from waiting import until

TABLE = "ris-patient-tracking"
PROCESSES = ["gateway", "imaging", "filing", "fhir", "board", "sink", "n1"]


class Unavailable(Exception):
    pass


def insist(call):
    """Returns the first result. A refusal is no reason to try again."""

    def look():
        try:
            return [call()]
        except (OSError, Unavailable, botocore.exceptions.HTTPClientError) as error:
            return error

    return until(look, accepts=lambda found: isinstance(found, list))[0]


class Site(Release):
    def __init__(self, binary, folder):
        super().__init__(binary, folder)
        self.killing = threading.Lock()
        self.kill_count = 0
        self.querying = threading.Lock()
        # By key and ETag.
        self.pdf_texts = {}

    def __enter__(self):
        topology = yaml.safe_load((ROOT / "Cluster/topologies/journeys.yaml").read_text())
        topology |= {"board": {"table": TABLE}, "nodeSettings": {"journalSegmentBytes": 4 << 20}}
        topology["regions"][0]["shards"] = 2
        topology["imaging"]["dicomPort"] = 0
        (self.folder / "topology.yaml").write_text(yaml.safe_dump(topology))
        self.up("topology.yaml")
        self.region = self.regions[0]
        self.s3 = s3_client(self.region["documents"]["endpoint"])
        host, port = self.region["postgres"]["address"].split(":")
        password = (self.data / "postgres/pgpass").read_text().strip().split(":")[-1]
        self.postgres = pg8000.native.Connection("gantry", host, "gantry", int(port), password)
        return self

    def __exit__(self, *_):
        """The files stay, because a failure needs their logs."""
        self.postgres.close()
        self.run("down")

    def kill(self, name):
        with self.killing:
            self.run("kill", name)
            self.run("start", name)
            self.kill_count += 1

    def erase(self, patient):
        """It may fail only beside a kill."""
        while True:
            earlier = self.kill_count
            done = self.command("patient", "erase", "--id", patient)
            if done.returncode == 0:
                return
            with self.killing:
                assert self.kill_count > earlier, done.stderr

    def command(self, *words):
        return attempt(*words, "--data", self.data)

    def check(self):
        done = self.command("cluster", "check")
        assert done.returncode == 0, done.stdout + done.stderr

    def send(self, text):
        def once():
            host, port = self.region["gateway"]["address"].split(":")
            with socket.create_connection((host, port), 60) as channel:
                channel.sendall(b"\x0b" + text.encode() + b"\x1c\r")
                answer = channel.recv(4096)
            if not answer:
                raise Unavailable("the gateway closed the connection")
            return hl7.parse(answer.strip(b"\x0b\x1c\r"))

        answer = insist(once)
        assert answer["MSA.1"] == "AA", repr(str(answer))

    def call(self, service, method, path, **options):
        """Returns the answer's JSON, or None if there is nothing."""

        def once():
            answer = requests.request(method, f"http://{self.region[service]['address']}/{path}", timeout=60, **options)
            if answer.status_code >= 500:
                raise Unavailable(f"{service}: {answer.text}")
            return answer

        answer = insist(once)
        if answer.status_code in (204, 404, 410) and method != "PUT":
            return None
        assert answer.status_code in (200, 201), f"{service}: {answer.status_code} {answer.text}"
        return answer.json()

    def items(self, patient, kind):
        values = {":p": {"S": f"PATIENT#{patient}"}, ":s": {"S": f"{kind}#"}}
        query = {"KeyConditionExpression": "PK = :p AND begins_with(SK, :s)", "ExpressionAttributeValues": values}
        return insist(lambda: self.client.query(TableName=TABLE, ConsistentRead=True, **query))["Items"]

    def sql(self, query, **values):
        with self.querying:
            return self.postgres.run(query, **values)
