"""Tests with the marker. All but one must fail."""

import pytest
import shop
from botocore.exceptions import ClientError

HOME = {"TableName": "orders", "Key": {"id": {"S": "home"}}}


@pytest.fixture(autouse=True)
def table(gantry):
    shop.create()
    # This would count twice if a fixture's calls were explored.
    visit("ADD setups :n")


def visit(update):
    shop.client.update_item(**HOME, UpdateExpression=update, ExpressionAttributeValues={":n": {"N": "1"}})


@pytest.mark.gantry_explore(replay="unknown-outcome@UpdateItem.1")
@pytest.mark.parametrize("update", ["SET hits = :n"])
def test_visit(update):
    visit(update)


@pytest.mark.gantry_explore(failures=["lost-answer", "throttled"], depth=1, budget=500)
def test_one_mistake_shows_in_the_data_and_one_in_an_assertion():
    visit("ADD hits :n")
    try:
        page = shop.client.get_item(**HOME, ConsistentRead=True)
    except ClientError:
        page = None
    assert page, "the page is missing"


@pytest.mark.gantry_explore(bugdet="1s")
def test_misspelled():
    pass
