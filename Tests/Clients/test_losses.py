"""Commands say what they would destroy, and spare what the user did not name."""

import json
import shlex
import shutil
import signal
import subprocess

import boto3
import pytest
from clusters import BINARY, ROOT, attempt, gantry, refusal, running_cluster
from conftest import environment_of
from test_encryption import site  # noqa: F401

PATIENTS = "ris-patient-tracking"
ALLERGY = {"PK": {"S": "PATIENT#1"}, "SK": {"S": "PROFILE"}, "allergy": {"S": "iodine"}}


def planned(*arguments, status=0):
    """The losses of a dry run."""
    done = subprocess.run([BINARY, *map(str, arguments), "--dry-run"], capture_output=True, text=True, timeout=120)
    assert done.returncode == status, done.stderr
    return json.loads(done.stdout)["losses"]


def items(client, table):
    return client.scan(TableName=table, ConsistentRead=True)["Items"]


def make(client, table, item, keys=("id",)):
    client.create_table(
        TableName=table,
        BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": key, "AttributeType": "S"} for key in keys],
        KeySchema=[{"AttributeName": k, "KeyType": kind} for k, kind in zip(keys, ["HASH", "RANGE"], strict=False)],
    )
    client.put_item(TableName=table, Item=item)


@pytest.fixture
def load(environment, client):
    """The arguments of a short load, up to the workload's name. The test's tables are removed afterwards."""
    yield ["load", "--endpoint", environment["AWS_ENDPOINT_URL"], "--clients", "2", "--operations", "10", "--workload"]
    for table in client.list_tables()["TableNames"]:
        client.delete_table(TableName=table)


@pytest.fixture
def data(cluster):
    return cluster["regions"][0]["nodes"][0]["dataDir"].removesuffix("/n1/data")


def test_a_load_writes_to_a_users_table_only_if_it_is_named(load, client):
    make(client, PATIENTS, ALLERGY, ["PK", "SK"])
    day = [*load, "ris-day", "--set", "patients=2"]
    assert f"--set table={PATIENTS}" in refusal(*day, "--no-prepare")
    assert [loss["refused"] for loss in planned(*day, "--no-prepare", "--json", "-", status=1)] == [True]
    for more in (["--prepare-only"], [], ["--no-prepare"]):
        done = attempt(*day, *more)
        assert done.returncode == 0 and f"this load uses {PATIENTS}-load\n" in done.stderr, done.stderr
    assert len(items(client, f"{PATIENTS}-load")) > 1
    day += ["--set", f"table={PATIENTS}"]
    assert [loss["refused"] for loss in planned(*day, "--json", "-")] == [False]
    assert items(client, PATIENTS) == [ALLERGY]
    gantry(*day)
    assert len(items(client, PATIENTS)) > 1


def test_a_load_knows_its_own_tables(load, client):
    for _ in range(2):
        gantry(*load, "ris-day", "--set", "patients=2")
    # Earlier releases left no mark.
    make(client, "registers", {"id": {"S": "k1"}, "n": {"N": "4"}})
    gantry(*load, "registers")


@pytest.mark.parametrize("workload, table, mine", [
    ("registers", "registers", {"id": {"S": "k1"}, "n": {"S": "Ann"}}),
    ("registers", "registers", {"id": {"S": "till"}, "n": {"N": "4"}}),
    ("transfer", "transfer-accounts", {"id": {"S": "a1"}, "balance": {"N": "120"}}),
    ("put", "values", {"id": {"S": "user1"}, "field1": {"S": "Ann Lee"}}),
])
def test_a_load_spares_an_item_that_only_has_its_attribute_names(load, client, workload, table, mine):
    make(client, table, mine)
    make(client, f"{table}-load", mine)
    assert f"this load uses {table}-load2" in attempt(*load, workload).stderr
    assert items(client, table) == items(client, f"{table}-load") == [mine]


@pytest.mark.parametrize("workload", ["get --set records=150 --set fieldBytes=9000", "transfer", "transact-put"])
def test_a_load_reads_all_of_an_untagged_table(load, client, workload):
    command = [*load, *workload.split()]
    gantry(*command)
    [table] = client.list_tables()["TableNames"]
    client.untag_resource(ResourceArn=client.describe_table(TableName=table)["Table"]["TableArn"], TagKeys=["gantry-load"])
    gantry(*command)
    *_, last = client.get_paginator("scan").paginate(TableName=table, ConsistentRead=True).search("Items")
    client.put_item(TableName=table, Item=last | {"note": {"S": "mine"}})
    assert f"this load uses {table}-load" in attempt(*command).stderr


