"""Searches the files of processes that may be running."""

import glob
import os
from pathlib import Path


def matches(folder: Path, pattern: str) -> set[Path]:
    """`Path.glob` fails if a process removes a folder meanwhile."""
    return {folder / name for name in glob.glob(pattern, root_dir=folder, recursive=True, include_hidden=True)}


def files_with(folder: Path, *texts: str) -> list[Path]:
    """The files below `folder` that hold one of the texts, sorted.

    Processes delete and rename files at any time. If a listed file is gone, the folder is listed again, so a renamed
    file is read under its new name.
    """
    holds: dict[Path, bool] = {}
    while True:
        try:
            for path in sorted(_files(folder) - holds.keys()):
                content = path.read_bytes()
                holds[path] = any(text.encode() in content for text in texts)
            return sorted(path for path in holds if holds[path])
        except FileNotFoundError:
            assert folder.is_dir(), f"{folder} is missing"


def _files(folder: Path) -> set[Path]:
    found = set()
    for entry in list(os.scandir(folder)):
        if entry.is_dir(follow_symlinks=False):
            found |= _files(Path(entry))
        elif entry.is_file():
            found.add(Path(entry))
    return found


def files(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}
