"""The standby of a cluster's own PostgreSQL, with failovers by hand."""

import configparser
import re
import shlex
from pathlib import Path

import boto3
import pytest
import yaml

from clusters import BINARY
from test_tls import MIRROR, SMALL, TLS, Cluster, run, started
from waiting import until


def restart(cluster: Cluster, topology: Path) -> Cluster:
    cluster.do("cluster down")
    return Cluster(cluster.data, cluster.do(f"cluster up --topology={topology} --port=0 --detach"))


def mirror(cluster: Cluster, key: str, server: str) -> None:
    """Writes an item and waits until that server has it."""
    cluster.client().put_item(TableName="notes", Item={"id": {"S": key}})
    until(lambda: cluster.sql(f"select 1 from gantry_mirror i where i::text like '%{key}%'", server).stdout)


def roles(cluster: Cluster) -> list[str]:
    query: str = "select case when pg_is_in_recovery() then 'follows' else 'writes' end"
    return [cluster.sql(query, server).stdout.strip() for server in ["postgres", "standby"]]


@pytest.mark.long
def test_a_standby_is_added_and_failovers_leave_one_primary(tmp_path: Path) -> None:
    pair: Path = tmp_path / "pair.yaml"
    pair.write_text(SMALL + MIRROR)
    with started(tmp_path, SMALL + MIRROR.replace(", standby: standby", "")) as alone:
        cluster: Cluster = restart(alone, pair)
        mirror(cluster, "added", "standby")

        cluster.do("cluster kill postgres")
        assert cluster.sql("select pg_promote()", "standby").stdout == "t\n"
        assert "data.former" in cluster.do("cluster start postgres")
        assert roles(cluster) == ["follows", "writes"]
        mirror(cluster, "rejoined", "postgres")
        (printed,) = re.findall(r"psql .*", cluster.report)
        assert run(*shlex.split(printed), "-XAtc", "select pg_is_in_recovery()").stdout == "f\n"

        # Both mirrors get the same newest time, as they have when the next steps take less than a second.
        tie: str = """insert into gantry_shards (table_name, stream, shard, is_finished, caught_up_at)
            values ('notes', 'tie', 'tie', true, now() + interval '1 hour')"""
        assert cluster.sql(tie, "standby").returncode == 0
        until(lambda: cluster.sql("select 1 from gantry_shards where shard = 'tie'").stdout)

        # This promotion is a mistake: the sink goes on with the other server, so that one has to stay.
        assert cluster.sql("select pg_promote()").stdout == "t\n"
        assert "are both primaries" in run(BINARY, "cluster", "status", "--data", cluster.data).stdout
        cluster.do("cluster kill postgres")
        mirror(cluster, "latest", "standby")
        cluster = restart(cluster, pair)
        assert roles(cluster) == ["follows", "writes"]
        mirror(cluster, "restarted", "postgres")
        kept = sorted(path.parent.name for path in cluster.data.glob("postgres/data.former*/PG_VERSION"))
        assert kept == ["data.former", "data.former.2"]

        # The server must copy its partner again, as it must after a drill's promotion.
        cluster.do("cluster stop postgres")
        (cluster.data / "postgres/pgpass").unlink()
        cluster.do("cluster start postgres")
        assert (cluster.data / "postgres/data.former.3/PG_VERSION").exists()


@pytest.mark.long
def test_the_standby_of_a_copy_follows_the_copy(tmp_path: Path) -> None:
    copy: Path = tmp_path / "copy"
    copy.mkdir()
    with started(tmp_path, SMALL + MIRROR) as original:
        original.do("cluster down")
        assert run("cp", "-a", original.data, copy).returncode == 0
        original.do("cluster up --port=0 --detach")
        # As in a copy that was made while the server ran.
        marker: str = "data/postgres/data/postmaster.pid"
        assert run("cp", "-a", tmp_path / marker, copy / marker).returncode == 0
        with started(copy, SMALL + MIRROR) as second:
            mirror(second, "copied", "standby")


def test_the_printed_rebind_checks_the_table_under_tls_and_authentication(tmp_path: Path) -> None:
    topology: str = SMALL + MIRROR.replace(", standby: standby", "") + TLS + "authentication: required\n"
    with started(tmp_path, topology) as cluster:
        keys = configparser.ConfigParser()
        keys.read(cluster.data / "keys.d/administrator.credentials")
        session = boto3.Session(**keys["default"], region_name="us-east-1")
        client = session.client("dynamodb", endpoint_url=cluster.endpoint, verify=cluster.bundle)
        client.put_item(TableName="notes", Item={"id": {"S": "earlier"}})
        until(lambda: cluster.sql("select 1 from gantry_mirror").stdout)
        client.delete_table(TableName="notes")
        client.get_waiter("table_not_exists").wait(TableName="notes", WaiterConfig={"Delay": 1})
        client.create_table(**yaml.safe_load(MIRROR)["tables"][0])
        cluster.do("cluster down")
        advice: str = run(BINARY, "cluster", "up", "--port=0", "--detach", "--data", cluster.data).stderr
        (rebind,) = re.findall(r"gantry (sink rebind .*)", advice)
        assert "with an empty table" in run(BINARY, *shlex.split(rebind)).stderr
        assert run(BINARY, *shlex.split(rebind), "--allow-empty").returncode == 0
