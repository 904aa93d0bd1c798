"""Fixtures for a cluster of the bare topology, and the order of the files."""

import contextlib
import functools
import gc
import os
import uuid

import boto3
import botocore.config
import botocore.session
import pytest
from clusters import running_cluster
from waiting import QUICKLY, eventually

# Each session would read the same models of the services again.
botocore.session.create_loader = functools.cache(botocore.session.create_loader)

# The collector would walk these models and the imported libraries again and again.
gc.set_threshold(50_000)

# Files that take long, the longest first.
LONGEST = """
    plugin whole_system patient_model drills members copy board losses explore backups users whole_restore manual fhir_codes imaging_orders limits
    cluster_restore cache tls dicom_files local lost_region imaging_dose imports monitoring operator_page stream_gaps
    upkeep triggers load_requests transactions streams load
""".split()


def pytest_configure(config):
    config.addinivalue_line("markers", "long: runs only with its area, or with Cluster/test --all")
    config.addinivalue_line("markers", "shared_cluster: the file leaves nothing but tables in `cluster`, and harms no process")


def pytest_collection_modifyitems(items):
    """Long files start first, so that the workers end together. A shared cluster starts last, so that it never idles."""
    places = {f"test_{name}": place for place, name in enumerate(LONGEST)}
    items.sort(key=lambda test: (shares_cluster(test), places.get(test.path.stem, len(places))))


def shares_cluster(node):
    return node.get_closest_marker("shared_cluster") is not None


def running(topology, tmp_path_factory):
    with running_cluster(tmp_path_factory.mktemp("cluster"), topology) as cluster:
        yield cluster.description


@pytest.fixture(scope="session")
def shared_cluster(tmp_path_factory):
    yield from running("bare", tmp_path_factory)


@pytest.fixture(scope="module")
def cluster(request, tmp_path_factory):
    """Each file finds it without tables, so the order of files does not matter."""
    if not shares_cluster(request.node):
        yield from running("bare", tmp_path_factory)
        return
    shared = request.getfixturevalue("shared_cluster")
    yield shared
    delete_tables(shared["regions"][0])


def delete_tables(region):
    client = boto3.Session("local", "local").client("dynamodb", region["name"], endpoint_url=region["endpoint"])
    for name in client.list_tables()["TableNames"]:
        # A test may have begun to delete it.
        with contextlib.suppress(client.exceptions.ResourceNotFoundException, client.exceptions.ResourceInUseException):
            client.delete_table(TableName=name)
    eventually(lambda: client.list_tables()["TableNames"], [])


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
    client.get_waiter("table_exists").wait(TableName=name, WaiterConfig=QUICKLY)
    yield name
    client.delete_table(TableName=name)