def test_a_load_that_only_reads_may_use_any_table(load, client):
    mine = {"id": {"S": "a"}, "price": {"N": "3"}}
    make(client, "values", mine)
    done = attempt(*load, "get", "--no-prepare")
    assert done.returncode == 0 and "this load uses" not in done.stderr
    assert "this load uses values-load" in attempt(*load, "get", "--set", "records=5").stderr
    assert items(client, "values") == [mine]


def test_a_dry_run_leaves_tables_and_reports_alone(load, client, tmp_path):
    report = tmp_path / "report.json"
    report.write_text('{"drill":"earlier"}')
    assert planned(*load, "put", "--json", report) == planned("drill", "leader-kill", "--json", report) == []
    assert client.list_tables()["TableNames"] == [] and report.read_text() == '{"drill":"earlier"}'


def test_a_drill_spares_a_users_table_at_an_endpoint(load, client, environment):
    till = {"id": {"S": "k1"}, "cash": {"N": "120"}}
    make(client, "registers", till)
    drill = ["drill", "leader-kill", "--endpoint", environment["AWS_ENDPOINT_URL"], "--json", "-"]
    assert planned(*drill) == []
    assert "registers" in planned(*drill, "--write-to", "registers")[0]["what"]
    assert items(client, "registers") == [till]


def test_a_drill_spares_the_live_patient_table(tmp_path):
    with running_cluster(tmp_path, "department-ha") as cluster:
        data = cluster.data
        endpoint = environment_of(cluster.description)["AWS_ENDPOINT_URL"]
        client = boto3.Session("local", "local", region_name="us-east-1").client("dynamodb", endpoint_url=endpoint)
        client.put_item(TableName=PATIENTS, Item=ALLERGY)
        before = items(client, PATIENTS)
        for drill in ("sink-kill", "department"):
            assert f"--write-to {PATIENTS}" in refusal("drill", drill, "--data", data)
            assert PATIENTS in planned("drill", drill, "--data", data, "--write-to", PATIENTS, "--json", "-")[0]["what"]
        assert items(client, PATIENTS) == before


def test_a_drill_names_the_table_of_the_gateway(site):
    topology = (ROOT / "Cluster/topologies/department-ha.yaml").read_text()
    table = topology[topology.index("  - TableName") :].split("\n\n")[0]
    topology = topology.replace(table, f"{table}\n{table.replace(PATIENTS, 'ward')}")
    site.topology.write_text(topology.replace(f"gateway:\n  table: {PATIENTS}", "gateway:\n  table: ward"))
    site.start(site.topology)
    assert "--write-to ward" in refusal("drill", "department", "--data", site.data, "--write-to", PATIENTS, "--dry-run")


def test_a_drill_spares_a_table_that_was_made_during_an_earlier_one(load, client, environment, tmp_path):
    first, till = tmp_path / "first.yaml", {"id": {"S": "k1"}, "cash": {"N": "120"}}
    second = tmp_path / "second.yaml"
    rest = "duration: 2s, rate: 10}\ntimeline: [{at: 1s, fault: kill}]\nexpect: {lost_acknowledged_writes: 0}"
    first.write_text("title: first\nload: {set: [table=other], " + rest)
    second.write_text("title: second\nload: {" + rest)
    command = [BINARY, "drill", first, second, "--endpoint", environment["AWS_ENDPOINT_URL"]]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as drills:
        assert any("creating the table other" in line for line in drills.stderr)
        drills.send_signal(signal.SIGSTOP)
        try:
            make(client, "registers", till)
        finally:
            drills.send_signal(signal.SIGCONT)
        assert "this load uses registers-load" in drills.stderr.read()
    assert client.list_tables()["TableNames"] == ["registers"] and items(client, "registers") == [till]


