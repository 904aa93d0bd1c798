"""Uploads from web pages: CORS and forms. Also GetObjectAttributes."""

import base64
import hashlib
import json
import os
import threading

import pytest
import requests
from botocore.credentials import Credentials
from werkzeug import Response
from werkzeug.serving import make_server

import one_node
from browser import chromium
from document_service import new_bucket, refusal, serving
from guarded_documents import GuardedDocuments, code_of
from on_disk import matches
from signed_cluster import allowing, outcome
from waiting import eventually

cluster = one_node.shared

PAGE, DENIED, MIB = "https://ward.example.org", "AccessDenied", 1 << 20
RULE = {
    "ID": "wards",
    "AllowedOrigins": ["https://*.example.org"],
    "AllowedMethods": ["PUT", "POST"],
    "AllowedHeaders": ["X-Amz-*"],
    "ExposeHeaders": ["ETag"],
    "MaxAgeSeconds": 60,
}
READERS = {"AllowedOrigins": ["*"], "AllowedMethods": ["GET"]}


@pytest.fixture(scope="module")
def service(tmp_path_factory, environment):
    folder = tmp_path_factory.mktemp("forms")
    with serving(folder, environment) as started:
        started.folder = folder
        yield started


@pytest.fixture
def s3(service):
    return service.s3


@pytest.fixture
def bucket(s3):
    return new_bucket(s3)


@pytest.fixture(scope="module")
def guarded(tmp_path_factory):
    with GuardedDocuments(tmp_path_factory.mktemp("guarded")) as started:
        started.up()
        yield started


def allow(s3, bucket, *rules):
    return outcome(s3.put_bucket_cors, Bucket=bucket, CORSConfiguration={"CORSRules": list(rules)})


def form_with(s3, bucket, fields, key="a"):
    return s3.generate_presigned_post(bucket, key, dict(fields), [{name: value} for name, value in fields.items()])


def post(form, changes=None, data=b"scan", name="scan.pdf", **options):
    fields = form["fields"] | (changes or {})
    return requests.post(form["url"], fields, files={"file": (name, data)}, allow_redirects=False, **options)


def read(s3, bucket, key="a"):
    return s3.get_object(Bucket=bucket, Key=key)["Body"].read()


def test_the_first_matching_rule_answers_a_preflight(service, s3, bucket):
    def preflight(method, names="", origin=PAGE, **more):
        asked = {"Origin": origin, "Access-Control-Request-Method": method, "Access-Control-Request-Headers": names}
        answer = requests.options(f"{service.url}/{bucket}/a?uploads", headers=asked | more)
        return {name[15:]: value for name, value in answer.headers.items() if "access-" in name} or code_of(answer)

    assert allow(s3, bucket, RULE, READERS) == "ok"
    for wrong in ({"AllowedMethods": ["PATCH"]}, {"AllowedOrigins": ["*.*"]}, {"ExposeHeaders": ["*"]}):
        assert allow(s3, bucket, RULE | wrong) == "InvalidRequest"
    assert allow(s3, bucket) == allow(s3, bucket, *[RULE] * 101) == "MalformedXML"
    assert s3.get_bucket_cors(Bucket=bucket)["CORSRules"] == [RULE, READERS]
    assert preflight("PUT", "x-amz-date,X-AMZ-meta-a") == {
        "allow-origin": PAGE,
        "allow-credentials": "true",
        "allow-methods": "PUT, POST",
        "allow-headers": "x-amz-date, x-amz-meta-a",
        "expose-headers": "ETag",
        "max-age": "60",
    }
    assert preflight("GET") == {"allow-origin": "*", "allow-methods": "GET"}
    assert {preflight("DELETE"), preflight("PUT", "range"), preflight("PUT", origin=PAGE + ".x")} == {"AccessForbidden"}
    assert [preflight("GET", origin=None), preflight("GET", Host="other.example")] == ["BadRequest", DENIED]
    missing = requests.get(f"{service.url}/{bucket}/a", headers={"Origin": PAGE})
    assert (missing.status_code, missing.headers["Access-Control-Allow-Origin"]) == (404, "*")
    s3.delete_bucket_cors(Bucket=bucket)
    assert refusal(s3.get_bucket_cors, Bucket=bucket) == "NoSuchCORSConfiguration"
    assert preflight("GET") == "AccessForbidden"


