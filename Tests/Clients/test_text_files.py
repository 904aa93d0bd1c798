"""One file gives the same items through `--items`, `sampleData` and an import, or is refused by all with its line."""

import gzip
import pathlib
import subprocess
from collections.abc import Iterator

import pytest
from clusters import BINARY
from emulation import Cluster, Json, item, started
from test_local import started as started_locally
from transfers import TOPOLOGY, bucket, imported, items_of

TABLE = (
    "{TableName: people, BillingMode: PAY_PER_REQUEST, KeySchema: [{AttributeName: k, KeyType: HASH}],"
    " AttributeDefinitions: [{AttributeName: k, AttributeType: S}]}"
)
TEXT = 'k,name\n@,"Březina, ""B"""\n'
NAME = 'Březina, "B"'
# The text, its encoding, and the name in its one row. `@` stands for the key.
AWKWARD = {
    "plain.csv": (TEXT, "utf-8", NAME),
    "marked.csv": (TEXT.replace("\n", "\r\n"), "utf-8-sig", NAME),
    "mac.csv": (TEXT.replace("\n", "\r"), "utf-8", NAME),
    "utf16.csv": (TEXT, "utf-16", NAME),
    "utf32.csv": (TEXT, "utf-32", NAME),
    "czech.encoding=windows-1250.csv": (TEXT, "cp1250", NAME),
    "unmarked.encoding=utf-16be.csv": (TEXT, "utf-16-be", NAME),
    "japanese.encoding=shift_jis.csv": ("k,name\n@,山田", "shift_jis", "山田"),
    "title.csv": ('The "people\n\nk;name;;\n@;a,b;;\n;;;\n', "utf-8", "a,b"),
    "blanks.csv": ("k,name\n@, a \n", "utf-8", " a "),
    "padded.csv": ("k , name\n@ , a \n", "utf-8", "a"),
    "break.csv": ('k\tname\n@\t"a\r\nb"\n(1 row)\n', "utf-8", "a\r\nb"),
    "joined.csv": ("k,name\n\ufeffk,name\n@,a\n\x1a", "utf-8", "a"),
}
CZECH = "k,name\na,Novak\nb,Březina\n"
CZECH_ITEMS = [item("a", name="Novak"), item("b", name="Březina")]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    yield from started(tmp_path_factory, TOPOLOGY)


@pytest.fixture(autouse=True)
def table(tmp_path: pathlib.Path) -> None:
    (tmp_path / "table.yaml").write_text(TABLE)


def loaded(folder: pathlib.Path, options: str) -> list[Json]:
    with started_locally(f"local -inMemory --tables table.yaml {options}", cwd=folder) as local:
        return items_of(local.client("a", "us-east-1"), "people")


def refusal(folder: pathlib.Path, words: str) -> str:
    done = subprocess.run([BINARY, *words.split()], cwd=folder, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode != 0, done.stdout
    return done.stderr


def topology(file: pathlib.Path, more: str = "") -> str:
    return f"{TOPOLOGY}tables: [{TABLE}]\nsampleData: {{table: people, file: {file}{more}}}\n"


def test_awkward_files_give_equal_items(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    files = {name: text.replace("@", name).encode(encoding) for name, (text, encoding, _) in AWKWARD.items()}
    for name, content in files.items():
        (tmp_path / name).write_bytes(content)
    done = imported(cluster.client(), bucket(cluster, files).name, "", "CSV")
    assert done["ImportStatus"] == "COMPLETED", done
    expected = [item(name, name=AWKWARD[name][2]) for name in sorted(AWKWARD)]
    assert items_of(cluster.client(), done["TableArn"]) == expected
    assert loaded(tmp_path, " ".join(f"--items {name}" for name in files)) == expected


def test_an_option_a_key_and_a_folder_name_the_encoding(
    cluster: Cluster, tmp_path: pathlib.Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    file = tmp_path / "a.csv.gz"
    file.write_bytes(gzip.compress(CZECH.encode("cp1250")))
    assert loaded(tmp_path, "--items a.csv.gz --encoding windows-1250") == CZECH_ITEMS
    folder = bucket(cluster, {"encoding=windows-1250/a.csv.gz": file.read_bytes()})
    done = imported(cluster.client(), folder.name, "", "CSV", InputCompressionType="GZIP")
    assert items_of(cluster.client(), done["TableArn"]) == CZECH_ITEMS
    for own in started(tmp_path_factory, topology(file, ", encoding: windows-1250")):
        assert items_of(own.client(), "people") == CZECH_ITEMS


@pytest.mark.parametrize(("encoding", "line"), [("cp1250", 3), ("iso8859_2", 3), ("utf-16-le", 1), ("utf-16-be", 1)])
def test_an_unnamed_encoding_is_refused_with_line_and_remedy(
    cluster: Cluster, tmp_path: pathlib.Path, encoding: str, line: int
) -> None:
    file = tmp_path / "a.csv"
    file.write_bytes(CZECH.encode(encoding))
    (tmp_path / "mine.yaml").write_text(topology(file))
    done = imported(cluster.client(), bucket(cluster, {"a.csv": file.read_bytes()}).name, "", "CSV")
    assert done["ImportStatus"] == "FAILED" and items_of(cluster.client(), done["TableArn"]) == []
    for message, place, remedy in [
        (done["FailureMessage"], f"a.csv, line {line}: ", "encoding=NAME"),
        (refusal(tmp_path, "local -port 0 --tables table.yaml --items a.csv"), f"a.csv:{line}: ", "--encoding NAME"),
        (refusal(tmp_path, "cluster up --port 0 --topology ./mine.yaml"), f"a.csv:{line}: ", "encoding: NAME"),
    ]:
        assert place in message and remedy in message and "ezina" not in message, message


def test_an_unknown_encoding_is_refused(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    done = imported(cluster.client(), bucket(cluster, {"a.encoding=czech.csv": CZECH}).name, "", "CSV")
    assert "'czech' is unknown" in done["FailureMessage"]
    assert "'czech' is unknown" in refusal(tmp_path, "local -port 0 --tables table.yaml --items a.csv --encoding czech")
