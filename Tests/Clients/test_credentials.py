"""Whose key Gantry signs with, beside botocore's choice, and how it passes a proxy. All servers are on loopback."""

import base64
import contextlib
import http.server
import json
import os
import re
import select
import socket
import ssl
import subprocess
import threading
from unittest import mock

import botocore.session
import pytest
from clusters import BINARY

# Gantry takes this for a name, so a proxy applies. Without one it still leads to loopback.
NAME = "127.1"
ROLE = "arn:aws:iam::123456789012:role/other"


class Handler(http.server.BaseHTTPRequestHandler):
    """A DynamoDB that knows no key, a container's address for credentials, and a proxy. It notes who calls."""

    def answer(self, status, body):
        self.send_response_only(status)
        self.send_header("Content-Length", len(json.dumps(body)))
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.seen.add(re.search(r"Credential=(\w+)", self.headers["Authorization"])[1])
        self.answer(400, {"__type": "UnrecognizedClientException", "message": "The token is invalid."})

    def do_GET(self):
        rest = {"SecretAccessKey": "s", "Token": "t", "Expiration": "2100-01-01T00:00:00Z"}
        self.answer(200, {"AccessKeyId": "container"} | rest)

    def do_CONNECT(self):
        self.server.seen.add(self.path)
        if self.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(b"ann:p@ss+").decode():
            return self.answer(407, {})
        port = self.server.far_port or self.path.split(":")[1]
        with socket.create_connection(("127.0.0.1", port)) as far, contextlib.suppress(OSError):
            self.wfile.write(b"HTTP/1.1 200 Connected\r\n\r\n")
            other = {far: self.connection, self.connection: far}
            while data := (ready := select.select(other, [], [])[0][0]).recv(65536):
                other[ready].sendall(data)


def served(tls=None, far_port=None):
    """With `far_port`, every tunnel leads there."""
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.seen = set()
        server.far_port = far_port
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def plain():
    yield from served()


