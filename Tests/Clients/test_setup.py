"""Cluster/up and Cluster/test on a made-up machine. The long phase `machines` runs them on real ones."""

import os
import re
import shutil
import subprocess
import time

import pytest
from clusters import BINARY, ROOT, gantry
from privileges import can_run, need

PROGRAMS = {
    "id": "echo 1000",
    "df": "echo 100000",
    "sudo": "exit 1",
    "apt-get": 'echo "apt-get $*" >>"$HOME/calls"; [ "$1" != install ] || touch "$HOME/installed"',
    "dpkg-query": '[ -e "$HOME/installed" ] && printf installed',
    "pkg-config": '[ "$2" != sqlite3 ] && [ "$2" != libxml-2.0 ]',
    "swift": '[ "$1" != --version ] || exec echo "Swift version 6.10"; echo "swift $*" >>"$HOME/calls"; exit 1',
    "redis-server": "",
}
INSTALL = "sh -c 'apt-get update; apt-get install -y --no-install-recommends libsqlite3-dev libxml2-dev'"


class Machine:
    """It lacks two libraries, its user has no sudo, and its build fails at once."""

    def __init__(self, folder):
        self.folder = folder
        shutil.copytree(ROOT / "Cluster", folder / "Cluster")
        for name in ["Tests", "bin"]:
            (folder / name).mkdir()
        for name in ["phase", "areas", "skips"]:
            shutil.copy(ROOT / "Tests" / name, folder / "Tests")
        (folder / "calls").touch()
        for name, script in PROGRAMS.items():
            self.program(name, script)

    def program(self, name, script):
        path = self.folder / "bin" / name
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)

    def run(self, command):
        variables = {"HOME": str(self.folder), "PATH": f"{self.folder}/bin:/usr/bin:/bin"}
        return subprocess.run(
            ["bash", "-c", command], cwd=self.folder, env=variables, input="", capture_output=True, text=True, timeout=60
        )

    def calls(self):
        return [" ".join(line.split()[:2]) for line in (self.folder / "calls").read_text().splitlines()]


@pytest.fixture
def machine(tmp_path):
    return Machine(tmp_path)


@pytest.mark.parametrize("command", ["Cluster/up --topology radiology", "Cluster/test"])
def test_a_user_without_sudo_gets_one_command_before_any_build(machine, command):
    done = machine.run(command)
    assert done.returncode == 1
    assert done.stderr.splitlines()[-1].strip().startswith(INSTALL[:-1])
    assert "nftables" not in done.stderr
    assert machine.calls() == []


@pytest.mark.parametrize("choice, is_debug", [("raft", True), ("ChartTests", True), ("counts", False), ("hl7", False)])
def test_only_swift_unit_tests_get_the_debug_build(machine, choice, is_debug):
    (machine.folder / "Tests/phase").write_text('#!/bin/sh\necho "$1 $GANTRY_TEST_TARGETS" >>"$HOME/calls"\n')
    shutil.copy(ROOT / "Tests/slowest", machine.folder / "Tests")
    assert machine.run(f"Cluster/test {choice}").returncode == 0
    phases = [call.split()[0] for call in machine.calls()]
    assert phases[:3] == (["setup", "quick-build", "quick"] if is_debug else ["setup", "python", "build"])


def test_an_installed_package_is_not_asked_for_again(machine):
    machine.run(INSTALL)
    assert "missing" not in machine.run("Cluster/up --topology radiology").stderr
    assert machine.calls()[-1] == "swift build"


def test_sudo_installs_all_in_one_step_before_the_build(machine):
    machine.program("sudo", '[ "$1" != -n ] || shift; exec "$@"')
    machine.run("Cluster/up --topology radiology --no-sink")
    assert machine.calls() == ["apt-get update", "apt-get install", "swift build"]


def test_a_backup_of_postgres_needs_pgbackrest(machine):
    hidden = 'command() { [ "$2" != pgbackrest ] && builtin command "$@"; }; export -f command; '
    assert "pgbackrest" in machine.run(hidden + "Cluster/up --topology secure").stderr
    assert "pgbackrest" not in machine.run(hidden + "Cluster/up --topology local").stderr
    machine.program("pkg-config", "")
    assert "pgbackrest" in machine.run(hidden + "Cluster/up --topology secure").stderr
    assert machine.calls() == []
    machine.program("sudo", '[ "$1" != -n ] || shift; exec "$@"')
    assert "installing pgbackrest" in machine.run(hidden + "Cluster/up --topology secure").stderr


