"""A cluster that one release starts and another continues."""

import json
import subprocess

import boto3


class Release:
    def __init__(self, binary, folder, variables=None):
        self.binary = binary
        self.folder = folder
        self.variables = variables
        self.data = folder / "data"

    def run(self, *words):
        command = [self.binary, "cluster", *words, "--data", self.data, "--json"]
        return json.loads(subprocess.check_output(command, cwd=self.folder, env=self.variables, timeout=180))

    def up(self, topology, *flags):
        self.regions = self.run("up", "--topology", topology, "--port", "0", "--detach", *flags)["regions"]
        self.client = self.connect("dynamodb")
        self.streams = self.connect("dynamodbstreams")

    def connect(self, service, region=0):
        place = self.regions[region]
        return boto3.Session("local", "local").client(service, place["name"], endpoint_url=place["endpoint"])

    def scan(self, table, client=None, **options):
        pages = (client or self.client).get_paginator("scan").paginate(TableName=table, **options)
        return by_key(pages.search("Items"))

    def records(self, table):
        arn = self.client.describe_table(TableName=table)["Table"]["LatestStreamArn"]
        found = {}
        for shard in self.streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]:
            start = self.streams.get_shard_iterator(
                StreamArn=arn, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON"
            )
            for record in self.streams.get_records(ShardIterator=start["ShardIterator"])["Records"]:
                change = record["dynamodb"]
                found[shard["ShardId"], change["SequenceNumber"]] = (
                    record["eventName"],
                    change["Keys"],
                    change.get("NewImage"),
                )
        return found


def key(name):
    return {"PK": {"S": str(name)}, "SK": {"S": "a"}}


def by_key(items):
    return {(item["PK"]["S"], item["SK"]["S"]): item for item in items}
