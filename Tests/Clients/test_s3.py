"""The archive and the buckets in an S3 service: moto's server on loopback."""

import gzip
import hashlib
import io
import re
import threading

import boto3
import pytest
from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from emulation import item, started
from moto.server import DomainDispatcherApplication, create_backend_app
from transfers import TOPOLOGY, exported, fresh, imported, items_of, record, recoverable
from werkzeug import Request, Response
from werkzeug.serving import make_server


def is_signed(request):
    """Moto accepts any signature, so botocore signs the request again."""
    given = re.search(r"SignedHeaders=([^,]+), ?Signature=(\w+)", request.headers["Authorization"])
    names = given[1].split(";")
    headers = {name: request.headers[name] for name in names}
    again = AWSRequest(request.method, f"http://{request.host}{request.environ['RAW_URI']}", headers)
    again.context["timestamp"] = headers["x-amz-date"]
    signer = S3SigV4Auth(Credentials("dummy", "dummy"), "s3", "us-east-1")
    return (
        given[2] == signer.signature(signer.string_to_sign(again, signer.canonical_request(again)), again)
        and headers["x-amz-content-sha256"] == hashlib.sha256(request.get_data()).hexdigest()
        and all(name.lower() in names for name, _ in request.headers if name.lower().startswith("x-amz-"))
    )


@pytest.fixture(scope="module")
def s3():
    moto = DomainDispatcherApplication(create_backend_app)

    def application(environ, start):
        request = Request(environ)
        environ["wsgi.input"] = io.BytesIO(request.get_data())
        return (moto if is_signed(request) else Response(status=403))(environ, start)

    server = make_server("127.0.0.1", 0, application, threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    keys = {"aws_access_key_id": "dummy", "aws_secret_access_key": "dummy"}
    endpoint = f"http://127.0.0.1:{server.port}"
    client = boto3.session.Session().client("s3", region_name="us-east-1", endpoint_url=endpoint, **keys)
    for name in ("kept", "files"):
        client.create_bucket(Bucket=name)
    yield client
    server.shutdown()


@pytest.fixture(scope="module")
def client(s3, tmp_path_factory):
    key = tmp_path_factory.mktemp("s3") / "key"
    key.write_text("[default]\naws_access_key_id = dummy\naws_secret_access_key = dummy\n")
    place = f"endpoint: '{s3.meta.endpoint_url}', keyFile: '{key}'"
    stores = f"encryption: generated\narchive: {{{place}, bucket: kept, prefix: p}}\nbuckets: {{{place}}}\n"
    for cluster in started(tmp_path_factory, TOPOLOGY + stores):
        yield cluster.client()


def test_a_table_goes_through_a_sealed_archive_and_a_bucket(s3, client):
    items = [item(f"patient-{n}") for n in range(5)]
    _, arn = recoverable(client, items)
    export = exported(client, TableArn=arn, S3Bucket="files", S3Prefix="ä b+c&d%", S3SseAlgorithm="AES256")
    assert export["ExportStatus"] == "COMPLETED"
    assert s3.head_object(Bucket="files", Key=export["ExportManifest"])["ServerSideEncryption"] == "AES256"
    data = export["ExportManifest"].replace("manifest-summary.json", "data/")
    assert items_of(client, imported(client, "files", data, InputCompressionType="GZIP")["TableArn"]) == items
    names = [entry["Key"] for entry in s3.list_objects_v2(Bucket="kept")["Contents"]]
    assert all(name.startswith("p/us-east-1/") for name in names)
    assert not any(b"patient" in s3.get_object(Bucket="kept", Key=name)["Body"].read() for name in names)


def test_a_large_object_is_read_in_ranges(s3, client):
    text = "".join(record(f"k{n:02}", pad={"S": "x" * 300_000}) for n in range(16))
    s3.put_object(Bucket="files", Key="large/", Body=b"")
    s3.put_object(Bucket="files", Key="large//a.gz", Body=gzip.compress(text.encode(), 0))
    done = imported(client, "files", "large/", InputCompressionType="GZIP")
    assert (done["ImportStatus"], done["ImportedItemCount"]) == ("COMPLETED", 16)


def test_a_missing_bucket_is_named(client):
    _, arn = recoverable(client, [])
    for done in (exported(client, TableArn=arn, S3Bucket=fresh()), imported(client, fresh())):
        assert done["FailureCode"] == "S3NoSuchBucket"
        assert "bucket does not exist" in done["FailureMessage"]
