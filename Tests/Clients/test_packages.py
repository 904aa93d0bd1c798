"""What the Debian packages and the Kubernetes manifests hold, and the commands that they rely on.

deploy/check-deb and deploy/check-image run the packages themselves.
"""

import contextlib
import json
import os
import pathlib
import re
import shlex
import shutil
import socket
import ssl
import subprocess
import sys
import urllib.error
import urllib.request

import kubernetes_validate
import pytest
import yaml
from clusters import BINARY, ROOT, gantry, running_cluster
from privileges import can_run, need
from stand_ins import serving
from test_manual import broken_links
from waiting import until

RADIOLOGY = ["documents", "filing", "imaging", "fhir"]
PREPARE = [ROOT / "deploy/kubernetes/prepare", "--binary", BINARY, "--image", "example/gantry:1"]


def run(*words, **options):
    return subprocess.run([str(word) for word in words], capture_output=True, text=True, timeout=300, **options)


def succeed(*words, **options):
    done = run(*words, **options)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def unpacked(kind, folder):
    if "libswift" in succeed("ldd", BINARY):
        pytest.skip("only a release binary can be packed")
    quick = os.environ | {"DPKG_DEB_COMPRESSOR_TYPE": "none"}
    built = succeed(ROOT / "deploy/build", kind, "--out", folder, "--binary", BINARY, "--json", env=quick)
    succeed("dpkg-deb", "--raw-extract", json.loads(built)[kind], folder / "root")
    return folder / "root"


@pytest.fixture(scope="module")
def package(tmp_path_factory):
    return unpacked("deb", tmp_path_factory.mktemp("deb"))


@pytest.fixture(scope="module")
def radiology_package(tmp_path_factory):
    return unpacked("radiology-deb", tmp_path_factory.mktemp("deb"))


def test_a_build_on_debian_12_needs_only_glibc_2_34():
    if "libswift" in succeed("ldd", BINARY):
        pytest.skip("only a release binary can be packed")
    needed = {int(minor) for minor in re.findall(r"GLIBC_2\.(\d+)", succeed("objdump", "-p", BINARY))}
    # Debian 12 has 2.36. A build on a later system needs later versions anyway.
    assert 34 in needed and not needed & {35, 36}


def test_the_radiology_package_fits_the_first(package, radiology_package):
    version = re.search(r"(?m)^Version: (.*)", (radiology_package / "DEBIAN/control").read_text())[1]
    depends = rf"Depends: gantry \(= {re.escape(version)}\).*tesseract-ocr.*libdcmtk.*libhpdf.*libopenjph"
    assert re.search(depends, (radiology_package / "DEBIAN/control").read_text())
    files = {path.relative_to(radiology_package) for path in radiology_package.glob("[a-z]*/**/*") if path.is_file()}
    assert {"gantry-radiology", "gantry-dicom"} == {file.name for file in files if file.parent.name == "bin"}
    assert not [file for file in files if (package / file).exists()]
    notices = succeed("zcat", radiology_package / "usr/share/doc/gantry-radiology/third-party.gz")
    assert re.search("LOINC.*CC0.*==== hummingbird/", notices, re.S)


def test_the_package_names_its_libraries_and_owns_no_data(package):
    control = (package / "DEBIAN/control").read_text()
    assert re.search(r"^Depends: .*libnghttp2-14.*libsqlite3-0", control, re.M)
    assert f"Version: {succeed(package / 'usr/bin/gantry', '--version').strip()}+" in control
    settings = {f"/{path.relative_to(package)}" for path in (package / "etc").rglob("*") if path.is_file()}
    assert set((package / "DEBIAN/conffiles").read_text().split()) == settings
    assert not (package / "var").exists()
    assert "==== swift-nio-ssl/" in succeed("zcat", package / "usr/share/doc/gantry/third-party.gz")
    assert os.access(package / "usr/share/gantry/kubernetes/prepare", os.X_OK)


