"""TLS with real processes. They run in a network namespace of their own, so a capture sees only their traffic."""

import json
import os
import re
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import boto3
import pytest
from botocore.config import Config
from clusters import BINARY, ROOT, gantry, running_cluster
from privileges import need, network_namespace, run_in_user_namespace
from waiting import until

MEMBER: str = "member.gantry.internal"
ETH_P_IP: int = 0x0800
SO_RCVBUFFORCE: int = 33
OUTSIDE: str = "192.0.2.1"
SMALL: str = """
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1, port: 0, loops: 1}]}
"""
EUROPE: str = """
  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: e1}], coordinators: [{name: c2, port: 0, loops: 1}]}
"""
MIRROR: str = """
tables:
  - TableName: notes
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
postgres: {name: postgres, standby: standby}
sink: {name: sink, table: notes}
"""
THREE_NODES: str = SMALL.replace("1, nodes: [", "3, nodes: [{name: n2}, {name: n3}, ")
WHOLE: str = THREE_NODES + EUROPE + MIRROR + "nodeSettings: {electionMinMs: 1000, electionMaxMs: 2000}\n"
TLS: str = "tls: required\n"


def run(*command: object, **variables: str) -> subprocess.CompletedProcess[str]:
    kept: dict[str, str] = {name: value for name, value in os.environ.items() if not re.search("(?i)^aws_|proxy", name)}
    return subprocess.run(list(map(str, command)), capture_output=True, text=True, timeout=180, env=kept | variables)


def dial(address: str) -> socket.socket:
    host, port = address.split(":")
    return socket.create_connection((host, int(port)), timeout=60)


class Cluster:
    def __init__(self, data: Path, report: str) -> None:
        self.data: Path = data
        self.report: str = report
        self.bundle: str = self.file("authority")
        self.regions: list[dict[str, Any]] = json.loads((data / "cluster.json").read_text())["regions"]
        self.first: dict[str, Any] = self.regions[0]
        self.endpoint: str = self.first["endpoint"]

    def file(self, name: str) -> str:
        return f"{self.data}/tls.d/{name}.pem"

    def do(self, words: str) -> str:
        return gantry(*words.split(), "--data", str(self.data))

    def client(self, region: str = "us-east-1", bundle: str | None = None) -> Any:
        config: Config = Config(retries={"total_max_attempts": 1}, proxies={})
        return boto3.Session("local", "local", region_name=region).client(
            "dynamodb", endpoint_url=self.endpoint, verify=bundle or self.bundle, config=config
        )

    def curl(self, url: str, *options: str) -> str:
        return run("curl", "-s", "--cacert", self.bundle, *options, url).stdout

    def metrics(self, process: dict[str, Any]) -> dict[str, float]:
        page: str = self.curl(f"https://{process['admin']}/metrics", "--cert", self.file("operator"))
        return {name: float(value) for name, value in re.findall(r"^gantry_tls_(\S+) (\S+)", page, re.MULTILINE)}

    def answers(self, address: str, certificate: str | None) -> bool:
        """Whether the port answers the opening of HTTP/2 from a caller that asks for a member."""
        context: ssl.SSLContext = ssl.create_default_context(cafile=self.bundle)
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        if certificate:
            context.load_cert_chain(certificate)
        with context.wrap_socket(dial(address), server_hostname=MEMBER) as link:
            with suppress(ssl.SSLError, ConnectionError):
                link.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0")
                return bool(link.recv(9))
        return False

    def sql(self, query: str, server: str = "postgres", options: str = "") -> subprocess.CompletedProcess[str]:
        url: str = re.sub("@[^/]*", "@" + self.first[server]["address"], self.first["sink"]["postgres"], count=1)
        return run("psql", "-XAtc", query, url + options)


@contextmanager
def started(folder: Path, topology: str) -> Iterator[Cluster]:
    with running_cluster(folder, topology, as_text=True) as cluster:
        yield Cluster(cluster.data, cluster.printed)
    assert not (cluster.data / "tls.d").exists()


@pytest.fixture(scope="module", autouse=True)
def is_isolated() -> Iterator[bool]:
    with network_namespace() as is_made:
        if is_made:
            subprocess.run(["ip", "address", "add", OUTSIDE, "dev", "lo"], check=True)
        yield is_made


