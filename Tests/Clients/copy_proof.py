"""Copies a table under load from Gantry to moto and from moto to Gantry. `Benchmarks/copy` runs this.

Both tables are then compared with the writer's model, without `gantry copy`. Moto sorts the whole table for each page of
a scan, so the items are tiny, and this program fills and checks moto's table in its memory.
"""

import argparse
import gc
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from clusters import BINARY, gantry
from copying import Json, Service, Writer, item_of, moto_service
from moto.core import DEFAULT_ACCOUNT_ID
from moto.core.serialize import JSONSerializer
from moto.dynamodb.models import dynamodb_backends


def shorten_motos_encoder() -> None:
    """It tries all ten types for each value, which is nine tenths of a scan. Strings and numbers need no encoding."""
    encode: Any = JSONSerializer._serialize_type_structure

    def quickly(self: Any, output: Json, value: Any, shape: Any, key: str) -> None:
        if shape.name == "AttributeValue" and isinstance(value, dict) and ("S" in value or "N" in value):
            output[key] = value
        else:
            encode(self, output, value, shape, key)

    JSONSerializer._serialize_type_structure = quickly


def in_moto(table: str) -> Any:
    return dynamodb_backends[DEFAULT_ACCOUNT_ID]["us-east-1"].get_table(table)


def items_in_moto(table: str) -> Iterator[Json]:
    return (item.to_json()["Attributes"] for item in in_moto(table).items.values())


def fill(source: Service, table: str, items: int, is_moto: bool) -> None:
    source.create(table, view=None)
    for start in range(0, items, 1000):
        batch: list[Json] = [item_of(number, 0) for number in range(start, min(items, start + 1000))]
        if is_moto:
            for item in batch:
                in_moto(table).put_item(item, overwrite=True)
        else:
            source.fill(table, batch)
    source("UpdateTable", TableName=table, StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_IMAGE"})


def copy_under_load(writer: Writer, target: Service, state: pathlib.Path) -> Json:
    words: list[str] = [
        "--from",
        writer.service.url,
        "--to",
        target.url,
        "--table",
        writer.table,
        "--state",
        str(state),
    ]
    environment: dict[str, str] = {"AWS_ACCESS_KEY_ID": "local", "AWS_SECRET_ACCESS_KEY": "local"}
    command: list[str] = [BINARY, "copy", *words, "--segments=1", "--timeout=900", "--json"]
    start: float = time.monotonic()
    with subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as copy:
        try:
            with writer.running(pause=0.02):
                while not (state / "caught-up").exists():
                    assert copy.poll() is None, "the copy has failed"
                    time.sleep(0.2)
                time.sleep(5)
            stop: float = time.monotonic()
            (state / "writes-stopped").touch()
            (report,) = json.loads(copy.stdout.read())["tables"]
            _, status, usage = os.wait4(copy.pid, 0)
        except BaseException:
            copy.kill()
            raise
    return report | {
        "status": os.waitstatus_to_exitcode(status),
        "copySeconds": round(stop - start),
        "stoppedSeconds": round(time.monotonic() - stop),
        "copierCpuSeconds": round(usage.ru_utime + usage.ru_stime),
    }


def prove(direction: str, cluster: Service, moto: Service, items: int, folder: pathlib.Path) -> bool:
    source, target = (cluster, moto) if direction == "to-moto" else (moto, cluster)
    print(f"{direction}: loading {items} items", file=sys.stderr)
    fill(source, direction, items, source is moto)
    writer: Writer = Writer(source, direction, items)
    report: Json = copy_under_load(writer, target, folder / direction)
    wrong: Json = {
        "gantry": writer.differences(cluster.scan(direction)),
        "moto": writer.differences(items_in_moto(direction)),
    }
    print(
        json.dumps(report | {"writes": writer.writes, "inModel": len(writer.model), "differFromModel": wrong}),
        flush=True,
    )
    return report["status"] == 0 and report["changes"] > 0 and not any(wrong.values())


def main() -> int:
    parser: argparse.ArgumentParser = argparse.ArgumentParser(prog="Benchmarks/copy", description=__doc__)
    parser.add_argument("--items", type=int, default=1_000_000)
    parser.add_argument("--direction", choices=["to-moto", "from-moto"], help="default: both")
    options: argparse.Namespace = parser.parse_args()
    shorten_motos_encoder()
    # The collector would walk moto's millions of objects again and again.
    gc.set_threshold(100_000, 10, 1_000_000)
    with tempfile.TemporaryDirectory() as folder, moto_service() as moto:
        data: str = f"{folder}/cluster"
        try:
            up: Json = json.loads(
                gantry("cluster", "up", "--topology=bare", "--port=0", "--data", data, "--detach", "--json")
            )
            cluster: Service = Service(up["regions"][0]["endpoint"])
            directions: list[str] = [options.direction] if options.direction else ["to-moto", "from-moto"]
            results: list[bool] = [
                prove(name, cluster, moto, options.items, pathlib.Path(folder)) for name in directions
            ]
        finally:
            gantry("cluster", "down", "--wipe", "--data", data)
    return 0 if all(results) else 99


if __name__ == "__main__":
    sys.exit(main())