def test_the_package_has_the_pages_that_its_files_name(package):
    for file, pattern in [
        ("lib/systemd/system/gantry-node.service", r"/doc/gantry/(\S+\.md)"),
        ("DEBIAN/postinst", r"/doc/gantry/(\S+\.md)"),
        ("usr/share/gantry/prometheus/alerts.yml", r"runbook: docs/(\S+\.md)"),
        ("usr/share/doc/gantry/CHANGELOG.md", r"\]\((\S+\.md)"),
    ]:
        pages = re.findall(pattern, (package / file).read_text())
        assert pages and all((package / "usr/share/doc/gantry" / page).is_file() for page in pages), file


def test_the_packaged_manual_has_no_dead_links(package: pathlib.Path) -> None:
    manual = package / "usr/share/doc/gantry"
    assert list(broken_links(manual)) == []
    assert "(`.github/CONTRIBUTING.md` in the repository)" in (manual / "start/getting-started.md").read_text()


def test_a_binary_is_packed_on_a_machine_without_swift(tmp_path: pathlib.Path) -> None:
    if "libswift" in succeed("ldd", BINARY):
        pytest.skip("only a release binary can be packed")
    clone, programs = tmp_path / "clone", tmp_path / "bin"
    for folder in ["Cluster", "deploy", "docs"]:
        shutil.copytree(ROOT / folder, clone / folder)
    for file in [ROOT / "Package.swift", ROOT / "CHANGELOG.md", BINARY]:
        shutil.copy(file, clone)
    programs.mkdir()
    # git clone -q --depth 1 --branch VERSION URL FOLDER
    git = '[ "$1" = clone ] && mkdir -p "$8" && echo "$7 $6" >"$8/LICENSE"'
    for name, script in {"swift": "exit 127", "git": git}.items():
        (programs / name).write_text(f"#!/bin/sh\n{script}\n")
        (programs / name).chmod(0o755)
    variables = {"PATH": f"{programs}:/usr/bin:/bin", "DPKG_DEB_COMPRESSOR_TYPE": "none"}
    built = succeed(clone / "deploy/build", "deb", "--out", tmp_path, "--binary", clone / os.path.basename(BINARY), env=variables)
    succeed("dpkg-deb", "--extract", built.strip(), tmp_path / "root")
    notices = succeed("zcat", tmp_path / "root/usr/share/doc/gantry/third-party.gz")
    assert re.search(r"github.com/apple/swift-nio \d+\.\d+", notices) and "Runtime Library Exception" in notices


def test_the_licences_cover_the_code_of_others_in_foundation(tmp_path):
    script = 'source deploy/builders/licenses.sh; binary=$0; copy_licenses "$1"'
    succeed("bash", "-ec", script, BINARY, tmp_path, cwd=ROOT)
    notices = (tmp_path / "swift/NOTICE.txt").read_text()
    assert re.search("Fett.*Lemire.*binary form.*Galbreath.*Permission.*Apple.*binary form.*DAMAGE", notices, re.S)


def test_the_units_folders_are_made_and_a_purge_removes_only_empty_ones(tmp_path):
    def maintain(script, action):
        text = re.sub(r" (/(etc|var|run)/)", rf" {tmp_path}\1", (ROOT / "deploy/debian" / script).read_text())
        succeed("sh", "-c", "getent() { true; }\n" + text.replace("-o gantry -g gantry", ""), script, action)

    maintain("postinst", "configure")
    units = "".join(unit.read_text() for unit in (ROOT / "deploy/debian/units").iterdir())
    writable = " ".join(re.findall(r"ReadWritePaths=(.*)", units)).split()
    assert writable and all((tmp_path / path.lstrip("-/")).is_dir() for path in writable)
    backup = tmp_path / "var/lib/gantry/archive/backup"
    backup.touch()
    maintain("postrm", "purge")
    assert set(tmp_path.glob("var/lib/gantry/**/*")) == {backup.parent, backup}


