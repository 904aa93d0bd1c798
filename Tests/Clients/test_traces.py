"""Traces from an instrumented boto3 to an OTLP receiver, decoded by OpenTelemetry's own schema."""

import base64
import contextlib
import http.server
import json
import pathlib
import threading
import urllib.request
import uuid

import boto3
import pytest
from clusters import ROOT, gantry
from conftest import running
from emulation import create, item
from google.protobuf import json_format
from opentelemetry.instrumentation.botocore import BotocoreInstrumentor
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator
from waiting import eventually, until

TABLE: str = "traced"
KEY: dict = {"PK": {"S": "secret-key"}}
CALLER: str = "00f067aa0ba902b7"


def decoded(body: bytes) -> list[dict]:
    """Unknown members and wrong types are errors. OTLP differs from protobuf's JSON only in its hexadecimal ids."""
    document = json.loads(body)
    for span in (span for part in document["resourceSpans"] for scope in part["scopeSpans"] for span in scope["spans"]):
        for name in ("traceId", "spanId", "parentSpanId"):
            span[name] = base64.b64encode(bytes.fromhex(span[name])).decode()
    return [
        {
            "trace": span.trace_id.hex(),
            "id": span.span_id.hex(),
            "parent": span.parent_span_id.hex(),
            "name": span.name,
            "start": span.start_time_unix_nano,
            "end": span.end_time_unix_nano,
            "failed": span.status.code == 2,
        }
        | {
            pair.key: pair.value.string_value or pair.value.int_value
            for pair in [*part.resource.attributes, *span.attributes]
        }
        for part in json_format.ParseDict(document, ExportTraceServiceRequest()).resource_spans
        for scope in part.scope_spans
        for span in scope.spans
    ]


class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))
        status = (
            self.server.status
            if (self.path, self.headers["content-type"]) == ("/v1/traces", "application/json")
            else 404
        )
        if status == 200:
            self.server.bodies.append(body)
        answer = json.dumps(self.server.answers.pop()).encode() if self.server.answers else b""
        self.send_response(status)
        self.send_header("content-length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_):
        pass


class Traced:
    def __init__(self, cluster: dict, receiver: http.server.HTTPServer) -> None:
        self.region, self.receiver, self.header = cluster["regions"][0], receiver, None
        self.data = str(pathlib.Path(self.region["nodes"][0]["dataDir"]).parents[1])
        self.client = boto3.client(
            "dynamodb",
            self.region["name"],
            endpoint_url=self.region["endpoint"],
            aws_access_key_id="local",
            aws_secret_access_key="local",
        )
        self.client.meta.events.register("before-sign", self.add_header)

    def add_header(self, request, **_):
        if self.header is not None:
            request.headers["traceparent"] = self.header

    def call(self, operation: str, header: str = "00-{trace}-" + CALLER + "-01", **request) -> str:
        trace = uuid.uuid4().hex
        self.header = header.format(trace=trace)
        try:
            getattr(self.client, operation)(**request)
        finally:
            self.header = None
        return trace

    def all_spans(self) -> list[dict]:
        return [span for body in list(self.receiver.bodies) for span in decoded(body)]

    def spans(self, trace: str) -> list[dict]:
        """The coordinator's span is the last one of a request."""
        until(lambda: [span for span in self.all_spans() if span["trace"] == trace and "rpc.method" in span])
        return [span for span in self.all_spans() if span["trace"] == trace]

    def metric(self, name: str) -> int:
        with urllib.request.urlopen(f"http://{self.region['coordinators'][0]['admin']}/metrics") as page:
            return next(int(line.split()[1]) for line in page.read().decode().splitlines() if line.startswith(name))


@pytest.fixture(scope="module")
def traced(tmp_path_factory):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver) as receiver:
        receiver.bodies, receiver.answers, receiver.status = [], [], 200
        threading.Thread(target=receiver.serve_forever, args=[0.05], daemon=True).start()
        topology = (ROOT / "Cluster/topologies/bare.yaml").read_text()
        topology += f"tracesEndpoint: http://127.0.0.1:{receiver.server_port}\n"
        for cluster in running(topology, tmp_path_factory):
            made = Traced(cluster, receiver)
            # A coordinator can be ready by a detour, which carries no timings. Its two loops must reach all three nodes.
            eventually(lambda made=made: made.metric('gantry_transport_links{class="operations"}'), 2 * 3)
            made.client.create_table(
                TableName=TABLE,
                BillingMode="PAY_PER_REQUEST",
                KeySchema=[{"AttributeName": "PK", "KeyType": "HASH"}],
                AttributeDefinitions=[{"AttributeName": "PK", "AttributeType": "S"}],
            )
            yield made
        receiver.shutdown()


