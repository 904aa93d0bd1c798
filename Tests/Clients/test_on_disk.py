"""The search that other tests use to prove that no file shows a secret."""

import shutil
from pathlib import Path

import pytest

from on_disk import files_with


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        (lambda folder: None, ["a", "b/old"]),
        (lambda folder: (folder / "old").unlink(), ["a"]),
        (lambda folder: (folder / "old").rename(folder / "new"), ["a", "b/new"]),
        (shutil.rmtree, ["a"]),
    ],
    ids=["unchanged", "deleted", "renamed", "folder deleted"],
)
def test_files_may_change_during_the_search(tmp_path, monkeypatch, change, expected):
    (tmp_path / "b").mkdir()
    for name, text in {"a": "one secret", "b/old": "one key", "c": "nothing"}.items():
        (tmp_path / name).write_text(text)
    read_bytes = Path.read_bytes

    def change_and_read(path):
        if path.name == "a":
            change(tmp_path / "b")
        return read_bytes(path)

    monkeypatch.setattr(Path, "read_bytes", change_and_read)
    assert files_with(tmp_path, "secret", "key") == [tmp_path / name for name in expected]


def test_a_missing_folder_proves_nothing(tmp_path):
    with pytest.raises(AssertionError, match="is missing"):
        files_with(tmp_path / "mistyped", "secret")