@pytest.mark.parametrize("role", ["node", "coordinator", "sink", "hl7", "board", "cluster", *RADIOLOGY])
def test_each_unit_has_settings_whose_keys_the_program_knows(package, radiology_package, role):
    if role in RADIOLOGY:
        package = radiology_package
    unit = (package / f"lib/systemd/system/gantry-{role}.service").read_text()
    assert "\nUser=gantry\n" in unit and "\nProtectSystem=strict\n" in unit
    words = shlex.split(re.search(r"^ExecStart=/usr/bin/gantry ([^$\n]*)", unit, re.M)[1])
    assert f"/etc/gantry/{role}.yaml" in words
    example = yaml.safe_load(re.sub(r"(?m)^#(?=[a-z]|  )", "", (package / f"etc/gantry/{role}.yaml").read_text()))
    known = re.findall(r"(?m)^(?:# )?(\w+):", gantry(*words, "--print-config"))
    assert example and set(example) <= set(known)


@pytest.fixture(scope="module")
def prepared(tmp_path_factory):
    folder = tmp_path_factory.mktemp("kubernetes") / "my gantry"
    succeed(*PREPARE, "--out", folder, "--namespace", "ward")
    succeed(*PREPARE, "--out", folder, "--radiology", "--postgres", "postgresql://gantry@postgres/fhir")
    return folder


def resources(folder):
    files = yaml.safe_load((folder / "kustomization.yaml").read_text())["resources"]
    return [document for file in files for document in yaml.safe_load_all((folder / file).read_text())]


@pytest.mark.parametrize("version", ["1.28", "1.37"])
def test_the_manifests_fit_the_published_schemas(prepared, version):
    found = resources(prepared) + resources(prepared / "radiology")
    assert {each["kind"] for each in found} == {"Service", "StatefulSet", "PodDisruptionBudget", "NetworkPolicy"}
    for resource in found:
        kubernetes_validate.validate(resource, version, strict=True)


@pytest.mark.parametrize("options", [[], ["--radiology", "--postgres", "postgresql://other"]])
def test_prepare_never_replaces_keys(prepared, options):
    keys = {file: file.read_bytes() for file in prepared.rglob("*.key")}
    assert run(*PREPARE, "--out", prepared, *options).returncode == 1
    assert keys and keys == {file: file.read_bytes() for file in keys}


@pytest.mark.parametrize("url", ["postgresql://gantry:word@host/fhir", "postgresql://host/fhir?password=word"])
def test_prepare_puts_no_password_into_a_config_map(prepared, url):
    assert "takes no password" in run(*PREPARE, "--out", prepared, "--radiology", "--postgres", url).stderr


def test_the_radiology_services_join_the_namespace_of_the_cluster(prepared):
    assert yaml.safe_load((prepared / "radiology/kustomization.yaml").read_text())["namespace"] == "ward"
    assert "gantry-fhir.ward.svc" in yaml.safe_load((prepared / "radiology/settings/fhir.yaml").read_text())["allowedHosts"]


