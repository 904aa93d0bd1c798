"""Calls with an unknown key wait for a newer list of users. Together they hold at most 32 MB."""

import contextlib
import http.client
import pathlib
import select

from botocore.credentials import Credentials
from signed_cluster import LIST, SignedCluster

TOPOLOGY: str = """
authentication: required
usersStaleMsMax: 3600000
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1, loops: 1}]}]
"""
BODY: bytes = b"{}".ljust(7 << 20)


def refused_first(cluster: SignedCluster, count: int) -> int:
    """Completes `count` calls at once. Returns how many get the first answers, while the others still wait."""
    headers: dict[str, str] = cluster.sign(Credentials("unknown", "secret"), body=BODY)
    with contextlib.ExitStack() as stack:
        calls = [http.client.HTTPConnection(cluster.endpoint()[7:], timeout=60) for _ in range(count)]
        for call in calls:
            stack.callback(call.close)
            call.request("POST", "/", BODY[:-1], headers | {"Content-Length": str(len(BODY))})
        for call in calls:
            call.send(BODY[-1:])
        select.select([call.sock for call in calls], [], [], 60)
        # This call does not wait. After it, the loop has written all answers that were due together.
        assert cluster.send({"X-Amz-Target": LIST})[0] == "MissingAuthenticationTokenException"
        answered: int = len(select.select([call.sock for call in calls], [], [], 0)[0])
        assert all(b"UnrecognizedClientException" in call.getresponse().read() for call in calls)
        return answered


def test_only_the_call_beyond_the_bound_is_refused_without_waiting(tmp_path: pathlib.Path) -> None:
    with SignedCluster(tmp_path) as cluster:
        cluster.start(TOPOLOGY)
        cluster.run("cluster", "partition", "c1", "n1")
        # Calls wait for a second at most, and a busy machine may miss that.
        assert any(refused_first(cluster, 5) == 1 for _ in range(5))