def test_without_users_a_page_gets_only_what_a_rule_gives(service, s3, bucket):
    def send(method, path, **headers):
        return code_of(requests.request(method, f"{service.url}/{bucket}{path}", headers={"Origin": PAGE} | headers))

    form, other = form_with(s3, bucket, {}), new_bucket(s3)
    s3.put_object(Bucket=other, Key="a")
    assert code_of(post(form, headers={"Origin": PAGE})) == DENIED
    for method, path in [("PUT", "?lifecycle"), ("PUT", "?cors"), ("PUT", "-new"), ("PUT", "/a"), ("DELETE", "")]:
        assert send(method, path) == DENIED
    assert send("POST", "/a?uploads", Authorization="AWS a:b") == DENIED
    allow(s3, bucket, READERS)
    assert send("POST", "/a?uploads", Authorization="AWS a:b") == DENIED
    allow(s3, bucket, RULE)
    assert [code_of(post(form, headers={"Origin": origin})) for origin in (PAGE, "null")] == ["ok", DENIED]
    assert [send("POST", "/a?uploads"), send("PUT", "?cors")] == ["ok", DENIED]
    assert [send("PUT", "/b", **{"x-amz-copy-source": f"{name}/a"}) for name in (bucket, other)] == ["ok", DENIED]


def test_a_file_may_end_anywhere_in_a_chunk(service, s3, bucket):
    def chunks():
        return matches(service.folder, "tiers/*/??/*")

    before = chunks()
    form = s3.generate_presigned_post(bucket, "a", Conditions=[["content-length-range", 0, 2 * MIB]])
    for size in (0, 1, MIB - 3, MIB, MIB + 1, 2 * MIB):
        data = (os.urandom(size) + b"\r\n--")[4:]
        assert post(form, data=data).headers["ETag"] == f'"{hashlib.md5(data).hexdigest()}"'
        assert read(s3, bucket) == data
    assert code_of(post(form, data=data + b"!")) == "EntityTooLarge"
    s3.delete_object(Bucket=bucket, Key="a")
    eventually(lambda: chunks() - before, set())


def test_only_fields_describe_the_object_and_choose_the_answer(s3, bucket):
    digest = base64.b64encode(hashlib.sha256(b"scan").digest()).decode()
    fields = {
        "Content-Type": "image/png",
        "x-amz-meta-name": "${filename}",
        "x-amz-storage-class": "STANDARD_IA",
        "x-amz-checksum-sha256": digest,
        "tagging": "<Tagging><TagSet><Tag><Key>a+b</Key><Value>c=d</Value></Tag></TagSet></Tagging>",
    }
    form = s3.generate_presigned_post(bucket, "ä/${filename}", fields, [["starts-with", f"${n}", ""] for n in fields])
    assert post(form, name="C:\\scans\\a; b", headers={"x-amz-meta-unsigned": "1"}).status_code == 204
    found = s3.head_object(Bucket=bucket, Key="ä/a; b", ChecksumMode="ENABLED")
    names = ["ContentType", "Metadata", "StorageClass", "ChecksumSHA256"]
    assert [found[name] for name in names] == ["image/png", {"name": "a; b"}, "STANDARD_IA", digest]
    assert s3.get_object_tagging(Bucket=bucket, Key="ä/a; b")["TagSet"] == [{"Key": "a+b", "Value": "c=d"}]
    assert code_of(post(form, data=b"scam")) == "BadDigest"
    answers = [post(form_with(s3, bucket, {"success_action_status": status})) for status in ("200", "201", "404")]
    assert [answer.status_code for answer in answers] == [200, 201, 204] and "<Key>a</Key>" in answers[1].text
    assert requests.get(answers[0].headers["Location"]).content == b"scan"
    moved = post(form_with(s3, bucket, {"success_action_redirect": f"{PAGE}/?x=1#top"}))
    target = f"{PAGE}/?x=1&bucket={bucket}&key=a&etag=%22{hashlib.md5(b'scan').hexdigest()}%22#top"
    assert (moved.status_code, moved.headers["Location"]) == (303, target)