def test_a_table_of_the_same_name_in_another_region_is_spared(site):
    regions = site.start("global-small")["regions"]
    near, far = (f"{region['name']}={region['endpoint']}" for region in regions)
    client = boto3.Session("local", "local").client("dynamodb", regions[1]["name"], endpoint_url=regions[1]["endpoint"])
    till = {"id": {"S": "k1"}, "cash": {"N": "120"}}
    make(client, "registers", till)
    drill = ["drill", "region-cut", "--data", site.data]
    assert planned(*drill, "--json", "-") == []
    assert "of its own, so" in refusal(*drill, "--write-to", "registers")
    load = ["load", "--clients", "2", "--operations", "10", "--workload"]
    gantry(*load, "registers", "--endpoint", near)
    assert "--set table=registers" in refusal(*load, "registers", "--endpoint", f"{near},{far}", "--no-prepare")
    assert items(client, "registers") == [till]
    # A replica has no tag, but belongs to the load too.
    for _ in range(2):
        gantry(*load, "ris-day", "--set", "patients=2", "--endpoint", f"{near},{far}")


def test_a_dry_run_of_a_drain_counts_the_nodes(site):
    site.up(1)
    admin = json.loads((site.data / "cluster.json").read_text())["regions"][0]["nodes"][0]["admin"]
    places = [["--data", site.data], ["--via", admin]]
    for place in places:
        assert "0 nodes would be left" in planned("cluster", "drain", "n1", *place, "--json", status=1)[0]["advice"]
    site.run("cluster", "add", "n2")
    for place in places:
        assert planned("cluster", "drain", "n2", *place, "--json")[0]["copy"] == "on the other nodes"


def test_a_drill_damages_no_last_replica(site, data):
    site.up(1)
    site.put()
    for drill in (["node-wiped"], ["log-corruption"], ["node-wiped", "--hold"]):
        assert "too few healthy replicas" in refusal("drill", *drill, "--data", site.data)
    assert len(items(site.client, "people")) == 1
    assert planned("drill", "node-wiped", "--data", data, "--json", "-")[0]["copy"] == "on the other nodes"


def test_dry_runs_of_cluster_commands_change_nothing(data, client, table):
    gantry("backup", "create", "--table", table, "--name", "monday", "--data", data)
    for command, lost in [
        ("cluster down --wipe", "every backup"),
        ("cluster replace n2", "replicas of n2"),
        ("backup delete --backup monday", "backup monday"),
    ]:
        assert any(lost in loss["what"] for loss in planned(*command.split(), "--data", data, "--json"))
    status = json.loads(gantry("cluster", "status", "--data", data, "--json"))
    assert [each["name"] for each in status["processes"] if each["state"] == "up"] == ["n1", "n2", "n3", "c1"]
    assert len(client.list_backups()["BackupSummaries"]) == 1


def test_dry_runs_of_user_commands_change_nothing(site):
    site.up(1, "authentication: required")
    key = site.run("users", "create", "nurse", "--tag", "ward=7")["accessKeyId"]
    before = site.run("users", "list")
    for command, lost in [
        ("delete nurse", ["the user nurse with its policies and keys"]),
        ("delete nobody", []),
        ("revoke nurse", [f"the key {key} of the user nurse"]),
        ("rotate nurse", [f"the key {key} of the user nurse"]),
        ("update nurse --tag ward=8 --tag shift=late", ["the tag ward of the user nurse"]),
        ("enrol", ["the policies of the user administrator"]),
    ]:
        assert [loss["what"] for loss in planned("users", *command.split(), "--data", site.data, "--json")] == lost
    assert site.run("users", "list") == before


def test_a_master_key_stays_while_something_may_need_it(site):
    archive = site.data.with_name("archive")
    site.up(1, f"encryption: {{masterKeyFile: {site.key}}}\narchive: {{folder: {archive}}}")
    site.put()
    site.run("backup", "create", "--table", "people")
    site.run("cluster", "down")
    first = site.key.read_text()
    site.key.write_text("cd" * 32 + "\n" + first)
    key, node = site.key.read_text(), site.data / "n1/data"
    forget = ["encryption", "rotate", "--forget", "--master-key-file", site.key, "--data"]
    for disk, cause in [(archive, "may still need that key"), (node, "node.keyring is missing")]:
        away = disk.rename(site.data.with_name("unmounted"))
        disk.mkdir()
        assert cause in refusal(*forget, site.data)
        away.rename(disk)
    assert "--config" in refusal(*forget, node)
    (settings,) = (site.data / "n1").glob("*.yaml")
    assert "outside --data" in refusal(*forget, archive, "--config", settings)
    assert [loss["action"] for loss in planned(*forget, site.data, "--json")] == ["forget"]
    assert site.key.read_text() == key

    gantry(*map(str, [*forget, node, "--config", settings]))
    assert site.key.read_text() == key.removesuffix(first)
    shutil.rmtree(node)
    assert [table["items"] for table in site.run("cluster", "restore", "--port", 0)["tables"]] == [1]


