"""The standby of a cluster's own PostgreSQL, with failovers by hand."""

from pathlib import Path

import pytest

from clusters import BINARY
from test_tls import MIRROR, SMALL, Cluster, run, started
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
