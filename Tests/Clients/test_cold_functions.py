"""The list of functions that the build does not optimise follows the sources."""

import re
from pathlib import Path

ROOT: Path = Path(__file__).parents[2]


def test_every_listed_function_exists() -> None:
    lines: list[list[str]] = [line.split() for line in (ROOT / "Cluster/cold-functions").read_text().splitlines()]
    own: list[list[str]] = [words for words in lines if words and words[0] != "#" and not words[0].startswith("NIO")]
    assert own
    missing: list[str] = []
    for file, *names in own:
        path: Path = ROOT / "Sources" / f"{file}.swift"
        if not path.exists():
            missing.append(file)
            continue
        declared: set[str] = set(re.findall(r"(?:func |var |(?=init\??[(<]))(\w+)", path.read_text()))
        missing += [f"{file} {name}" for name in names if name not in declared]
    assert not missing, "Correct these entries of Cluster/cold-functions."
