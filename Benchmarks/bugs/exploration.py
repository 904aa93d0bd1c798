"""Explores one version of a package."""

import functools
import json
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from catalog import BUILD, HERE, Bug, Finding
from packages import environment

REPORTS = BUILD / "reports"


@dataclass(frozen=True)
class Exploration:
    findings: list[Finding] = field(default_factory=list)
    suspicions: list[Finding] = field(default_factory=list)
    obstacle: str | None = None


def explore(bug: Bug, version: str, options: list[str]) -> Exploration:
    REPORTS.mkdir(parents=True, exist_ok=True)
    report = REPORTS / f"{bug.name}-{version}.json"
    report.unlink(missing_ok=True)
    log = report.with_suffix(".log")
    variables = environment(bug, version) | {"MOCK_PORT": str(free_port())}
    words = ["--depth", "1", "--before", "sh -e before.sh", "--json", str(report), *options]
    script = f'"$GANTRY_BINARY" explore {shlex.join(words)} {bug.arguments}'
    if bug.mock:
        script = f"{bug.mock} >mock.log 2>&1 &\ntrap 'kill $!' EXIT\n{script}"
    with tempfile.TemporaryDirectory() as folder, log.open("w") as output:
        shutil.copytree(bug.folder, folder, dirs_exist_ok=True)
        Path(folder, "before.sh").write_text((HERE / "tables.sh").read_text() + bug.before)
        subprocess.run([*isolation(), "bash", "-c", script], cwd=folder, env=variables, stdout=output, stderr=output)
    if not report.exists() or report.stat().st_size == 0:
        return Exploration(obstacle=f"there is no report; see {log}")
    return read(report)


def read(file: Path) -> Exploration:
    report = json.loads(file.read_text())
    is_cut_short = any(case["result"] == "not tried" for case in report["cases"])
    return Exploration(
        findings=[Finding(found["kind"], case) for found in report["findings"] for case in found["cases"]],
        suspicions=[Finding(found["kind"], found["cases"][0]) for found in report["doubts"]],
        obstacle=report.get("invalid") or ("some cases were not tried" if is_cut_short else None),
    )


@functools.cache
def isolation() -> list[str]:
    """The words that leave a command no network but loopback, if this machine allows that."""
    for options in ["--net"], ["--net", "--map-root-user"]:
        words = ["unshare", *options, "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
        if subprocess.run(["env", *words, "true"], capture_output=True).returncode == 0:
            return words
    print("warning: 'unshare --net' or 'ip' fails here, so the packages can reach the network", file=sys.stderr)
    return []


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])