@pytest.fixture(scope="module")
def secure(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with started(tmp_path_factory.mktemp("tls"), WHOLE + TLS) as cluster:
        yield cluster


@pytest.fixture(scope="module")
def silent(secure: Cluster) -> Iterator[socket.socket]:
    """A caller that stops within its handshake. The first test opens it, so that the last need not wait."""
    with dial(secure.first["coordinators"][0]["address"]) as link:
        link.sendall(b"\x16\x03\x01")
        yield link


@pytest.fixture
def foreign(tmp_path: Path) -> Path:
    for words in ["init", f"issue n1 --host {OUTSIDE}", "issue web --edge --days 10"]:
        gantry("certificates", *words.split(), f"--dir={tmp_path}/other")
    return tmp_path / "other"


@pytest.mark.usefixtures("silent")
def test_up_makes_private_keys_and_names_the_bundle(secure: Cluster) -> None:
    assert f"AWS_CA_BUNDLE={secure.bundle}" in secure.report
    assert all(line.startswith("The operator's page") for line in secure.report.splitlines() if "http://" in line)
    assert "PRIVATE" not in Path(secure.bundle).read_text()
    assert {file.stat().st_mode & 0o777 for file in (secure.data / "tls.d").iterdir()} == {0o600}


def test_clients_speak_both_versions_of_http(secure: Cluster) -> None:
    item: dict[str, Any] = {"id": {"S": "long"}, "text": {"S": "x" * 300_000}}
    secure.client().put_item(TableName="notes", Item=item)
    call: list[str] = [
        "-H",
        "X-Amz-Target: DynamoDB_20120810.GetItem",
        "-H",
        "Content-Type: application/x-amz-json-1.0",
    ]
    call += ["-d", json.dumps({"TableName": "notes", "Key": {"id": item["id"]}, "ConsistentRead": True})]
    for version, tls in [("1.1", "1.2"), ("2", "1.3")]:
        answer: str = secure.curl(
            secure.endpoint, *call, f"--http{version}", "--tls-max", tls, "-w", " %{http_version}"
        )
        body, spoken = answer.rsplit(" ", 1)
        assert (json.loads(body), spoken) == ({"Item": item}, version)
    assert "begin the URL with https://" in secure.curl(secure.endpoint.replace("https", "http"))


def test_the_server_ends_a_connection_with_a_last_record(secure: Cluster) -> None:
    context: ssl.SSLContext = ssl.create_default_context(cafile=secure.bundle)
    plain: socket.socket = dial(secure.first["coordinators"][0]["address"])
    with context.wrap_socket(plain, server_hostname="localhost", suppress_ragged_eofs=False) as link:
        link.sendall(b"GET https://localhost/ HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n")
        assert link.makefile("rb").read().startswith(b"HTTP/1.1 200")


def test_only_members_are_peers_and_monitors_only_read(secure: Cluster, foreign: Path) -> None:
    secure.do("certificates issue watcher --monitor")
    node, coordinator = secure.first["nodes"][0], secure.first["coordinators"][0]
    admins: list[str] = [node["admin"], coordinator["admin"], secure.first["sink"]["admin"]]
    for address in [node["address"], coordinator["address"], *admins]:
        assert secure.answers(address, secure.file("operator"))
        assert secure.answers(address, secure.file("watcher")) == (address in admins)
        for certificate in [None, f"{foreign}/n1.pem", secure.file("postgres")]:
            assert not secure.answers(address, certificate), (address, certificate)
    assert "may only read" in secure.curl(
        f"https://{node['admin']}/checksum", "-d", "", "--cert", secure.file("watcher")
    )
    assert secure.metrics(node)["handshake_failures_total"] >= 7
    assert "sslmode=verify-full" in secure.first["sink"]["postgres"]
    assert "pg_hba.conf" in secure.sql("select 1", options="&sslmode=disable").stderr


def capture_markers(cluster: Cluster) -> tuple[set[str], set[str], set[str]]:
    """Writes an item through the other region. Returns the processes with traffic, with its key, and with its value."""
    key, value = "MARKER-OF-A-KEY", "MARKER-OF-A-VALUE"
    america, europe = cluster.client(), cluster.client("eu-west-1")
    america.update_table(TableName="notes", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
    until(
        lambda: (
            {each["ReplicaStatus"] for each in america.describe_table(TableName="notes")["Table"]["Replicas"]}
            == {"ACTIVE"}
        )
    )
    packets: list[bytes] = []
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_IP)) as tap:
        tap.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 256 << 20)
        europe.put_item(TableName="notes", Item={"id": {"S": key}, "text": {"S": value}})
        until(
            lambda: (
                value in cluster.sql(f"select i from gantry_mirror i where i::text like '%{key}%'", "standby").stdout
            )
        )
        with suppress(BlockingIOError):
            while True:
                packets.append(tap.recv(1 << 17, socket.MSG_DONTWAIT))
    processes: list[Any] = [each for region in cluster.regions for each in region["nodes"] + region["coordinators"]]
    processes += [cluster.first["postgres"], cluster.first["standby"]]

    def carrying(text: str) -> set[str]:
        ports: set[int] = {
            int.from_bytes(each[at : at + 2], "big") for each in packets if text.encode() in each for at in (20, 22)
        }
        return {each["name"] for each in processes if int(each["address"].split(":")[1]) in ports}

    return carrying(""), carrying(key), carrying(value)


