"""Users, policies, TLS and the audit trail cover documents."""

import datetime
import json
import resource
import urllib.parse

import botocore
import pytest
from botocore.credentials import Credentials

import stand_ins
from background import started
from document_service import new_bucket, serving
from guarded_documents import GuardedDocuments, code_of, sha256
from signed_cluster import allowing, outcome
from waiting import eventually, until

ODD_KEY = "ä b+c&d%2F//~(e)=?.pdf"
DENIED, WRONG, UNKNOWN = "AccessDenied", "SignatureDoesNotMatch", "InvalidAccessKeyId"


@pytest.fixture(scope="module")
def guarded(tmp_path_factory):
    with GuardedDocuments(tmp_path_factory.mktemp("guarded")) as cluster:
        cluster.up(day_seconds=0.4)
        yield cluster


@pytest.fixture
def bucket(guarded):
    name = new_bucket(guarded.s3)
    for key in ("ann/report", "bob/report"):
        guarded.s3.put_object(Bucket=name, Key=key, Body=b"content-marker")
    return name


def on(path, action, **more):
    return allowing(action, Resource=f"arn:aws:s3:::{path}", **more)


def shift_clock(monkeypatch, minutes):
    now = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=minutes)
    monkeypatch.setattr("botocore.auth.get_current_datetime", lambda: now)


def test_only_known_callers_are_served(guarded, monkeypatch):
    good = guarded.administrator
    assert guarded.url.startswith("https://")
    keys = [good, Credentials(good.access_key, "wrong"), Credentials("local", good.secret_key)]
    assert [outcome(guarded.client(key).list_buckets) for key in keys] == ["ok", WRONG, UNKNOWN]
    assert outcome(guarded.client(good, signature_version=botocore.UNSIGNED).list_buckets) == DENIED
    assert outcome(guarded.client(good, signature_version="s3").list_buckets) == "InvalidRequest"
    for minutes, code in ((-10, "ok"), (-20, "RequestTimeTooSkewed"), (20, "RequestTimeTooSkewed")):
        shift_clock(monkeypatch, minutes)
        assert outcome(guarded.s3.list_buckets) == code


def test_the_time_of_a_signature_may_be_in_date(guarded):
    s3 = guarded.client(guarded.administrator)
    s3.meta.events.register("before-sign", lambda request, **_: request.headers.add_header("Date", "set by boto3"))
    assert outcome(s3.list_buckets) == "ok"


def test_a_signature_covers_the_whole_request(guarded, bucket):
    def put(path="/a", body=b"one", more=None, service="s3"):
        _, request = guarded.signed_put(f"/{bucket}/a", sha256(b"one"), {"x-amz-meta-a": "two  blanks"}, service)
        headers = dict(request.headers) | (more or {})
        return code_of(guarded.fetch(f"{guarded.url}/{bucket}{path}", "PUT", data=body, headers=headers))

    assert put() == "ok"
    assert [put("/b"), put("/a?tagging"), put(more={"x-amz-meta-a": "other"})] == [WRONG] * 3
    assert put(body=b"two") == "XAmzContentSHA256Mismatch"
    assert put(more={"x-amz-copy-source": f"{bucket}/bob/report"}) == DENIED
    assert put(service="dynamodb") == put(more={"Authorization": "AWS4-HMAC-SHA256"}) == "AuthorizationHeaderMalformed"
    assert guarded.s3.get_object(Bucket=bucket, Key="a")["Body"].read() == b"one"


@pytest.mark.parametrize("has_trailer", [False, True])
def test_each_signed_frame_is_checked(guarded, bucket, has_trailer):
    headers, (one, two, end) = guarded.signed_frames(f"/{bucket}/a", [b"X" * 70_000, b"Y" * 9], has_trailer)
    changed = [one.replace(b"XXXX", b"XXXZ", 1) + two + end, two + one + end, one + two + end[:-5] + b"x\r\n\r\n"]
    url = f"{guarded.url}/{bucket}/a"
    codes = [code_of(guarded.fetch(url, "PUT", data=body, headers=headers)) for body in [one + two + end, *changed]]
    assert codes == ["ok", WRONG, WRONG, WRONG]
    assert guarded.s3.get_object(Bucket=bucket, Key="a")["Body"].read() == b"X" * 70_000 + b"Y" * 9


