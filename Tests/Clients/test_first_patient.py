"""The commands of docs/radiology/first-patient.md print what the page says, and its drill can be interrupted."""

import functools
import json
import os
import pathlib
import re
import signal
import subprocess

import pytest
from conftest import BINARY, ROOT, gantry
from waiting import eventually

STEP = re.compile(r"^```sh\n(.*?)^```\n(?:```text\n(.*?)^```\n)?", re.DOTALL | re.MULTILINE)
pytestmark = pytest.mark.skipif("GANTRY_STORES" not in os.environ, reason="needs time; set GANTRY_STORES")


def with_ports(script, region):
    addresses = {
        "2575": region["gateway"]["address"],
        "11112": region["imaging"]["dicom"],
        "8090": region["fhir"]["endpoint"],
    }
    return re.sub(r"(?<=127\.0\.0\.1[: ])\d+", lambda port: addresses[port[0]].rsplit(":", 1)[1], script)


def run(script, folder):
    done = subprocess.run(["bash", "-eo", "pipefail", "-c", script], cwd=folder, capture_output=True, text=True, timeout=300)
    return done.returncode, (done.stdout + done.stderr).split()


def test_the_commands_of_the_page(tmp_path):
    (start, _), *steps = STEP.findall((ROOT / "docs/radiology/first-patient.md").read_text())
    up, path = start.split("\n", 1)
    assert up.startswith("Cluster/up ") and len(steps) >= 10
    (tmp_path / ".build").mkdir()
    (tmp_path / ".build/release").symlink_to(pathlib.Path(BINARY).resolve().parent)
    data = ["--data", str(tmp_path / ".gantry")]
    try:
        region = json.loads(gantry("cluster", "up", *up.split()[1:], "--port", "0", "--detach", "--json", *data))["regions"][0]
        for script, printed in steps:
            step = functools.partial(run, path + with_ports(script, region), tmp_path)
            if script.startswith(("curl", "psql")):
                eventually(step, (0, printed.split()))
            else:
                status, words = step()
                assert (status, words) == (0, printed.split() or words), script
    finally:
        gantry("cluster", "down", "--wipe", *data)


def test_an_interrupted_drill_waits_for_its_clients():
    with subprocess.Popen([BINARY, "drill", "patient-journey"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as drill:
        assert any("kill documents" in line for line in drill.stdout)
        drill.terminate()
        rest = drill.stdout.read()
    assert drill.returncode == 128 + signal.SIGTERM, rest
    assert "INVALID" in rest and "EventLoop" not in rest