def test_markers_cross_the_network_only_without_tls(secure: Cluster, tmp_path: Path, is_isolated: bool) -> None:
    # In a user namespace, the buffer of the capture would be too small for every packet.
    need("to capture packets in a network namespace", is_isolated)
    everybody: set[str] = {"n1", "n2", "n3", "e1", "c1", "c2", "postgres", "standby"}
    assert capture_markers(secure) == (everybody, set(), set())
    with started(tmp_path, WHOLE) as plain:
        assert capture_markers(plain) == (everybody, everybody, everybody)


def test_bad_files_leave_the_old_ones_in_use(secure: Cluster, foreign: Path) -> None:
    file: Path = Path(secure.file("c1"))
    good, other = file.read_text(), (foreign / "n1.pem").read_text()
    certificate: str = good[: good.index("-----BEGIN PRIVATE")]
    for text in ["", good[:200], certificate, other, certificate + other[other.index("-----BEGIN PRIVATE") :], good]:
        file.write_text(text)
        assert secure.metrics(secure.first["coordinators"][0])["files_refused"] == (text != good)
        assert "TableNames" in secure.client("eu-west-1").list_tables()
    assert "the old ones stay in use" in (secure.data / "c1/log").read_text()


def test_certificates_and_authority_are_replaced_under_load(secure: Cluster, tmp_path: Path) -> None:
    (tmp_path / "old.pem").write_text(Path(secure.file("operator")).read_text())
    stop: threading.Event = threading.Event()
    calls: threading.Semaphore = threading.Semaphore(0)

    def write() -> None:
        kept, renewed = secure.client(), secure.client()
        while not stop.wait(0.02):
            for client in (kept, renewed):
                client.put_item(TableName="notes", Item={"id": {"S": "load"}})
            renewed.close()
            calls.release()

    with ThreadPoolExecutor() as pool:
        load: Future[None] = pool.submit(write)
        try:
            for step in ["", "--authority add", "--authority use --days 100", "--authority retire"]:
                secure.do(f"certificates rotate {step}")
                calls = threading.Semaphore(0)
                assert all(calls.acquire(timeout=30) for _ in range(5))
        finally:
            stop.set()
            load.result()
    for process in secure.first["nodes"] + secure.first["coordinators"]:
        expiry: float = secure.metrics(process)['expiry_timestamp_seconds{certificate="member"}']
        assert round((expiry - time.time()) / 86_400) == 100
        assert not secure.answers(process["address"], f"{tmp_path}/old.pem")
    until(lambda: secure.sql("select 1").stdout == secure.sql("select 1", "standby").stdout == "1\n")


def test_cluster_commands_need_no_variables(secure: Cluster) -> None:
    Path(secure.file("operator")).unlink()
    assert "operator.pem" in run(BINARY, "cluster", "status", "--data", secure.data).stderr
    secure.do("certificates issue operator")
    for words in ["kill n2", "start n2", "partition n1 n2,n3", "heal", "replace n3", "status --checksums"]:
        secure.do(f"cluster {words}")
    assert not Path(secure.file("n3")).exists()
    secure.do("cluster errors add ThrottlingException --operation ListTables --calls 1")
    europe: Any = secure.client("eu-west-1")
    with pytest.raises(europe.exceptions.ClientError, match="ThrottlingException"):
        europe.list_tables()


def test_commands_with_an_endpoint_honour_the_bundle(secure: Cluster) -> None:
    commands: list[list[str]] = [
        [
            "load",
            "--workload=ycsb-a",
            "--set=records=5",
            "--clients=2",
            "--rate=20",
            "--operations=10",
            "--assert=errors==0",
        ],
        ["explain", "SELECT * FROM notes"],
        ["sink", "verify", "--table=notes", "--postgres", secure.first["sink"]["postgres"]],
    ]
    dummy: dict[str, str] = {"AWS_ACCESS_KEY_ID": "local", "AWS_SECRET_ACCESS_KEY": "local"}
    for words in commands:
        done = run(BINARY, *words, "--endpoint", secure.endpoint, AWS_CA_BUNDLE=secure.bundle, **dummy)
        assert done.returncode == 0, done.stdout + done.stderr
    for words in commands[:2]:
        assert "AWS_CA_BUNDLE" in run(BINARY, *words, "--endpoint", secure.endpoint, **dummy).stderr