class Pod:
    """A pod's command on a loopback address of its own, with only the files that the manifests give it."""

    def __init__(self, prepared, workload, ordinal, root, addresses):
        name = f"{workload['metadata']['name']}-{ordinal}"
        self.root, self.address = root / name, addresses[name]
        spec = workload["spec"]["template"]["spec"]
        self.container = spec["containers"][0]
        kustomization = yaml.safe_load((prepared / "kustomization.yaml").read_text())
        maps, secrets = (
            {entry["name"]: entry["files"] for entry in kustomization[key]} for key in ("configMapGenerator", "secretGenerator")
        )
        volumes = {volume["name"]: volume for volume in spec["volumes"]}
        mounts = {mount["name"]: mount for mount in self.container["volumeMounts"]}
        for file in secrets[volumes["secrets"]["secret"]["secretName"]]:
            self.write(f"{mounts['secrets']['mountPath']}/{pathlib.Path(file).name}", (prepared / file).read_bytes())
        file = "settings/" + (mounts["settings"].get("subPath") or mounts["settings"]["subPathExpr"].replace("$(POD_NAME)", name))
        assert file in maps[volumes["settings"]["configMap"]["name"]]
        text = self.inside((prepared / file).read_text()).replace("0.0.0.0", self.address)
        text = re.sub(r"(gantry-node-\d)\.gantry-node", lambda peer: addresses[peer[1]], text)
        text = text.replace("//gantry:", "//gantry-coordinator:")
        text = re.sub(r"(?<=https://)gantry-\w+", lambda service: addresses[f"{service[0]}-0"], text)
        self.write(mounts["settings"]["mountPath"], text.encode())

    def write(self, path, content):
        file = pathlib.Path(self.inside(path))
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
        file.chmod(0o440)

    def inside(self, text):
        text = text.replace("127.0.0.1:7700", f"{self.address}:7700")
        return re.sub(r"/(etc|var/lib)/gantry", lambda path: f"{self.root}{path[0]}", text)

    def start(self, stack):
        variables = {each["name"]: self.inside(each["value"]) for each in self.container["env"] if "value" in each}
        self.process = subprocess.Popen([BINARY, *map(self.inside, self.container["args"])], env=variables)
        stack.callback(self.stop)

    def stop(self):
        self.process.kill()
        self.process.wait()

    def probe(self, kind, *more):
        program, *words = self.container[kind]["exec"]["command"]
        return run(BINARY if program == "gantry" else program, *map(self.inside, words), *more, env={})


def pod_addresses():
    names = [*(f"node-{n}" for n in range(3)), "coordinator-0", "coordinator-1", *(f"{role}-0" for role in [*RADIOLOGY, "hl7"])]
    network = f"127.{1 + os.getpid() // 256 % 250}.{os.getpid() % 256}"
    return {f"gantry-{name}": f"{network}.{number}" for number, name in enumerate(names, 1)}


def pods(prepared, root):
    sets = [each for each in resources(prepared) if each["kind"] == "StatefulSet"]
    return [Pod(prepared, each, ordinal, root, pod_addresses()) for each in sets for ordinal in range(each["spec"]["replicas"])]


class Kubectl:
    """Stands in for kubectl after a change of the nodes. Commands in pods really run."""

    PROGRAM = """
import http.client, json, os, sys
server = http.client.HTTPConnection(os.environ["STAND_IN"].removeprefix("http://"))
server.request("POST", "/", json.dumps(sys.argv[3:]))
status, output = json.load(server.getresponse())
print(output)
sys.exit(status)
"""

    def __init__(self, workload, nodes, folder, stack):
        self.spec, self.stack, self.deleted = workload["spec"], stack, []
        self.pods = {pod.root.name: pod for pod in nodes}
        (folder / "kubectl").write_text(f"#!{sys.executable}{self.PROGRAM}")
        (folder / "kubectl").chmod(0o755)
        url = stack.enter_context(serving(lambda _, words: (200, {}, self.answer(*words))))
        self.environment = {"PATH": f"{folder}:{os.environ['PATH']}", "STAND_IN": url}

    def answer(self, verb, resource, *more):
        name = resource.removeprefix("pod/")
        if verb == "get":
            return 0, {
                "{.spec.updateStrategy.type}": self.spec["updateStrategy"]["type"],
                "{.spec.replicas}": self.spec["replicas"],
                "{.metadata.generation}": 2,
                "{.status.updateRevision}": "new",
                "{.metadata.labels.controller-revision-hash}": "new" if name in self.deleted else "old",
            }[more[1].removeprefix("jsonpath=")]
        if verb == "exec":
            words = (re.sub(r"([\w-]+)\.gantry-node", lambda pod: self.pods[pod[1]].address, word) for word in more[2:])
            done = run(BINARY, *map(self.pods[name].inside, words))
            return done.returncode, done.stdout + done.stderr
        if verb == "delete":
            self.deleted.append(name)
            self.pods[name].stop()
            self.pods[name].start(self.stack)
        return 0, ""


