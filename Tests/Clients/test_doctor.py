"""The doctor tries what it vouches for, and root can run PostgreSQL with few capabilities."""

import json
import os
import signal
import subprocess

from clusters import BINARY
from privileges import NOBODY, can_run, need


def findings(folder, *prefix):
    done = subprocess.run([*prefix, BINARY, "doctor", "--json", "--data", folder], capture_output=True, text=True, timeout=180)
    return {finding["check"]: f"{finding['verdict']}: {finding['text']}" for finding in json.loads(done.stdout)}


def root_with(capabilities):
    prefix = ["setpriv", "--inh-caps=-all", f"--bounding-set=-all,{capabilities}"]
    need("to be root with fewer capabilities", can_run(*NOBODY) and can_run(*prefix))
    return prefix


def test_postgres_runs_with_capabilities_that_docker_grants(tmp_path):
    found = findings(tmp_path, *root_with("+chown,+dac_override,+kill,+setgid,+setuid"))
    assert found["PostgreSQL"].startswith("ok: ") and "answered" in found["PostgreSQL"]
    assert found["pgBackRest"].startswith("ok: pgBackRest 2.")
    assert list(tmp_path.iterdir()) == []


def test_a_root_that_cannot_change_users_is_told_so(tmp_path):
    found = findings(tmp_path, *root_with("+dac_override"))
    assert found["PostgreSQL"].startswith("warning: ") and "SETUID" in found["PostgreSQL"]


def test_programs_that_are_there_but_do_not_serve(tmp_path):
    scripts = {"psql": "echo no libpq; exit 127", "tesseract": "echo osd", "patroni": "", "etcd": "echo etcd Version: 3.6.4"}
    scripts["pgbackrest"] = "echo pgBackRest 2.33"
    scripts["unrtf"] = "exit 1"
    for name, script in scripts.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    found = findings(tmp_path, "env", f"PATH={tmp_path}:{os.environ['PATH']}")
    for check, cause in {"PostgreSQL": "no libpq", "scans, PDFs": "no English data", "failover": "etcd 3.6.4 lacks"}.items():
        assert found[check].startswith("warning: ") and cause in found[check]
    assert found["RTF"].startswith("warning: ") and "package unrtf" in found["RTF"]
    assert found["radiology"].startswith("ok: ")
    assert found["pgBackRest"].startswith("warning: pgBackRest 2.33 is too old for PostgreSQL")


def test_an_interrupted_doctor_leaves_no_files(tmp_path):
    psql = tmp_path / "psql"
    psql.write_text("#!/bin/sh\nkill $PPID\n")
    psql.chmod(0o755)
    done = subprocess.run(["env", f"PATH={tmp_path}:{os.environ['PATH']}", BINARY, "doctor", "--data", tmp_path], timeout=180)
    assert (done.returncode, list(tmp_path.iterdir())) == (-signal.SIGTERM, [psql])
