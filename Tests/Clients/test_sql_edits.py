"""What a billing office writes by SQL stays through a merge, a reload, a rebind and the loss of the machine."""

import json
import shutil
import time

import boto3
import hl7.client
import pytest
from clusters import attempt, gantry, refusal, running_cluster
from hl7_department import message, order, pid
from postgres import psql
from waiting import eventually

TABLE = {
    "TableName": "ris",
    "BillingMode": "PAY_PER_REQUEST",
    "AttributeDefinitions": [{"AttributeName": name, "AttributeType": "S"} for name in ["PK", "SK"]],
    "KeySchema": [{"AttributeName": "PK", "KeyType": "HASH"}, {"AttributeName": "SK", "KeyType": "RANGE"}],
    "StreamSpecification": {"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"},
}
TOPOLOGY = f"""
regions: [{{name: us-east-1, shards: 3, replication: 1, nodes: [{{name: n1}}], coordinators: [{{name: c1}}]}}]
tables: [{json.dumps(TABLE)}]
postgres: {{name: postgres}}
sink: {{table: ris, mapping: ris}}
gateway: {{table: ris, port: 0}}
"""
MERGED = ["NEW|PAID|C-1", "OLD|OWN|"]


class Office:
    def __init__(self, cluster):
        region = json.loads((cluster.data / "cluster.json").read_text())["regions"][0]
        self.url = region["sink"]["postgres"]
        self.port = int(region["gateway"]["address"].split(":")[1])
        self.mirror = ["--table", "ris", "--postgres", self.url]
        self.both = [*self.mirror, "--endpoint", region["endpoint"]]
        session = boto3.Session("dummy", "dummy", region_name="us-east-1")
        self.table = session.resource("dynamodb", endpoint_url=region["endpoint"]).Table("ris")

    def send(self, text):
        with hl7.client.MLLPClient("127.0.0.1", self.port) as client:
            assert b"MSA|AA" in client.send_message(text)

    def ledger(self):
        query = "select mrn, payment_status, claim_number from billing_ledger join patient using (patient_id)"
        return sorted(psql(self.url, query).split())

    def pay_and_merge(self):
        self.send(message("ADT^A04", pid("NEW")))
        self.send(order("OLD", "NW"))
        self.send(order("OLD", "SC", "CM", at="0900"))
        eventually(self.ledger, ["OLD|PENDING|"])
        psql(
            self.url,
            """update billing_ledger set payment_status = 'PAID', claim_number = 'C-1';
            insert into billing_ledger (order_id, patient_id, service_date, procedure_code, charge_amount, payment_status)
            select order_id, patient_id, service_date, 'X', 1, 'OWN' from billing_ledger""",
        )
        self.send(message("ADT^A40", pid("NEW"), "MRG|OLD", at="1000"))
        eventually(self.ledger, MERGED)

    def items(self):
        return self.table.scan(ConsistentRead=True)["Items"]

    def change_bill(self, **attributes):
        (bill,) = (item for item in self.items() if item["SK"].startswith("BILLING#"))
        self.table.put_item(Item=bill | attributes)


def test_payments_outlast_a_merge_a_reload_and_a_rebind(tmp_path):
    with running_cluster(tmp_path, TOPOLOGY) as cluster:
        office = Office(cluster)
        office.pay_and_merge()
        gantry("sink", "reload", *office.mirror, "--wait", 120)
        assert office.ledger() == MERGED
        assert json.loads(gantry("sink", "verify", *office.both, "--json"))["editCount"] == 2
        assert attempt("sink", "verify", *office.both, "--strict").returncode == 99

        items = office.items()
        for name in "sink", "gateway":
            cluster.text("cluster", "stop", name)
        office.table.delete()
        eventually(lambda: office.table.meta.client.list_tables()["TableNames"], [])
        office.table.meta.client.create_table(**TABLE)
        eventually(lambda: office.table.reload() or office.table.table_status, "ACTIVE")
        assert "--allow-empty" in refusal("sink", "rebind", *office.both)
        gantry("sink", "rebind", *office.both, "--allow-empty")
        cluster.text("cluster", "start", "sink")
        eventually(lambda: psql(office.url, "select count(*) from gantry_mirror"), "0\n")
        assert int(psql(office.url, "select count(*) from gantry_former_items")) == len(items)
        assert office.ledger() == MERGED

        for item in items:
            office.table.put_item(Item=item)
        office.change_bill(paymentStatus="DENIED")
        eventually(office.ledger, ["NEW|DENIED|C-1", "OLD|OWN|"])
        eventually(lambda: psql(office.url, "select count(*) from gantry_dead_letters"), "0\n")


@pytest.mark.long
def test_a_restore_binds_a_mirror_that_is_behind(tmp_path):
    with running_cluster(tmp_path, f"{TOPOLOGY}backup: true\narchive: {{folder: {tmp_path}/archive}}\n") as cluster:
        office = Office(cluster)
        office.pay_and_merge()
        gantry("sink", "verify", *office.both)
        audit = psql(office.url, "table billing_ledger_audit")
        cluster.text("cluster", "stop", "sink")
        office.change_bill(insuranceAmount=7)
        cluster.text("backup", "verify")
        cluster.text("cluster", "down")
        shutil.rmtree(cluster.data)

        report = cluster.run("cluster", "restore", "--topology", tmp_path / "topology.yaml", "--port", 0)
        (mirror,) = (store for store in report["stores"] if store["store"] == "mirror")
        assert mirror["status"] == "restored" and "gantry_former_items" in mirror["detail"]
        office = Office(cluster)
        assert office.ledger() == MERGED
        assert psql(office.url, "select sum(insurance_amount) from billing_ledger") == "7.00\n"
        assert audit and psql(office.url, "table billing_ledger_audit") == audit


@pytest.mark.long
@pytest.mark.parametrize("is_deleted", [False, True])
def test_a_restore_removes_a_paid_bill_only_if_its_item_was_deleted(tmp_path, is_deleted):
    with running_cluster(tmp_path, f"{TOPOLOGY}backup: true\narchive: {{folder: {tmp_path}/archive}}\n") as cluster:
        cluster.text("backup", "verify")
        before = int(time.time()) + 1
        time.sleep(2)
        office = Office(cluster)
        office.pay_and_merge()
        gantry("sink", "verify", *office.both)
        # A stream's times are whole seconds.
        time.sleep(2)
        if is_deleted:
            cluster.text("cluster", "stop", "sink")
            (bill,) = (item for item in office.items() if item["SK"].startswith("BILLING#"))
            office.table.delete_item(Key={"PK": bill["PK"], "SK": bill["SK"]})
        else:
            # Only the tables go back, so the mirror's backup still follows the earlier table.
            cluster.text("cluster", "restore", "--discard-nodes", "--no-sink", "--time", before)
        cluster.text("backup", "verify")
        cluster.text("cluster", "down")
        shutil.rmtree(cluster.data)

        cluster.text("cluster", "restore", "--topology", tmp_path / "topology.yaml", "--port", 0)
        eventually(Office(cluster).ledger, ["OLD|OWN|"] if is_deleted else MERGED, seconds=30)
