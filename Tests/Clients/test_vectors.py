"""Vector indexes and SearchVectors. NumPy says what the results must be."""

import contextlib
import json
import subprocess
import sys

import numpy
import pytest
from audited import audited
from backed_up import active, backup
from clusters import BINARY, gantry
from emulation import Cluster, code, outcome, started
from signed_cluster import allowing
from transfers import TOPOLOGY, bucket, ended, fresh
from waiting import eventually

DISTANCES = ["COSINE", "EUCLIDEAN", "DOT_PRODUCT"]
SCHEMA = [
    {"AttributeName": "price", "SearchSchemaElementType": "INLINE_FILTER"},
    {"AttributeName": "shop", "SearchSchemaElementType": "HASH"},
]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from started(tmp_path_factory, TOPOLOGY)


@pytest.fixture(scope="module")
def client(cluster):
    return cluster.client()


def index(distance="EUCLIDEAN", dimensions=2, **more):
    shape = {"VectorAttribute": {"AttributeName": "v"}, "Projection": {"ProjectionType": "ALL"}}
    return {"IndexName": distance, "DistanceFunction": distance, "Dimensions": dimensions} | shape | more


def definition(*indexes, **types):
    return {
        "TableName": fresh(),
        "BillingMode": "PAY_PER_REQUEST",
        "KeySchema": [{"AttributeName": "k", "KeyType": "HASH"}],
        "AttributeDefinitions": [{"AttributeName": n, "AttributeType": t} for n, t in ({"k": "N"} | types).items()],
    } | ({"VectorIndexes": list(indexes)} if indexes else {})


def create(client, *indexes, **types):
    return client.create_table(**definition(*indexes, **types))["TableDescription"]["TableName"]


def numbers(vector):
    return [{"N": repr(float(number))} for number in vector]


def item(key, vector, **more):
    return {"k": {"N": str(key)}, "v": {"L": numbers(vector)}} | more


def load(client, table, vectors):
    puts = [{"PutRequest": {"Item": item(*pair)}} for pair in vectors.items()]
    for start in range(0, len(puts), 25):
        assert not client.batch_write_item(RequestItems={table: puts[start : start + 25]})["UnprocessedItems"]


def search(client, table, vector=(0, 0), **more):
    request = {"TableName": table, "IndexName": "EUCLIDEAN", "SearchVector": numbers(vector), "TopK": 100}
    return outcome(client.search_vectors, **request | more)


def keys(answer):
    return [int(result["Item"]["k"]["N"]) for result in answer["SearchResults"]]


def assert_like_numpy(client, table, vectors, query, distances=DISTANCES):
    rows, asked = (numpy.float32(values).astype(float) for values in (list(vectors.values()), query))
    scores = {
        "COSINE": 1 - rows @ asked / numpy.linalg.norm(rows, axis=1) / numpy.linalg.norm(asked),
        "EUCLIDEAN": numpy.linalg.norm(rows - asked, axis=1),
        "DOT_PRODUCT": rows @ asked,
    }
    for distance in distances:
        order = numpy.argsort(-scores[distance] if distance == "DOT_PRODUCT" else scores[distance])
        for count in 100, 3:
            answer = search(client, table, query, IndexName=distance, TopK=count)
            assert keys(answer) == numpy.array(list(vectors))[order[:count]].tolist()
            found = [result["Score"] for result in answer["SearchResults"]]
            assert found == pytest.approx(scores[distance][order[:count]], rel=1e-6, abs=0)


@pytest.mark.parametrize(("dimensions", "centre", "spread"), [(37, 0, 1), (16, 1000, 1), (5, 0, 1e37), (3, 0, 1e-15)])
def test_results_equal_numpys_while_items_change(client, dimensions, centre, spread):
    table, vectors = create(client, *(index(distance, dimensions) for distance in DISTANCES)), {}
    random = numpy.random.default_rng(dimensions)
    for written in range(150), range(100, 450):
        new = {key: random.normal(centre, spread, dimensions) for key in written}
        load(client, table, new)
        vectors |= new
        for key in written[:10]:
            client.delete_item(TableName=table, Key={"k": {"N": str(key)}})
            del vectors[key]
        assert_like_numpy(client, table, vectors, random.normal(centre, spread, dimensions))


@pytest.fixture(scope="module")
def shops(client):
    table = create(client, index(SearchSchema=SCHEMA, Projection={"ProjectionType": "KEYS_ONLY"}), shop="S", price="N")
    for key in range(8):
        labels = {"shop": {"S": "ab"[key % 2]}, "price": {"N": str(key)}, "note": {"S": "not projected"}}
        client.put_item(TableName=table, Item=item(key, [key, 0.1], **labels))
    client.put_item(TableName=table, Item=item(8, [0, 0]))
    return table


