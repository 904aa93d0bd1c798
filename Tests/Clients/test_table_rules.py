"""The service's rules for changes of tables: quotas, histories, transitions, tags of streams, and its words."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from emulation import code, create, item, outcome, started
from waiting import until

REGION = """
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1, loops: 2}%s]}
"""
INFREQUENT = "STANDARD_INFREQUENT_ACCESS"


@pytest.fixture(scope="module")
def plain(tmp_path_factory):
    yield from started(tmp_path_factory, REGION % "")


@pytest.fixture(scope="module")
def slow(tmp_path_factory):
    """A change lasts an hour, but only at the coordinator that made it."""
    topology = "tableChangeMs: 3600000\naccessKeys: separate" + REGION % ", {name: c2, port: 0, loops: 1}"
    yield from started(tmp_path_factory, topology)


def units(read, write=5):
    return {"ProvisionedThroughput": {"ReadCapacityUnits": read, "WriteCapacityUnits": write}}


def described(client, table):
    return client.describe_table(TableName=table)["Table"]


def refusal(call, **request):
    return outcome(call, **request)["Error"]["Message"]


def schema(*names):
    return [{"AttributeName": name, "KeyType": kind} for name, kind in zip(names, ("HASH", "RANGE"))]


def strings(*names):
    return {"AttributeDefinitions": [{"AttributeName": name, "AttributeType": "S"} for name in names]}


def new_index(name, *keys):
    index = {"IndexName": name, "KeySchema": schema(*keys), "Projection": {"ProjectionType": "ALL"}}
    return {"GlobalSecondaryIndexUpdates": [{"Create": index}], **strings(*keys)}


def without_index(name):
    return {"GlobalSecondaryIndexUpdates": [{"Delete": {"IndexName": name}}]}


def test_a_table_and_its_index_remember_their_own_changes_of_throughput(plain):
    client = plain.client()
    table = create(client, index=units(9), **units(9))
    answer = client.update_table(TableName=table, **units(20))["TableDescription"]
    assert (answer["TableStatus"], answer["ProvisionedThroughput"]["ReadCapacityUnits"]) == ("UPDATING", 9)
    lower = [{"Update": {"IndexName": "byGroup", **units(3)}}]
    answer = client.update_table(TableName=table, GlobalSecondaryIndexUpdates=lower)["TableDescription"]
    assert answer["GlobalSecondaryIndexes"][0]["IndexStatus"] == "UPDATING"
    shown = described(client, table)
    own, index = (each["ProvisionedThroughput"] for each in (shown, shown["GlobalSecondaryIndexes"][0]))
    assert (shown["TableStatus"], own["ReadCapacityUnits"], index["ReadCapacityUnits"]) == ("ACTIVE", 20, 3)
    assert set(own) - set(index) == {"LastIncreaseDateTime"} and set(index) - set(own) == {"LastDecreaseDateTime"}


def test_the_default_quotas_are_enforced(plain):
    client = plain.client()
    assert "40001, is above the per table" in refusal(create, client=client, index=units(1), **units(40_001))
    assert "for index byGroup, 40001" in refusal(create, client=client, index=units(1, 40_001), **units(1))
    table = create(client, index=units(1), **units(40_000))
    # Nine decreases meet the limit even if a day ends between them.
    answers = [outcome(client.update_table, TableName=table, **units(read)) for read in range(9, 0, -1)]
    assert not any(map(code, answers[:4])) and "Number of decreases today: 4." in str(answers)
    classes = [outcome(client.update_table, TableName=table, TableClass=name) for name in [INFREQUENT, "STANDARD"] * 2]
    assert list(map(code, classes)) == [None, None, "LimitExceededException", None]
    assert "LastUpdateDateTime" in described(client, table)["TableClassSummary"]


def test_each_stream_has_its_own_tags(plain):
    client = plain.client()
    ward, shift = [{"Key": "ward", "Value": "4"}], [{"Key": "shift", "Value": "late"}]
    table = create(client, Tags=ward)
    arns = [described(client, table)[name] for name in ("TableArn", "LatestStreamArn")]
    client.tag_resource(ResourceArn=arns[1], Tags=ward + shift)
    client.untag_resource(ResourceArn=arns[1], TagKeys=["ward"])
    for stream in ({"StreamEnabled": False}, {"StreamEnabled": True, "StreamViewType": "KEYS_ONLY"}):
        client.update_table(TableName=table, StreamSpecification=stream)
    arns.append(described(client, table)["LatestStreamArn"])
    assert [client.list_tags_of_resource(ResourceArn=arn)["Tags"] for arn in arns] == [ward, shift, []]
    for arn in (arns[0] + "x", arns[0] + "/stream/2020-02-02T02:02:02.020"):
        assert refusal(client.tag_resource, ResourceArn=arn, Tags=ward).endswith(f"ResourceArn: {arn} not found")


def test_refusals_of_table_changes_have_the_words_of_the_service(plain):
    client = plain.client()
    table = create(client, index=units(1), **units(1))
    for change, words in [
        (without_index("other"), f"not found: Index other for table {table}"),
        (new_index("other", "x"), "Both ReadCapacityUnits and WriteCapacityUnits must be specified for index: other"),
        (new_index("other", "x") | strings("x", "x"), "Attribute Name is duplicated: x"),
        (new_index("other", "b", "a") | strings("b", "p"), "Keys: [a, b], AttributeDefinitions: [p, b]"),
        ({"TableClass": "COLD"}, "Invalid table-class parameter provided."),
        ({"GlobalSecondaryIndexUpdates": [{"Update": {"IndexName": "byGroup", **units(1)}}]}, "for index byGroup: 1."),
        ({"ReplicaUpdates": [{"Create": {"RegionName": "eu-west-1"}}], **units(2)}, "Replica modification must be"),
        ({"MultiRegionConsistency": "STRONG"}, "ReplicaTransitRoleArn, DeletionProtectionEnabled"),
    ]:
        assert words in refusal(client.update_table, TableName=table, **change)
    assert refusal(create, client=client, **units(1)).endswith("is not specified for index: byGroup")
    both = refusal(client.create_table, TableName="long", KeySchema=schema("n" * 300), **strings("n" * 300))
    assert both.index("'keySchema.") < both.index("'attributeDefinitions.")
    policy = {"ResourceArn": described(client, table)["TableArn"], "ExpectedRevisionId": "7"}
    assert refusal(client.delete_resource_policy, **policy).endswith(f"7, but table {table} has no associated policy.")


def test_refusals_of_arns_and_tags_have_the_words_of_the_service(plain):
    client = plain.client()
    arn = described(client, create(client))["TableArn"]
    for name, words in [
        ("arn:", "Valid ARN format"), (arn.replace("dynamodb", ""), "Valid ARN format"),
        (arn + "/index/byGroup", "Valid ARN format"), (arn.replace("table/", "queue/"), "Invalid resource type"),
    ]:
        opening = f"1 validation error detected: Value '{name}' at 'tableName' failed to satisfy constraint: {words}"
        assert refusal(client.put_item, TableName=name, Item=item("a")).startswith(opening)
    abroad, long = arn.replace("us-east-1", "eu-west-1"), "x" * 257
    for call, request, words in [
        (client.get_resource_policy, {"ResourceArn": "arn:aws:s3:::scans"}, "Invalid resource Arn"),
        (client.get_resource_policy, {"ResourceArn": abroad}, "Invalid resource Arn"),
        (client.get_resource_policy, {"ResourceArn": arn + "/stream/2020-02-02T02:02:02.020"}, "020 not found for Table"),
        (client.list_tags_of_resource, {"ResourceArn": abroad}, "Invalid ResourceArn provided"),
        (client.tag_resource, {"Tags": [{"Key": long[:129], "Value": ""}]}, "The Tag Key provided is invalid"),
        (client.tag_resource, {"Tags": [{"Key": long[:128], "Value": long}]}, "The Tag Value provided is invalid"),
        (client.untag_resource, {"TagKeys": [long]}, "The Tag Key provided is invalid"),
    ]:
        assert words in refusal(call, **{"ResourceArn": arn} | request)


def test_refusals_of_stream_calls_have_the_words_of_the_service(plain):
    client, streams = plain.client(), plain.client(service="dynamodbstreams")
    arn = described(client, create(client))["LatestStreamArn"]
    shard = streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"][0]["ShardId"]
    start = {"StreamArn": arn, "ShardId": shard, "ShardIteratorType": "AFTER_SEQUENCE_NUMBER"}
    for change, words in [
        ({}, "SequenceNumber cannot be null"),
        ({"SequenceNumber": "7" * 25}, "Invalid SequenceNumber for the shard"),
        ({"StreamArn": arn.replace("table/", "table/x"), "ShardIteratorType": "LATEST"}, "Stream does not exist"),
    ]:
        assert refusal(streams.get_shard_iterator, **start | change).endswith(words)
    assert refusal(streams.list_streams, Limit=500).endswith("maximum allowed size: 100")


def test_a_list_in_place_of_a_name_is_refused_without_words(plain):
    client = plain.client()
    client.meta.events.register("before-call", lambda params, **_: params.update(body=b'{"TableName":[]}'))
    assert outcome(client.describe_table, TableName="any")["Error"] == {"Code": "SerializationException", "Message": ""}


def test_only_one_of_several_deletions_of_a_backup_succeeds(plain):
    client = plain.client()
    arn = client.create_backup(TableName=create(client), BackupName="once")["BackupDetails"]["BackupArn"]
    until(lambda: "AVAILABLE" in str(client.describe_backup(BackupArn=arn)))
    with ThreadPoolExecutor(8) as pool:
        codes = list(pool.map(lambda _: code(outcome(client.delete_backup, BackupArn=arn)), range(8)))
    assert (codes.count(None), codes.count("BackupNotFoundException")) == (1, 7)


def test_a_slow_creation_refuses_changes(slow):
    client = slow.client()
    table = create(client)
    shown = described(client, table)
    stream = slow.client(service="dynamodbstreams").describe_stream(StreamArn=shown["LatestStreamArn"])
    assert (shown["TableStatus"], stream["StreamDescription"]["StreamStatus"]) == ("CREATING", "ENABLING")
    assert "being created" in refusal(client.delete_table, TableName=table)
    assert "being created" in refusal(client.update_table, TableName=table, TableClass=INFREQUENT)
    assert "being created" in refusal(create, client=client, name=table)
    recovery = {"PointInTimeRecoverySpecification": {"PointInTimeRecoveryEnabled": True}}
    for call, request in [(client.create_backup, {"BackupName": "soon"}), (client.update_continuous_backups, recovery)]:
        assert code(outcome(call, TableName=table, **request)) == "TableNotFoundException"
    client.put_item(TableName=table, Item=item("a"))


def test_a_slow_deletion_keeps_the_name_for_its_access_key(slow):
    client, table = slow.client("one"), create(slow.client("one", at=1))
    client.delete_table(TableName=table)
    assert described(client, table)["TableStatus"] == "DELETING"
    assert "being deleted" in refusal(client.delete_table, TableName=table)
    assert "already exists" in refusal(create, client=client, name=table)
    create(slow.client("two"), table)
    assert code(outcome(client.put_item, TableName=table, Item=item("a"))) == "ResourceNotFoundException"
    assert code(outcome(client.describe_table, TableName=table)) == "ResourceNotFoundException"


def test_a_slow_change_of_throughput_refuses_the_next(slow):
    client, table = slow.client(), create(slow.client(at=1), index=units(1), **units(1))
    client.update_table(TableName=table, **units(2))
    assert described(client, table)["TableStatus"] == "UPDATING"
    assert "IOPS are currently being updated" in refusal(client.update_table, TableName=table, **units(3))
    assert "indexes while table IOPS" in refusal(client.update_table, TableName=table, **without_index("byGroup"))
    assert "in the process of being updated" in refusal(client.delete_table, TableName=table)


def test_a_slow_restore_keeps_its_backup(slow):
    client = slow.client()
    arn = client.create_backup(TableName=create(slow.client(at=1)), BackupName="kept")["BackupDetails"]["BackupArn"]
    until(lambda: "AVAILABLE" in str(client.describe_backup(BackupArn=arn)))
    client.restore_table_from_backup(BackupArn=arn, TargetTableName="restored")
    time.sleep(1)
    assert described(client, "restored")["RestoreSummary"]["RestoreInProgress"]
    assert code(outcome(client.delete_backup, BackupArn=arn)) == "BackupInUseException"


def test_a_slow_index_can_only_be_given_up(slow):
    client, other = slow.client(), slow.client(at=1)
    table = create(other)
    client.update_table(TableName=table, **new_index("first", "x"))
    until(lambda: outcome(client.scan, TableName=table, IndexName="first").get("Count") == 0)
    assert described(client, table)["GlobalSecondaryIndexes"][1]["IndexStatus"] == "CREATING"
    assert "Only 1 online index" in refusal(client.update_table, TableName=table, **new_index("second", "y"))
    assert "while indexes are being created" in refusal(client.delete_table, TableName=table)
    client.update_table(TableName=table, **without_index("first"))
    until(lambda: not code(outcome(client.delete_table, TableName=table)))
