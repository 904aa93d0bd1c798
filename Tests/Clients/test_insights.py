"""Contributor insights, and their reports through CloudWatch."""

import contextlib
import time

import pytest
from emulation import code, create, item, outcome, started
from on_disk import files_with
from signed_cluster import SignedCluster, allowing
from transfers import TOPOLOGY
from waiting import eventually

SLOW = {"ProvisionedThroughput": {"ReadCapacityUnits": 100, "WriteCapacityUnits": 1}}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from started(tmp_path_factory)


def enable(client, *subjects, **mode):
    """Returns the rules of each subject by their kind."""
    for subject in subjects:
        client.update_contributor_insights(**subject, ContributorInsightsAction="ENABLE", **mode)
    eventually(lambda: client.describe_contributor_insights(**subjects[-1])["ContributorInsightsStatus"], "ENABLED")
    lists = [client.describe_contributor_insights(**subject)["ContributorInsightsRuleList"] for subject in subjects]
    return [{rule.split("-")[1]: rule for rule in rules} for rules in lists]


def ranking(watch, rule):
    """Keys and values, or the error's code."""
    now = time.time()
    report = outcome(watch.get_insight_rule_report, RuleName=rule, StartTime=now - 600, EndTime=now + 60, Period=60)
    return code(report) or [(*each["Keys"], each["ApproximateAggregateValue"]) for each in report["Contributors"]]


def test_reports_add_up_the_accesses_and_throttles_of_all_coordinators(cluster):
    first, second = cluster.client("tenant"), cluster.client("tenant", at=1)
    watch = cluster.client("tenant", service="cloudwatch")
    table, slow = create(first), create(first, index=SLOW, **SLOW)
    first.create_table(
        TableName="sorted", BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": "k", "AttributeType": "B"}, {"AttributeName": "s", "AttributeType": "N"}],
        KeySchema=[{"AttributeName": "k", "KeyType": "HASH"}, {"AttributeName": "s", "KeyType": "RANGE"}])
    subjects = [{"TableName": name} for name in (table, slow, "sorted")] + [{"TableName": table, "IndexName": "byGroup"}]
    of_table, of_slow, of_sorted, of_index = enable(first, *subjects)
    for number, client in enumerate([first, second]):
        client.describe_table(TableName=table)
        client.put_item(TableName=table, Item=item("hot", g="group", v=str(number)))
        client.get_item(TableName=table, Key=item("cool"))
        client.put_item(TableName="sorted", Item={"k": {"B": b"\0"}, "s": {"N": "1.5"}})
        client.query(TableName="sorted", KeyConditionExpression="k = :k", ExpressionAttributeValues={":k": {"B": b"\0"}})
    assert ranking(watch, of_table["PKC"]) == [("hot", 6), ("cool", 1)]
    period = {"StartTime": time.time() - 600, "EndTime": time.time() + 60, "Period": 900}
    report = watch.get_insight_rule_report(RuleName=of_table["PKC"], Metrics=["UniqueContributors", "Sum"], **period)
    assert [(point["UniqueContributors"], point["Sum"]) for point in report["MetricDatapoints"]] == [(2, 7)]
    assert ranking(watch, of_index["PKC"]) == [("group", 6)]
    assert ranking(watch, of_sorted["PKC"]) == [("AA==", 7)]
    assert ranking(watch, of_sorted["SKC"]) == [("AA==", "1.5", 6)]

    second.put_item(TableName=slow, Item=item("large", v="x" * 390_000))
    assert all(code(outcome(second.put_item, TableName=slow, Item=item(key))) for key in "abb")
    assert ranking(watch, of_slow["PKT"]) == [("b", 2), ("a", 1)]
    assert ranking(watch, of_table["PKT"]) == []
    assert ranking(cluster.client("stranger", service="cloudwatch"), of_slow["PKT"]) == "InvalidParameterValue"

    for batch in range(24):
        keys = ["hot", *(f"{batch}-{number}" for number in range(24))]
        first.batch_write_item(RequestItems={table: [{"PutRequest": {"Item": item(key)}} for key in keys]})
    assert ranking(watch, of_table["PKC"])[0] == ("hot", 6 + 24 * 3)


def test_a_table_is_counted_however_a_call_names_it_while_nothing_else_intercepts(tmp_path_factory):
    with contextlib.contextmanager(started)(tmp_path_factory, TOPOLOGY) as plain:
        client = plain.client()
        rule = enable(client, {"TableName": create(client, "orders")})[0]["PKC"]
        client.get_item(TableName=create(client), Key=item("orders"))
        client.get_item(TableName="orders", Key=item("name"))
        client.get_item(TableName=client.describe_table(TableName="orders")["Table"]["TableArn"], Key=item("arn"))
        client.execute_statement(Statement="SELECT * FROM orders WHERE k = 'statement'")
        client.meta.events.register(
            "before-call", lambda params, **_: params.update(body=params["body"].replace(b"orders", rb"\u006frders")))
        client.get_item(TableName="orders", Key=item("escape"))
        assert [key for key, _ in ranking(plain.client(service="cloudwatch"), rule)] == ["arn", "escape", "name", "statement"]


def test_modes_lists_and_errors(cluster):
    client = cluster.client("lister")
    table = {"TableName": create(client)}
    assert client.describe_contributor_insights(**table)["ContributorInsightsStatus"] == "DISABLED"
    assert code(outcome(client.describe_contributor_insights, **table, IndexName="nope")) == "ResourceNotFoundException"
    assert code(outcome(client.list_contributor_insights, TableName="nope")) == "ResourceNotFoundException"
    for subject in table, table | {"IndexName": "byGroup"}:
        client.update_contributor_insights(**subject, ContributorInsightsAction="ENABLE", ContributorInsightsMode="THROTTLED_KEYS")
    (rule,) = client.describe_contributor_insights(**table)["ContributorInsightsRuleList"]
    assert rule.startswith(f"DynamoDBContributorInsights-PKT-{table['TableName']}-")
    last = client.list_contributor_insights(NextToken=client.list_contributor_insights(MaxResults=1)["NextToken"])
    assert [each["IndexName"] for each in last["ContributorInsightsSummaries"]] == ["byGroup"] and "NextToken" not in last
    # Refused until the status is ENABLED.
    eventually(lambda: code(outcome(client.update_contributor_insights, **table, ContributorInsightsAction="DISABLE")), None)
    assert ranking(cluster.client("lister", service="cloudwatch"), rule) == "InvalidParameterValue"


def test_keys_need_rights_and_stay_out_of_logs(tmp_path):
    with SignedCluster(tmp_path) as signed:
        signed.up()
        client = signed.client(signed.administrator)
        rule = enable(client, {"TableName": "charts"})[0]["PKC"]
        needed = ["cloudwatch:GetInsightRuleReport", "dynamodb:DescribeContributorInsights"]
        watches = [signed.client(signed.user(policy=allowing(actions))[1], "cloudwatch") for actions in (needed, *needed)]

        def read():
            client.get_item(TableName="charts", Key={"PK": {"S": "patient-7"}})
            return [found[0] for found in ranking(watches[0], rule)]

        eventually(read, ["patient-7"])
        assert [ranking(watch, rule) for watch in watches[1:]] == ["AccessDeniedException"] * 2
        assert any(signed.data.glob("*/log")) and not files_with(signed.data, "patient-7")
