"""The operator's page in Chromium, and what its server refuses."""

import contextlib
import http.client
import json
import os
import pathlib
import shutil
import signal
import subprocess
import urllib.parse
from collections.abc import Iterator
from typing import Any

import boto3
import pytest
from backed_up import active
from background import started
from browser import ENTER, Window, chromium
from clusters import BINARY, gantry
from conftest import running
from emulation import create
from privileges import NOBODY, can_run, need
from waiting import eventually

SECRET_KEY: str = "PATIENT#Lovelace"


def ask(url: str, method: str, path: str, body: Any = None, **headers: str) -> tuple[int, str]:
    with contextlib.closing(http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=60)) as connection:
        connection.request(method, path, json.dumps(body), headers)
        response = connection.getresponse()
        return response.status, response.read().decode()


def folder_of(cluster: dict[str, Any]) -> str:
    return str(pathlib.Path(cluster["regions"][0]["nodes"][0]["dataDir"]).parents[1])


def command(cluster: dict[str, Any], *words: str) -> str:
    return gantry("cluster", *words, "--data", folder_of(cluster))


def admin_ports(cluster: dict[str, Any], kind: str) -> list[str]:
    return [f"{process['name']}={process['admin']}" for process in cluster["regions"][0][kind]]


def refused(*words: str) -> str:
    done = subprocess.run([BINARY, "cluster", *words], capture_output=True, text=True, timeout=120)
    assert done.returncode in (1, 2), done.stdout
    return done.stderr


def press(window: Window, label: str) -> None:
    """By the keyboard."""
    selector = f"button[aria-label^='{label}']"
    eventually(lambda: len(window.texts(selector)), 1)
    window.run("document.querySelector(arguments[0]).focus()", selector)
    window.press(ENTER)
    eventually(lambda: "".join(window.texts("#outcome")).startswith("Done"))


def tells(window: Window, selector: str, words: str) -> None:
    eventually(lambda: any(words in text for text in window.texts(selector)) or window.texts(selector))


@pytest.fixture(scope="module")
def own(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, Any]]:
    yield from running("bare", tmp_path_factory)


@pytest.fixture(scope="module")
def window() -> Iterator[Window]:
    with chromium() as opened:
        yield opened


@pytest.mark.long
def test_the_page_tells_what_a_button_broke_and_how_to_repair_it(own: dict[str, Any], window: Window) -> None:
    assert f"The operator's page: {own['page']}\n" in command(own, "status")
    window.open(own["page"])
    window.expect("#verdict", "The cluster is healthy.")
    tells(window, "#figures", "1 more node failure")

    press(window, "Kill n1")
    window.expect("#verdict", "NOT HEALTHY: n1 is down.")
    assert command(own, "status").startswith("NOT HEALTHY: n1 is down.\n")
    tells(window, "#figures", "0 more node failures")
    tells(window, "#figures", "0 suspect, 1 dead")
    tells(window, "#findings code", f"gantry cluster start n1 --data {folder_of(own)}")
    tells(window, "#events", "n1 was killed")

    press(window, "Pause n2")
    tells(window, "#findings", "have no majority")
    tells(window, "#findings", "gantry cluster salvage")
    eventually(lambda: "gantry cluster salvage" in command(own, "status"))
    window.expect("#clients", "All writes and consistent reads fail.")
    press(window, "Resume n2")
    both = "button[title='Start n1'], button[title='Kill n3']"
    window.run("document.querySelectorAll(arguments[0]).forEach((button) => button.click())", both)
    tells(window, "#outcome", "Done: n1 is up")
    tells(window, "#outcome", "Not sent, because one command runs at a time: Kill n3")
    press(window, "Slow disk of n3")
    tells(window, "#findings", "The disk of n3 is slow")
    press(window, "Cut n2 off")
    tells(window, "#findings", "cuts n2 off from n1, n3, c1")
    press(window, "Heal")
    window.expect("#verdict", "The cluster is healthy.")
    assert window.errors() == []


