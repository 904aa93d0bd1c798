"""Installs each pinned package once, into a folder of its own."""

import fcntl
import hashlib
import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

from catalog import BUILD, PYTHON, Bug

MOTO = ["moto[s3]==5.2.7", "flask==3.1.3", "flask-cors==6.0.2"]


def environment(bug: Bug, version: str) -> dict[str, str]:
    """The variables with which the driver finds this version of the package."""
    package = f"{bug.package}=={version}"
    programs = [python(bug.python).parent, moto_server().parent]
    libraries = []
    if bug.registry == "pypi":
        libraries.append(from_pypi(bug.python, [package], "--no-deps"))
    else:
        programs.append(from_conda(package))
    if bug.needs:
        libraries.append(from_pypi(bug.python, bug.needs))
    return os.environ | {
        "PATH": ":".join([*map(str, programs), os.environ["PATH"]]),
        "PYTHONPATH": ":".join(map(str, libraries)),
        "PYTHONNOUSERSITE": "1",
        # pip has compiled nothing, so the first run must keep what it compiles.
        "PYTHONDONTWRITEBYTECODE": "",
    }


def moto_server() -> Path:
    """A script that starts moto with its own libraries, since those of a bug may be too old for it."""
    library = from_pypi(PYTHON, MOTO)
    script = library / "alone/moto_server"
    if not script.exists():
        words = ["env", f"PYTHONPATH={library}", str(python(PYTHON)), "-m", "moto.server"]
        script.parent.mkdir(exist_ok=True)
        script.touch(mode=0o755)
        script.write_text(f'#!/bin/sh\nexec {shlex.join(words)} "$@"\n')
    return script


def python(version: str) -> Path:
    return from_conda(f"python=={version}", "pip") / "python"


def from_pypi(python_version: str, packages: list[str], *options: str) -> Path:
    pip = [str(python(python_version)), "-m", "pip", "install", "--no-compile"]
    return install([*pip, *options, "--target"], packages)


def from_conda(*packages: str) -> Path:
    command = ["micromamba", "create", "-y", "--override-channels", "-c", "conda-forge", "--prefix"]
    return install(command, list(packages)) / "bin"


def install(command: list[str], packages: list[str]) -> Path:
    """The command's last word is the option that takes the folder."""
    folder = BUILD / "packages" / hashlib.sha256(" ".join(command + packages).encode()).hexdigest()[:12]
    receipt = folder / "installed.txt"
    folder.parent.mkdir(parents=True, exist_ok=True)
    with folder.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not receipt.exists():
            print("installing", *packages, file=sys.stderr)
            shutil.rmtree(folder, ignore_errors=True)
            result = subprocess.run([*command, str(folder), *packages], capture_output=True, text=True)
            if result.returncode != 0:
                sys.exit(f"the installation failed:\n{result.stdout}{result.stderr}")
            receipt.write_text("\n".join(packages) + "\n")
    return folder