@pytest.fixture
def service(tmp_path):
    words = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout tls.key -out tls.crt -subj /CN=t"
    names = ["-addext", f"subjectAltName=DNS:{NAME}"]
    subprocess.run(["openssl", *words.split(), *names], cwd=tmp_path, check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(tmp_path / "tls.crt", tmp_path / "tls.key")
    yield from served(tls)


@pytest.fixture
def home(tmp_path, plain):
    def environment(credentials="", config=""):
        (tmp_path / ".aws").mkdir()
        (tmp_path / ".aws/credentials").write_text(credentials)
        (tmp_path / ".aws/config").write_text(config)
        return {
            "HOME": str(tmp_path),
            "AWS_CA_BUNDLE": str(tmp_path / "tls.crt"),
            "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": f"http://127.0.0.1:{plain.server_port}/",
        }

    return environment


def failure(service, environment, words="copy --compare-only --from URL --to URL"):
    words = words.replace("URL", f"https://{NAME}:{service.server_port}").split()
    done = subprocess.run([BINARY, *words], env=environment, capture_output=True, text=True, timeout=60)
    assert done.returncode == 1, done.stderr
    return done.stderr


def botocore_choice(environment):
    """Botocore calls STS or the sign-on service only when somebody reads the keys of a role."""
    with mock.patch.dict(os.environ, environment, clear=True):
        return botocore.session.Session().get_credentials()


def keys(heading, key, indent="", sign="="):
    return f"[{heading}]\n{indent}aws_access_key_id {sign} {key}\n{indent}aws_secret_access_key {sign} s\n"


DEFAULT = keys("default", "A")
PROCESS = """credential_process = /bin/echo '{"Version": 1, "AccessKeyId": "P", "SecretAccessKey": "s"}'\n"""
ASSUMED = f"role_arn = {ROLE}\nsource_profile = default\n"
SIGN_ON = "[default]\nsso_account_id = 1\nsso_role_name = r\nsso_region = us-east-1\nsso_start_url = https://127.1\n"
TOKEN = {"AWS_WEB_IDENTITY_TOKEN_FILE": os.devnull, "AWS_ROLE_ARN": ROLE}
FOLLOWED = {
    "the older variable": (DEFAULT + keys("b", "B"), "", {"AWS_DEFAULT_PROFILE": "b"}),
    "indented keys": (keys("default", "A", indent="  "), keys("default", "B"), {}),
    "colons": (keys("default", "A", sign=":"), "", {}),
    "profile default": ("", DEFAULT + keys("profile default", "B"), {}),
    "a quoted name": ("", keys('profile "a b"', "B"), {"AWS_PROFILE": "a b"}),
    "inherited keys": (keys("DEFAULT", "A") + "[default]\n", "", {}),
    "a tilde": (DEFAULT, "", {"AWS_SHARED_CREDENTIALS_FILE": "~/.aws/credentials"}),
    "a profile without keys": (DEFAULT, "[profile b]\nregion = eu-west-1\n", {"AWS_PROFILE": "b"}),
    "keys before a program": (DEFAULT, "[default]\n" + PROCESS, {}),
    "variables before a role": (DEFAULT + ASSUMED, "", {"AWS_ACCESS_KEY_ID": "E", "AWS_SECRET_ACCESS_KEY": "s"}),
}
REFUSED = {
    "role_arn": (DEFAULT, "[default]\n" + ASSUMED, {}, "assume-role"),
    "AWS_WEB_IDENTITY_TOKEN_FILE": (DEFAULT, "", TOKEN, "assume-role-with-web-identity"),
    "sso_account_id": (DEFAULT, SIGN_ON, {}, "sso"),
    "credential_process": ("", DEFAULT + PROCESS, {}, "custom-process"),
    "[Credentials]": ("", keys("Credentials", "B"), {"BOTO_CONFIG": "~/.aws/config"}, "boto-config"),
}


@pytest.mark.parametrize("case", FOLLOWED)
def test_gantry_signs_with_the_key_that_botocore_takes(service, home, case):
    credentials, config, variables = FOLLOWED[case]
    environment = home(credentials, config) | variables
    failure(service, environment)
    assert service.seen == {botocore_choice(environment).access_key}


@pytest.mark.parametrize("source", REFUSED)
def test_a_source_that_gantry_cannot_follow_is_named_and_no_other_key_is_used(service, home, source):
    credentials, config, variables, method = REFUSED[source]
    environment = home(credentials, config) | variables
    assert botocore_choice(environment).method == method
    message = failure(service, environment)
    assert not service.seen
    assert source in message


def test_a_key_file_goes_before_a_profile_that_is_refused(service, home, tmp_path):
    (tmp_path / "key").write_text(keys("default", "K"))
    failure(service, home("", SIGN_ON) | {"GANTRY_KEY_FILE": str(tmp_path / "key")})
    assert service.seen == {"K"}


def test_a_refused_dummy_key_is_explained(service, home):
    assert "found no access key" in failure(service, home() | {"AWS_CONTAINER_CREDENTIALS_FULL_URI": ""})


@pytest.mark.parametrize("direct", ["", NAME])
def test_calls_go_through_the_proxy_unless_the_host_is_exempt(service, home, plain, direct):
    proxy = {"HTTPS_PROXY": f"http://ann:p%40ss+@127.0.0.1:{plain.server_port}", "NO_PROXY": direct}
    failure(service, home(DEFAULT) | proxy)
    assert service.seen == {"A"}
    assert plain.seen == (set() if direct else {f"{NAME}:{service.server_port}"})


def test_a_proxy_that_refuses_is_named_without_its_password(service, home, plain):
    environment = home(DEFAULT) | {"https_proxy": f"ann:hidden@127.0.0.1:{plain.server_port}"}
    message = failure(service, environment, "load --endpoint URL --workload put --no-prepare --duration 1s")
    assert not service.seen
    assert f"the proxy 127.0.0.1:{plain.server_port} answers with HTTP 407" in message and "hidden" not in message
