"""Syncs a table's changes since the bookmark, and prints the records that a target would load."""

import io
import json
import os
from contextlib import redirect_stdout
from pathlib import Path

from tap_dynamodb.sync import sync_stream

settings = {"replication-method": "LOG_BASED", "table-key-properties": ["id"]}
stream = {"tap_stream_id": "orders", "schema": {}, "metadata": [{"breadcrumb": [], "metadata": settings}]}
with redirect_stdout(io.StringIO()) as output:
    sync_stream({"region_name": os.environ["AWS_REGION"]}, json.loads(Path("state.json").read_text()), stream)
for message in map(json.loads, output.getvalue().splitlines()):
    if message["type"] == "RECORD":
        print(message["record"])
