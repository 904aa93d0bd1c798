"""Loads public FHIR files into a server, and compares what it reads back. Decimals are compared as text.

    python Tests/Clients/fhir_corpus.py http://127.0.0.1:PORT --examples R4_EXAMPLES --bundles SYNTHEA

Use a server for tests: the examples replace resources with the same ids.
"""

import argparse
import json
import re
import sys
from collections import Counter
from pathlib import Path

import requests

# The files of hl7.fhir.r4.examples 4.0.1 that break R4's own rules, and words of their refusal.
INVALID = {
    "DeviceMetric-example|DeviceUseStatement-example|MedicationRequest-medrx0301|Observation-clinical-gender": "cannot refer to that type",
    "ImplementationGuide-fhir|ig-r4": "needs the element name",
    "Questionnaire-qs1": "needs the element linkId",
    "SearchParameter-(codesystem|valueset)-extensions-.*": "needs the element base",
    "SearchParameter-questionnaireresponse-extensions-QuestionnaireResponse-item-subject": "64",
    "StructureDefinition-(Definition|Event|FiveWs|Request)": "sdf-4",
}


def parsed(text):
    return json.loads(text, parse_float=lambda digits: (digits,), parse_int=lambda digits: (digits,))


def unstamped(resource):
    meta = {name: value for name, value in resource.get("meta", {}).items() if name not in ("versionId", "lastUpdated")}
    return resource | {"meta": meta}


def relinked(value, keys):
    if isinstance(value, list):
        return [relinked(each, keys) for each in value]
    if isinstance(value, dict):
        return {name: keys.get(str(each), relinked(each, keys)) if name == "reference" else relinked(each, keys) for name, each in value.items()}
    return value


class Corpus:
    def __init__(self, url):
        self.url, self.counts, self.session = url.rstrip("/"), Counter(), requests.Session()
        self.session.headers.update({"Content-Type": "application/fhir+json", "Accept": "application/fhir+json"})

    def send(self, method, path, body=None):
        return self.session.request(method, f"{self.url}/{path}", data=body, timeout=300)

    def count(self, outcome, holds, fault):
        self.counts[outcome if holds else "faults"] += 1
        if not holds:
            print(fault[:600], flush=True)
        return holds

    def compare(self, name, sent, read):
        sent, read = unstamped(sent), unstamped(read)
        differing = [member for member in sent | read if sent.get(member) != read.get(member)]
        self.count("resources read back equal", not differing, f"{name} differs in {differing}")

    def example(self, file):
        resource = parsed(file.read_bytes())
        if "resourceType" not in resource:
            return
        key = f"{resource['resourceType']}/{resource['id']}"
        answer = self.send("PUT", key, file.read_bytes())
        fault = f"{file.name}: {answer.status_code} {answer.content[:600]}"
        if reason := next((words for names, words in INVALID.items() if re.fullmatch(names, file.stem)), None):
            self.count("invalid examples refused", answer.status_code == 400 and reason in answer.text, fault)
        elif self.count("examples stored", answer.ok, fault):
            self.compare(file.name, resource, parsed(self.send("GET", key).content))

    def transaction(self, file):
        answer = self.send("POST", "", file.read_bytes())
        if not self.count("bundles stored", answer.ok, f"{file.name}: {answer.status_code} {answer.content[:600]}"):
            return
        entries = parsed(file.read_bytes())["entry"]
        keys = ["/".join(each["response"]["location"].split("/")[-4:-2]) for each in answer.json()["entry"]]
        links = {each.get("fullUrl"): key for each, key in zip(entries, keys, strict=True)}
        reads = {"resourceType": "Bundle", "type": "batch", "entry": [{"request": {"method": "GET", "url": key}} for key in keys]}
        for each, key, read in zip(entries, keys, parsed(self.send("POST", "", json.dumps(reads)).content)["entry"], strict=True):
            self.compare(f"{file.name}: {key}", relinked(each["resource"], links) | {"id": key.split("/")[1]}, read.get("resource", {}))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("url", help="the base URL")
    parser.add_argument("--examples", type=Path, nargs="+", default=[], help="folders with one resource in each file")
    parser.add_argument("--bundles", type=Path, nargs="+", default=[], help="folders of transactions")
    arguments = parser.parse_args()
    corpus = Corpus(arguments.url)
    for folders, load in [(arguments.examples, corpus.example), (arguments.bundles, corpus.transaction)]:
        for folder in folders:
            for file in sorted(folder.glob("*.json")) or parser.error(f"{folder} has no JSON files"):
                load(file)
    print(json.dumps(corpus.counts, indent=2))
    return 1 if corpus.counts["faults"] or not corpus.counts else 0


if __name__ == "__main__":
    sys.exit(main())