def where(condition):
    values = {name: value for name, value in {":a": {"S": "a"}, ":two": {"N": "2"}}.items() if name in condition}
    return {"SearchConditionExpression": condition, "ExpressionAttributeValues": values}


def test_conditions_apply_before_the_nearest_are_chosen(client, shops):
    assert keys(search(client, shops, **where("shop = :a"))) == [0, 2, 4, 6]
    request = where("shop = :a AND price > :two") | {"TopK": 1}
    [found] = search(client, shops, **request)["SearchResults"]
    assert found["Item"] == {"k": {"N": "4"}, "shop": {"S": "a"}, "price": {"N": "4"}}
    [found] = search(client, shops, ProjectionExpression="v, note", **request)["SearchResults"]
    assert found["Item"] == {"v": {"L": [{"N": "4.0"}, {"N": "0.1"}]}}
    assert active(client, shops)["VectorIndexes"][0]["SearchSchema"] == SCHEMA


def test_faulty_searches_are_refused(client, shops):
    for request, text in [
        ({}, "must be provided when SearchSchema has a HASH key"),
        (where("price = :two"), "must have all HASH attributes"),
        (where("shop = :a OR price = :two"), "not inside OR or NOT; HASH attribute: shop"),
        (where("shop = :a AND note = :a"), "Invalid attribute: note"),
        (where("shop = :two"), "(N) does not match type in search schema (S)"),
        (where("begins_with(shop, :a)"), "function: begins_with"),
        (where("shop = = :a"), "Invalid SearchConditionExpression: Syntax error"),
        ({"TopK": 101}, "between 1 and 100"),
        ({"vector": [1]}, "dimension 1 does not match vector index dimension 2"),
        ({"vector": [1, 1e39]}, "contains invalid values"),
        ({"vector": [1, "nan"]}, "contains invalid values"),
        ({"IndexName": "other"}, "does not have the specified index: other"),
    ]:
        assert text in search(client, shops, **request)["Error"]["Message"]
    assert "this index type" in outcome(client.scan, TableName=shops, IndexName="EUCLIDEAN")["Error"]["Message"]


def test_puts_and_updates_must_fit_the_index(client, shops):
    for name, value, text in [
        ("v", {"L": numbers([1])}, "Invalid size for parameter v, Expected: 2, Actual: 1 IndexName: EUCLIDEAN"),
        ("v", {"L": [{"N": "1"}, {"S": "1"}]}, "Invalid type for parameter v[1]"),
        ("v", {"L": numbers([1e39, 1])}, "outside valid range"),
        ("v", {"B": bytes(8)}, "floating point number list"),
        ("shop", {"S": ""}, "empty string value"),
        ("price", {"S": "1"}, "Attribute 'price' type mismatch"),
    ]:
        key = {"k": {"N": "0"}}
        update = {"UpdateExpression": f"SET {name} = :v", "ExpressionAttributeValues": {":v": value}}
        assert text in outcome(client.put_item, TableName=shops, Item=key | {name: value})["Error"]["Message"]
        assert text in outcome(client.update_item, TableName=shops, Key=key, **update)["Error"]["Message"]


def test_faulty_definitions_are_refused(client, shops):
    units = {"BillingMode": "PROVISIONED", "ProvisionedThroughput": {"ReadCapacityUnits": 1, "WriteCapacityUnits": 1}}
    for request, text in [
        (definition(index()) | units, "only supported for PAY_PER_REQUEST"),
        (definition(index(dimensions=4097)), "between 1 and 4096"),
        (definition(index(), index("COSINE", 3)), "must use the same dimensions"),
        (definition(index(), index()), "Duplicate index name"),
        (definition(index(), v="B"), "when used as a VectorAttribute"),
        (definition(index(SearchSchema=SCHEMA)), "not defined in attribute definitions"),
        (definition(*(index(IndexName=f"near{n}") for n in range(6))), "limit of 5"),
    ]:
        assert text in outcome(client.create_table, **request)["Error"]["Message"]
    assert "only supported for PAY_PER_REQUEST" in outcome(client.update_table, TableName=shops, **units)["Error"]["Message"]


