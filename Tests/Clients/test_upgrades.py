"""Data that an earlier release wrote opens whole. `Cluster/test --only upgrades` builds the releases."""

import os

import pytest
from clusters import BINARY
from patient_model.sequence import Sequence
from patient_model.site import Site
from releases import Release, key
from waiting import eventually

EARLIER = os.environ.get("GANTRY_EARLIER_RELEASE")
TABLE = "ris-patient-tracking"
VALUES = {
    "text": {"S": "Zoë" * 500},
    "number": {"N": "-1.25"},
    "bytes": {"B": b"\0\xff"},
    "nested": {"M": {"list": {"L": [{"NULL": True}, {"BOOL": False}, {"SS": ["a"]}]}}},
}

pytestmark = pytest.mark.skipif(EARLIER is None, reason="GANTRY_EARLIER_RELEASE names no binary")


def contents(release):
    return release.scan(TABLE, ConsistentRead=True), release.scan("own", ConsistentRead=True), release.records("own")


@pytest.mark.parametrize("ending", ["stop", "kill"])
def test_items_indexes_and_streams_of_an_earlier_release_open(tmp_path, ending):
    earlier, today = Release(os.path.abspath(EARLIER), tmp_path), Release(BINARY, tmp_path)
    try:
        earlier.up("local")
        earlier.client.create_table(
            TableName="own",
            BillingMode="PAY_PER_REQUEST",
            AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in ("PK", "SK")],
            KeySchema=[{"AttributeName": "PK", "KeyType": "HASH"}, {"AttributeName": "SK", "KeyType": "RANGE"}],
            StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_IMAGE"},
        )
        earlier.client.get_waiter("table_exists").wait(TableName="own", WaiterConfig={"Delay": 1})
        for number in range(100):
            earlier.client.put_item(TableName="own", Item=key(number) | VALUES)
        earlier.client.delete_item(TableName="own", Key=key(0))
        eventually(lambda: len(earlier.records("own")), 101)
        sample, own, records = contents(earlier)
        indexed = {name: item for name, item in sample.items() if "GSI1PK" in item and "GSI1SK" in item}
        assert indexed and len(own) == 99
        for node in ("n1", "n2", "n3"):
            earlier.run(ending, node)
        earlier.run("down")

        today.up("local")
        assert contents(today) == (sample, own, records)
        eventually(lambda: today.scan(TABLE, IndexName="GSI1-StatusBoard") == indexed)
        today.client.put_item(TableName="own", Item=key(0))
        eventually(lambda: len(today.records("own")), 102)
        eventually(lambda: today.run("status")["healthy"])
    finally:
        today.run("down", "--wipe")


def test_radiology_opens_whole_and_its_merges_become_right(tmp_path):
    with Site(os.path.abspath(EARLIER), tmp_path) as earlier:
        sequence = Sequence(earlier, seed=1)
        sequence.admit(5)
        for patient in sequence.model.patients:
            sequence.play("note", patient)
            sequence.play("order", patient)
            sequence.play("scan", sequence.model.exams[-1])
            sequence.await_images(patient)
            sequence.play("report")
        # The survivor of the first merge is merged in turn.
        first, second, third, *_ = sequence.model.patients
        for step in ["pay"], ["correct"], ["order"], ["merge", first, second], ["merge", second, third], ["rename"]:
            sequence.play(*step)
        sequence.stores.compare(["sql", "pdfs", "board"])

    with Site(BINARY, tmp_path) as today:
        sequence.site = sequence.stores.site = today
        sequence.stores.compare()
        today.check()
        sequence.go_on(40)
        today.check()