def test_a_refused_form_leaves_the_earlier_object(service, s3, bucket):
    def policy(conditions):
        text = f'{{"expiration": "2999-01-01T00:00:00.000Z", "conditions": [{conditions}]}}'
        return {"policy": base64.b64encode(text.encode()), "Content-Type": None}

    conditions = [["starts-with", "$Content-Type", "image/"], ["content-length-range", 2, 9]]
    form = s3.generate_presigned_post(bucket, "a", {"Content-Type": "image/png", "x-ignore-me": "1"}, conditions)
    assert post(form, policy(rf'{{"bucket": "{bucket}"}}, ["eq", "\$KEY", "a"], ')).ok
    assert post(form, data=b"earlier").ok
    for changes, code in [
        ({"key": "b"}, DENIED),
        ({"Content-Type": None}, DENIED),
        ({"Content-Type": "image/png, text/html"}, DENIED),
        ({"x-amz-meta-more": "1"}, DENIED),
        (policy('{"key": "a"}'), DENIED),
        (policy('["ends-with", "$key", "a"]'), "InvalidPolicyDocument"),
        ({"policy": None}, "InvalidArgument"),
        ({"key": None}, "InvalidArgument"),
        ({"key": "k" * 1025}, "KeyTooLongError"),
        ({"key": b"\xff"}, "MalformedPOSTRequest"),
        ({"file": "another"}, "InvalidArgument"),
        ({"x-ignore-me": "x" * 21_000}, "MaxPostPreDataLengthExceededError"),
    ]:
        assert code_of(post(form, changes)) == code, changes
    assert code_of(post(form, data=b"1")) == "EntityTooSmall"
    assert code_of(post(form | {"url": f"{service.url}/{new_bucket(s3)}"}, {"bucket": bucket})) == DENIED
    assert "Policy expired" in post(s3.generate_presigned_post(bucket, "a", ExpiresIn=-5)).text
    assert code_of(post(form_with(s3, bucket, {"acl": "public-read"}))) == "NotImplemented"
    whole = requests.Request("POST", form["url"], data=form["fields"], files={"file": b"later"}).prepare()
    for cut in (4, 20, 42, 100):
        assert code_of(requests.post(form["url"], whole.body[:-cut], headers=whole.headers)) == "MalformedPOSTRequest"
    assert read(s3, bucket) == b"earlier"


def test_attributes(s3, bucket):
    def attributes(*names, **more):
        found = s3.get_object_attributes(**at, ObjectAttributes=names, **more)
        assert found.pop("ResponseMetadata") and found.pop("LastModified") == s3.head_object(**at)["LastModified"]
        return found

    at = {"Bucket": bucket, "Key": "a"}
    assert refusal(s3.get_object_attributes, **at, ObjectAttributes=["ETag"]) == "NoSuchKey"
    put = s3.put_object(**at, Body=b"scan", StorageClass="DEEP_ARCHIVE")
    assert refusal(s3.get_object_attributes, **at, ObjectAttributes=["Size"]) == "InvalidArgument"
    assert attributes("ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize") == {
        "ETag": put["ETag"].strip('"'),
        "Checksum": {"ChecksumCRC32": put["ChecksumCRC32"], "ChecksumType": "FULL_OBJECT"},
        "StorageClass": "DEEP_ARCHIVE",
        "ObjectSize": 4,
    }
    sha1 = {"ChecksumAlgorithm": "SHA1"}
    upload = at | {"UploadId": s3.create_multipart_upload(**at, **sha1)["UploadId"]}
    sizes = {1: 5 * MIB, 2: 1}
    sent = {n: s3.upload_part(**upload, **sha1, PartNumber=n, Body=bytes(size)) for n, size in sizes.items()}
    parts = [{"PartNumber": number, "ETag": part["ETag"]} for number, part in sent.items()]
    done = s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": parts})
    assert attributes("Checksum") == {"Checksum": {"ChecksumSHA1": done["ChecksumSHA1"][:-2], "ChecksumType": "COMPOSITE"}}
    for number, size in sizes.items():
        paging = {"MaxParts": 1, "PartNumberMarker": number - 1}
        assert attributes("ObjectParts", **paging)["ObjectParts"] == paging | {
            "TotalPartsCount": 2,
            "NextPartNumberMarker": number,
            "IsTruncated": number == 1,
            "Parts": [{"PartNumber": number, "Size": size, "ChecksumSHA1": sent[number]["ChecksumSHA1"]}],
        }


