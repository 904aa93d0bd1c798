"""A small cluster with an audit trail."""

import configparser
import contextlib
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import boto3
import botocore.config
from clusters import LocalCluster
from on_disk import files_with

VALUE = "value-marker"
TOPOLOGY = """
audit: required
regions:
  - {name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}], coordinators: %s}
%s
tables:
  - TableName: ward
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions:
      - {AttributeName: PK, AttributeType: S}
      - {AttributeName: SK, AttributeType: N}
      - {AttributeName: illness, AttributeType: S}
    KeySchema: [{AttributeName: PK, KeyType: HASH}, {AttributeName: SK, KeyType: RANGE}]
    GlobalSecondaryIndexes:
      - {IndexName: ill, KeySchema: [{AttributeName: illness, KeyType: HASH}], Projection: {ProjectionType: ALL}}
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
"""


def key(patient: str, number: int = 1) -> dict[str, Any]:
    return {"PK": {"S": patient}, "SK": {"N": str(number)}}


def item(patient: str) -> dict[str, Any]:
    return key(patient) | {"illness": {"S": VALUE}}


class Audited(LocalCluster):
    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.trail = self.data / "c1" / "audit"

    def coordinator(self) -> dict[str, Any]:
        return json.loads((self.data / "cluster.json").read_text())["regions"][0]["coordinators"][0]

    def client(self, service: str = "dynamodb", key_file: Path | None = None, **options: str) -> Any:
        given = {"aws_access_key_id": "local", "aws_secret_access_key": "local", "region_name": "us-east-1"}
        if key_file:
            profiles = configparser.ConfigParser()
            profiles.read(key_file)
            given |= {name: value for name, value in profiles[profiles.sections()[0]].items() if name in given}
        config = botocore.config.Config(retries={"total_max_attempts": 1})
        url = f"http://{self.coordinator()['address']}"
        return boto3.client(service, endpoint_url=url, config=config, **given | options)

    def files(self) -> list[Path]:
        return sorted(self.trail.glob("*.audit"))

    def newest(self) -> dict[str, Any]:
        """Reads the file at once: the entry must be there when its answer is."""
        return json.loads(self.files()[-1].read_bytes().splitlines()[-1].split(b" ", 4)[4])

    def entries(self, *arguments: object) -> list[dict[str, Any]]:
        return self.run("audit", *arguments)["entries"]

    def findings(self, *arguments: object) -> set[str]:
        done = self.attempt("audit", "verify", "--json", *arguments)
        assert done.returncode in (0, 99), done.stderr
        report = json.loads(done.stdout)
        kinds = {finding["kind"] for chain in report["chains"] for finding in chain["findings"]}
        assert (done.returncode == 0) == report["intact"] == (not kinds)
        return kinds

    def holders(self, text: str) -> list[Path]:
        """The coordinator's files, its log included, that show a text."""
        return files_with(self.trail.parent, text)


@contextlib.contextmanager
def audited(root: Path, more: str = "", coordinators: int = 1, **settings: int) -> Iterator[Audited]:
    names = json.dumps([{"name": f"c{number + 1}", "loops": 2} | settings for number in range(coordinators)])
    with Audited(root) as cluster:
        cluster.start(TOPOLOGY % (names, more))
        yield cluster
