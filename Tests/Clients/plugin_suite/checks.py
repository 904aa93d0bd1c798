"""A user's suite. test_plugin.py runs it in a pytest of its own, in this order."""

import json
import multiprocessing
import os
import subprocess
import sys
import urllib.request
import warnings
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import shop
from botocore.exceptions import ClientError
from gantry_dynamodb.testing import Access, ErrorRule, Gantry, GantryError
from pynamodb.attributes import UnicodeAttribute
from pynamodb.models import Model

earlier_keys: list[str] = []


class Order(Model):
    class Meta:
        table_name: str = "orders"
        host: str = os.environ["PRODUCTION"]
        region: str = "eu-central-1"

    id: UnicodeAttribute = UnicodeAttribute(hash_key=True)


@pytest.fixture
def orders() -> Iterator[None]:
    shop.create()
    yield
    shop.order("teardown needs a healed cluster", shop.impatient)


@pytest.fixture(scope="module")
def articles(gantry_shared: Access) -> Iterator[None]:
    shop.create("articles")
    yield
    assert shop.tables() == ["articles"]


def tables_of(access_key: str, endpoint: str) -> list[str]:
    headers: dict[str, str] = {
        "Authorization": f"AWS4-HMAC-SHA256 Credential={access_key}/20260101/us-east-1/dynamodb/aws4_request, "
        "SignedHeaders=host, Signature=0",
        "Content-Type": "application/x-amz-json-1.0",
        "X-Amz-Target": "DynamoDB_20120810.ListTables",
    }
    with urllib.request.urlopen(urllib.request.Request(endpoint, b"{}", headers)) as answer:
        return json.load(answer)["TableNames"]


def coordinators(gantry: Gantry) -> list[dict[str, Any]]:
    return json.loads((gantry.data / "cluster.json").read_text())["regions"][0]["coordinators"]


def down(gantry: Gantry) -> list[str]:
    return [process["name"] for process in gantry.status()["processes"] if process["state"] != "up"]


def test_a_call_without_the_fixture_is_refused() -> None:
    with pytest.raises(GantryError, match="ask for the fixture"):
        shop.tables()


def test_a_wider_fixture_shares_its_tables(gantry: Gantry, articles: None) -> None:
    assert shop.tables() == ["articles"]


@pytest.mark.parametrize("number", ["1", "2"])
def test_each_test_has_its_own_tables(gantry: Gantry, number: str) -> None:
    assert shop.tables() == []
    shop.create(DeletionProtectionEnabled=True)
    Order(number).save()
    assert shop.count() == 1
    assert tables_of(gantry.access_key, gantry.endpoint) == ["orders"]
    assert not any(tables_of(key, gantry.endpoint) for key in earlier_keys)
    earlier_keys.append(gantry.access_key)


def test_shared_tables_outlive_other_tests(articles: None) -> None:
    assert shop.tables() == ["articles"]


def test_calls_take_no_proxy(orders: None, gantry: Gantry) -> None:
    shop.order("1", shop.proxied)
    assert shop.count() == 1


def test_what_amazon_refuses_is_refused(gantry: Gantry) -> None:
    shop.create()
    with pytest.raises(ClientError, match=r"ValidationException.*redundant parentheses"):
        shop.client.update_item(TableName="orders", Key={"id": {"S": "1"}}, UpdateExpression="SET a = ((b))")


def test_a_child_process_gets_the_cluster_and_no_real_credentials(gantry: Gantry) -> None:
    code: str = "import json, os; print(json.dumps({k: v for k, v in os.environ.items() if k[:4] == 'AWS_'}))"
    seen: dict[str, str] = json.loads(subprocess.check_output([sys.executable, "-c", code]))
    assert (seen["AWS_ENDPOINT_URL_DYNAMODB"], seen["AWS_ACCESS_KEY_ID"]) == (gantry.endpoint, gantry.access_key)
    assert "REAL" not in seen.values()


def test_another_service_is_refused_and_not_signed_with_real_credentials(gantry: Gantry) -> None:
    requests: list[Any] = []
    shop.queue.meta.events.register("before-send", lambda request, **_: requests.append(request))
    with pytest.raises(GantryError, match="refused a call to 127.0.0.2"):
        shop.queue.list_queues()
    assert len(requests) == 1 and "REAL" not in str(requests[0].headers.items())


def test_errors_end_with_their_block_or_their_test(orders: None, gantry: Gantry) -> None:
    with gantry.errors("ThrottlingException", operation=["PutItem", "GetItem"], table="orders", key_prefix="a") as rule:
        shop.order("b", shop.impatient)
        with pytest.raises(ClientError, match="ThrottlingException"):
            shop.order("a", shop.impatient)
    shop.order("a", shop.impatient)
    assert (rule.matched, rule.injected) == (1, 1)
    gantry.errors(required=False)


def test_mistakes_are_named(gantry: Gantry) -> None:
    with pytest.raises(GantryError, match="share"):
        gantry.errors(share=7)
    with pytest.raises(GantryError, match="leader-kil"):
        gantry.fault("leader-kil")


@pytest.mark.xfail(raises=ZeroDivisionError, strict=True)
def test_a_failed_test_leaves_a_fault(orders: None, gantry: Gantry) -> None:
    assert gantry.fault("leader-kill").description.split()[-1:] == down(gantry)
    raise ZeroDivisionError


def test_clients_outlive_their_coordinator(orders: None, gantry: Gantry) -> None:
    assert down(gantry) == []
    with gantry.fault("coordinator-kill"), gantry.errors(operation="PutItem", calls=1) as rule:
        assert down(gantry) == ["c1"]
        shop.order("1")
    assert (shop.count(), rule.injected, down(gantry)) == (1, 1, [])


def test_a_fault_keeps_counts_and_variables(orders: None, gantry: Gantry, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", "mine")
    rule: ErrorRule = gantry.errors("delay", operation="PutItem", delay_ms=1)
    shop.order("1")
    name: str = next(each["name"] for each in coordinators(gantry) if gantry.endpoint.endswith(each["address"]))
    Path("kill.yaml").write_text(f"title: Kill\ntimeline: [{{at: 0s, fault: kill, target: {name}, duration: 1s}}]")
    with gantry.fault("kill.yaml"):
        assert (rule.injected, os.environ["AWS_ACCESS_KEY_ID"]) == (1, "mine")
        assert os.environ["AWS_ENDPOINT_URL_DYNAMODB"] == gantry.endpoint


def test_counts_outlive_a_forgotten_rule(orders: None, gantry: Gantry) -> None:
    first: ErrorRule = gantry.errors("delay", operation="PutItem", delay_ms=1, calls=1)
    shop.order("1")
    gantry.errors(operation="Query", required=False)
    # As a cluster does when its 256 places are taken.
    admin: str = coordinators(gantry)[0]["admin"]
    urllib.request.urlopen(f"http://{admin}/errors/heal", json.dumps({"id": first.id}).encode()).close()
    assert first.injected == 1


def test_a_fork_leaves_the_faults_of_its_parent(gantry: Gantry) -> None:
    gantry.fault("follower-kill")
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)
        fork: multiprocessing.process.BaseProcess = multiprocessing.get_context("fork").Process(target=gantry.heal)
        fork.start()
    fork.join()
    assert (fork.exitcode, len(down(gantry))) == (0, 1)


def test_shared_tables_do_not_reach_tests_that_do_not_ask() -> None:
    with pytest.raises(GantryError):
        shop.tables()