def test_only_its_own_page_may_read_or_change(own: dict[str, Any]) -> None:
    url = own["page"]
    for path in ("/act", "/state"):
        assert ask(url, "GET", f"{path}?kill=n1", ["kill", "n1"], Origin=url)[0] == 404
        assert ask(url, "POST", path, ["kill", "n1"])[0] == 403
        for origin in ("null", "http://other.example", "http://127.0.0.1:1"):
            assert ask(url, "POST", path, ["kill", "n1"], Origin=origin)[0] == 403
        assert ask(url, "POST", path, ["kill", "n1"], Origin="http://other.example", Host="other.example")[0] >= 400
    for body in (["down"], ["kill", "nobody"], ["kill"], {}, None):
        assert ask(url, "POST", "/act", body, Origin=url)[0] == 400
    assert {process["state"] for process in json.loads(command(own, "status", "--json"))["processes"]} == {"up"}
    assert "loopback" in refused("page", "--listen", "0.0.0.0:8090", "--data", folder_of(own))


def test_another_user_of_the_machine_is_refused(own: dict[str, Any]) -> None:
    need("to act as another user", os.geteuid() != 65534 and can_run(*NOBODY))
    words = ["curl", "-s", "--noproxy", "*", "-H", f"Origin: {own['page']}", "-d", '["heal"]', f"{own['page']}/act"]
    assert "Only the user" in subprocess.run(NOBODY + words, capture_output=True, text=True, timeout=60).stdout


def test_a_hot_key_is_counted_on_the_page_and_named_only_by_the_command(own: dict[str, Any], window: Window) -> None:
    client = boto3.session.Session("local", "local", region_name="us-east-1").client(
        "dynamodb", endpoint_url=own["regions"][0]["endpoint"]
    )
    client.create_table(
        TableName="visits",
        BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in ("PK", "SK")],
        KeySchema=[{"AttributeName": "PK", "KeyType": "HASH"}, {"AttributeName": "SK", "KeyType": "RANGE"}],
    )
    window.open(own["page"])
    keys = [{"PK": {"S": SECRET_KEY}, "SK": {"S": str(sort)}} for sort in range(100)]
    seen: dict[str, Any] = {}

    def is_seen_everywhere() -> bool:
        client.batch_get_item(RequestItems={"visits": {"Keys": keys, "ConsistentRead": True}})
        if "visits" in "".join(window.texts("#keys")):
            seen["state"] = ask(own["page"], "POST", "/state", Origin=own["page"])[1]
            seen["keys"] = json.loads(command(own, "status", "--hot-keys", "--json"))["hotKeys"]
        return bool(seen.get("keys")) and '"percentOfShard"' in seen["state"]

    eventually(is_seen_everywhere)
    # Two nodes name the key if its shard got another leader meanwhile.
    assert all((key["table"], key["key"]) == ("visits", {"PK": {"S": SECRET_KEY}}) for key in seen["keys"])
    place = json.loads(command(own, "status", "--table", "visits", "--key", SECRET_KEY, "--json"))["places"][0]
    assert place["shard"] == seen["keys"][0]["shard"]
    # The state holds all that a monitor can read of each process.
    assert "Lovelace" not in seen["state"] and place["hash"] not in seen["state"]


def test_an_archive_that_cannot_be_written_is_told(own: dict[str, Any], window: Window) -> None:
    client = boto3.session.Session("local", "local", region_name="us-east-1").client(
        "dynamodb", endpoint_url=own["regions"][0]["endpoint"]
    )
    table = active(client, create(client))["TableName"]
    obstacle = pathlib.Path(folder_of(own)) / "archive.d" / "us-east-1"
    shutil.rmtree(obstacle, ignore_errors=True)
    obstacle.parent.mkdir(exist_ok=True)
    obstacle.touch()
    window.open(own["page"])
    client.create_backup(TableName=table, BackupName="waiting")
    tells(window, "#findings", "The archive cannot be written")
    assert "cannot write to the archive" in gantry("cluster", "status", "--data", folder_of(own))
    obstacle.unlink()
    eventually(lambda: "archive" in "".join(window.texts("#findings")), False)


