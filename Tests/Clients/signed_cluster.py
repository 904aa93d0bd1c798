"""A cluster of two regions that requires authentication, and clients of it."""

import configparser
import datetime
import http.client
import json
import pathlib
import subprocess
import uuid
from collections.abc import Callable
from typing import Any

import boto3
import botocore.auth
import botocore.awsrequest
import botocore.config
import botocore.exceptions
from botocore.credentials import Credentials

from clusters import LocalCluster, attempt
from conftest import environment_of

US: str = "us-east-1"
EU: str = "eu-west-1"
LIST: str = "DynamoDB_20120810.ListTables"
TOPOLOGY: str = """
authentication: required
usersStaleMsMax: 4000
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: us-n1}], coordinators: [{name: us-c1, port: 0}]}
  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: eu-n1}], coordinators: [{name: eu-c1, port: 0}]}
tables:
  - TableName: charts
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: PK, AttributeType: S}]
    KeySchema: [{AttributeName: PK, KeyType: HASH}]
"""


def allowing(action: str | list[str], **more: Any) -> dict[str, Any]:
    statement: dict[str, Any] = {"Effect": "Allow", "Action": action} | more
    return {"Version": "2012-10-17", "Statement": [statement if "Principal" in more else {"Resource": "*"} | statement]}


def outcome(call: Callable[..., Any], **arguments: Any) -> str:
    """The error's code, or "ok"."""
    try:
        call(**arguments)
    except botocore.exceptions.ClientError as error:
        return str(error.response["Error"]["Code"])
    return "ok"


def read_key(path: pathlib.Path) -> Credentials:
    profiles: configparser.ConfigParser = configparser.ConfigParser()
    profiles.read(path)
    return Credentials(profiles["default"]["aws_access_key_id"], profiles["default"]["aws_secret_access_key"])


class SignedCluster(LocalCluster):
    def __init__(self, folder: pathlib.Path) -> None:
        super().__init__(folder)
        self.key_file: pathlib.Path = self.data / "keys.d/administrator.credentials"
        self.session: boto3.session.Session = boto3.session.Session()

    def up(self, more: str = "") -> None:
        self.start(TOPOLOGY + more)

    def attempt(self, *arguments: str, key: Credentials | None = None) -> subprocess.CompletedProcess[str]:
        """Runs a command that may fail: on the folder, or with a key at the endpoint."""
        if key:
            return attempt(*arguments, "--endpoint", self.endpoint(), env=self.variables(key))
        return super().attempt(*arguments)

    @property
    def administrator(self) -> Credentials:
        return read_key(self.key_file)

    def endpoint(self, region: str = US) -> str:
        return str(self.description["regions"][[US, EU].index(region)]["endpoint"])

    def variables(self, key: Credentials) -> dict[str, str]:
        return environment_of(self.description) | {
            "AWS_ACCESS_KEY_ID": key.access_key,
            "AWS_SECRET_ACCESS_KEY": key.secret_key,
            "AWS_EC2_METADATA_DISABLED": "true",
        }

    def user(self, *flags: str, policy: dict[str, Any] | None = None) -> tuple[str, Credentials]:
        name: str = f"user-{uuid.uuid4().hex[:8]}"
        path: str = self.file("rights.json", policy or allowing("dynamodb:*"))
        made: dict[str, Any] = self.run("users", "create", name, "--policy", path, *flags)
        return name, Credentials(made["accessKeyId"], made["secretAccessKey"])

    def client(self, key: Credentials, service: str = "dynamodb") -> Any:
        return self.session.client(
            service,
            region_name=US,
            endpoint_url=self.endpoint(),
            aws_access_key_id=key.access_key,
            aws_secret_access_key=key.secret_key,
            aws_session_token=key.token,
            config=botocore.config.Config(retries={"total_max_attempts": 1}, parameter_validation=False),
        )

    def sign(
        self,
        key: Credentials,
        region: str = US,
        at: str = US,
        minutes: int = 0,
        service: str = "dynamodb",
        headers: dict[str, str] | None = None,
        body: bytes = b"{}",
    ) -> dict[str, str]:
        """The headers of a request that botocore has signed, with a clock that is off by `minutes`."""
        given: dict[str, str] = {"Content-Type": "application/x-amz-json-1.0"} | (headers or {"X-Amz-Target": LIST})
        request: Any = botocore.awsrequest.AWSRequest("POST", self.endpoint(at) + "/", given, body)
        now: datetime.datetime = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(minutes=minutes)
        request.context["timestamp"] = now.strftime(botocore.auth.SIGV4_TIMESTAMP)
        signer: Any = botocore.auth.SigV4Auth(key, service, region)
        signer._modify_request_before_signing(request)
        text: str = signer.string_to_sign(request, signer.canonical_request(request))
        signer._inject_signature_to_request(request, signer.signature(text, request))
        return dict(request.headers)

    def send(self, headers: dict[str, str], at: str = US, body: bytes = b"{}", path: str = "/") -> tuple[str, dict[str, Any]]:
        """The error's code or "ok", and the answer."""
        connection: http.client.HTTPConnection = http.client.HTTPConnection(self.endpoint(at)[7:], timeout=30)
        try:
            connection.request("POST", path, body, headers)
            answer: dict[str, Any] = json.load(connection.getresponse())
        finally:
            connection.close()
        return answer.get("__type", "ok").split("#")[-1], answer

    def lists(self, key: Credentials, region: str = US, minutes: int = 0) -> str:
        """The outcome of ListTables at the region's own coordinator."""
        return self.send(self.sign(key, region, region, minutes), region)[0]