def check_restart(kubectl):
    restart = [ROOT / "deploy/kubernetes/restart", "--pause", "1"]
    kubectl.pods["gantry-node-0"].stop()
    assert "gantry-node-2" in succeed(*restart, "--dry-run", env=kubectl.environment)
    refused = run(*restart, "--wait", "1", env=kubectl.environment)
    assert (refused.returncode, kubectl.deleted) == (1, []) and "NOT HEALTHY" in refused.stderr
    kubectl.answer("delete", "pod/gantry-node-0")
    done = json.loads(succeed(*restart, "--wait", "90", "--json", env=kubectl.environment))
    assert done["nodes"] == kubectl.deleted[1:] == ["gantry-node-2", "gantry-node-1"]


@pytest.mark.long
def test_the_pods_form_a_cluster_with_true_probes_and_safe_restarts(prepared, tmp_path):
    sets = {each["metadata"]["name"]: each for each in resources(prepared) if each["kind"] == "StatefulSet"}
    first, *others, coordinator, _ = pods(prepared, tmp_path)
    with contextlib.ExitStack() as stack:
        assert first.probe("livenessProbe").returncode == 99
        first.start(stack)
        assert first.probe("startupProbe", "--wait", "100").stdout == "gantry-node-0 runs\n"
        alone = first.probe("readinessProbe", "--json")
        assert (alone.returncode, json.loads(alone.stdout)["ok"]) == (99, False)
        for pod in [*others, coordinator]:
            pod.start(stack)
        assert first.probe("readinessProbe", "--wait", "100").stdout == "gantry-node-0 serves\n"
        gantry("probe", "coordinator", "--config", coordinator.inside("/etc/gantry/coordinator.yaml"), "--wait", "100")
        # As the kubelet asks: with no certificate of its own, and without checking the server's.
        for kind in ("readinessProbe", "livenessProbe"):
            url = f"https://{coordinator.address}:8000{coordinator.container[kind]['httpGet']['path']}"
            assert status(url, context=ssl._create_unverified_context()) == 200
        check_restart(Kubectl(sets["gantry-node"], [first, *others], tmp_path, stack))


def create_service_users(folder, coordinator):
    """As docs/operating/kubernetes.md shows it. Returns the administrator's key, as a setting of curl."""
    settings = ["--config", coordinator.inside("/etc/gantry/coordinator.yaml")]
    endpoint = ["--endpoint", f"https://{coordinator.address}:8000"]
    variables = {"AWS_CA_BUNDLE": "secrets/authority.pem"}
    gantry("probe", "coordinator", *settings, "--wait", "100")
    succeed(BINARY, "users", "enrol", *settings, *endpoint, "--output", "admin.key", cwd=folder, env=variables)
    variables["GANTRY_KEY_FILE"] = "admin.key"
    for policy in (folder / "policies").iterdir():
        files = ["--policy", policy, "--output", f"secrets/{policy.stem}.credentials"]
        succeed(BINARY, "users", "create", f"gantry-{policy.stem}", *endpoint, *files, cwd=folder, env=variables)
    return "user = " + ":".join(re.findall(r"(?m)^aws_\w+ *= *(\S+)", (folder / "admin.key").read_text()))


def send_first_patient(secrets, address):
    gantry("certificates", "issue", "his", "--dir", secrets / "senders")
    context = ssl.create_default_context(cafile=secrets / "authority.pem")
    context.load_cert_chain(secrets / "senders/his.pem")
    with context.wrap_socket(socket.create_connection((address, 2575), 60), server_hostname="gantry-hl7") as gateway:
        for message in re.findall(r"(?ms)^(MSH.*?)^END", (ROOT / "docs/radiology/first-patient.md").read_text()):
            gateway.sendall(b"\x0b" + message.replace("\n", "\r").encode() + b"\x1c\r")
            assert b"MSA|AA" in gateway.recv(4096)


