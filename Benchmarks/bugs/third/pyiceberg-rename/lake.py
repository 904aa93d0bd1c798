from pathlib import Path

from pyiceberg.catalog.dynamodb import DynamoDbCatalog

PROPERTIES = {"warehouse": Path("warehouse").resolve().as_uri(), "py-io-impl": "pyiceberg.io.fsspec.FsspecFileIO"}
catalog = DynamoDbCatalog("lake", **PROPERTIES)
