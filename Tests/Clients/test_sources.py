"""Rules for the source code that neither the compiler nor the linter checks."""

import re
from collections import defaultdict
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[2] / "Sources"
TOP_LEVEL_TYPE = re.compile(r"^(?:[@a-z]\S* )*(?:struct|class|enum|protocol|actor) ([A-Z]\w*)", re.MULTILINE)


def test_no_two_targets_have_a_type_of_the_same_name() -> None:
    targets: defaultdict[str, set[str]] = defaultdict(set)
    for file in SOURCES.rglob("*.swift"):
        parts = file.relative_to(SOURCES).parts
        for name in TOP_LEVEL_TYPE.findall(file.read_text()):
            targets[name].add(parts[0] if parts[0].startswith("gantry") else parts[1])
    assert targets["ShardMachine"] == {"Shards"}
    assert {name: found for name, found in targets.items() if len(found) > 1} == {}


def test_every_test_belongs_to_an_area() -> None:
    tests = SOURCES.parent / "Tests"
    listed = " ".join(re.findall(r"^\w+:(.*)", (tests / "areas").read_text(), re.MULTILINE)).split()
    targets = {folder.name for folder in tests.glob("*Tests")}
    files = {file.stem.removeprefix("test_") for file in tests.glob("Clients/test_*.py")}
    phases = {"document_engines", "examples", "many_tables", "network", "ohif", "overload", "plugin_neighbours", "terraform", "upgrades"}
    assert set(listed) == targets | files - phases, "Tests/areas is out of date"


def test_folders_import_only_downwards():
    shared = ["SystemLibraries", "Base", "Data", "Platform", "Clients"]
    allowed = {folder: shared[:place] for place, folder in enumerate(shared)} | {
        "Database": ["SystemLibraries", "Base", "Data"],
        "Server": [*shared, "Database"],
        "Services": shared,
        "Radiology": [*shared, "Services"],
        "Operating": [*shared, "Services", "Radiology"],
        "Testing": [*shared, "Database", "Services", "Radiology", "Operating"],
    }
    targets = [target for target in SOURCES.glob("*/*/") if not target.parent.name.startswith("gantry")]
    folders = {target.name: target.parent.name for target in targets}
    assert folders["Triggers"] == "Services"
    for target in targets:
        own = target.parent.name
        for file in target.rglob("*.swift"):
            used = {folders.get(name, own) for name in re.findall(r"^\w+ import (\w+)", file.read_text(), re.MULTILINE)}
            assert used <= {own, *allowed[own]}, file


def test_an_edit_in_a_large_target_does_not_rebuild_these() -> None:
    manifest = (SOURCES.parent / "Package.swift").read_text()
    declared = re.findall(r'target\(\s*(?:name: )?"(?:\w+/)?(\w+)",\s*(?:uses|dependencies): \[(.*?)\]', manifest, re.DOTALL)
    uses = {name: re.findall(r'"(\w+)"', listed) for name, listed in declared}

    def below(target: str) -> set[str]:
        return {name for used in uses.get(target, []) for name in {used, *below(used)}}

    assert "DepartmentKit" in below("Supervisor")
    for target in SOURCES.glob("Operating/*/"):
        assert below(target.name) & {"Records", "Board", "Gateway"} == set(), target.name
    assert "Senders" in below("Drills") and "Records" not in below("Drills")
    assert "ReportKit" in below("CallAnalysis") and "Load" not in below("CallAnalysis")
