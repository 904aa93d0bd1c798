"""The image index catches up with the chart after its service was away, by itself or by a repair."""

import pytest
import requests
from clusters import running_cluster
from hl7_department import message, pid
from imaging_service import series
from test_cluster_check import DEPARTMENT, REGION, CheckedSite, findings
from test_imaging_orders import merge, number, study
from waiting import eventually, until


@pytest.mark.long
def test_a_check_finds_an_earlier_patient_and_a_start_mends_it(tmp_path):
    with running_cluster(tmp_path, REGION + DEPARTMENT) as cluster:
        site = CheckedSite(cluster)
        chart, survivor = site.reported(), number()
        own = study(chart.mrn)
        site.scan(series(**own))
        until(lambda: site.items(chart.mrn, "IMAGES#"))

        def names(mrn):
            answer = requests.get(f"{site.region['imaging']['endpoint']}/studies?PatientID={mrn}", timeout=60, **site.access)
            return [each["00100010"]["Value"][0]["Alphabetic"] for each in (answer.json() if answer.content else [])]

        site.check()
        with site.stopped("imaging"):
            assert site.send(message("ADT^A08", pid(chart.mrn, "Wed^Ada||19700102|F"), at="1100")) == "AA"
            assert findings(site.check(status=99)) == [("images", "differs", own["StudyInstanceUID"])]
            site.check("--repair")
            site.check()
            assert site.send(merge(chart.mrn, survivor)).startswith("AA")
        eventually(lambda: [names(chart.mrn), names(survivor)], [[], ["EXAMPLE^ADA"]])
        assert "SearchDICOMStudies" in site.local.attempt("audit", "who", survivor).stdout