@pytest.mark.long
def test_a_drill_runs_an_application(secure: Cluster, tmp_path: Path) -> None:
    (tmp_path / "drill.yaml").write_text(
        "title: TLS\ntimeline: [{at: 0s, fault: errors, rule: {operation: PutItem, calls: 1}, duration: 6s}]\n"
    )
    program: str = "import boto3; boto3.client('dynamodb').put_item(TableName='notes', Item={'id': {'S': 'drilled'}})"
    done = run(BINARY, "drill", tmp_path / "drill.yaml", "--data", secure.data, "--", sys.executable, "-c", program)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "Item" in secure.client().get_item(TableName="notes", Key={"id": {"S": "drilled"}}, ConsistentRead=True)


def test_the_api_shows_the_users_certificate(foreign: Path, tmp_path: Path) -> None:
    with started(tmp_path, f"{SMALL}{EUROPE}{TLS}apiCertificate: {{certificate: {foreign}/web.pem}}") as cluster:
        assert cluster.curl(cluster.endpoint) == ""
        for step in ["add", "use", "retire"]:
            gantry("certificates", "rotate", "--authority", step, f"--dir={foreign}")
            assert cluster.client("eu-west-1", f"{foreign}/authority.pem").list_tables()["TableNames"] == []


def test_listening_beyond_loopback_needs_tls_and_authentication(tmp_path, is_isolated, request):
    if not is_isolated:
        return run_in_user_namespace(request.node, tmp_path)
    topology: str = SMALL.replace("loops: 1", f"loops: 1, allowedHosts: [{OUTSIDE}]") + TLS + "authentication: required"
    with started(tmp_path, topology) as cluster:
        for role, name, needs in [("node", "n1", ["tls"]), ("coordinator", "c1", ["tls", "authentication"])]:
            file: Path = cluster.data / name / "settings.yaml"
            cluster.do(f"cluster stop {name}")
            for key, setting in [(key, setting) for key in ["listen", "admin"] for setting in needs]:
                text: str = file.read_text().replace(f'{key}: "127.0.0.1', f'{key}: "0.0.0.0')
                (tmp_path / "open.yaml").write_text(re.sub(f"(?m)^{setting}:.*", "", text))
                assert f"set {setting}" in run(BINARY, role, "--config", tmp_path / "open.yaml").stderr
            file.write_text(re.sub('(listen|admin): "127.0.0.1', r'\1: "0.0.0.0', file.read_text()))
            cluster.do(f"cluster start {name}")
            for key in ["address", "admin"]:
                address: str = cluster.first[role + "s"][0][key].replace("127.0.0.1", OUTSIDE)
                assert cluster.answers(address, cluster.file("operator")) and not cluster.answers(address, None)
        call: list[str] = ["-H", "X-Amz-Target: DynamoDB_20120810.ListTables", "-d", "{}"]
        assert "MissingAuthenticationToken" in cluster.curl(cluster.endpoint.replace("127.0.0.1", OUTSIDE), *call)


def test_gateway_and_board_of_a_topology_speak_tls(tmp_path: Path) -> None:
    department: str = (ROOT / "Cluster/topologies/department.yaml").read_text()
    tables: str = re.findall(r"(?ms)^tables:.*?(?=^\S)", department)[0]
    processes: str = "".join(f"{name}: {{table: ris-patient-tracking, port: 0}}\n" for name in ["gateway", "board"])
    with started(tmp_path, SMALL + tables + processes + "day: {name: day}\n" + TLS) as cluster:
        assert "<html" in cluster.curl(f"https://{cluster.first['board']['address']}/")
        assert "only TLS" in cluster.curl(f"http://{cluster.first['gateway']['address']}/")
        client: Any = cluster.client()
        until(lambda: client.scan(TableName="ris-patient-tracking", Limit=1)["Items"])


def test_mistakes_change_no_certificate(foreign: Path) -> None:
    before: dict[Path, bytes] = {file: file.read_bytes() for file in foreign.iterdir()}
    statuses: dict[int, list[str]] = {
        0: ["init", "list --valid-for 5"],
        1: ["issue n1", "rotate --authority use", "rotate --authority retire"],
        2: [
            "issue authority",
            "issue ../x",
            "issue x --host a,DNS:b",
            f"issue x --edge --host {MEMBER}",
            "rotate --days 0",
        ],
        99: ["list --valid-for 30"],
    }
    for status, commands in statuses.items():
        for words in commands:
            assert run(BINARY, "certificates", *words.split(), "--dir", foreign).returncode == status, words
    assert {file: file.read_bytes() for file in foreign.iterdir()} == before


def test_an_unfinished_handshake_is_closed(silent: socket.socket) -> None:
    assert silent.recv(1) == b""
