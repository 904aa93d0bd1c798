"""FHIR keeps every write, and serves again, when PostgreSQL gets another primary."""

import contextlib
import subprocess

import pytest
import requests

from fhir_service import postgres_of
from test_fhir_cluster import GuardedFHIR, patient
from test_multi_az import long
from waiting import until

pytestmark = long


@pytest.fixture
def guarded(tmp_path):
    cluster = GuardedFHIR(tmp_path)
    yield cluster
    cluster.run("cluster", "down", "--wipe")


def write(rest):
    """As a client that does not wait long, and tries again."""
    new = patient()

    def attempt():
        with contextlib.suppress(requests.Timeout, requests.ConnectionError):
            answer = requests.put(f"{rest.url}/Patient/{new['id']}", json=new, timeout=10, **rest.options)
            assert answer.status_code in (200, 201, 503), answer.text
            return answer.ok

    until(attempt, 150)
    return new["id"]


def test_a_standby_that_lacks_writes_is_promoted(guarded):
    guarded.up("postgres: {standby: standby}\nfhir: {}")
    rest = guarded.rest()
    made = {write(rest)}
    guarded.run("cluster", "stop", "standby")
    made.add(write(rest))
    guarded.run("cluster", "kill", "postgres")
    assert rest.send("GET", "Patient").status_code == 503
    guarded.run("cluster", "start", "standby")
    url = postgres_of(guarded.description).replace(*(guarded.region[name]["address"] for name in ("postgres", "standby")))
    subprocess.run(["psql", "-Xc", "select pg_promote()", url], check=True)
    made.add(write(rest))
    assert {each["id"] for each in rest.search("Patient")} == made


@pytest.mark.parametrize("fault", ["kill", "pause"])
def test_patroni_replaces_the_primary(guarded, fault):
    guarded.up("postgres: {name: pg, failover: automatic}\nfhir: {}")
    rest = guarded.rest()

    def roles():
        processes = guarded.run("cluster", "status")["processes"]
        return {each["postgresRole"]: each["name"] for each in processes if each["postgresRole"]}

    primary = until(roles, accepts=lambda found: len(found) == 3)["primary"]
    made = {write(rest) for _ in range(20)}
    guarded.run("cluster", fault, primary)
    made.add(write(rest))
    assert {each["id"] for each in rest.search("Patient")} == made
