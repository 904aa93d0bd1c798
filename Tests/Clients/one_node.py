"""Small clusters for the tests of services. A file takes the shared one with `cluster = one_node.shared`."""

import contextlib

import pytest
from clusters import running_cluster

ONE_NODE = """
regions: [{name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1, loops: 1}]}]
nodeSettings: {journalSegmentBytes: 8388608}
"""
WITH_POSTGRES = ONE_NODE + "postgres: {}\n"
STARTED = pytest.StashKey()


@pytest.fixture(scope="module", name="cluster")
def shared(request, tmp_path_factory):
    """It keeps its tables, so each file needs its own names. The scope "session" would start one for each importer."""
    session = request.session
    if STARTED not in session.stash:
        stack = contextlib.ExitStack()
        session.addfinalizer(stack.close)
        session.stash[STARTED] = stack.enter_context(running_cluster(tmp_path_factory.mktemp("shared"), WITH_POSTGRES))
    return session.stash[STARTED].description