@pytest.mark.long
def test_the_radiology_pods_file_a_report_with_their_own_keys(tmp_path):
    folder = tmp_path / "prepared/radiology"
    addresses = pod_addresses()
    prepare = [*PREPARE, "--out", folder.parent, *(f"--host={address}" for address in addresses.values())]
    with running_cluster(tmp_path, "local") as other, contextlib.ExitStack() as stack:
        succeed(*prepare)
        succeed(*prepare, "--radiology", "--postgres", other.description["regions"][0]["sink"]["postgres"])
        *nodes, coordinator, _ = pods(folder.parent, tmp_path)
        for pod in [*nodes, coordinator]:
            pod.start(stack)
        key = create_service_users(folder, coordinator)
        services = pods(folder, tmp_path)
        for pod in services:
            pod.start(stack)
        for kind in ("livenessProbe", "readinessProbe"):
            until(lambda: all(pod.probe(kind).returncode == 0 for pod in services))
        send_first_patient(folder / "secrets", addresses["gantry-hl7-0"])

        def get(service, path):
            place = ["--connect-to", f"::{addresses[f'{service}-0']}:", f"https://{service}.gantry.svc:{path}"]
            return succeed("curl", "-fsS", "--config", "-", "--cacert", folder / "secrets/authority.pem", *place, input=key, env={})

        until(lambda: "application/pdf" in get("gantry-fhir", "8090/DocumentReference?identifier=ACC1"))
        assert get("gantry-imaging", "8042/studies") == ""


def status(url, host=None, context=None):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    try:
        return opener.open(urllib.request.Request(url, headers={"Host": host} if host else {}), timeout=30).status
    except urllib.error.HTTPError as error:
        return error.code


@contextlib.contextmanager
def up(data, *options):
    try:
        yield json.loads(gantry("cluster", "up", "--port", "0", "--data", str(data), "--detach", "--json", *options))
    finally:
        gantry("cluster", "down", "--data", str(data))


def test_listen_opens_only_the_api_and_only_when_that_is_allowed(tmp_path):
    refused = run(BINARY, "cluster", "up", "--data", tmp_path / "data", "--listen", "0.0.0.0", "--detach")
    assert refused.returncode == 2 and "--insecure-listen" in refused.stderr
    # A network of its own: the open port must not face the machine's.
    script = f"ip link set lo up; {shlex.quote(sys.executable)} -B {shlex.quote(__file__)} {shlex.quote(str(tmp_path))}"
    need("to make a network namespace", can_run("unshare", "--map-root-user", "--net"))
    succeed("unshare", "--map-root-user", "--net", "sh", "-ec", script)


def check_open_cluster(folder):
    with up(f"{folder}/data", "--listen", "0.0.0.0", "--insecure-listen", "--allowed-host", "dynamodb") as cluster:
        region = cluster["regions"][0]
        url = region["endpoint"].replace("127.0.0.1", "127.0.0.2") + "/readyz"
        assert (status(url), status(url, "dynamodb")) == (200, 200)
        assert status(url, "other") != 200
        for address in (region["nodes"][0]["address"], region["nodes"][0]["admin"], region["coordinators"][0]["admin"]):
            with pytest.raises(ConnectionRefusedError):
                socket.create_connection(("127.0.0.2", int(address.rsplit(":")[-1])))


def test_up_without_a_topology_takes_that_of_the_last_start(tmp_path):
    with up(tmp_path / "data", "--topology", "one-copy"):
        pass
    with up(tmp_path / "data") as cluster:
        assert cluster["topology"] == "one-copy"


if __name__ == "__main__":
    check_open_cluster(sys.argv[1])