def named(spans: list[dict], name: str) -> list[dict]:
    return [span for span in spans if span["name"] == name]


def assert_nested(spans: list[dict], caller: str) -> None:
    by_id = {span["id"]: span for span in spans}
    assert len(by_id) == len(spans) and [span["parent"] for span in spans if "rpc.method" in span] == [caller]
    for span in (span for span in spans if span["parent"] != caller):
        # Spans of different batches are dated by different readings of the clocks.
        parent, slack_ns = by_id[span["parent"]], 50_000_000
        assert parent["start"] - slack_ns <= span["start"] <= span["end"] <= parent["end"] + slack_ns


@pytest.mark.long
def test_a_write_of_a_strong_table_is_followed_into_the_quorum(traced, tmp_path, tmp_path_factory):
    topology = tmp_path / "topology.yaml"
    receiver = f"tracesEndpoint: http://127.0.0.1:{traced.receiver.server_port}\n"
    topology.write_text((ROOT / "Cluster/topologies/global-strong.yaml").read_text() + receiver)
    with contextlib.contextmanager(running)(str(topology), tmp_path_factory) as cluster:
        strong = Traced(cluster, traced.receiver)
        updates = [{"Create": {"RegionName": region}} for region in ("us-east-2", "us-west-2")]
        strong.client.update_table(
            TableName=create(strong.client, TABLE), MultiRegionConsistency="STRONG", ReplicaUpdates=updates
        )
        (commit,) = named(strong.spans(strong.call("put_item", TableName=TABLE, Item=item("a"))), "log commit")
    places = {"e1-q": "us-east-1", "e2-q": "us-east-2", "w2-q": "us-west-2"}
    assert commit["cloud.region"] == places[commit["service.instance.id"]]


def test_a_write_of_an_instrumented_client_is_followed_into_the_log(traced):
    own, provider = InMemorySpanExporter(), TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(own))
    BotocoreInstrumentor().instrument(tracer_provider=provider, propagator=TraceContextTextMapPropagator())
    try:
        traced.client.put_item(TableName=TABLE, Item=KEY | {"name": {"S": "secret-value"}})
    finally:
        BotocoreInstrumentor().uninstrument()
    (caller,) = own.get_finished_spans()
    spans = traced.spans(f"{caller.context.trace_id:032x}")
    assert_nested(spans, f"{caller.context.span_id:016x}")
    (root,), commit, sync = named(spans, "PutItem"), named(spans, "log commit")[-1], named(spans, "log sync")[-1]
    (served,) = [span for span in spans if span["id"] == commit["parent"] == sync["parent"]]
    (asked,) = [span for span in spans if span["id"] == served["parent"]]
    assert (root["service.name"], root["http.response.status_code"], asked["parent"]) == (
        "gantry-coordinator",
        200,
        root["id"],
    )
    assert (served["service.name"], served["service.instance.id"]) == ("gantry-node", asked["gantry.node"])
    assert commit["gantry.outcome"] == "done" and commit["gantry.log.index"] > 0
    assert root["start"] < caller.end_time and caller.start_time < root["end"]
    assert not any(b"secret" in body for body in traced.receiver.bodies)


