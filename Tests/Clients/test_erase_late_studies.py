"""`gantry patient erase` beside an imaging service that has acknowledged studies, and has not yet told the table."""

import contextlib
import http.server
import itertools
import json
import threading

import pytest
import requests
from clusters import running_cluster
from hl7_department import message, order, pid, segment
from imaging_service import series, stow
from test_erase import BORN, TOPOLOGY, Site
from test_imaging_orders import study
from waiting import until

NUMBERS = itertools.count(1)


@contextlib.contextmanager
def relay(endpoint, may_pass):
    """Yields its URL. `may_pass` gets the text of each request first."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            request = self.rfile.read(int(self.headers["Content-Length"]))
            status, body = 400, b'{"__type": "AccessDeniedException"}'
            if may_pass(request.decode()):
                passed = requests.post(endpoint, request, headers=dict(self.headers), timeout=60)
                status, body = passed.status_code, passed.content
            self.send_response_only(status)
            self.send_header("Content-Length", str(len(body)))
            self.send_header("Connection", "close")
            self.end_headers()
            self.wfile.write(body)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@contextlib.contextmanager
def redirected(file, endpoint, url):
    text = file.read_text()
    file.write_text(text.replace(endpoint.removeprefix("http://"), url.removeprefix("http://")))
    try:
        yield
    finally:
        file.write_text(text)


def writes(request, partition):
    return "TransactItems" in request and partition in request


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """Its imaging service cannot tell the table of the studies whose UIDs are in `held`."""
    with running_cluster(tmp_path_factory.mktemp("late"), TOPOLOGY) as local:
        site = Site(local)
        site.held = set()
        endpoint = site.region["endpoint"]

        def may_pass(text):
            return not (writes(text, "IMAGING#") and any(uid in text for uid in list(site.held)))

        with relay(endpoint, may_pass) as url:
            local.run("cluster", "stop", "imaging")
            with redirected(local.data / "imaging/settings.yaml", endpoint, url):
                local.run("cluster", "start", "imaging")
            yield site
            site.held.clear()
            assert local.run("cluster", "check")["consistent"]


class Scan:
    """A study for a new patient's order, and the moments at which a test can act during that patient's erasure."""

    def __init__(self, site, **attributes):
        self.site = site
        self.mrn = f"L{next(NUMBERS)}"
        # Studies with an equal name would be listed as doubtful.
        name = f"Name{self.mrn}^Ada"
        self.label = study(self.mrn, PatientName=name) | attributes
        self.uid = self.label["StudyInstanceUID"]
        assert site.send(order(self.mrn, "NW").replace("Example^Ada", name)) == "AA"
        # The survey adds this kept message to the job, so the job is written a second time.
        assert site.send(message("ADT^A29", pid(self.mrn, f"{name}||19700102|F"))) == "AR"

    def store(self):
        self.site.held.add(self.uid)
        assert stow(self.site.images, series(**self.label)).ok
        assert not self.items()

    def join(self):
        self.site.held.remove(self.uid)
        until(lambda: any(item.get("matchStatus") == "JOINED" for item in self.items()))

    def items(self):
        return [item for item in self.site.items() if item.get("dicomStudyUid") == self.uid]

    def is_stored(self):
        return requests.get(f"{self.site.images}/studies/{self.uid}/metadata").status_code == 200

    def erase(self, after_plan=None, after_start=None, after_survey=None):
        """Returns the places in which the command lists studies. An audit entry and two writes of the job mark the moments."""
        interludes = [after_plan, after_start, after_survey]

        def may_pass(text):
            is_moment = "BeginErasure" in text or writes(text, "HL7#ERASURES")
            if is_moment and interludes and (interlude := interludes.pop(0)):
                interlude()
            return True

        local, endpoint = self.site.local, self.site.region["endpoint"]
        with relay(endpoint, may_pass) as url, redirected(local.data / "cluster.json", endpoint, url):
            (self.report,) = local.run("patient", "erase", self.mrn, BORN)["patients"]
        assert not interludes
        return {rest["place"] for rest in self.report["remains"]} & {"images", "moved", "review"}

    def studies_that_restores_erase(self):
        entries = [json.loads(file.read_text()) for file in (self.site.local.data / "erasures.d/cluster/erasures").iterdir()]
        return [each for entry in entries if entry["patient"] == self.report["id"] for each in entry["studies"]]


@pytest.mark.parametrize("joins", [True, pytest.param(False, marks=pytest.mark.long)], ids=["joins after the survey", "never joins"])
@pytest.mark.parametrize("is_late", [False, True], ids=["before the command", "after the plan"])
def test_a_study_goes_if_it_was_acknowledged_before_the_erasure_began(site, is_late, joins):
    scan = Scan(site)
    if not is_late:
        scan.store()
    listed = scan.erase(after_plan=scan.store if is_late else None, after_survey=scan.join if joins else None)
    assert (scan.is_stored(), listed, scan.items()) == (False, set(), [])
    assert len(scan.studies_that_restores_erase()) == 1


@pytest.mark.long
def test_a_study_goes_if_only_its_order_proves_whose_it_is(site):
    scan = Scan(site, PatientName="")
    scan.store()
    assert (scan.erase(), scan.is_stored()) == (set(), False)


@pytest.mark.long
def test_a_later_study_stays_and_is_listed_since_it_may_be_a_new_patients(site):
    scan = Scan(site)
    assert (scan.erase(after_start=scan.store), scan.is_stored()) == ({"images", "review"}, True)


@pytest.mark.parametrize("is_late", [False, pytest.param(True, marks=pytest.mark.long)], ids=["before the command", "after the plan"])
def test_a_study_stays_and_is_listed_if_its_order_is_another_patients(site, is_late):
    scan = Scan(site)
    move = f"MRG|{scan.mrn}^^^GENERAL^MR", segment("PV1", f2="O", f19=f"V{scan.mrn}"), f"ORC|XO|P{scan.mrn}^HIS"
    assert site.send(message("ADT^A45", pid("K1", "Keeper^Kim||19800102|F"), *move, at="0900")) == "AA"
    if not is_late:
        scan.store()
    assert (scan.erase(after_plan=scan.store if is_late else None), scan.is_stored()) == ({"images", "review"}, True)
    assert scan.studies_that_restores_erase() == []