@pytest.fixture(scope="module")
def secure(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, Any]]:
    yield from running("secure", tmp_path_factory)


def test_a_protected_cluster_has_fault_buttons_only_on_request(secure, tmp_path, window):
    for words in (["kill", "n1"], ["pause", "n1"], ["slow-disk", "n1"], ["partition", "n1", "n2"], ["delay", "n1", "n2"]):
        assert ask(secure["page"], "POST", "/act", words, Origin=secure["page"])[0] == 403
    words = ["cluster", "page", "--json", "--fault-buttons", "--data", folder_of(secure)]
    with started(tmp_path, dict(os.environ), *words) as server:
        window.open(json.loads(server.stdout.readline())["url"])
        press(window, "Kill n1")
    window.open(secure["page"])
    window.expect("button[data-orders]", "Start", "Heal links, disks and clocks")
    tells(window, "#certificates", "364 days")
    tells(window, "#backups", "ris-patient-tracking")
    press(window, "Start n1")
    window.expect("#verdict", "The cluster is healthy.")


@pytest.mark.long
def test_a_monitor_watches_other_hosts_without_buttons_or_keys(secure, tmp_path, window):
    cluster, data = secure, folder_of(secure)
    gantry("certificates", "issue", "watcher", "--monitor", "--data", data)
    tls = ["--certificate", f"{data}/tls.d/watcher.pem", "--authority", f"{data}/tls.d/authority.pem"]
    nodes = admin_ports(cluster, "nodes")
    assert "may only read" in refused("status", "--hot-keys", "--node", *nodes, *tls)
    status = gantry("cluster", "status", "--node", *nodes[:2], *tls)
    assert status.startswith("NOT HEALTHY: n3 does not answer") and "region default" not in status
    assert "is that of n1" in refused("status", "--node", nodes[0].replace("n1=", "n2="), *tls)

    words = ["cluster", "page", "--json", "--node", *nodes, "--coordinator", *admin_ports(cluster, "coordinators")]
    with started(tmp_path, dict(os.environ), *words, *tls) as server:
        assert server.stdout
        url = json.loads(server.stdout.readline())["url"]
        window.open(url)
        window.expect("#verdict", "The cluster is healthy.")
        assert window.texts("button[data-orders]") == []
        assert ask(url, "POST", "/act", ["kill", "n1"], Origin=url)[0] == 403
        command(cluster, "kill", "n2")
        window.expect("#verdict", "NOT HEALTHY: n2 does not answer.")
        command(cluster, "start", "n2")
        window.expect("#verdict", "The cluster is healthy.")
        # A server that hangs must not leave its last verdict on the screen.
        server.send_signal(signal.SIGSTOP)
        try:
            window.expect("#verdict", "The state of the cluster is unknown.")
            assert window.texts("#figures, #processes") == [] and "Healthy" not in window.run("return document.title")
        finally:
            server.send_signal(signal.SIGCONT)
        window.expect("#verdict", "The cluster is healthy.")
    window.expect("#verdict", "The state of the cluster is unknown.")
    assert window.errors() == []


def test_names_stay_text(own: dict[str, Any], window: Window, tmp_path: pathlib.Path) -> None:
    name = "<img><b>&amp;"
    address = own["regions"][0]["coordinators"][0]["admin"]
    words = ["--node", *admin_ports(own, "nodes"), "--coordinator", f"{name}={address}"]
    with started(tmp_path, dict(os.environ), "cluster", "page", "--json", *words) as server:
        assert server.stdout
        window.open(json.loads(server.stdout.readline())["url"])
        tells(window, "#processes", name)
        assert window.run("return document.images.length") == 0 and window.errors() == []