def test_a_request_can_be_timed_and_traced(traced):
    def ask(request, **_):
        request.headers["X-Gantry-Timing"] = "1"

    answers = []
    traced.client.meta.events.register("before-send.dynamodb.DeleteItem", ask)
    traced.client.meta.events.register("after-call.dynamodb.DeleteItem", lambda http_response, **_: answers.append(http_response))
    spans = traced.spans(traced.call("delete_item", TableName=TABLE, Key={"PK": {"S": "timed"}}))
    assert named(spans, "DeleteItem") and "term-" in answers[0].headers["server-timing"]


def test_a_read_has_no_log_spans(traced):
    spans = traced.spans(traced.call("get_item", TableName=TABLE, Key=KEY, ConsistentRead=True))
    assert {span["name"] for span in spans} == {"GetItem", "ask node", "serve"}


def test_a_transaction_shows_its_shards(traced):
    puts = [{"Put": {"TableName": TABLE, "Item": {"PK": {"S": f"secret-{number}"}}}} for number in range(20)]
    spans = traced.spans(traced.call("transact_write_items", TransactItems=puts))
    assert_nested(spans, CALLER)
    logged = {span["parent"] for span in named(spans, "log commit")}
    assert len({span["gantry.shard"] for span in spans if span["id"] in logged}) > 1


def test_slow_disks_show_in_the_commit(traced):
    for node in traced.region["nodes"]:
        gantry("cluster", "disk", node["name"], "--sync-delay-ms", "80", "--data", traced.data)
    try:
        commit = named(traced.spans(traced.call("put_item", TableName=TABLE, Item=KEY)), "log commit")[-1]
    finally:
        for node in traced.region["nodes"]:
            gantry("cluster", "disk", node["name"], "--whole", "--data", traced.data)
    assert commit["end"] - commit["start"] >= 80_000_000


def test_other_headers_are_served_without_a_trace(traced):
    before = {span["trace"] for span in traced.all_spans()}
    ignored = [
        "",
        "nonsense",
        f"00-{{trace}}-{CALLER}-00",
        f"ff-{{trace}}-{CALLER}-01",
        f"00-{{trace}}-{CALLER}-01-more",
        f"00-{'0' * 32}-{CALLER}-01",
        f"00-{{trace}}-{'0' * 16}-01",
        f"00-{{trace}}-{CALLER.upper()}-01",
        f"00-{{trace}}-{CALLER}",
        f'00-{{trace}}-{CALLER[1:]}"-01',
        f"00-{{trace}}-{CALLER}-+1",
    ]
    for header in ignored:
        traced.call("get_item", header, TableName=TABLE, Key=KEY)
    traced.client.get_item(TableName=TABLE, Key=KEY)
    later_version = traced.call("get_item", f"01-{{trace}}-{CALLER}-03-more", TableName=TABLE, Key=KEY)
    traced.spans(later_version)
    assert {span["trace"] for span in traced.all_spans()} - before == {later_version}


def test_spans_that_the_receiver_refuses_are_counted(traced):
    until(lambda: traced.metric("gantry_trace_spans_exported_total") == len(traced.all_spans()))
    before = traced.metric("gantry_trace_spans_dropped_total")
    traced.receiver.status = 503
    traced.call("put_item", TableName=TABLE, Item=KEY)
    until(lambda: traced.metric("gantry_trace_spans_dropped_total") >= before + 5)
    traced.receiver.status = 200
    assert named(traced.spans(traced.call("put_item", TableName=TABLE, Item=KEY)), "log commit")


@pytest.mark.parametrize("rejected", ["1", 1])
def test_spans_that_a_success_rejects_count_as_dropped(traced, rejected):
    dropped = traced.metric("gantry_trace_spans_dropped_total")
    traced.receiver.answers.append({"partialSuccess": {"rejectedSpans": rejected}})
    traced.call("get_item", TableName=TABLE, Key=KEY)
    until(lambda: traced.metric("gantry_trace_spans_dropped_total") == dropped + 1)
    assert traced.metric("gantry_trace_spans_exported_total") < len(traced.all_spans())