@pytest.mark.parametrize("version", [None, "s3v4"])
def test_a_link_allows_one_request_for_a_time(guarded, bucket, version, monkeypatch):
    link = guarded.client(guarded.administrator, signature_version=version).generate_presigned_url
    place = {"Bucket": bucket, "Key": ODD_KEY}
    put = link("put_object", place | {"ContentType": "text/plain"})
    assert code_of(guarded.fetch(put, "PUT", data=b"x", headers={"Content-Type": "text/plain"})) == "ok"
    assert code_of(guarded.fetch(put, "PUT", data=b"y", headers={"Content-Type": "text/html"})) == WRONG
    get = link("get_object", place | {"ResponseContentDisposition": 'inline; filename="a b.pdf"'})
    assert guarded.fetch(get).content == guarded.s3.get_object(**place)["Body"].read() == b"x"
    assert code_of(guarded.fetch(link("list_objects", {"Bucket": bucket, "Prefix": "ä b"}))) == "ok"
    for changed in (get.replace(".pdf", ".pdx", 1), get + "&tagging", get.replace("Expires=", "Expires=1")):
        assert code_of(guarded.fetch(changed)) == WRONG
    assert code_of(guarded.fetch(link("get_object", place), "DELETE")) == WRONG
    assert code_of(guarded.fetch(link("put_object", place) + f"&x-amz-copy-source={bucket}/bob/report", "PUT")) == WRONG
    shift_clock(monkeypatch, -2)
    assert "Request has expired" in guarded.fetch(link("get_object", place, 60 if version else -60)).text


def test_a_link_of_version_2_covers_a_bucket_in_the_host(guarded, bucket):
    link = guarded.s3.generate_presigned_url("get_object", {"Bucket": bucket, "Key": "ann/report"})
    bare = link.replace(f"/{bucket}", "")
    codes = [code_of(guarded.fetch(bare, headers={"Host": f"{name}.localhost"})) for name in (bucket, "other")]
    assert codes == ["ok", WRONG]


def test_policies_decide_about_each_key(guarded, bucket):
    name, key = guarded.holder(
        on(f"{bucket}/ann/*", "s3:*Object"),
        on(bucket, "s3:ListBucket", Condition={"StringLike": {"s3:prefix": "ann/*"}}),
    )
    s3 = guarded.client(key)
    keys = ["ann/report", "ann/none", "bob/report", "\ufeffann/report"]
    assert [outcome(s3.get_object, Bucket=bucket, Key=key) for key in keys] == ["ok", "NoSuchKey", DENIED, DENIED]
    assert [outcome(s3.list_objects_v2, Bucket=bucket, Prefix=prefix) for prefix in ("ann/", "")] == ["ok", DENIED]
    assert outcome(s3.list_buckets) == outcome(s3.put_object, Bucket=bucket, Key="ann/a", Tagging="a=b") == DENIED
    copy = {"Bucket": bucket, "Key": "ann/copy"}
    part = {"PartNumber": 1, "UploadId": s3.create_multipart_upload(**copy)["UploadId"]}
    for call, more in ((s3.copy_object, {}), (s3.upload_part_copy, part)):
        codes = [outcome(call, CopySource=f"{bucket}/{who}/report", **copy, **more) for who in ("ann", "bob")]
        assert codes == ["ok", DENIED]
    objects = [{"Key": key} for key in ["bob/report", "ann/copy", *(f"cy/{n}" for n in range(998))]]
    answer = s3.delete_objects(Bucket=bucket, Delete={"Objects": objects})
    assert (answer["Deleted"], {error["Code"] for error in answer["Errors"]}) == ([{"Key": "ann/copy"}], {DENIED})
    assert "bob" not in answer["Errors"][0]["Message"]
    assert guarded.s3.list_objects_v2(Bucket=bucket)["KeyCount"] == 2
    guarded.run("policy", "explain", "s3:GetObject", f"{bucket}/ann/report", "--user", name, "--expect", "allow")