def test_a_changed_row_is_billed_at_four_bytes_a_number(client):
    table = create(client, index(dimensions=400))
    put = {"TableName": table, "Item": item(1, [1 / 3] * 400), "ReturnConsumedCapacity": "INDEXES"}
    used = client.put_item(**put)["ConsumedCapacity"]
    assert (used["CapacityUnits"], used["VectorIndexes"]) == (2, {"EUCLIDEAN": {"VectorWriteRequestBytes": 1604}})
    assert "VectorIndexes" not in client.put_item(**put)["ConsumedCapacity"]


def test_an_added_index_has_the_items_that_fit_until_it_is_deleted(client):
    table = create(client)
    load(client, table, {1: [2, 0], 2: [1, 0], 3: [0]})
    client.update_table(TableName=table, VectorIndexUpdates=[{"Create": index()}])
    eventually(lambda: code(search(client, table)), None)
    assert keys(search(client, table)) == [2, 1]
    client.update_table(TableName=table, VectorIndexUpdates=[{"Delete": {"IndexName": "EUCLIDEAN"}}])
    eventually(lambda: "VectorIndexes" not in active(client, table))
    assert code(search(client, table)) == "ValidationException"


def test_results_may_be_larger_than_a_page(client):
    table = create(client, index())
    for key in range(36):
        client.put_item(TableName=table, Item=item(key, [key, 0], body={"S": "x" * 390_000}))
    for _ in "from the store", "from sketches":
        assert keys(search(client, table, TopK=30, ProjectionExpression="k")) == list(range(30))


def test_imported_and_restored_tables_can_be_searched(cluster, client):
    wanted = definition(index(), index("COSINE"))
    files = bucket(cluster, {"a.json": "\n".join(json.dumps({"Item": item(key, [key, 1])}) for key in range(5))})
    source = {"S3BucketSource": {"S3Bucket": files.name}, "InputFormat": "DYNAMODB_JSON"}
    job = client.import_table(TableCreationParameters=wanted, **source)["ImportTableDescription"]["ImportArn"]
    ended(lambda: client.describe_import(ImportArn=job)["ImportTableDescription"], "ImportStatus")
    restore = {"BackupArn": backup(client, wanted["TableName"]), "TargetTableName": "restored"}
    other = outcome(client.restore_table_from_backup, VectorIndexOverride=[index(dimensions=3)], **restore)
    assert code(other) == "ValidationException"
    client.restore_table_from_backup(VectorIndexOverride=[index()], **restore)
    assert len(active(client, "restored")["VectorIndexes"]) == 1
    assert keys(search(client, "restored")) == keys(search(client, wanted["TableName"])) == list(range(5))


