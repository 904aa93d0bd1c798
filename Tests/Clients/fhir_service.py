"""`gantry fhir` beside a small cluster with PostgreSQL, and a document store of its own."""

import contextlib
import json
import pathlib

import requests

import document_service
from background import started

DEFAULT_DATASTORE = "0" * 31 + "1"


def postgres_of(cluster):
    server = cluster["regions"][0]["postgres"]
    return f"postgresql://gantry@{server['address']}/gantry?passfile={pathlib.Path(server['dataDir']).parent}/pgpass"


class Server:
    """A client of one base URL."""

    def __init__(self, url, process=None, documents=None):
        self.url, self.process, self.documents = url.rstrip("/"), process, documents

    def send(self, method, path, resource=None, **options):
        return requests.request(method, f"{self.url}/{path}", json=resource, timeout=300, **options)

    def call(self, method, path, resource=None, **options):
        answer = self.send(method, path, resource, **options)
        assert answer.ok, answer.text
        return answer.json() if answer.content else None

    def get(self, path, **options):
        return self.call("GET", path, **options)

    def put(self, resource):
        return self.call("PUT", key(resource), resource)

    def post(self, resource):
        return self.call("POST", resource["resourceType"], resource)

    def entries(self, path, **options):
        """Of all pages."""
        found, following = [], [path]
        while following:
            page, options = self.get(following[0].removeprefix(self.url + "/"), **options), {}
            found += page.get("entry", [])
            following = [link["url"] for link in page["link"] if link["relation"] == "next"]
        return found

    def search(self, path, **options):
        return [entry["resource"] for entry in self.entries(path, **options)]


def key(resource):
    return f"{resource['resourceType']}/{resource['id']}"


def entry(method, url, resource=None, full_url=None, **conditions):
    members = {"fullUrl": full_url, "resource": resource, "request": {"method": method, "url": url} | conditions}
    return {name: value for name, value in members.items() if value}


def bundle(entries, kind="transaction"):
    return {"resourceType": "Bundle", "type": kind, "entry": list(entries)}


@contextlib.contextmanager
def fhir(folder, cluster, environment, documents, **settings):
    """A second call with the same folder serves the same resources."""
    own = {"endpoint": environment["AWS_ENDPOINT_URL"], "documents": documents.url, "postgres": postgres_of(cluster)}
    own |= {"table": f"{folder.name}-fhir", "listen": "127.0.0.1:0"}
    (folder / "fhir.yaml").write_text(json.dumps(own | settings))
    with started(folder, environment, "fhir", "--config", "fhir.yaml", "--json") as process:
        yield Server(json.loads(process.stdout.readline())["endpoint"], process, documents)


@contextlib.contextmanager
def serving(folder, cluster, environment, **settings):
    with (
        document_service.serving(folder, environment) as documents,
        fhir(folder, cluster, environment, documents, **settings) as server,
    ):
        yield server