def test_the_copy_of_a_new_key_opens_the_archive_after_the_earlier_one_is_forgotten(site):
    archive = site.data.with_name("archive")
    site.up(1, f"encryption: {{masterKeyFile: {site.key}}}\narchive: {{folder: {archive}}}")
    site.put()
    site.run("backup", "create", "--table", "people")
    site.run("cluster", "down")
    forget = ["encryption", "rotate", "--forget", "--data", site.data]
    assert "only the present key" in refusal(*forget)
    printed = site.attempt("encryption", "rotate").stderr.split("then run: gantry ")[1]
    safe = site.key.read_text()

    (ring, *_) = archive.glob("*/keys/*.keyring")
    closed = ring.with_name("0123456789abcdef-0123456789abcdef.keyring")
    closed.write_bytes(ring.read_bytes()[:-1])
    assert "would not open all of" in refusal(*forget)
    closed.unlink()
    assert site.key.read_text() == safe

    # Earlier releases left such files.
    (site.data / "n1/data/archive-1.mark").touch()
    ring.with_name("archive-2.mark").touch()
    gantry(*shlex.split(printed))
    assert site.key.read_text().split() == safe.split()[:1]
    shutil.rmtree(site.data)
    restored = site.run("cluster", "restore", "--topology", site.topology, "--port", 0)
    assert [table["items"] for table in restored["tables"]] == [1]


def test_a_generated_key_stays_until_the_archived_users_have_the_new_one(site):
    more = f"backup: true\nauthentication: required\narchive: {{folder: {site.data}-archive}}"
    site.up(1, more)
    site.run("backup", "verify")
    site.run("cluster", "down")
    rotate = ["encryption", "rotate", "--master-key-file", site.data / "keys.d/master.key"]
    site.run(*rotate)
    assert "the archived users need that key" in site.attempt(*rotate, "--forget").stderr
    site.up(1, more)
    site.run("backup", "verify")
    site.run(*rotate, "--forget")


def test_a_signal_to_a_cluster_in_the_foreground_completes_its_archive(site):
    site.up(1)
    recovery = {"PointInTimeRecoveryEnabled": True}
    site.client.update_continuous_backups(TableName="people", PointInTimeRecoverySpecification=recovery)
    site.run("cluster", "down")
    command = [BINARY, "cluster", "up", "--port", "0", "--data", site.data]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as foreground:
        try:
            foreground.stdout.readline()
            site.up(1)
            for _ in range(5):
                site.put()
        finally:
            foreground.terminate()
    assert foreground.returncode == 0
    shutil.rmtree(site.data / "n1/data")
    assert [table["items"] for table in site.run("cluster", "restore", "--port", 0)["tables"]] == [5]


def test_a_wipe_names_what_remains_and_keeps_the_keys_of_its_archive(site):
    site.up(1, f"encryption: generated\nauthentication: required\narchive: {{folder: {site.data}-archive}}")
    site.run("users", "create", "nurse")
    site.run("backup", "create", "--table", "people")
    export = site.data / "buckets.d/exports/people.json"
    export.parent.mkdir(parents=True)
    export.touch()
    assert f"would leave {site.data}/buckets.d" in site.attempt("cluster", "down", "--wipe", "--dry-run").stderr
    remains = site.run("cluster", "down", "--wipe")["remains"]
    (kept,) = site.data.glob("keys.kept-*")
    assert {place["store"]: place["path"] for place in remains} == {
        "archive": f"{site.data}-archive/us-east-1", "exports": f"{site.data}/buckets.d", "keys": str(kept),
    }
    kept.rename(site.data / "keys.d")
    restored = site.run("cluster", "restore", "--topology", site.topology, "--port", 0)
    assert [table["status"] for table in restored["tables"]] == ["restored"] and restored["users"] == ["user/nurse"]
