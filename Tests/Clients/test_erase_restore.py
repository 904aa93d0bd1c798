"""No restore brings an erased patient back."""

import json
import shutil
import time

import pytest
import requests
from clusters import attempt, gantry, running_cluster
from hl7_department import message, pid
from on_disk import matches
from test_erase import BORN, TABLE, TOPOLOGY, Site
from waiting import until

long = pytest.mark.long
WHOLE = "backup: true\n" + TOPOLOGY.replace(", standby: spare", "").replace("audit: required\n", "")
CATALOGUES = "ris-documents", "ris-images", "ris-fhir"
SMALL = TOPOLOGY[: TOPOLOGY.index("postgres:")] + f"gateway: {{table: {TABLE}}}\n"


def erasures(report):
    (line,) = [each for each in report["stores"] if each["store"] == "erasures"]
    assert line["status"] == "kept", line
    return line["detail"]


def restored(local, *words):
    report = local.run("cluster", "restore", *words)
    local.description = json.loads((local.data / "cluster.json").read_text())
    return report


def everything(site):
    rows = site.sql("SELECT * FROM patient") + site.sql("SELECT * FROM gantry_former_items")
    return str([site.items(), rows, requests.get(f"{site.images}/studies").text, site.fhir.get("_history?_count=1000")])


class Gateway(Site):
    """A department with only the table."""

    def __init__(self, local):
        self.local, self.region = local, local.description["regions"][0]
        self.table = self.resource().Table(TABLE)
        self.client = self.table.meta.client

    def text_of(self, table):
        return str(self.client.scan(TableName=table, ConsistentRead=True)["Items"])


def test_a_backup_of_the_table_comes_back_without_the_patient(tmp_path):
    with running_cluster(tmp_path, SMALL) as local:
        site = Gateway(local)
        for mrn, name in [("E1", "Erasmus^Enid"), ("K1", "Keeper^Kim")]:
            assert site.send(message("ADT^A04", pid(mrn, f"{name}||19700102|F"))) == "AA"
        local.text("backup", "create", "--table", TABLE, "--name", "before")
        erased = site.id_of("E1")
        (local.data / "archive.d").rename(tmp_path / "unmounted")
        assert "nothing was changed" in local.attempt("patient", "erase", "E1", BORN).stderr
        (tmp_path / "unmounted").rename(local.data / "archive.d")
        local.text("patient", "erase", "E1", BORN)
        entries = [path.read_text() for path in matches(local.data, "archive.d/*/cluster/erasures/*")]
        assert entries and all(erased in each and "Erasmus" not in each and "E1" not in each for each in entries)

        copy = ["backup", "restore", "--backup", "before", "--to"]
        assert erased in local.attempt(*copy, "here").stderr
        assert erased in attempt(*copy, "there", "--endpoint", site.region["endpoint"]).stderr
        (backup,) = site.client.list_backups()["BackupSummaries"]
        site.client.restore_table_from_backup(TargetTableName="by-api", BackupArn=backup["BackupArn"])
        until(lambda: site.client.describe_table(TableName="by-api")["Table"]["TableStatus"] == "ACTIVE")
        assert erased in local.text("patient", "erase", "--again", "--copy", "by-api")
        for name in "here", "there", "by-api":
            assert "Keeper" in site.text_of(name) and "Erasmus" not in site.text_of(name)

        site.client.delete_table(TableName=TABLE)
        until(lambda: TABLE not in site.client.list_tables()["TableNames"])
        assert erased in local.attempt(*copy, TABLE).stderr and "Erasmus" not in site.text_of(TABLE)

        local.text("cluster", "down")
        shutil.rmtree(local.data / "n1/data")
        shutil.rmtree(local.data / "erasures.d")
        assert "patients on the list: 1" in erasures(restored(local))
        assert "Keeper" in Gateway(local).text_of(TABLE) and "Erasmus" not in Gateway(local).text_of(TABLE)


@long
def test_no_store_has_the_patient_after_a_loss_or_at_an_earlier_time(tmp_path):
    with running_cluster(tmp_path, WHOLE) as local:
        site = Site(local)
        site.examine("K1", "Keeper^Kim")
        local.text("backup", "verify")
        objects, imports = site.objects(), site.imports
        charts = [site.examine("E1", "Erasmus^Enid"), site.examine("E2", "Erasmus^Edith")]
        before_merge = int(time.time()) + 1
        until(lambda: time.time() > before_merge + 1)
        assert site.send(message("ADT^A40", pid("E1", "Erasmus^Enid||19700102|F"), "MRG|E2^^^GENERAL^MR", at="1000")) == "AA"
        backups = {name: local.run("backup", "create", "--table", name)["arn"] for name in CATALOGUES}
        local.text("patient", "erase", "E1", BORN)
        for arn in backups.values():
            assert "cannot be erased from a copy" in local.attempt("backup", "restore", "--backup", arn, "--to", "copy").stderr

        # PostgreSQL survives, so the sink stays down.
        for name in "n1", "c1":
            gantry("cluster", "kill", name, "--data", local.data)
        shutil.rmtree(local.data / "n1/data")
        assert "patients on the list: 1" in erasures(restored(local))
        assert "Keeper" in everything(Site(local)) and "Erasmus" not in everything(Site(local))

        local.text("cluster", "down")
        shutil.rmtree(local.data / "documents/data")
        detail = erasures(restored(local, "--time", before_merge, "--discard-nodes"))
        site = Site(local)
        site.imports = imports
        assert all(chart in detail for chart in charts)
        assert "Keeper" in everything(site) and "Erasmus" not in everything(site) and site.objects() == objects

        # These stores become older than the table, which no longer leads to their files.
        client = site.table.meta.client
        for name, arn in backups.items():
            client.update_table(TableName=name, DeletionProtectionEnabled=False)
            client.delete_table(TableName=name)
            until(lambda: name not in client.list_tables()["TableNames"])
            client.restore_table_from_backup(TargetTableName=name, BackupArn=arn)
            until(lambda: client.describe_table(TableName=name)["Table"]["TableStatus"] == "ACTIVE")
        assert site.objects() > objects
        local.text("patient", "erase", "--again")
        assert "Erasmus" not in everything(site) and site.objects() == objects
