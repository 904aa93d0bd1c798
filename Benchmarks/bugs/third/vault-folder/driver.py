"""Starts Vault and unseals it. On a new table it also makes a token and a mount."""

import http.client
import json
import os
import subprocess
import time
from pathlib import Path
from typing import Any

KEYS = Path("keys.json")


def call(method: str, path: str, token: str = "", **members: object) -> Any:
    connection = http.client.HTTPConnection("127.0.0.1", 8200)
    connection.request(method, f"/v1/{path}", json.dumps(members), {"X-Vault-Token": token})
    return json.loads(connection.getresponse().read() or "{}")


def is_initialized() -> bool:
    while server.poll() is None:
        try:
            return bool(call("GET", "sys/init")["initialized"])
        except ConnectionError:
            time.sleep(0.05)
    raise SystemExit(server.returncode)


variables = os.environ | {"AWS_DYNAMODB_ENDPOINT": os.environ["AWS_ENDPOINT_URL"]}
server = subprocess.Popen(["vault", "server", "-config", "vault.hcl"], env=variables)
is_new = not is_initialized()
if is_new:
    KEYS.write_text(json.dumps(call("PUT", "sys/init", secret_shares=1, secret_threshold=1)))
keys = json.loads(KEYS.read_text())
call("PUT", "sys/unseal", key=keys["keys"][0])
if is_new:
    call("POST", "auth/token/create", keys["root_token"], id="local")
    call("POST", "sys/mounts/secret", keys["root_token"], type="kv")
server.wait()