@pytest.mark.long
def test_results_outlast_splits_and_kills_and_reach_other_regions(tmp_path_factory):
    topology = """
regions:
  - {name: us-east-1, shards: 1, nodes: [{name: n1}, {name: n2}, {name: n3}], coordinators: [{name: c1}]}
  - {name: eu-west-1, shards: 2, replication: 1, nodes: [{name: n4}], coordinators: [{name: c2, port: 0}]}
"""
    with contextlib.contextmanager(started)(tmp_path_factory, topology) as cluster:
        client, far = cluster.client(), cluster.client(region="eu-west-1")
        table, random = create(client, *(index(distance, 8) for distance in DISTANCES)), numpy.random.default_rng(1)
        client.update_table(TableName=table, ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
        for command in ["status"], ["split", "--to", "3"], ["kill", "n1"]:
            vectors = dict(enumerate(random.normal(size=(200, 8))))
            load(client, table, vectors)
            cluster.command(*command)
            assert_like_numpy(client, table, vectors, random.normal(size=8))
        expected = search(client, table, vectors[0])["SearchResults"]
        eventually(lambda: search(far, table, vectors[0]).get("SearchResults"), expected)


@pytest.mark.long
def test_a_slow_index_is_allocated_and_then_filled(tmp_path_factory):
    with contextlib.contextmanager(started)(tmp_path_factory, TOPOLOGY + "tableChangeMs: 4000") as cluster:
        client = cluster.client()
        table = active(client, create(client))["TableName"]
        client.update_table(TableName=table, VectorIndexUpdates=[{"Create": index()}])
        delete = {"TableName": table, "VectorIndexUpdates": [{"Delete": {"IndexName": "EUCLIDEAN"}}]}
        assert "resource allocation phase" in outcome(client.update_table, **delete)["Error"]["Message"]
        assert "does not have the specified index" in search(client, table)["Error"]["Message"]
        assert active(client, table)["VectorIndexes"][0]["Backfilling"]
        assert "Cannot search backfilling" in search(client, table)["Error"]["Message"]
        client.update_table(**delete)


def test_a_search_needs_a_right_on_its_index_and_is_audited(tmp_path):
    with audited(tmp_path, "authentication: required") as cluster:
        owner = cluster.client(key_file=cluster.data / "keys.d/administrator.credentials")
        table = create(owner, index(), index("COSINE"))
        load(owner, table, {7001: [0.8125, 0], 7002: [9, 9]})
        arn = active(owner, table)["VectorIndexes"][0]["IndexArn"]
        (tmp_path / "rights.json").write_text(json.dumps(allowing("dynamodb:SearchVectors", Resource=arn)))
        made = cluster.run("users", "create", "finder", "--policy", tmp_path / "rights.json")
        finder = cluster.client(aws_access_key_id=made["accessKeyId"], aws_secret_access_key=made["secretAccessKey"])
        assert code(search(finder, table, IndexName="COSINE")) == "AccessDeniedException"
        assert keys(search(finder, table, [0.8125, 0], TopK=1)) == [7001]
        entry = json.dumps(cluster.newest())
        assert '"7001"' in entry and '"7002"' not in entry and "0.8125" not in entry


def test_a_bulk_put_checks_and_bills_vectors(cluster, client):
    table = create(client, index())
    files = bucket(cluster, {"a.json": "\n".join(json.dumps({"Item": item(n, [1] * n)}) for n in (2, 3))})
    job = client.start_bulk_put_items(
        TableName=table,
        InputS3Configuration={"S3Bucket": files.name, "InputFormat": "DYNAMODB_JSON"},
        OutputS3Configuration={"S3Bucket": files.name, "S3KeyPrefix": "out", "OutputType": ["ERROR"]},
    )["BulkOperationDescription"]["BulkOperationArn"]
    done = ended(
        lambda: client.describe_bulk_operation(BulkOperationArn=job)["BulkOperationDescription"], "BulkOperationStatus"
    )
    assert (done["FailedItemCount"], keys(search(client, table))) == (1, [2])
    assert "'VectorIndexes': {'EUCLIDEAN': {'BulkPutVectorBytes': 1024}}" in str(done)


def test_a_copy_has_the_vector_indexes(client, tmp_path, monkeypatch):
    for name in "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY":
        monkeypatch.setenv(name, "local")
    table, url = create(client, index(), index("COSINE", SearchSchema=SCHEMA), shop="S", price="N"), client.meta.endpoint_url
    load(client, table, {1: [5, 5], 2: [1, 1]})
    route = ["--from", url, "--to", url, "--table", f"{table}=copied"]
    gantry("copy", *route, "--writes-stopped", "--settle=0", "--state", str(tmp_path / "state"))
    assert keys(search(client, "copied")) == [2, 1]
    assert active(client, "copied")["VectorIndexes"][1]["SearchSchema"] == SCHEMA


def test_a_topology_makes_and_changes_vector_indexes(tmp_path_factory):
    def topology(*indexes, **types):
        return f"{TOPOLOGY}tables: [{json.dumps(definition(*indexes, **types) | {'TableName': 'listed'})}]"

    with contextlib.contextmanager(started)(tmp_path_factory, topology(index(dimensions=3))) as cluster:
        assert keys(search(cluster.client(), "listed", [0, 0, 0])) == []
        cluster.command("down")
        file, wanted = cluster.data.parent / "topology.yaml", [index(), index("COSINE", SearchSchema=SCHEMA)]
        file.write_text(topology(*wanted, shop="S", price="N"))
        cluster.command("up", "--topology", str(file), "--port", "0", "--detach")
        shown = active(Cluster(cluster.data).client(), "listed")["VectorIndexes"]
        assert shown == [one | asked | {"IndexStatus": "ACTIVE"} for one, asked in zip(shown, wanted, strict=True)]


def test_a_recording_says_that_it_leaves_searches_out(client):
    table = create(client, index())
    program = f"""import boto3, os
client = boto3.client("dynamodb", endpoint_url=os.environ["AWS_ENDPOINT_URL_DYNAMODB"])
client.put_item(TableName={table!r}, Item={item(1, [1, 1])})
client.search_vectors(TableName={table!r}, IndexName="EUCLIDEAN", SearchVector={numbers([0, 0])}, TopK=1)"""
    command = [BINARY, "record", "--endpoint", client.meta.endpoint_url, "--out", "-", "--", sys.executable, "-c", program]
    assert "cannot search vectors: 1" in subprocess.run(command, capture_output=True, text=True, timeout=120).stderr
