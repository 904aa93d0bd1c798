"""A cluster of the bare topology on free ports. Each file gets its own, so the order of files does not matter."""

import functools
import os
import uuid

import boto3
import botocore.config
import botocore.session
import pytest
from clusters import BINARY, ROOT, gantry, running_cluster  # noqa: F401

# Each session would read the same models of the services again.
botocore.session.create_loader = functools.cache(botocore.session.create_loader)

LONGEST = {"drills", "plugin", "copy", "members", "tls", "whole_restore", "board", "packages", "imports", "losses"}


def pytest_configure(config):
    config.addinivalue_line("markers", "long: runs only with its area, or with Cluster/test --all")


def pytest_collection_modifyitems(items):
    """Long files start first, so that the workers end together."""
    items.sort(key=lambda test: test.path.stem.removeprefix("test_") not in LONGEST)


def running(topology, tmp_path_factory):
    with running_cluster(tmp_path_factory.mktemp("cluster"), topology) as cluster:
        yield cluster.description


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running("bare", tmp_path_factory)


@pytest.fixture(scope="module")
def global_cluster(tmp_path_factory):
    """Two regions; the first one's endpoint serves both."""
    yield from running("global-small", tmp_path_factory)


@pytest.fixture(scope="module")
def environment(cluster):
    return environment_of(cluster)


def environment_of(cluster):
    """What `up` tells a user to export, and nothing of the machine's own AWS settings."""
    region = cluster["regions"][0]
    kept = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
    return kept | {
        "AWS_ENDPOINT_URL": region["endpoint"],
        "AWS_DEFAULT_REGION": region["name"],
        "AWS_ACCESS_KEY_ID": "local",
        "AWS_SECRET_ACCESS_KEY": "local",
        "AWS_CONFIG_FILE": os.devnull,
        "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
        "AWS_PAGER": "",
    }


@pytest.fixture(scope="module")
def session(environment):
    return boto3.session.Session(
        aws_access_key_id="local", aws_secret_access_key="local", region_name=environment["AWS_DEFAULT_REGION"]
    )


@pytest.fixture(scope="module")
def client(environment, session):
    config = botocore.config.Config(retries={"max_attempts": 1})
    return session.client("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"], config=config)


@pytest.fixture
def table(client):
    """A table of its own for a test: string partition key PK, numeric sort key SK."""
    name = f"test-{uuid.uuid4().hex[:12]}"
    client.create_table(
        TableName=name,
        BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[
            {"AttributeName": "PK", "AttributeType": "S"},
            {"AttributeName": "SK", "AttributeType": "N"},
        ],
        KeySchema=[{"AttributeName": "PK", "KeyType": "HASH"}, {"AttributeName": "SK", "KeyType": "RANGE"}],
    )
    client.get_waiter("table_exists").wait(TableName=name, WaiterConfig={"Delay": 1, "MaxAttempts": 30})
    yield name
    client.delete_table(TableName=name)
