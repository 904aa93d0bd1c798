"""The sink's commands say what they would delete, and spare what the user did not name."""

import pytest
from clusters import BINARY
from test_tls import MIRROR, SMALL, run, started
from waiting import until

MAPPING = 'tables: [{table: note, pk: "{id}", key: id, columns: [{name: id, part: id}]}]'


@pytest.fixture(scope="module")
def mirror(tmp_path_factory):
    folder = tmp_path_factory.mktemp("mirror")
    (folder / "notes.yaml").write_text(MAPPING)
    topology = MIRROR.replace(", standby: standby", "").replace("notes}", f"notes, mapping: {folder}/notes.yaml}}")
    with started(folder, SMALL + topology) as cluster:
        for key in "ab":
            cluster.client().put_item(TableName="notes", Item={"id": {"S": key}})
        until(lambda: sql(cluster, "select count(*) from note") == "2")
        cluster.do("cluster stop sink")
        yield cluster


def sql(cluster, query):
    done = cluster.sql(query)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


def sink(cluster, words, schema="public"):
    url = f"{cluster.first['sink']['postgres']}&options=-csearch_path%3D{schema}"
    return run(BINARY, "sink", *words.split(), "--postgres", url)


def test_rebind_says_what_the_next_sink_replaces(mirror):
    counts = "overwrite the mirror of notes (2 items, 2 mapped rows)"
    assert f"would {counts}" in sink(mirror, "rebind --table notes --dry-run").stdout
    assert sql(mirror, "select count(identity) from gantry_tables") == "1"
    assert f"about to {counts}" in sink(mirror, "rebind --table notes").stderr
    assert sql(mirror, "select count(identity) from gantry_tables") == "0"


def test_reload_deletes_only_strangers(mirror):
    reload = "reload --table notes --remove-strangers"
    sql(mirror, "insert into note values ('x'), ('y'), ('z')")
    sql(mirror, "create table own (id text references note on delete cascade); insert into own values ('a'), ('x')")
    refused = sink(mirror, reload)
    assert refused.returncode == 1 and "delete 1 row of own" in refused.stderr
    sql(mirror, "delete from own where id = 'x'")
    assert "would delete 3 rows of note" in sink(mirror, f"{reload} --dry-run").stdout
    assert sql(mirror, "select count(*) from note, gantry_tables where loaded_at is not null") == "5"
    assert "orphaned rows removed: 3" in sink(mirror, reload).stdout

    sql(mirror, "alter table note add remark text; insert into note values ('x', 'mine')")
    assert "a load is due" in sink(mirror, reload).stderr
    assert sql(mirror, "select count(*) from note") == "3"