def test_a_session_has_its_tags_and_ends_with_its_key(guarded, bucket):
    name, key = guarded.user()
    policy = guarded.file("own.json", on(bucket + "/${aws:PrincipalTag/patient}/*", "s3:GetObject"))
    role = guarded.run("users", "create-role", "patient", "--trust", name, "--policy", policy)["arn"]
    asked = {"RoleArn": role, "RoleSessionName": "visit", "Tags": [{"Key": "patient", "Value": "ann"}]}
    sts = guarded.client(key, "sts")
    eventually(lambda: outcome(sts.assume_role, **asked), "ok")
    given = sts.assume_role(**asked)["Credentials"]
    s3 = guarded.client(Credentials(given["AccessKeyId"], given["SecretAccessKey"], given["SessionToken"]))
    keys = ["ann/report", "bob/report", "ann/missing"]
    assert [outcome(s3.get_object, Bucket=bucket, Key=key) for key in keys] == ["ok", DENIED, DENIED]
    link = s3.generate_presigned_url("get_object", {"Bucket": bucket, "Key": "ann/report"})
    assert code_of(guarded.fetch(link)) == "ok"
    guarded.run("users", "revoke", name)
    eventually(lambda: code_of(guarded.fetch(link)), UNKNOWN)


def test_a_service_of_its_own_has_the_users_and_tells_the_origin(guarded, bucket, tmp_path):
    conditions = {"Bool": {"aws:SecureTransport": "true"}, "IpAddress": {"aws:SourceIp": "127.0.0.0/8"}}
    _, key = guarded.holder(on("*", "s3:ListAllMyBuckets", Condition=conditions))
    tiers = [{"endpoint": guarded.url, "bucket": bucket, "prefix": "tier"}]
    with serving(tmp_path, guarded.variables(guarded.administrator), tiers=tiers) as plain:
        assert code_of(guarded.fetch(plain.url)) == DENIED
        assert [outcome(guarded.client(key, url=url).list_buckets) for url in (None, plain.url)] == ["ok", DENIED]
        # Its bytes lie in the cluster's service, which so checks the signatures of Gantry's own S3 client.
        s3 = guarded.client(guarded.administrator, url=plain.url)
        place = {"Bucket": new_bucket(s3), "Key": ODD_KEY}
        s3.put_object(**place, Body=b"x" * 200_000)
        assert s3.get_object(**place)["Body"].read() == b"x" * 200_000
        assert guarded.s3.list_objects_v2(Bucket=bucket, Prefix="tier")["KeyCount"] > 0


def test_an_address_off_loopback_needs_users_and_tls(guarded, tmp_path):
    # The service does not recognise this spelling of loopback.
    settings = {"listen": "127.1:0", "certificate": str(guarded.data / "tls.d/documents.pem")}
    with serving(tmp_path, guarded.variables(guarded.administrator), **settings) as service:
        url = service.url.replace("127.1", "127.0.0.1")
        assert outcome(guarded.client(guarded.administrator, url=url).list_buckets) == "ok"
        assert code_of(guarded.fetch(url)) == DENIED

    def without_users(operation, _):
        return (404, {}, b"") if operation == "CheckRequest" else (200, {}, {"Table": {"TableStatus": "ACTIVE"}})

    with stand_ins.serving(without_users) as url:
        for weak in (settings | {"endpoint": url}, {"listen": "127.1:0", "endpoint": guarded.endpoint()}):
            file = guarded.file("weak.yaml", weak | {"folder": str(tmp_path / "weak")})
            with started(tmp_path, guarded.variables(guarded.administrator), "documents", "--config", file) as process:
                assert process.wait(120) == 1
    assert (tmp_path / "log").read_text().count("everybody could read") == 2


def test_only_a_service_asks_and_reports(guarded):
    def call(key, operation, body):
        headers = guarded.sign(key, headers={"X-Amz-Target": f"Gantry_1.{operation}"}, body=body)
        answer = guarded.fetch(guarded.endpoint(), "POST", data=body, headers=headers).json()
        return answer.get("__type", "ok").split("#")[-1]

    request = {"service": "s3", "operation": "ListBuckets", "address": "::1", "isSecure": True, "accesses": []}
    rest = {"conditions": {}, "appliesErrorRules": False, "listedKeys": [], "status": 200, "isRefused": False}
    body = json.dumps({"request": request} | rest).encode()
    _, user = guarded.user(policy=allowing(["s3:*", "dynamodb:*"]))
    names = [rb'{"\ud800": 1}', rb'{"\x": 1}', b'{"\x01": 1}', b'{"\xff": 1}']
    for operation in ("CheckRequest", "RecordRequest"):
        assert [call(key, operation, body) for key in (guarded.administrator, user)] == ["ok", "AccessDeniedException"]
        for bad in [body.replace(b"s3", b"dynamodb"), b"[" * 100_000, *names]:
            assert call(guarded.administrator, operation, bad) == "ValidationException"
    for name in names:
        assert call(guarded.administrator, "CheckRequest", body.replace(b"{}", name)) == "ValidationException"


