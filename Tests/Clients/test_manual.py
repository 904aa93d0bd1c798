"""The commands of the starting page work, and every relative link in the repository's Markdown has a target."""

import collections
import json
import os
import pathlib
import re
import subprocess
import sys
import urllib.parse

from clusters import ROOT, gantry
from conftest import environment_of

FENCED = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.DOTALL | re.MULTILINE)


def test_the_commands_of_getting_started(tmp_path):
    blocks = collections.defaultdict(list)
    for language, text in FENCED.findall((ROOT / "docs/start/getting-started.md").read_text()):
        blocks[language].append(text)
    assert set(blocks) == {"sh", "python", "text"}, "this test would leave out a block"
    (program,), (orders,) = blocks["python"], blocks["text"]

    # The binary is built and the clients are installed already.
    first, script = "".join(block for block in blocks["sh"] if "pip install" not in block).split("\n", 1)
    topology = re.fullmatch(r"Cluster/up --topology (\S+)", first)[1]
    binary = pathlib.Path(os.environ.get("GANTRY_BINARY", ROOT / ".build/release/gantry")).resolve()
    (tmp_path / ".build/release").mkdir(parents=True)
    (tmp_path / ".build/release/gantry").symlink_to(binary)
    script = script.replace("--duration 60s", "--duration 1s")
    script = script.replace("cluster up", "cluster up --port 0")
    # A busy machine may miss the drill's time limits. Its other expectations are checked below.
    script = re.sub(r"(?m)^gantry drill .*", r"\g<0> || [ $? = 99 ]", script)

    data = tmp_path / ".gantry"
    try:
        up = gantry("cluster", "up", "--topology", topology, "--port", "0", "--data", str(data), "--detach", "--json")
        environment = environment_of(json.loads(up))
        environment["PATH"] = f"{pathlib.Path(sys.executable).parent}:{environment['PATH']}"
        endpoints = "http://127.0.0.1:8000", environment["AWS_ENDPOINT_URL"]
        (tmp_path / "orders.py").write_text(program.replace(*endpoints))
        command = ["bash", "-exc", script.replace(*endpoints)]
        done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=400)
        assert done.returncode == 0, done.stdout + done.stderr
        assert not data.exists()
    finally:
        if data.exists():
            gantry("cluster", "down", "--wipe", "--data", str(data))

    assert done.stdout.count(orders) == 2
    assert re.search(r"NOT HEALTHY: .*n1 is down", done.stdout)
    assert re.search(r"held +lost_acknowledged_writes", done.stdout)
    assert re.search(r"held +linearizable", done.stdout)
    assert done.stdout.count("--cost shows details") == 2 and "USD/million" not in done.stdout
    assert "leader-kill" in (tmp_path / "drill.html").read_text()


def pages(root):
    for folder, folders, files in os.walk(root):
        folders[:] = [name for name in folders if name == ".github" or not name.startswith(".")]
        yield from (pathlib.Path(folder, name) for name in files if name.endswith(".md"))


def anchors(page):
    """The names that GitHub gives to the headings of a page."""
    seen = collections.Counter()
    for heading in re.findall(r"(?m)^#+ +(.*\S)", FENCED.sub("", page.read_text())):
        name = re.sub(r"\]\(.*?\)|[^\w -]", "", heading.lower()).replace(" ", "-")
        yield f"{name}-{seen[name]}" if seen[name] else name
        seen[name] += 1


def broken_links(root):
    for page in pages(root):
        prose = re.sub(r"`[^`\n]*`", "", FENCED.sub("", page.read_text()))
        for link in re.findall(r"\]\(([^)\s]+)", prose):
            url = urllib.parse.urlsplit(link)
            if url.scheme:
                continue
            target = page.parent / urllib.parse.unquote(url.path) if url.path else page
            if not target.exists() or (url.fragment and target.suffix == ".md" and url.fragment not in anchors(target)):
                yield f"{page.relative_to(root)}: {link}"


def test_all_relative_links_have_a_target():
    broken = sorted(broken_links(ROOT))
    assert not broken, "\n".join(broken)


def test_broken_links_are_noticed(tmp_path):
    (tmp_path / "a.md").write_text("# It's `so`\n```sh\n# comment\n```\n[1](#its-so) [2](a.md#comment) [3](b.md) `[4](c)`")
    assert list(broken_links(tmp_path)) == ["a.md: a.md#comment", "a.md: b.md"]


def test_pip_installs_into_a_virtual_environment() -> None:
    """Debian's pip refuses anything else."""
    commands = {}
    for page in [ROOT / "README.md", *pages(ROOT / "docs")]:
        text = page.read_text()
        assert "pip install" not in FENCED.sub("", text), page
        commands |= {block: page for _, block in FENCED.findall(text) if "pip install" in block}
    assert ROOT / "README.md" in commands.values()
    assert [page for block, page in commands.items() if not re.search(r"-m venv .*/bin/activate.*\npip install", block)] == []
