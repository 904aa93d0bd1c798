"""Documents in a cluster with users, TLS and an audit, and requests that boto3 does not make."""

import base64
import hashlib
import json
import zlib

import botocore.auth
import botocore.awsrequest
import botocore.config
import requests
from botocore.credentials import Credentials

from signed_cluster import US, SignedCluster, allowing

TOPOLOGY = """
authentication: required
tls: required
audit: required
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
documents: {daySeconds: %s}
"""


def code_of(answer):
    return "ok" if answer.ok else answer.text.split("<Code>")[1].split("<")[0]


def sha256(data):
    return hashlib.sha256(data).hexdigest()


class GuardedDocuments(SignedCluster):
    def up(self, more="", day_seconds=1):
        self.start(TOPOLOGY % day_seconds + more)
        self.url = self.description["regions"][0]["documents"]["endpoint"]
        self.authority = str(self.data / "tls.d/authority.pem")
        self.s3 = self.client(self.administrator)

    def client(self, key, service="s3", url=None, **options):
        return self.session.client(
            service,
            US,
            endpoint_url=url or (self.url if service == "s3" else self.endpoint()),
            verify=self.authority,
            aws_access_key_id=key.access_key,
            aws_secret_access_key=key.secret_key,
            aws_session_token=key.token,
            config=botocore.config.Config(retries={"total_max_attempts": 1}, **options),
        )

    def variables(self, key):
        return super().variables(key) | {"AWS_CA_BUNDLE": self.authority}

    def holder(self, *grants):
        """The name and key of a new user. Its policy must raise no warning."""
        policy = allowing("") | {"Statement": [grant["Statement"][0] for grant in grants]}
        name = f"user-{sha256(json.dumps(policy).encode())[:8]}"
        made = self.run("users", "create", name, "--policy", self.file("rights.json", policy))
        assert made["warnings"] == []
        return name, Credentials(made["accessKeyId"], made["secretAccessKey"])

    def fetch(self, url, method="GET", **options):
        return requests.request(method, url, verify=self.authority, timeout=60, **options)

    def entries(self, *arguments):
        return [entry for entry in self.run("audit", *arguments)["entries"] if entry.get("service") == "s3"]

    def signed_put(self, path, payload, headers=None, service="s3"):
        """The signer and its request."""
        given = {"X-Amz-Content-SHA256": payload} | (headers or {})
        request = botocore.awsrequest.AWSRequest("PUT", self.url + path, given)
        signer = botocore.auth.SigV4Auth(self.administrator, service, US)
        signer.add_auth(request)
        return signer, request

    def signed_frames(self, path, pieces, has_trailer):
        """The headers and frames of an upload, as the SDK for Java sends them."""
        kind = "STREAMING-AWS4-HMAC-SHA256-PAYLOAD" + "-TRAILER" * has_trailer
        headers = {"x-amz-decoded-content-length": str(sum(map(len, pieces)))}
        headers |= {"x-amz-trailer": "x-amz-checksum-crc32"} if has_trailer else {}
        signer, request = self.signed_put(path, kind, headers)
        chain = [request.headers["Authorization"][-64:]]

        def sign(what, *parts):
            opening = [f"AWS4-HMAC-SHA256-{what}", request.context["timestamp"], signer.credential_scope(request)]
            chain.append(signer.signature("\n".join([*opening, chain[-1], *map(sha256, parts)]), request))
            return chain[-1].encode()

        frames = [b"%x;chunk-signature=%s\r\n%s\r\n" % (len(p), sign("PAYLOAD", b"", p), p) for p in [*pieces, b""]]
        if has_trailer:
            line = b"x-amz-checksum-crc32:" + base64.b64encode(zlib.crc32(b"".join(pieces)).to_bytes(4, "big"))
            trailer = b"%s\r\nx-amz-trailer-signature:%s\r\n\r\n" % (line, sign("TRAILER", line + b"\n"))
            frames[-1] = frames[-1][:-2] + trailer
        return dict(request.headers), frames