def test_all_obstacles_are_named_at_once(machine):
    machine.program("swift", "echo Swift version 6.0.3")
    machine.program("df", "echo 100")
    done = machine.run("Cluster/up --topology radiologee")
    assert done.returncode == 1
    for words in ["6.0.3 is too old", "100 MiB are free", "no topology 'radiologee'", "libsqlite3-dev"]:
        assert words in done.stderr


@pytest.mark.parametrize("words", ["--topolgy radiology", "radiology", "--topology", "--topology Cluster", "--topology bare.yaml"])
def test_a_slip_costs_no_build(machine, words):
    (machine.folder / "installed").touch()
    assert machine.run(f"Cluster/up {words}").returncode != 0
    assert machine.calls() == []


def test_every_option_of_the_command_reaches_the_build(machine):
    (machine.folder / "installed").touch()
    options = re.findall(r"^  (--[\w-]+)( <)?", gantry("cluster", "up", "--help"), re.MULTILINE)
    done = machine.run("Cluster/up " + " ".join(f"{name} bare" if valued else name for name, valued in options))
    assert len(options) > 10 and machine.calls() == ["swift build"], done.stderr


def test_the_built_binary_finds_unpacked_programs_without_the_scripts(machine: Machine) -> None:
    (machine.folder / "bin/redis-server").unlink()
    (machine.folder / "installed").touch()
    machine.program("apt-get", 'touch "$3"_1.deb')
    machine.program("dpkg", "mkdir -p usr/bin; printf '#!/bin/sh\\necho etcd Version: 3.6.99' >usr/bin/etcd; chmod +x usr/bin/etcd")
    unpacked = machine.run("source Cluster/setup; command() { false; }; need_redis; unpack_package etcd-server")
    assert sorted(os.listdir(machine.folder / ".build/programs")) == ["etcd", "redis-server"], unpacked.stderr

    machine.program("patroni", "")
    (machine.folder / ".build/release").mkdir()
    shutil.copy(BINARY, machine.folder / ".build/release/gantry")
    done = machine.run("PATH=$PWD/bin .build/release/gantry cluster up --topology multi-az --port 0 --detach")
    assert done.returncode == 1 and "3.6.99" in done.stderr, done.stderr


def test_a_killed_build_names_memory(machine):
    assert "lack of memory" in machine.run("source Cluster/setup; quietly building sh -c 'kill -9 $$'").stderr


def test_help_builds_nothing(machine):
    assert "Examples:" in machine.run("Cluster/up --help").stdout
    assert machine.calls() == []


def test_progress_counts_only_new_files_for_the_time_left(machine):
    build = machine.folder / ".build"
    build.mkdir()
    objects = [build / f"a file {number}.o" for number in range(400)]
    inputs = ",".join(f'"{path}"' for path in objects)
    (build / "release.yaml").write_text(f'  "C.gantry.exe":\n    tool: shell\n    inputs: [{inputs}]\n')
    for path in objects[:200]:
        path.touch()
    for path in objects[:100]:
        os.utime(path, (0, 0))
    start = int(time.time()) - 300
    done = machine.run(f"source Cluster/setup; unset EPOCHSECONDS; EPOCHSECONDS={start + 290}; build_progress gantry.exe {start}")
    assert done.stdout == "200 of 400 files, about 10 min left"


def test_a_skip_for_a_privilege_fails_only_in_ci_with_all_capabilities(machine):
    need("to make a user namespace", can_run("unshare", "--map-root-user"))
    (machine.folder / "log").write_text("SKIPPED [1] test_hosts.py:9: needs a privilege: to make a network\n")
    machine.program("id", 'exec /usr/bin/id "$@"')
    root = "unshare --map-root-user"
    statuses = {
        root: 0,
        f"CI=true {root}": 1,
        f"CI=true {root} setpriv --bounding-set -sys_admin": 0,
        "CI=true unshare --map-user=1000": 0,
    }
    for prefix, status in statuses.items():
        done = machine.run(f"{prefix} Tests/skips clients log")
        assert (done.returncode, "to make a network" in done.stdout) == (status, True), prefix


def test_any_other_skip_fails(machine):
    (machine.folder / "log").write_text('➜ Test mirror() skipped: "PostgreSQL is not installed"\n')
    assert machine.run("Tests/skips processes log").returncode == 1


def test_every_swift_package_is_pinned():
    for manifest in ["Package.swift", "Benchmarks/Package.swift"]:
        packages = [line for line in (ROOT / manifest).read_text().splitlines() if ".package(url:" in line]
        assert packages and all("exact:" in line for line in packages)
