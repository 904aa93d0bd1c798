"""A real Prometheus that runs with the shipped configuration."""

import contextlib
import json
import pathlib
import shutil
import subprocess
import time
import urllib.parse
import urllib.request

from ports import free_port

ROOT: pathlib.Path = pathlib.Path(__file__).resolve().parents[3]
SHIPPED: pathlib.Path = ROOT / "deploy/prometheus"
SHIPPED_INTERVAL_S: int = 15
PATIENCE_S: int = 90


class Prometheus:
    """Lives in `folder`, and scrapes every `interval_s`. With `certificates`, a cluster's tls.d, it uses TLS."""

    def __init__(self, folder: pathlib.Path, interval_s: int, certificates: pathlib.Path | None = None) -> None:
        shutil.copytree(SHIPPED, folder)
        self.folder: pathlib.Path = folder
        self.config: pathlib.Path = folder / ("prometheus-tls.yml" if certificates else "prometheus.yml")
        text = self.config.read_text()
        self.config.write_text(text.replace(f"_interval: {SHIPPED_INTERVAL_S}s", f"_interval: {interval_s}s"))
        if certificates:
            # Links, so that certificates which are replaced later count.
            for name in ("authority.pem", "prometheus.pem"):
                (folder / name).symlink_to(certificates / name)
        self.targets: list[dict] = []

    def __enter__(self) -> "Prometheus":
        self.address: str = f"127.0.0.1:{free_port()}"
        options = [f"--config.file={self.config}", f"--storage.tsdb.path={self.folder}/data"]
        with (self.folder / "log").open("w") as log:
            self.process = subprocess.Popen(
                ["prometheus", *options, f"--web.listen-address={self.address}"], stderr=log
            )
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()

    def scrape(self, targets: list[dict]) -> None:
        if targets != self.targets:
            self.targets = targets
            (self.folder / "targets.new").write_text(json.dumps(targets))
            (self.folder / "targets.new").replace(self.folder / "targets.json")

    def wait_for(self, expression: str) -> list[dict]:
        """Waits until the expression has a result, and returns it."""
        deadline = time.monotonic() + PATIENCE_S
        while time.monotonic() < deadline and self.process.poll() is None:
            with contextlib.suppress(OSError):
                if result := self.query(expression):
                    return result
            time.sleep(0.2)
        raise TimeoutError(f"Prometheus has no result for {expression}. Its log:\n{(self.folder / 'log').read_text()}")

    def wait_for_targets(self) -> None:
        self.wait_for(f"count(up == 1) == {len(self.targets)}")

    def query(self, expression: str) -> list[dict]:
        return ask(self.address, "query", query=expression)["result"]


def ask(address: str, call: str, **parameters: object) -> dict:
    """One call of Prometheus' HTTP API."""
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with direct.open(f"http://{address}/api/v1/{call}?{urllib.parse.urlencode(parameters)}", timeout=60) as answer:
        return json.load(answer)["data"]
