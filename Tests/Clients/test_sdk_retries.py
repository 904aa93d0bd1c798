"""The built-in drills for applications hold under an SDK's default retries, and still find mistakes."""

import os
import shlex

import pytest
from test_drills import COUNTER, drill

pytestmark = pytest.mark.long

# boto3's own defaults, and those of the SDKs for Go, JavaScript, Kotlin and Rust before 2026.
RETRIES = [{}, {"AWS_RETRY_MODE": "standard", "AWS_MAX_ATTEMPTS": "3"}]


def around(name, *job, variables=None):
    before = shlex.join([*COUNTER, "create"])
    return drill(name, "--before", before, "--", *COUNTER, *job, env=os.environ | (variables or {}))


@pytest.mark.parametrize("variables", RETRIES, ids=["default", "three attempts"])
@pytest.mark.parametrize("name", ["lost-answers", "throttling"])
def test_a_correct_program_holds(name, variables):
    status, report, said = around(name, "crowd", variables=variables)
    assert (status, report["verdict"]) == (0, "held"), said
    assert report["application"]["failedCalls"] > 8


@pytest.mark.parametrize(
    ("name", "job", "kind"), [("lost-answers", "count", "applied-twice"), ("throttling", "hammer", "retry-without-backoff")]
)
def test_a_wrong_program_is_found(name, job, kind):
    status, report, said = around(name, job)
    assert (status, report["verdict"]) == (99, "missed"), said
    assert kind in {found["kind"] for found in report["application"]["findings"]}, said