def test_the_trail_tells_who_asked_for_a_key(guarded, bucket):
    name, key = guarded.holder(on(f"{bucket}*", ["s3:GetObject", "s3:ListBucket"]))
    s3, place = guarded.client(key), {"Bucket": bucket, "Key": "ann/report"}
    link = s3.generate_presigned_url("get_object", place)
    guarded.fetch(link)
    guarded.fetch(link, "DELETE")
    s3.list_objects_v2(Bucket=bucket)
    s3.delete_objects(Bucket=bucket, Delete={"Objects": [{"Key": "ann/report"}]})
    found = guarded.entries("who", "ann/report", "--table", bucket)
    assert [(entry["principal"].split("/")[1], entry["operation"], entry["decision"]) for entry in found] == [
        ("administrator", "PutObject", "allowed"),
        (name, "GetObject", "allowed"),
        (name, "ListObjectsV2", "allowed"),
        (name, "DeleteObjects", "refused"),
    ]
    keys = [{"Key": {"S": "ann/report"}}]
    assert found[1]["accesses"] == [{"action": "GetObject", "bucket": bucket, "decision": "allowed", "keys": keys}]
    assert "bob/" not in json.dumps(found)
    (wrong,) = (e for e in guarded.entries("list") if e.get("accessKey") == key.access_key and "principal" not in e)
    assert (wrong["status"], wrong["error"], wrong["decision"], wrong["accesses"]) == (403, WRONG, "refused", [])
    trail = "".join(path.read_text() for path in guarded.data.glob("c1/audit/*.audit"))
    assert "content-marker" not in trail and urllib.parse.parse_qs(link)["Signature"][0] not in trail
    assert "ann/" not in "".join(guarded.attempt("cluster", "logs", name).stdout for name in ("documents", "c1"))


def test_an_idle_service_stops_growing_the_trail(guarded, bucket):
    rule = {"Status": "Enabled", "Filter": {}, "Expiration": {"Days": 9999}}
    guarded.s3.put_bucket_lifecycle_configuration(Bucket=bucket, LifecycleConfiguration={"Rules": [rule]})
    admin = guarded.description["regions"][0]["coordinators"][0]["admin"]

    def queries():
        page = guarded.fetch(f"https://{admin}/metrics", cert=str(guarded.data / "tls.d/operator.pem")).text
        return int(page.split('gantry_requests_total{operation="Query",outcome="success"} ')[1].split()[0])

    def size():
        return sum(path.stat().st_size for path in guarded.data.glob("c1/audit/*.audit"))

    def growth():
        before, asked = size(), queries()
        until(lambda: queries() > asked + 10)
        return size() - before

    eventually(growth, 0)
    assert any(entry.get("repeatsAnswer") for entry in guarded.run("audit", "list")["entries"])


def test_nothing_is_served_without_the_trail(guarded, bucket):
    pid = guarded.description["regions"][0]["coordinators"][0]["pid"]
    limits = resource.prlimit(pid, resource.RLIMIT_FSIZE)
    resource.prlimit(pid, resource.RLIMIT_FSIZE, (1, limits[1]))
    try:
        for call in (guarded.s3.get_object, guarded.s3.delete_object):
            assert outcome(call, Bucket=bucket, Key="ann/report") == "ServiceUnavailable"
    finally:
        resource.prlimit(pid, resource.RLIMIT_FSIZE, limits)
    eventually(lambda: outcome(guarded.s3.get_object, Bucket=bucket, Key="ann/report"), "ok")


@pytest.mark.parametrize(
    ("check", "words"), [("UnknownOperationException", "has users"), ("AccessDeniedException", "AccessDenied")]
)
def test_a_service_that_cannot_check_users_does_not_listen(guarded, tmp_path, check, words):
    def answer(operation, _):
        error = {"CheckRequest": check, "ListTables": "UnrecognizedClientException"}.get(operation)
        return (400, {}, {"__type": error}) if error else (200, {}, {"Table": {"TableStatus": "ACTIVE"}})

    with stand_ins.serving(answer) as url:
        options = ["--endpoint", url, "--folder", "tiers", "--listen", "127.0.0.1:0"]
        with started(tmp_path, guarded.variables(Credentials("a", "b")), "documents", *options) as process:
            until(lambda: words in (tmp_path / "log").read_text())
            process.terminate()
            assert process.stdout.read() == ""
