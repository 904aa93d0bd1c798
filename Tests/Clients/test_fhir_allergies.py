"""An allergy that a FHIR client writes reaches the chart, and with it the worklist and the doubts."""

import pytest
import stand_ins
from cached_board import TABLE
from fhir_service import key
from hl7_department import message, pid
from imaging_service import imaging
from scanner import Scanner
from test_fhir_department import allergy, cluster, empty, site  # noqa: F401
from test_hl7_hazards import relay
from test_imaging_orders import merge, number
from test_imaging_worklist import booked
from waiting import eventually, until

DOUBT = "_tag=urn:gantry:fhir:doubt|CONTRAST_ALLERGY"
VERIFICATION = "http://terminology.hl7.org/CodeSystem/allergyintolerance-verification"


@pytest.fixture
def scanner(site):  # noqa: F811
    with imaging(site.folder, site.environment, site.server.documents, orders=TABLE) as service:
        yield Scanner(service.dicom)


def test_an_allergy_reaches_the_worklist_and_follows_updates_and_a_merge(site, scanner):  # noqa: F811
    server, numbers = site.server, [number(), number()]
    site.accept(message("ADT^A04", pid(numbers[0]), "AL1|1||^Latex"))
    site.accept(*(booked(mrn, mrn).replace("Head CT", "CT with contrast") for mrn in numbers))
    first, second = (key(site.only(f"Patient?identifier={mrn}")) for mrn in numbers)

    def shown():
        """For each order, its allergies in the worklist, and a mark if it has the doubt."""
        for mrn in numbers:
            (entry,) = until(lambda mrn=mrn: scanner.find(AccessionNumber=mrn, Allergies="")[1])
            names = list(entry.Allergies) if entry["Allergies"].VM > 1 else [entry.Allergies or ""]
            yield " ".join(names) + "!" * len(server.search(f"ServiceRequest?identifier={mrn}&{DOUBT}"))

    def expect(*orders):
        eventually(lambda: tuple(shown()), orders, seconds=30)

    stored = server.post(allergy(first))
    expect("Latex Iohexol!", "")
    assert len(server.search(f"AllergyIntolerance?patient={first}")) == 2
    server.put(stored | {"verificationStatus": {"coding": [{"code": "refuted", "system": VERIFICATION}]}})
    expect("Latex", "")
    server.put(allergy(second, id=stored["id"]))
    expect("Latex", "Iohexol!")
    server.put(stored)
    expect("Latex Iohexol!", "")
    site.accept(merge(*numbers))
    expect("Latex Iohexol!", "Latex Iohexol!")
    server.call("DELETE", key(stored))
    expect("Latex", "Latex")

    stored = server.post(allergy(first, "Iodine"))
    expect("Latex Iodine!", "Latex Iodine!")
    server.call("POST", f"{key(stored)}/$erase")
    expect("Latex", "Latex")


def test_a_server_without_the_right_says_so_and_the_next_start_makes_up_for_it(empty):  # noqa: F811
    def reading(operation, request):
        if operation == "TransactWriteItems" and "PATIENT#1" in str(request):
            return 400, {}, {"__type": "AccessDeniedException", "message": "It may only read."}
        return relay(empty, operation, request)

    def allergens():
        profile = empty.table.get_item(Key={"PK": "PATIENT#1", "SK": "PATIENT#PROFILE"}, ConsistentRead=True)["Item"]
        return [entry["name"] for entry in profile.get("allergyEntries", [])]

    empty.write("1", lastName="Example")
    with stand_ins.serving(reading) as url, empty.another(endpoint=url) as server:
        server.post(allergy("Patient/ris-1"))
        server.post({name: value for name, value in allergy("Patient/ris-1").items() if name != "code"})
        until(lambda: "do not reach worklist and board" in empty.log())
    assert allergens() == []
    with empty.another():
        eventually(allergens, ["Iohexol", "Unnamed allergen"])
