"""Commands of `gantry` that run beside a test."""

import contextlib
import pathlib
import subprocess
from collections.abc import Iterator
from clusters import BINARY, ROOT



@contextlib.contextmanager
def started(folder: pathlib.Path, environment: dict[str, str], *words: str) -> Iterator[subprocess.Popen[str]]:
    """Runs in `folder`, and appends its standard error to the file `log` there."""
    variables = environment | {"PYTHONPATH": str(ROOT / "Tests/Clients/functions"), "PYTHONDONTWRITEBYTECODE": "1"}
    with (
        open(folder / "log", "a") as log,
        subprocess.Popen(
            [BINARY, *words], cwd=folder, env=variables, stdout=subprocess.PIPE, stderr=log, text=True
        ) as process,
    ):
        try:
            yield process
        finally:
            process.terminate()
            print((folder / "log").read_text())
