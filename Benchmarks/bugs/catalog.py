"""The bugs, as their files SET/NAME/bug.toml describe them. README.md explains the keys."""

import tomllib
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal

HERE = Path(__file__).resolve().parent
# Installed packages know their own path. So checkouts that share this folder through a link must agree on its name.
BUILD = (HERE.parents[1] / ".build/bugs").resolve()
PYTHON = "3.11.13"


@dataclass(frozen=True)
class Finding:
    kind: str
    case: str

    def __str__(self) -> str:
        return f"{self.kind} at {self.case}"


@dataclass(frozen=True)
class Bug:
    folder: Path
    summary: str
    package: str
    broken: str
    failures: list[str]
    kinds: list[str]
    before: str
    report: str | None = None
    fixed: str | None = None
    registry: Literal["pypi", "conda-forge"] = "pypi"
    python: str = PYTHON
    needs: list[str] = field(default_factory=list)
    arguments: str = "-- python driver.py"
    mock: str | None = None

    @property
    def name(self) -> str:
        return self.folder.name

    @property
    def set_name(self) -> str:
        return self.folder.parent.name

    def is_described_by(self, finding: Finding) -> bool:
        failures = {step.partition("@")[0] for step in finding.case.split(",")}
        return finding.kind in self.kinds and not failures.isdisjoint(self.failures)


def all_bugs() -> list[Bug]:
    return [Bug(file.parent, **tomllib.loads(file.read_text())) for file in sorted(HERE.glob("*/*/bug.toml"))]