@pytest.mark.parametrize("version", ["s3", "s3v4"])
def test_a_form_has_the_rights_of_its_signer(guarded, version):
    def send(signer, key="ann/a", fields=None, changes=None):
        form = form_with(guarded.client(signer, signature_version=version), bucket, fields or {}, key)
        return code_of(post(form, changes, verify=guarded.authority, headers={"Origin": PAGE}))

    bucket, only_forms = new_bucket(guarded.s3), {"StringEquals": {"s3:authType": "POST"}}
    name, key = guarded.holder(allowing("s3:PutObject", Resource=f"arn:aws:s3:::{bucket}/ann/*", Condition=only_forms))
    assert [send(key), send(key, "bob/a")] == ["ok", DENIED]
    assert send(key, "ann/b", {"tagging": "<Tagging><TagSet/></Tagging>"}) == DENIED
    assert send(key, changes={"policy": None, "signature": None, "x-amz-signature": None}) == DENIED
    assert send(Credentials(key.access_key, "wrong")) == "SignatureDoesNotMatch"
    role = guarded.run("users", "create-role", version, "--trust", name, "--policy", guarded.folder / "rights.json")
    sts, asked = guarded.client(key, "sts"), {"RoleArn": role["arn"], "RoleSessionName": "visit"}
    eventually(lambda: outcome(sts.assume_role, **asked), "ok")
    session = sts.assume_role(**asked)["Credentials"]
    assert send(Credentials(session["AccessKeyId"], session["SecretAccessKey"], session["SessionToken"]), "ann/c") == "ok"
    for place, decision in {"ann/a": "allowed", "bob/a": "refused"}.items():
        (entry,) = guarded.entries("who", place, "--table", bucket)
        assert (entry["principal"].split("/")[1], entry["operation"], entry["decision"]) == (name, "PostObject", decision)


def test_a_preflight_writes_no_key_into_the_audit_trail(guarded):
    asked = {"Origin": PAGE, "Access-Control-Request-Method": "PUT"}
    answer = requests.options(f"{guarded.url}/made-up-name/a", headers=asked, verify=guarded.authority)
    assert code_of(answer) == "AccessForbidden"
    assert "made-up-name" not in json.dumps(guarded.run("audit", "list"))


def test_rules_and_attributes_need_their_own_rights(guarded):
    bucket = new_bucket(guarded.s3)
    guarded.s3.put_object(Bucket=bucket, Key="a")
    for actions, expected in [
        (["s3:PutBucketCORS", "s3:GetObject"], ["ok", DENIED, DENIED]),
        (["s3:GetBucketCORS", "s3:GetObjectAttributes"], [DENIED, "ok", DENIED]),
        (["s3:GetObject", "s3:GetObjectAttributes"], [DENIED, DENIED, "ok"]),
    ]:
        s3 = guarded.client(guarded.holder(allowing(actions))[1])
        attributes = outcome(s3.get_object_attributes, Bucket=bucket, Key="a", ObjectAttributes=["ETag"])
        assert [allow(s3, bucket, READERS), outcome(s3.get_bucket_cors, Bucket=bucket), attributes] == expected
    assert outcome(s3.delete_bucket_cors, Bucket=bucket) == DENIED
    trail = json.dumps(guarded.entries("list"))
    assert all(name in trail for name in ("PutBucketCors", "GetBucketCors", "DeleteBucketCors", "GetObjectAttributes"))
    assert code_of(guarded.fetch(f"{guarded.url}/{bucket}/a", headers={"Origin": PAGE})) == DENIED
    link = guarded.s3.generate_presigned_url("list_objects", {"Bucket": bucket})
    assert [code_of(guarded.fetch(link + more)) for more in ("", "&cors")] == ["ok", "SignatureDoesNotMatch"]


UPLOAD = """
const [form, link] = arguments, body = new FormData(), file = new File(["scan".repeat(400000)], "zażółć.pdf");
for (const field of Object.entries(form.fields)) body.append(...field);
body.append("file", file);
const calls = [fetch(form.url, {method: "POST", body}), fetch(link, {method: "PUT", body: file})];
return Promise.all(calls.map((call) => call.then((answer) => answer.headers.get("ETag"), () => "blocked")));
"""


@pytest.mark.long
def test_a_browser_uploads_once_a_rule_allows_its_page(s3, bucket, request):
    site = make_server("127.0.0.1", 0, Response("<p>Ward", content_type="text/html"), threaded=True)
    threading.Thread(target=site.serve_forever, daemon=True).start()
    request.addfinalizer(site.shutdown)
    origin, data = f"http://127.0.0.1:{site.port}", b"scan" * 400_000
    form = s3.generate_presigned_post(bucket, "${filename}")
    link = s3.generate_presigned_url("put_object", {"Bucket": bucket, "Key": "a"})
    with chromium() as window:
        window.open(origin)
        assert window.run(UPLOAD, form, link) == ["blocked"] * 2
        assert s3.list_objects_v2(Bucket=bucket)["KeyCount"] == 0
        allow(s3, bucket, RULE | {"AllowedOrigins": [origin]})
        assert window.run(UPLOAD, form, link) == [f'"{hashlib.md5(data).hexdigest()}"'] * 2
    assert read(s3, bucket, "zażółć.pdf") == read(s3, bucket) == data
